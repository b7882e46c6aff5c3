//! Starts the evidence in the audit logs that an earlier release began.

use crate::store::Reader;
use crate::store::audit::{baselines, events};
use crate::store::organization::{facts, organizations};
use crate::store::requests::search::lookup_tables;
use crate::store::requests::{self, request_history, superseding};
use crate::{Error, System};
use governance::event::{Actor, Happening};
use governance::evidence::{Evidence, ROLLING_UPGRADE_DURATION};
use governance::ids::OrganizationId;

/// Records the people, policies and bindings of each organization whose log lacks them. Only requests that are opened
/// afterwards can be checked, so call it right after migrating.
///
/// During a rolling upgrade, further calls catch up with what the older processes wrote.
#[operation]
pub async fn record_baselines(system: &System) -> Result<(), Error> {
    let all = baselines::list_upgrading(&system.store.read().await?, system.now()).await?;
    let mut result = Ok(());
    for id in all {
        // One organization's failure must not keep the others from their baselines.
        result = result.and(record_baseline(system, id).await);
    }
    result
}

async fn record_baseline(system: &System, id: OrganizationId) -> Result<(), Error> {
    let tx = system.store.write().await?;
    let since = organizations::lock(&tx, id).await?.baseline_at;
    let facts = facts::load(&tx, id).await?;
    let is_needed = match since {
        None => baselines::mark_recorded(&tx, id, system.now()).await.map(|()| true)?,
        Some(since) => {
            // Earlier calls have covered the time before.
            let since = since.max(system.now() - ROLLING_UPGRADE_DURATION);
            for request in baselines::list_older_requests(&tx, id, since).await? {
                let request = requests::read(&tx, Reader::system(id), request, system.now()).await?;
                request_history::catch_up_basis(&tx, &request, &facts).await?;
                superseding::catch_up_key(&tx, &request).await?;
                lookup_tables::insert_places(&tx, id, &request, [], &facts.directory).await?;
            }
            baselines::is_outdated(&tx, id, since).await?
        }
    };
    for part in if is_needed { Evidence::baseline(&facts) } else { Vec::new() } {
        *tx.evidence() = part;
        let happening = Happening::OrganizationChanged { change: t!(audit.recorded_baseline).to_owned() };
        events::record_as(&tx, system, id, Actor::System, t!(subjects.audit_log).to_owned(), happening).await?;
    }
    tx.commit().await
}
