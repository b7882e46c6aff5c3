//! Says how far each cluster's gate is set up.

use crate::store::cluster_gates;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use admission::{Configuration, Outdated};
use governance::ids::ClusterId;
use governance::organization::resources::ClusterGateMode;
use governance::wire::directory::TokenScope;
use std::collections::BTreeMap;

/// The default is the state of a gate that was never turned on.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct GateState {
    pub mode: ClusterGateMode,
    pub has_called: bool,
    /// Whether the last call came through a configuration for other settings or an earlier key.
    pub has_old_settings: bool,
    /// Whether it came through one that fails closed in other namespaces than are protected now.
    pub has_old_split: bool,
    pub has_tolerances: bool,
    pub has_release_tolerances: bool,
    pub has_sync_tolerances: bool,
}

/// Returns the state of each gate that was ever turned on. Every member can see them.
#[operation]
pub async fn states(system: &System, caller: &Caller) -> Result<BTreeMap<ClusterId, GateState>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let describe = |row: cluster_gates::GateRow| {
        let (id, has_called) = (ClusterId(row.cluster_id), row.last_seen_at.is_some());
        let settings = facts.resources.gate(id)?;
        let outdated =
            Configuration::new(settings, id, &facts).compare(&row.key, &row.last_revision).filter(|_| has_called);
        let state = GateState {
            mode: settings.mode,
            has_called,
            has_old_settings: outdated == Some(Outdated::Settings),
            has_old_split: outdated == Some(Outdated::Guarded),
            has_tolerances: settings.has_tolerances,
            has_release_tolerances: settings.has_release_tolerances,
            has_sync_tolerances: settings.has_sync_tolerances,
        };
        Some((id, state))
    };
    Ok(cluster_gates::list(&tx, caller.organization).await?.into_iter().filter_map(describe).collect())
}
