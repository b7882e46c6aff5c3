//! Ends break-glass sessions. Unclaimed requests that a session approved expire with it, and running requests can
//! finish.

use crate::store::organization::facts;
use crate::store::{Reader, Tx, break_glass, requests};
use crate::{Error, System};
use governance::break_glass::{Session, SessionTransition};
use governance::event::Actor;
use governance::ids::OrganizationId;
use governance::{Facts, Timestamp};

/// Records the end of a session, and expires the requests that it approved or that await it. The organization must be locked.
pub(super) async fn end_session(
    tx: &Tx,
    organization: OrganizationId,
    step: &SessionTransition,
    facts: &Facts,
    now: Timestamp,
) -> Result<(), Error> {
    let approved = break_glass::bypassed_requests(tx, organization, step.session.id, true).await?;
    break_glass::end(tx, organization, step).await?;
    for id in approved {
        let loaded = requests::load_for_update(tx, Reader::system(organization), id, now).await?;
        if let Some(lost) = loaded.request.clone().expire_with_session(now) {
            requests::record(tx, &loaded, &lost, facts).await?;
        }
    }
    for id in break_glass::awaiting_requests(tx, organization, step.session.id).await? {
        let loaded = requests::load_for_update(tx, Reader::system(organization), id, now).await?;
        if let Some(lost) = loaded.request.clone().expire_with_awaited_session(now) {
            requests::record(tx, &loaded, &lost, facts).await?;
        }
    }
    Ok(())
}

/// Ends the sessions whose holders are no longer allowed to hold them. The organization must be locked.
pub(crate) async fn end_unauthorized_sessions(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    by: Actor,
) -> Result<(), Error> {
    if break_glass::list_unended(tx, organization).await?.is_empty() {
        return Ok(());
    }
    let facts = facts::load(tx, organization).await?;
    let now = system.now();
    let at = facts.sessions.effective_now(now);
    let active: Vec<Session> = facts.sessions.active(now).cloned().collect();
    for step in active.into_iter().filter_map(|session| session.revoke_if_holder_lost_access(by, &facts, at)) {
        end_session(tx, organization, &step, &facts, now).await?;
    }
    Ok(())
}

/// Ends the sessions that were active before a restore. The organization must be locked.
pub(crate) async fn end_sessions_before_restore(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    restored_at: Timestamp,
) -> Result<(), Error> {
    let (facts, now) = (facts::load(tx, organization).await?, system.now());
    let at = facts.sessions.effective_now(now);
    let active: Vec<Session> = facts.sessions.active(now).cloned().collect();
    for step in active.into_iter().filter_map(|session| session.end_after_restore(restored_at, &facts, at)) {
        end_session(tx, organization, &step, &facts, now).await?;
    }
    Ok(())
}
