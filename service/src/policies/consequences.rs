//! Settles what follows from a change of people, resources or policies, in that change's transaction.

use crate::Error;
use crate::directory::resource_changes;
use crate::store::organization::facts;
use crate::store::policies::{self, schedules};
use crate::store::{Reader, Tx, requests};
use governance::event::Actor;
use governance::ids::OrganizationId;
use governance::policy::{Change, ChangeSet};
use governance::{Facts, Place, Request, Timestamp};

/// Remembers the policies that have become guards, and cancels the waiting changes that can no longer be applied.
#[boxed]
pub(crate) async fn settle(tx: &Tx, organization: OrganizationId, by: Actor, now: Timestamp) -> Result<(), Error> {
    tx.clear_snapshots();
    // Without the deleted resources, which pile up. A change is checked with them before it's applied.
    let facts = facts::load(tx, organization).await?;
    policies::guards::save(tx, organization, &facts.policies.guards).await?;

    let waiting = requests::open_for_resource(tx, organization, Place::Organization).await?;
    for (id, set) in policies::proposed_changes(tx, waiting).await? {
        let loaded = requests::load_for_update(tx, Reader::system(organization), id, now).await?;
        let obstacle = find_obstacle(tx, organization, &loaded.request, &set, &facts).await?;
        if let Some(outcome) = obstacle.and_then(|why| loaded.request.clone().cancel_as_impossible(&why, by, now)) {
            requests::record(tx, &loaded, &outcome, &facts).await?;
        }
    }
    Ok(())
}

/// Says why a request's changes can no longer be applied, if they can't.
pub(crate) async fn find_obstacle(
    tx: &Tx,
    organization: OrganizationId,
    request: &Request,
    set: &ChangeSet,
    facts: &Facts,
) -> Result<Option<String>, Error> {
    if let Some(obstacle) = set.obstacle(request, facts) {
        return Ok(Some(obstacle));
    }

    // Until a bound policy names a schedule, editing that needs no approval. The approvers saw an earlier version.
    for bound in Vec::from_iter(set.schedules_relied_on(facts)) {
        let newest = schedules::versions(tx, organization, bound.id, i32::MAX, 1).await?;
        if newest.iter().any(|version| version.saved_at > request.opened_at) {
            return Ok(Some(t!(schedules.changed_meanwhile, schedule = bound.schedule.name)));
        }
    }

    for change in &set.changes {
        let Change::Resource(change) = change else { continue };
        match resource_changes::check(tx, organization, change, facts).await {
            Err(Error::Conflict(message)) => return Ok(Some(message)),
            other => other?,
        }
    }
    Ok(None)
}
