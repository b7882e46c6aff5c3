//! Records the end of a Helm release or an Argo CD sync, which their own updates report.

use super::{GateCaller, manifests, permit};
use crate::store::cluster_gates::changes::{self, ListedChange};
use crate::store::cluster_gates::releases;
use crate::store::organization::facts;
use crate::{Error, System};
use admission::{ObjectRef, Release};
use governance::organization::resources::ClusterGateMode;

/// Returns whether a permitted change of `holder` waits for `object` to report its end.
pub(super) async fn awaits_report(
    system: &System,
    gate: &GateCaller,
    object: &ObjectRef,
    holder: &str,
) -> Result<bool, Error> {
    let waiting =
        changes::find_unreported(&system.store.read_autocommit().await?, gate.cluster(), object.key()).await?;
    Ok(waiting.iter().any(|(permit, _)| permit.holder == holder || permit.is_access()))
}

/// Records the end of a release or a sync. In test mode, no release has a permit. The gate remembers each anyway, so
/// that approvers see what the first enforced upgrade deletes.
pub(super) async fn record_end(
    system: &System,
    gate: &GateCaller,
    object: &ObjectRef,
    holder: &str,
    succeeded: bool,
    release: Option<&Release>,
) -> Result<(), Error> {
    record_report(system, gate, object, holder, succeeded).await?;
    let is_observed =
        gate.settings.mode == ClusterGateMode::Observe && !gate.settings.exempt_namespaces.contains(&object.namespace);
    let Some(release) = release.filter(|_| is_observed) else { return Ok(()) };
    let tx = system.store.write_in(gate.organization()).await?;
    facts::load_for_change(&tx, gate.organization()).await?;
    releases::record(&tx, &gate.row, release, succeeded).await?;
    tx.commit().await
}

/// Ends the permitted changes that wait for `object`. `holder` identifies the user who sent the report.
pub(super) async fn record_report(
    system: &System,
    gate: &GateCaller,
    object: &ObjectRef,
    holder: &str,
    succeeded: bool,
) -> Result<(), Error> {
    if changes::find_unreported(&system.store.read_autocommit().await?, gate.cluster(), object.key()).await?.is_empty()
    {
        return Ok(());
    }
    let tx = system.store.write_in(gate.organization()).await?;
    let facts = facts::load_and_pin_for_change(&tx, gate.organization()).await?;
    for (permit, change) in changes::find_unreported(&tx, gate.cluster(), object.key()).await? {
        let release = manifests::load_release(&tx, system, permit.id, &change).await?;
        // Only the holder's word makes a release the one that the next is compared with.
        if let Some(release) = release.filter(|_| permit.holder == holder || permit.is_access()) {
            releases::record(&tx, &gate.row, &release, succeeded).await?;
        }
        let used_at = if succeeded { change.used_at } else { Some(system.now()) };
        changes::update(&tx, permit.id, &ListedChange { succeeded: Some(succeeded), used_at, ..change }).await?;
        permit::settle(&tx, permit, None, &facts, system.now()).await?;
    }
    tx.commit().await
}
