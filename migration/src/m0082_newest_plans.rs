//! The columns with which a stack's newest plan holds those of earlier runs.

use crate::build::{add_columns, drop_columns};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

/// A request's digest also covers its bound command. Such a plan then differs from every later one, and is held.
const MARK_EARLIER: &str = "UPDATE requests SET plan_digest = digest WHERE branch IS NOT NULL \
    AND (action = 'terraform.apply' OR EXISTS (SELECT 1 FROM change_summaries \
        WHERE request_id = requests.id AND summary LIKE '%\"format\":\"plan%'))";

fn columns() -> [ColumnDef; 3] {
    [text_null("plan_digest"), boolean("is_refused_plan").default(false).take(), big_integer_null("confirmed_newer")]
}

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        add_columns(manager, "requests", &columns()).await?;
        manager.get_connection().execute_unprepared(MARK_EARLIER).await.map(drop)
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        drop_columns(manager, "requests", &columns()).await
    }
}
