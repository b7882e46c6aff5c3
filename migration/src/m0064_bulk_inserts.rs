//! On PostgreSQL, inserting many rows renews the facts' version once. Each update of a row in one transaction takes
//! longer than the one before, so renewing it for every row made a large import slow.

use sea_orm_migration::prelude::*;
use sea_orm_migration::sea_orm::DatabaseBackend;

/// The tables that an import fills.
const TABLES: [&str; 5] = ["projects", "environments", "teams", "members", "service_accounts"];

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        if manager.get_database_backend() != DatabaseBackend::Postgres {
            return Ok(());
        }
        let function = "CREATE FUNCTION renew_facts_of_inserted() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN \
            UPDATE organizations SET facts_version = gen_random_uuid() WHERE id IN (SELECT organization_id FROM inserted); \
            RETURN NULL; END $$";
        manager.get_connection().execute_unprepared(function).await?;
        for table in TABLES {
            let trigger = format!(
                "CREATE TRIGGER {table}_renew_facts_on_insert AFTER INSERT ON {table} REFERENCING NEW TABLE AS inserted \
                 FOR EACH STATEMENT EXECUTE FUNCTION renew_facts_of_inserted()"
            );
            manager.get_connection().execute_unprepared(&trigger).await?;
        }
        replace_row_triggers(manager, "DELETE OR UPDATE").await
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        if manager.get_database_backend() != DatabaseBackend::Postgres {
            return Ok(());
        }
        manager.get_connection().execute_unprepared("DROP FUNCTION renew_facts_of_inserted() CASCADE").await?;
        replace_row_triggers(manager, "INSERT OR DELETE OR UPDATE").await
    }
}

async fn replace_row_triggers(manager: &SchemaManager<'_>, events: &str) -> Result<(), DbErr> {
    for table in TABLES {
        let statements = format!(
            "DROP TRIGGER {table}_renew_facts ON {table}; \
             CREATE TRIGGER {table}_renew_facts AFTER {events} ON {table} FOR EACH ROW EXECUTE FUNCTION {table}_renew_facts()"
        );
        manager.get_connection().execute_unprepared(&statements).await?;
    }
    Ok(())
}
