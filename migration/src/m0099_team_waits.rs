//! Has the server count Insights again, because each team was charged the whole wait of the requests that it reviewed.

use sea_orm_migration::prelude::*;

/// Processes of the earlier release count the events after `listed`, in the old way. So it's set beyond every event.
const RESTART: &str = "DELETE FROM insight_progress; DELETE FROM insight_requests; DELETE FROM insight_days; \
    INSERT INTO insight_progress (organization_id, sequence, listed) SELECT id, 0, 1000000000000000 FROM organizations";

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.get_connection().execute_unprepared(RESTART).await.map(drop)
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.get_connection().execute_unprepared("UPDATE insight_progress SET listed = sequence").await.map(drop)
    }
}
