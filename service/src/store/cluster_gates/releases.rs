//! Stores the Helm releases that were deployed through a gate.

use super::GateRow;
use crate::Error;
use crate::store::entities::gate_releases::{Entity, Model};
use crate::store::{Tx, json};
use admission::{Release, ReleaseHistory};
use sea_orm::{EntityTrait, IntoActiveModel};

/// Returns the history of the releases with this one's name.
pub async fn history(tx: &Tx, gate: &GateRow, release: &Release) -> Result<ReleaseHistory, Error> {
    let row = Entity::find_by_id((gate.cluster_id, release.key().to_string())).one(&**tx).await?;
    row.map_or_else(|| Ok(ReleaseHistory::default()), |row| json::deserialize(&row.history))
}

/// Adds a deployed release to its history. An uninstall deletes the history.
pub async fn record(tx: &Tx, gate: &GateRow, release: &Release) -> Result<(), Error> {
    let (mut history, key) = (history(tx, gate, release).await?, release.key().to_string());
    Entity::delete_by_id((gate.cluster_id, key.clone())).exec(&**tx).await?;
    if !release.is_uninstall {
        history.record(release.clone());
        let history = json::serialize(&history)?;
        let row = Model { cluster_id: gate.cluster_id, key, organization_id: gate.organization_id, history };
        Entity::insert(row.into_active_model()).exec_without_returning(&**tx).await?;
    }
    Ok(())
}
