//! A request's job stores its commit, whether its run could be read, and why its re-run waits.

use crate::build::{add_columns, drop_columns};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

const CREATE_INDEX: &str = "CREATE INDEX request_jobs_of_commit ON request_jobs (organization_id, commit_link)";

const MARK_READABLE: &str = "UPDATE request_jobs SET is_readable = TRUE WHERE posts <> '[]'";

/// Lets the worker read the runs of the requests that can't run yet.
const PLAN_CHECKS: &str = "UPDATE request_jobs SET next_at = (SELECT saved_at FROM code_host_tokens AS token \
        WHERE token.organization_id = request_jobs.organization_id AND token.issuer = request_jobs.issuer) \
    WHERE id IN (SELECT id FROM requests WHERE state = 'pending' OR (state = 'approved' AND wait_state IS NOT NULL))";

fn columns() -> [ColumnDef; 3] {
    [text_null("commit_link"), boolean("is_readable").default(false).take(), text_null("delay")]
}

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        add_columns(manager, "request_jobs", &columns()).await?;
        manager.get_connection().execute_unprepared(MARK_READABLE).await?;
        manager.get_connection().execute_unprepared(PLAN_CHECKS).await?;
        manager.get_connection().execute_unprepared(CREATE_INDEX).await.map(drop)
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.get_connection().execute_unprepared("DROP INDEX request_jobs_of_commit").await?;
        drop_columns(manager, "request_jobs", &columns()).await
    }
}
