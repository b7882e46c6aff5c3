//! A request that names the cluster that hosts its environment asks for the same as one that leaves the cluster out. So its
//! `aim` no longer ends with the cluster's id, but with a dash.

use sea_orm_migration::prelude::*;

const WITHOUT_HOST: &str = "UPDATE requests SET aim = substr(aim, 1, length(aim) - 32) || '-' \
    WHERE aim NOT LIKE '%-' AND cluster_id = (SELECT cluster_id FROM environments WHERE id = requests.environment_id)";

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.get_connection().execute_unprepared(WITHOUT_HOST).await.map(drop)
    }

    async fn down(&self, _: &SchemaManager) -> Result<(), DbErr> {
        Ok(())
    }
}
