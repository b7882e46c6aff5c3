//! Starts the evidence in the audit logs that an earlier release began.

use crate::store::audit::{baselines, events};
use crate::store::organization::{facts, organizations};
use crate::{Error, System};
use governance::event::{Actor, EventDetail};
use governance::ids::OrganizationId;
use governance::reporting::evidence::Evidence;

/// Records the people, policies and bindings of each organization whose log lacks them. Only requests that are opened
/// afterwards can be checked, so call it right after migrating.
#[operation]
pub async fn record_baselines(system: &System) -> Result<(), Error> {
    let all = baselines::list_missing(&system.store.read().await?).await?;
    let mut result = Ok(());
    for id in all {
        // One organization's failure must not keep the others from their baselines.
        result = result.and(record_baseline(system, id).await);
    }
    result
}

async fn record_baseline(system: &System, id: OrganizationId) -> Result<(), Error> {
    let tx = system.store.write().await?;
    // Another process can have recorded it meanwhile.
    if organizations::lock(&tx, id).await?.baseline_at.is_some() {
        return Ok(());
    }

    let facts = facts::load(&tx, id).await?;
    baselines::mark_recorded(&tx, id, system.now()).await?;
    for part in Evidence::baseline(&facts) {
        *tx.evidence() = part;
        let detail = EventDetail::OrganizationChanged { change: t!(audit.recorded_baseline).to_owned() };
        events::record_as(&tx, system, id, Actor::System, t!(subjects.audit_log).to_owned(), detail).await?;
    }
    tx.commit().await
}
