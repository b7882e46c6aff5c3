//! Finds an artifact's runs in a whole project, without a lookup for each of its environments.

use sea_orm_migration::prelude::*;

const CREATE: &str = "CREATE INDEX requests_project_artifact \
    ON requests (project_id, COALESCE(artifact, digest), environment_id, number) WHERE state IN ('succeeded', 'failed')";

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.get_connection().execute_unprepared(CREATE).await.map(drop)
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.get_connection().execute_unprepared("DROP INDEX requests_project_artifact").await.map(drop)
    }
}
