//! Remembers which policies guard themselves. Those that are enforced do at once.

use crate::build::{add_columns, drop_columns};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

const MARK_ENFORCED: &str =
    "UPDATE policies SET guards_itself = TRUE WHERE id IN (SELECT policy_id FROM bindings WHERE mode = 'enforce')";

fn columns() -> [ColumnDef; 1] {
    [boolean("guards_itself").default(false).take()]
}

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        add_columns(manager, "policies", &columns()).await?;
        manager.get_connection().execute_unprepared(MARK_ENFORCED).await.map(drop)
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        drop_columns(manager, "policies", &columns()).await
    }
}
