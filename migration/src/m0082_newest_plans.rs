//! The columns with which a stack's newest plan holds those of earlier runs.

use crate::build::{add_columns, drop_columns};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

/// A request's digest also covers its bound command. Such a plan then differs from every later one, and is held.
const MARK_EARLIER: &str = "UPDATE requests SET plan_digest = digest WHERE branch IS NOT NULL \
    AND (action = 'terraform.apply' OR EXISTS (SELECT 1 FROM change_summaries \
        WHERE request_id = requests.id AND summary LIKE '%\"format\":\"plan%'))";

/// An open plan can have asked after a later one that was given up.
const MARK_LATE: &str = "UPDATE requests SET late_behind = (SELECT MIN(later.number) FROM requests AS later \
        WHERE later.branch = requests.branch AND later.aim = requests.aim \
        AND later.organization_id = requests.organization_id AND later.run_id > requests.run_id \
        AND later.number < requests.number AND COALESCE(later.leg, '') = COALESCE(requests.leg, '') \
        AND later.plan_digest <> requests.plan_digest) \
    WHERE state IN ('pending', 'approved') AND plan_digest IS NOT NULL AND late_behind IS NULL \
    AND action <> 'rollback.execute'";

fn columns() -> [ColumnDef; 3] {
    [text_null("plan_digest"), boolean("is_refused_plan").default(false).take(), big_integer_null("confirmed_newer")]
}

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        add_columns(manager, "requests", &columns()).await?;
        manager.get_connection().execute_unprepared(MARK_EARLIER).await?;
        manager.get_connection().execute_unprepared(MARK_LATE).await.map(drop)
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        drop_columns(manager, "requests", &columns()).await
    }
}
