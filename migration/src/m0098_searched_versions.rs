//! Lets the search find a request by its artifact, its commit and the versions in its payload.

use crate::build::{add_columns, drop_columns};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;
use sea_orm_migration::sea_orm::DatabaseBackend;

/// Without a named artifact, that column has a digest.
const ADD_ARTIFACTS: &str = "UPDATE requests SET tickets = COALESCE(tickets || ' ', '') || artifact \
    WHERE artifact <> COALESCE(content_digest, '')";

#[derive(DeriveMigrationName)]
pub struct Migration;

/// Returns the SQL for the part of `text` between the first `start` and the next `end`. It's null without a `start`.
/// PostgreSQL's JSON functions would refuse an escaped NUL, which a payload can have.
fn value_after(backend: DatabaseBackend, text: &str, start: &str, end: &str) -> String {
    let find = if backend == DatabaseBackend::Postgres { "strpos" } else { "instr" };
    let rest = format!("substr({text}, NULLIF({find}({text}, '{start}'), 0) + length('{start}'))");
    format!("substr({rest}, 1, {find}({rest} || '{end}', '{end}') - 1)")
}

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let backend = manager.get_database_backend();
        add_columns(manager, "requests", &[text_null("versions")]).await?;

        let commit = value_after(backend, "origin", r#""commit":""#, "\"");
        let add_commits = format!(
            "UPDATE requests SET tickets = COALESCE(tickets || ' ', '') || {commit} FROM request_origins \
             WHERE request_id = requests.id AND {commit} IS NOT NULL AND origin NOT LIKE '%\"deploysOtherCommit\":true%'"
        );

        // A headline reads "4.17.2 → 4.18.0. No other setting changed."
        let headline = value_after(backend, "COALESCE(comparison, summary)", r#""headline":""#, "\"");
        let changed = format!("rtrim({}, '.,')", value_after(backend, "headline", " → ", " "));
        let of_images = match backend {
            DatabaseBackend::Postgres => {
                r#"SELECT string_agg(DISTINCT found[1], ' ') FROM regexp_matches(images, '"version":"([^"]+)"', 'g') AS found"#
            }
            _ => "SELECT replace(group_concat(DISTINCT value ->> 'version'), ',', ' ') FROM json_each(images)",
        };
        let add_versions = format!(
            "WITH releases AS MATERIALIZED (SELECT request_id, images, {headline} AS headline FROM change_summaries) \
             UPDATE requests SET versions = COALESCE(({of_images}), {changed}) FROM releases \
             WHERE request_id = requests.id AND (images LIKE '%\"version\":\"%' OR headline LIKE '% → %')"
        );

        for statement in [ADD_ARTIFACTS, &add_commits, &add_versions] {
            manager.get_connection().execute_unprepared(statement).await?;
        }
        Ok(())
    }

    /// Earlier releases only search the words that were added to the tickets.
    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        drop_columns(manager, "requests", &[text_null("versions")]).await
    }
}
