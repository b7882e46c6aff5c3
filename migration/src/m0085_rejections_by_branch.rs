//! After a deployment from another branch, a rejected release's own branch still remembers it.

use crate::build::{add_columns, drop_columns};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

/// Finds the rejections that were forgotten, although their branch hasn't deployed since.
const REMEMBER_AGAIN: &str = "UPDATE requests SET is_remembered_rejection = TRUE, is_rejection_of_branch = TRUE \
    WHERE state = 'rejected' AND branch IS NOT NULL AND NOT is_remembered_rejection \
    AND action IN ('release.deploy', 'promotion.execute') \
    AND NOT EXISTS (SELECT 1 FROM requests AS later WHERE later.branch = requests.branch AND later.aim = requests.aim \
        AND later.organization_id = requests.organization_id AND later.run_id >= requests.run_id \
        AND COALESCE(later.leg = requests.leg, TRUE) \
        AND later.state || '' = 'succeeded' AND later.action <> 'rollback.execute')";

fn columns() -> [ColumnDef; 1] {
    [boolean("is_rejection_of_branch").default(false).take()]
}

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        add_columns(manager, "requests", &columns()).await?;
        manager.get_connection().execute_unprepared(REMEMBER_AGAIN).await.map(drop)
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let forget = "UPDATE requests SET is_remembered_rejection = FALSE WHERE is_rejection_of_branch";
        manager.get_connection().execute_unprepared(forget).await?;
        drop_columns(manager, "requests", &columns()).await
    }
}
