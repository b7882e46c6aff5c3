//! A request stores the place of its verified run. Earlier requests get none, so they keep the order of their opening.

use crate::build::{add_columns, drop_columns};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

const CREATE_INDEX: &str =
    "CREATE INDEX requests_ranked ON requests (branch, aim, organization_id, run_id) WHERE branch IS NOT NULL";

fn columns() -> [ColumnDef; 4] {
    [
        text_null("branch"),
        big_integer_null("run_id"),
        big_integer_null("late_behind"),
        boolean("is_empty_plan").default(false).take(),
    ]
}

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        add_columns(manager, "requests", &columns()).await?;
        manager.get_connection().execute_unprepared(CREATE_INDEX).await.map(drop)
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.get_connection().execute_unprepared("DROP INDEX requests_ranked").await?;
        drop_columns(manager, "requests", &columns()).await
    }
}
