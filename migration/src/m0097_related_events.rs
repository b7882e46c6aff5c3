//! Lists events under the people and targets that their own columns don't name: the person for whom a pipeline acted, and
//! each target of a request that has several.
//!
//! A trigger adds new events, because processes of the earlier release still record some during an upgrade.

use crate::build::{drop_all, index, keyed};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;
use sea_orm_migration::sea_orm::DatabaseBackend;

const TRIGGER: &str = "events_note_related";

#[derive(DeriveMigrationName)]
pub struct Migration;

/// `event` names the event's row, and `tables` has it, if it's no trigger's.
///
/// A change of policies can affect every target. The log finds its results by other means.
fn insert_related(event: &str, tables: &str) -> String {
    let columns = format!("{event}.sequence, {event}.at, {event}.organization_id");
    format!(
        "INSERT INTO related_events (related_id, sequence, at, organization_id) \
         SELECT requests.requester_id, {columns} FROM requests {tables} \
         WHERE requests.id = {event}.request_id AND requests.opened_by_id = {event}.actor_id \
             AND requests.requester_id <> {event}.actor_id AND {event}.token_id IS NOT NULL \
         UNION ALL \
         SELECT request_places.resource_id, {columns} FROM requests, request_places {tables} \
         WHERE requests.id = {event}.request_id AND request_places.request_id = requests.id \
             AND requests.touches <> '[]' AND requests.action <> 'environment.policy_update' \
         ON CONFLICT DO NOTHING;"
    )
}

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let database = manager.get_connection();
        let columns =
            vec![uuid("related_id"), big_integer("sequence"), timestamp_with_time_zone("at"), uuid("organization_id")];
        keyed(manager, "related_events", columns, &["related_id", "sequence"], &[]).await?;

        let insert = insert_related("NEW", "");
        let action = if manager.get_database_backend() == DatabaseBackend::Postgres {
            let body = format!("BEGIN {insert} RETURN NULL; END");
            let function = format!("CREATE FUNCTION {TRIGGER}() RETURNS trigger LANGUAGE plpgsql AS $$ {body} $$");
            database.execute_unprepared(&function).await?;
            format!("EXECUTE FUNCTION {TRIGGER}()")
        } else {
            format!("BEGIN {insert} END")
        };
        let trigger = format!(
            "CREATE TRIGGER {TRIGGER} AFTER INSERT ON events FOR EACH ROW WHEN (NEW.request_id IS NOT NULL) {action}"
        );
        database.execute_unprepared(&trigger).await?;

        database.execute_unprepared(&insert_related("events", ", events")).await?;
        index(manager, "related_events", &["related_id", "at", "sequence"]).await
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let drop_trigger = match manager.get_database_backend() {
            DatabaseBackend::Postgres => format!("DROP FUNCTION {TRIGGER} CASCADE"),
            _ => format!("DROP TRIGGER {TRIGGER}"),
        };
        manager.get_connection().execute_unprepared(&drop_trigger).await?;
        drop_all(manager, &["related_events"]).await
    }
}
