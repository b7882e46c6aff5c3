//! Triggers that make a table append-only, regardless of application code. The only exception is erasing an event's
//! text.

use sea_orm_migration::prelude::*;
use sea_orm_migration::sea_orm::DatabaseBackend;

/// The columns that an erasure must not change. An erasure replaces the event's subject and details, and also its id if
/// it has no salt.
const IMMUTABLE_COLUMNS: [&str; 13] = [
    "organization_id",
    "sequence",
    "at",
    "actor_id",
    "token_id",
    "kind",
    "request_id",
    "session_id",
    "project_id",
    "environment_id",
    "cluster_id",
    "prominent",
    "hash",
];

/// Returns the SQL condition under which an update is a valid erasure, or `None` if the table allows no updates. An
/// erasure removes the event's salt, and keeps the columns that are needed to verify the hash chain.
async fn erasure_condition(manager: &SchemaManager<'_>, table: &str) -> Result<Option<String>, DbErr> {
    // Until a migration adds the `erased` column, all updates are forbidden.
    if table != "events" || !manager.has_column(table, "erased").await? {
        return Ok(None);
    }
    let equals =
        if manager.get_database_backend() == DatabaseBackend::Postgres { "IS NOT DISTINCT FROM" } else { "IS" };
    let row = |row: &str| IMMUTABLE_COLUMNS.map(|column| format!("{row}.{column}")).join(", ");
    Ok(Some(format!(
        "NEW.erased IS NOT NULL AND NEW.salt IS NULL AND ({}) {equals} ({}) \
         AND (NEW.id = OLD.id OR (OLD.salt IS NULL AND OLD.erased IS NULL))",
        row("NEW"),
        row("OLD")
    )))
}

/// Creates the triggers that forbid updates and deletes on `table`.
pub async fn forbid(manager: &SchemaManager<'_>, table: &str) -> Result<(), DbErr> {
    let message = format!("{} are append-only", table.replace('_', " "));
    let exception = erasure_condition(manager, table).await?;
    let statements = match manager.get_database_backend() {
        DatabaseBackend::Postgres => vec![
            format!(
                "CREATE FUNCTION {table}_are_append_only() RETURNS trigger LANGUAGE plpgsql AS \
                 $$ BEGIN {} RAISE EXCEPTION '{message}'; END $$",
                exception.map_or_else(String::new, |exception| {
                    format!("IF TG_OP = 'UPDATE' THEN IF {exception} THEN RETURN NEW; END IF; END IF;")
                })
            ),
            format!(
                "CREATE TRIGGER {table}_append_only BEFORE UPDATE OR DELETE ON {table} \
                 FOR EACH ROW EXECUTE FUNCTION {table}_are_append_only()"
            ),
            format!(
                "CREATE TRIGGER {table}_no_truncate BEFORE TRUNCATE ON {table} \
                 FOR EACH STATEMENT EXECUTE FUNCTION {table}_are_append_only()"
            ),
        ],
        _ => vec![
            format!(
                "CREATE TRIGGER {table}_no_update BEFORE UPDATE ON {table} {}\
                 BEGIN SELECT RAISE(ABORT, '{message}'); END",
                exception.map_or_else(String::new, |exception| format!("WHEN NOT ({exception}) "))
            ),
            format!(
                "CREATE TRIGGER {table}_no_delete BEFORE DELETE ON {table} BEGIN SELECT RAISE(ABORT, '{message}'); END"
            ),
        ],
    };
    execute_all(manager, &statements).await
}

/// Drops the triggers, so that a migration can change rows. The migration must call [`forbid`] afterwards.
pub async fn allow(manager: &SchemaManager<'_>, table: &str) -> Result<(), DbErr> {
    let statements = match manager.get_database_backend() {
        DatabaseBackend::Postgres => vec![
            format!("DROP TRIGGER IF EXISTS {table}_append_only ON {table}"),
            format!("DROP TRIGGER IF EXISTS {table}_no_truncate ON {table}"),
            format!("DROP FUNCTION {table}_are_append_only()"),
        ],
        _ => vec![
            format!("DROP TRIGGER IF EXISTS {table}_no_update"),
            format!("DROP TRIGGER IF EXISTS {table}_no_delete"),
        ],
    };
    execute_all(manager, &statements).await
}

async fn execute_all(manager: &SchemaManager<'_>, statements: &[String]) -> Result<(), DbErr> {
    for statement in statements {
        manager.get_connection().execute_unprepared(statement).await?;
    }
    Ok(())
}
