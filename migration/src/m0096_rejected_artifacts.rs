//! Finds the rejections of an artifact in a project's other environments.

use sea_orm_migration::prelude::*;

const CREATE: &str = "CREATE INDEX requests_rejected_artifact \
    ON requests (project_id, COALESCE(artifact, digest), number) WHERE state = 'rejected'";

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.get_connection().execute_unprepared(CREATE).await.map(drop)
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.get_connection().execute_unprepared("DROP INDEX requests_rejected_artifact").await.map(drop)
    }
}
