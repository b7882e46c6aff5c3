//! Replaces the key of a cluster's gate.

use crate::store::audit::events::{self, EventSubject};
use crate::store::cluster_gates::{self, GateRow};
use crate::store::organization::facts;
use crate::{Caller, Error, System, secret};
use governance::Permission;
use governance::event::EventDetail;
use governance::ids::ClusterId;

/// Gives the gate a new key. The one that the cluster uses stays valid until shortly after its first call with the new
/// one, so the cluster is never locked out. Needs `policies.manage`.
#[operation]
pub async fn rotate_key(system: &System, caller: &Caller, id: ClusterId) -> Result<(), Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    let resources = facts::resources(&tx, caller.organization).await?;
    let row = cluster_gates::find(&tx, caller.organization, id).await?;
    let (cluster, row) = resources.cluster(id).zip(row).ok_or(Error::NotFound(t!(cluster_gate.noun)))?;
    let still_in_use = row.previous_key.clone().filter(|_| row.previous_key_until.is_none());
    let previous_key = Some(still_in_use.unwrap_or_else(|| row.key.clone()));
    cluster_gates::update(&tx, GateRow { key: secret::random(), previous_key, previous_key_until: None, ..row })
        .await?;
    let detail = EventDetail::ClusterGateChanged { change: t!(cluster_gate.key_replaced).to_owned() };
    events::record(&tx, system, caller, EventSubject::for_cluster(cluster), detail).await?;
    tx.commit().await
}
