//! Schedules with their versions, and the options and waits of requests.

use crate::build::{drop_all, index, keyed, renew_facts_on_change};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;
use sea_orm_migration::sea_orm::DatabaseBackend;

const TEXT_COLUMNS: [&str; 4] = ["options", "artifact", "tickets", "wait_state"];

/// Partial indexes, so that only the few requests that they concern pay for them.
const INDEXES: [(&str, &str); 3] = [
    ("requests_wake_at", "(wake_at) WHERE wake_at IS NOT NULL"),
    ("requests_waiting", "(organization_id, project_id) WHERE wait_state IS NOT NULL"),
    (
        "requests_artifact",
        "(environment_id, COALESCE(artifact, digest), number) WHERE state IN ('succeeded', 'failed')",
    ),
];

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        for column in TEXT_COLUMNS.map(text_null).into_iter().chain([timestamp_with_time_zone_null("wake_at")]) {
            manager.alter_table(Table::alter().table("requests").add_column(column).to_owned()).await?;
        }
        for (name, definition) in INDEXES {
            manager
                .get_connection()
                .execute_unprepared(&format!("CREATE INDEX {name} ON requests {definition}"))
                .await?;
        }
        index(manager, "claims", &["claimed_at"]).await?;

        let columns = vec![
            uuid("schedule_id"),
            integer("version"),
            uuid("organization_id"),
            text("content"),
            boolean("is_current"),
            uuid("saved_by"),
            timestamp_with_time_zone("saved_at"),
        ];
        let organization = [("organization_id", "organizations", ForeignKeyAction::Cascade)];
        keyed(manager, "schedule_versions", columns, &["schedule_id", "version"], &organization).await?;
        index(manager, "schedule_versions", &["organization_id", "is_current"]).await?;
        renew_facts_on_change(manager, "schedule_versions").await
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let database = manager.get_connection();
        drop_all(manager, &["schedule_versions"]).await?;
        if manager.get_database_backend() == DatabaseBackend::Postgres {
            database.execute_unprepared("DROP FUNCTION schedule_versions_renew_facts()").await?;
        }
        for name in INDEXES.map(|(name, _)| name).into_iter().chain(["claims_claimed_at"]) {
            database.execute_unprepared(&format!("DROP INDEX {name}")).await?;
        }
        for column in TEXT_COLUMNS.into_iter().chain(["wake_at"]) {
            manager.alter_table(Table::alter().table("requests").drop_column(column).to_owned()).await?;
        }
        Ok(())
    }
}
