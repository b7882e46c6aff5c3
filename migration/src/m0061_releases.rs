//! A release keeps its source, its comparison with the last deployment, and the newer release that has overtaken it.

use crate::build::{drop_all, table};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

/// Partial indexes, so that only the few rows that they concern pay for them.
const INDEXES: [(&str, &str); 5] = [
    ("requests_run", "requests (run) WHERE run IS NOT NULL"),
    ("requests_overtaken", "requests (overtaken_by_id) WHERE overtaken_by_id IS NOT NULL"),
    ("requests_rejected", "requests (digest, number) WHERE state = 'rejected'"),
    ("change_summaries_base", "change_summaries (base_id) WHERE base_id IS NOT NULL"),
    ("change_summaries_due", "change_summaries (compare_at) WHERE compare_at IS NOT NULL"),
];

/// Brings existing requests up to date. A worker then compares the open ones.
const BACKFILL: [&str; 7] = [
    "UPDATE change_summaries SET is_release = TRUE \
     WHERE (summary LIKE '{\"format\":\"kubernetes\"%' OR summary LIKE '{\"format\":\"values\"%') \
         AND request_id IN (SELECT id FROM requests WHERE admission IS NULL \
             AND action IN ('release.deploy', 'promotion.execute', 'rollback.execute'))",
    "UPDATE change_summaries SET base_id = ( \
         SELECT events.request_id FROM events JOIN change_summaries AS base ON base.request_id = events.request_id \
         WHERE events.kind = 'request.succeeded' AND base.is_release \
             AND events.environment_id = (SELECT environment_id FROM requests WHERE id = change_summaries.request_id) \
         ORDER BY events.sequence DESC LIMIT 1) \
     WHERE is_release AND request_id IN (SELECT id FROM requests WHERE state IN ('pending', 'approved'))",
    "UPDATE change_summaries SET compare_at = (SELECT opened_at FROM requests WHERE id = change_summaries.request_id) \
     WHERE base_id IS NOT NULL",
    "UPDATE requests SET overtaken_by_id = ( \
         SELECT newer.id FROM requests AS newer \
         WHERE newer.organization_id = requests.organization_id AND newer.aim = requests.aim \
             AND newer.number > requests.number AND newer.state = 'succeeded' \
             AND newer.action IN ('release.deploy', 'promotion.execute') \
         ORDER BY newer.number LIMIT 1) \
     WHERE state IN ('pending', 'approved') AND action IN ('release.deploy', 'promotion.execute')",
    "UPDATE requests SET overtaken_by_number = \
         (SELECT newer.number FROM requests AS newer WHERE newer.id = requests.overtaken_by_id) \
     WHERE overtaken_by_id IS NOT NULL",
    "UPDATE requests SET next_reminder_at = NULL WHERE overtaken_by_id IS NOT NULL",
    "UPDATE notifications SET handled_at = at, read_at = COALESCE(read_at, at) \
     WHERE handled_at IS NULL AND kind IN ('waiting', 'escalated', 'expiring') \
         AND request_id IN (SELECT id FROM requests WHERE overtaken_by_id IS NOT NULL)",
];

#[derive(DeriveMigrationName)]
pub struct Migration;

fn columns() -> [(&'static str, ColumnDef); 8] {
    [
        ("requests", uuid_null("overtaken_by_id")),
        ("requests", big_integer_null("overtaken_by_number")),
        ("requests", text_null("run")),
        ("pipeline_sessions", text_null("job")),
        ("change_summaries", boolean("is_release").default(false).to_owned()),
        ("change_summaries", uuid_null("base_id")),
        ("change_summaries", timestamp_with_time_zone_null("compare_at")),
        ("change_summaries", text_null("comparison")),
    ]
}

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        for (table, column) in columns() {
            manager.alter_table(Table::alter().table(table).add_column(column).to_owned()).await?;
        }
        let origin = vec![uuid("request_id").primary_key().to_owned(), text("origin")];
        table(manager, "request_origins", origin, &[("request_id", "requests", ForeignKeyAction::Restrict)]).await?;
        let database = manager.get_connection();
        for (name, definition) in INDEXES {
            database.execute_unprepared(&format!("CREATE INDEX {name} ON {definition}")).await?;
        }
        for statement in BACKFILL {
            database.execute_unprepared(statement).await?;
        }
        Ok(())
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        for (name, _) in INDEXES {
            manager.get_connection().execute_unprepared(&format!("DROP INDEX {name}")).await?;
        }
        drop_all(manager, &["request_origins"]).await?;
        for (table, column) in columns() {
            manager.alter_table(Table::alter().table(table).drop_column(column.get_column_name()).to_owned()).await?;
        }
        Ok(())
    }
}
