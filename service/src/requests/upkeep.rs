//! Updates requests as deadlines pass and memberships change. A worker runs it every few seconds. Decisions
//! check the clock and the roster themselves. They depend on it only to pause an approval's time when a wait begins.

use super::deciding::reminders;
use super::reading::comparison;
use super::running::{roles, waits};
use super::transition::apply_system_transition;
use crate::store::database::cache::quorums;
use crate::store::organization::facts;
use crate::store::{Tx, requests};
use crate::{Error, System, break_glass, delegations, notifications, payload_cache};
use governance::ids::{OrganizationId, RequestId};
use governance::{Facts, Request, StateName, Timestamp};

/// The maximum number of passed deadlines recorded in one round.
const DEADLINE_BATCH_SIZE: u64 = 200;

/// The number of requests loaded at once to recheck their quorums.
const QUORUM_BATCH_SIZE: usize = 200;

/// Runs one round, and returns the number of requests that changed. A failure with one request is logged and doesn't
/// affect the others. A round:
///
/// - records which approved requests begin or stop to wait
/// - records passed deadlines, and the end of each access with tokens
/// - approves requests whose quorum is met after a membership change
/// - returns approved requests to pending if their quorum is no longer met
/// - sends due reminders, and updates break-glass sessions, delegations and notifications
/// - compares open releases with their new bases
/// - drops what this process keeps of removed payloads
#[operation]
pub async fn run(system: &System) -> Result<usize, Error> {
    let (due, outdated) = {
        let (tx, now) = (system.store.read().await?, system.now());
        (requests::due(&tx, now, DEADLINE_BATCH_SIZE).await?, find_quorum_mismatches(&tx, system, now).await?)
    };
    // First, because a wait that begins moves a deadline.
    let mut changed = waits::run(system).await?;
    for (organization, id) in due {
        let expire = |request: Request, facts: &Facts| request.expire(facts, system.now());
        changed +=
            usize::from(changed_or_log_error(id, apply_system_transition(system, organization, id, expire).await));
    }
    for (organization, id) in outdated {
        let sync_with_quorum = |request: Request, facts: &Facts| match request.state.name() {
            StateName::Pending => request.reconsider(facts, system.now()),
            _ => request.reopen(facts, system.now()),
        };
        changed += usize::from(changed_or_log_error(
            id,
            apply_system_transition(system, organization, id, sync_with_quorum).await,
        ));
    }
    changed += roles::expire(system).await?;
    changed += reminders::run(system).await?;
    break_glass::upkeep::run(system).await?;
    delegations::upkeep::run(system).await?;
    notifications::upkeep::run(system).await?;
    comparison::run(system).await?;
    payload_cache::drop_removed(system).await?;
    Ok(changed)
}

/// Finds pending requests whose quorum is met, and approved ones whose quorum isn't. They're rare, so the search uses a
/// read transaction and doesn't block writers.
async fn find_quorum_mismatches(
    tx: &Tx,
    system: &System,
    now: Timestamp,
) -> Result<Vec<(OrganizationId, RequestId)>, Error> {
    let mut found = Vec::new();
    for mark in quorums::current_watermarks(tx).await? {
        let mut all_agree = true;
        for ids in system.store.caches.quorums.requests_to_check(tx, mark).await?.chunks(QUORUM_BATCH_SIZE) {
            let roster = facts::roster(tx, mark.organization).await?;
            for request in quorums::load_reviewed(tx, mark.organization, ids, now).await? {
                let is_approved = request.state.name() == StateName::Approved;
                if request.session.is_none() && request.quorum_holds(&roster) != is_approved {
                    // Check this organization again next round: the update can fail, and a superseded request is
                    // skipped only until the newer request ends.
                    all_agree = false;
                    found.extend(request.superseded_by.is_none().then_some((mark.organization, request.id)));
                }
            }
        }
        if all_agree {
            system.store.caches.quorums.mark_checked(mark);
        }
    }
    Ok(found)
}

/// Returns whether the request changed. Logs an error and treats it as no change.
pub(super) fn changed_or_log_error(id: RequestId, result: Result<bool, Error>) -> bool {
    result.unwrap_or_else(|error| {
        error.log(&format!("failed to expire or recheck request {id}"));
        false
    })
}
