//! Stores the Helm releases that were deployed through a gate, and the later changes of their objects.

use super::GateRow;
use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::gate_releases::{Column as C, Entity, Model};
use admission::{Change, Hotfix, Release, ReleaseHistory};
use sea_orm::{ColumnTrait, EntityTrait, IntoActiveModel, QueryFilter};
use std::collections::BTreeMap;

const MAX_KEYS_PER_QUERY: usize = 500;

/// Returns the history of the releases with this one's name, for [`parse_history`].
pub async fn stored_history(tx: &Tx, gate: &GateRow, release: &Release) -> Result<Option<String>, Error> {
    Ok(Entity::find_by_id((gate.cluster_id, release.key().to_string())).one(&**tx).await?.map(|row| row.history))
}

pub fn parse_history(stored: Option<&str>) -> Result<ReleaseHistory, Error> {
    stored.map_or_else(|| Ok(ReleaseHistory::default()), json::deserialize)
}

/// Adds a release that has ended to its history.
pub async fn record(tx: &Tx, gate: &GateRow, release: &Release, succeeded: bool) -> Result<(), Error> {
    if succeeded { record_success(tx, gate, release).await } else { record_failure(tx, gate, release).await }
}

/// Adds a deployed release to its history, and forgets the changes that it has overwritten. An uninstall deletes the
/// history.
async fn record_success(tx: &Tx, gate: &GateRow, release: &Release) -> Result<(), Error> {
    let mut history = parse_history(stored_history(tx, gate, release).await?.as_deref())?;
    let key = release.key().to_string();
    delete(tx, gate, &[release.hotfix_keys(), vec![key.clone()]].concat()).await?;
    if !release.is_uninstall {
        history.record(release.clone());
        insert(tx, gate, key, json::serialize(&history)?).await?;
    }
    Ok(())
}

async fn record_failure(tx: &Tx, gate: &GateRow, release: &Release) -> Result<(), Error> {
    let Some(stored) = stored_history(tx, gate, release).await? else { return Ok(()) };
    let (mut history, key) = (parse_history(Some(&stored))?, release.key().to_string());
    history.record_failure(release);
    delete(tx, gate, std::slice::from_ref(&key)).await?;
    insert(tx, gate, key, json::serialize(&history)?).await
}

/// Forgets the changes of an object that a release is about to overwrite.
pub async fn forget_hotfix(tx: &Tx, gate: &GateRow, change: &Change) -> Result<(), Error> {
    delete(tx, gate, change.hotfix_key().as_slice()).await
}

/// Returns the stored [`Hotfix`] of each of the release's objects that has one, for [`parse_hotfixes`].
pub async fn stored_hotfixes(tx: &Tx, gate: &GateRow, release: &Release) -> Result<Vec<(String, String)>, Error> {
    let mut found = Vec::new();
    for keys in release.hotfix_keys().chunks(MAX_KEYS_PER_QUERY) {
        let query = Entity::find().filter(C::ClusterId.eq(gate.cluster_id)).filter(C::Key.is_in(keys));
        found.extend(query.all(&**tx).await?.into_iter().map(|row| (row.key, row.history)));
    }
    Ok(found)
}

pub fn parse_hotfixes(stored: Vec<(String, String)>) -> Result<BTreeMap<String, Hotfix>, Error> {
    stored.into_iter().map(|(key, text)| Ok((key, json::deserialize(&text)?))).collect()
}

/// Remembers a change that has passed, if its object can belong to a release.
pub async fn record_hotfix(tx: &Tx, gate: &GateRow, change: &Change) -> Result<(), Error> {
    let Some(key) = change.hotfix_key() else { return Ok(()) };
    let stored = Entity::find_by_id((gate.cluster_id, key.clone())).one(&**tx).await?;
    let mut hotfix: Hotfix =
        stored.as_ref().map(|row| json::deserialize(&row.history)).transpose()?.unwrap_or_default();
    hotfix.add(change);
    if stored.is_some() {
        delete(tx, gate, std::slice::from_ref(&key)).await?;
    }
    insert(tx, gate, key, json::serialize(&hotfix)?).await
}

async fn insert(tx: &Tx, gate: &GateRow, key: String, history: String) -> Result<(), Error> {
    let row = Model { cluster_id: gate.cluster_id, key, organization_id: gate.organization_id, history };
    Entity::insert(row.into_active_model()).exec_without_returning(&**tx).await?;
    Ok(())
}

async fn delete(tx: &Tx, gate: &GateRow, keys: &[String]) -> Result<(), Error> {
    for keys in keys.chunks(MAX_KEYS_PER_QUERY) {
        Entity::delete_many().filter(C::ClusterId.eq(gate.cluster_id)).filter(C::Key.is_in(keys)).exec(&**tx).await?;
    }
    Ok(())
}
