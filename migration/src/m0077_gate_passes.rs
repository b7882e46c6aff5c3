//! The environments in which a cluster's gate has passed a request's changes, and when.

use crate::build::{drop_all, index, keyed};
use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

/// For earlier requests, the claim stands for the pass. Access has a definition of its own, and counts only if it was used.
const ADD_EARLIER: &str = "INSERT INTO gate_passes (request_id, environment_id, sequence) \
    SELECT requests.id, environments.id, MAX(events.sequence) FROM requests \
    JOIN events ON events.request_id = requests.id AND events.kind || '' = 'request.claimed' \
    JOIN request_places AS place ON place.request_id = requests.id \
    JOIN environments ON environments.id = place.resource_id \
    WHERE requests.admission IS NOT NULL AND (requests.action_definition IS NULL \
        OR EXISTS (SELECT 1 FROM gate_records WHERE gate_records.request_id = requests.id)) \
    GROUP BY requests.id, environments.id";

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let columns = vec![uuid("request_id"), uuid("environment_id"), big_integer("sequence")];
        let request = ("request_id", "requests", ForeignKeyAction::Cascade);
        keyed(manager, "gate_passes", columns, &["request_id", "environment_id"], &[request]).await?;
        manager.get_connection().execute_unprepared(ADD_EARLIER).await?;
        index(manager, "gate_passes", &["environment_id", "sequence"]).await
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        drop_all(manager, &["gate_passes"]).await
    }
}
