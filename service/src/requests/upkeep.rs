//! What time and changed memberships do to requests. A worker calls it every few seconds;
//! decisions never wait for it, since they look at the clock and the roster themselves.

use super::act::act_alone;
use super::reminders;
use crate::store::cache::quorums;
use crate::store::{Tx, facts, requests};
use crate::{Error, System, break_glass, delegations, notifications};
use governance::ids::{OrganizationId, RequestId};
use governance::{Facts, Request, StateName, Timestamp};

/// How many deadlines are recorded in one go.
const BATCH: u64 = 200;

/// How many requests are read at once.
const IN_MEMORY: usize = 200;

/// Records every deadline that has come. Approves requests whose quorum holds since somebody's membership changed, and
/// sets approved ones back whose quorum no longer does, so that people can approve them again. Sends the reminders that
/// are due, and brings notifications up to date. Gives how many requests changed. What goes wrong with one request is
/// logged and leaves the others alone.
#[tracing::instrument(skip_all)]
pub async fn run(system: &System) -> Result<usize, Error> {
    let (due, outdated) = {
        let (tx, now) = (system.store.read().await?, system.now());
        (requests::due(&tx, now, BATCH).await?, outdated(&tx, system, now).await?)
    };
    let mut changed = 0;
    for (organization, id) in due {
        let expire = |request: Request, facts: &Facts| request.expire(facts, system.now());
        changed += usize::from(changed_or_logged(id, act_alone(system, organization, id, expire).await));
    }
    for (organization, id) in outdated {
        let follow = |request: Request, facts: &Facts| match request.state.name() {
            StateName::Pending => request.reconsider(facts, system.now()),
            _ => request.reopen(facts, system.now()),
        };
        changed += usize::from(changed_or_logged(id, act_alone(system, organization, id, follow).await));
    }
    changed += reminders::run(system).await?;
    break_glass::upkeep::run(system).await?;
    delegations::upkeep::run(system).await?;
    notifications::upkeep::run(system).await?;
    Ok(changed)
}

/// Pending requests whose quorum holds, and approved ones whose quorum doesn't. They are few, and finding them must not keep
/// writers waiting.
async fn outdated(tx: &Tx, system: &System, now: Timestamp) -> Result<Vec<(OrganizationId, RequestId)>, Error> {
    let mut found = Vec::new();
    for mark in quorums::marks(tx).await? {
        let mut all_agree = true;
        for ids in system.store.caches.quorums.since(tx, mark).await?.chunks(IN_MEMORY) {
            let roster = facts::roster(tx, mark.organization).await?;
            for request in quorums::reviewed(tx, ids, now).await? {
                let is_approved = request.state.name() == StateName::Approved;
                if request.session.is_none() && request.quorum_holds(&roster) != is_approved {
                    // Checked again in the next round: the change can fail, and a newer request can end.
                    all_agree = false;
                    found.extend(request.superseded_by.is_none().then_some((mark.organization, request.id)));
                }
            }
        }
        if all_agree {
            system.store.caches.quorums.note(mark);
        }
    }
    Ok(found)
}

/// Whether the request changed. Logs what went wrong.
fn changed_or_logged(id: RequestId, result: Result<bool, Error>) -> bool {
    result.unwrap_or_else(|error| {
        tracing::error!(request = %id, error = &error as &dyn std::error::Error, "the upkeep of a request failed");
        false
    })
}
