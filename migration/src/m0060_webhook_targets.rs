//! The projects and clusters that a webhook is limited to. They and the format decide which events it gets, so both
//! renew the facts.

use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;
use sea_orm_migration::sea_orm::DatabaseBackend;

const TRIGGER: &str = "webhook_targets_renew_facts";

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.alter_table(Table::alter().table("webhooks").add_column(text_null("targets")).to_owned()).await?;
        let action = match manager.get_database_backend() {
            DatabaseBackend::Postgres => "FOR EACH ROW EXECUTE FUNCTION webhooks_renew_facts()",
            _ => "BEGIN UPDATE organizations SET facts_version = randomblob(16) WHERE id = NEW.organization_id; END",
        };
        let sql = format!("CREATE TRIGGER {TRIGGER} AFTER UPDATE OF targets, format ON webhooks {action}");
        manager.get_connection().execute_unprepared(&sql).await.map(drop)
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let table = if manager.get_database_backend() == DatabaseBackend::Postgres { " ON webhooks" } else { "" };
        manager.get_connection().execute_unprepared(&format!("DROP TRIGGER {TRIGGER}{table}")).await?;
        manager.alter_table(Table::alter().table("webhooks").drop_column("targets").to_owned()).await
    }
}
