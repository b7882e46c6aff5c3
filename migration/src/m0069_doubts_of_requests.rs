//! A narrowed doubt is loaded with its request, so writing one no longer renews the organization's facts.

use crate::build::renew_facts_on_change;
use sea_orm_migration::prelude::*;
use sea_orm_migration::sea_orm::DatabaseBackend;

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let statements: &[&str] = match manager.get_database_backend() {
            DatabaseBackend::Postgres => &[
                "DROP TRIGGER narrowed_doubts_renew_facts ON narrowed_doubts",
                "DROP FUNCTION narrowed_doubts_renew_facts()",
            ],
            _ => &[
                "DROP TRIGGER narrowed_doubts_renew_facts_on_insert",
                "DROP TRIGGER narrowed_doubts_renew_facts_on_delete",
                "DROP TRIGGER narrowed_doubts_renew_facts_on_update",
            ],
        };
        for statement in statements {
            manager.get_connection().execute_unprepared(statement).await?;
        }
        Ok(())
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        renew_facts_on_change(manager, "narrowed_doubts").await
    }
}
