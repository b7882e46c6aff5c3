//! Loads a break-glass session's details and related requests.

use super::{session_view, session_views};
use crate::store::audit::log;
use crate::store::break_glass;
use crate::store::database::cache::open_requests::with_open_requests;
use crate::store::organization::{facts, members};
use crate::store::outgoing::alerts;
use crate::{Caller, Error, System, requests};
use governance::StateName;
use governance::ids::{BreakGlassSessionId, RequestId};
use governance::wire::Ref;
use governance::wire::break_glass::SessionView;
use governance::wire::directory::TokenScope;
use governance::wire::events::EventView;
use governance::wire::requests::RequestView;
use std::collections::BTreeSet;

/// Limit on the listed requests to start a session. Only pending requests are listed, so there are usually few.
const MAX_PENDING_STARTS: usize = 50;

/// Lists the pending requests to start a session, oldest first. Every member can see them.
#[operation]
pub async fn pending_starts(system: &System, caller: &Caller, only_own: bool) -> Result<Vec<RequestView>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let ids = {
        let tx = system.store.read().await?;
        tx.permissions(caller).await?;
        with_open_requests(&tx, caller.organization, |all| {
            let pending = all.iter().filter(|request| request.is_emergency && request.state == StateName::Pending);
            let matching = pending.filter(|request| !only_own || request.requester == caller.member);
            matching.take(MAX_PENDING_STARTS).map(|request| RequestId(request.id)).collect::<Vec<_>>()
        })
        .await?
    };
    load_requests_in_state(system, caller, &ids, StateName::Pending).await
}

/// Lists the requests that would expire if the session ended now: those that it approved and no one has claimed. The
/// caller must be allowed to end the session.
///
/// Fails with [`governance::Refusal::SessionOver`] if the session has already ended.
#[operation]
pub async fn requests_expiring_on_end(
    system: &System,
    caller: &Caller,
    id: BreakGlassSessionId,
) -> Result<Vec<RequestView>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let ids = {
        let tx = system.store.read().await?;
        tx.permissions(caller).await?;
        let session = break_glass::read(&tx, caller.organization, id).await?.session;
        let facts = facts::load(&tx, caller.organization).await?;
        session.check_can_revoke(caller.member, &facts.roster, facts.sessions.effective_now(system.now()))?;
        let ids = break_glass::bypassed_requests(&tx, caller.organization, id, true).await?;
        caller.reader().readable(&tx, ids, system.now()).await?
    };
    load_requests_in_state(system, caller, &ids, StateName::Approved).await
}

/// Loads the requests and keeps those that are still in `state`. A request might have expired without that being
/// recorded yet.
async fn load_requests_in_state(
    system: &System,
    caller: &Caller,
    ids: &[RequestId],
    state: StateName,
) -> Result<Vec<RequestView>, Error> {
    if ids.is_empty() {
        return Ok(Vec::new());
    }
    let mut found = requests::show_all(system, caller, ids).await?;
    found.retain(|request| request.state == state);
    Ok(found)
}

/// Returns one session. Every member can see it.
#[operation]
pub async fn show(system: &System, caller: &Caller, id: BreakGlassSessionId) -> Result<SessionView, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let stored = break_glass::read(&tx, caller.organization, id).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    session_view(&tx, system, caller, stored, &facts).await
}

/// Returns these sessions, without their bypassed requests. Every member can see them.
#[operation]
pub async fn show_all(
    system: &System,
    caller: &Caller,
    ids: &BTreeSet<BreakGlassSessionId>,
) -> Result<Vec<SessionView>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let stored = break_glass::read_many(&tx, caller.organization, ids).await?;
    session_views(&tx, system, caller, &stored, &facts::load(&tx, caller.organization).await?).await
}

/// A session with its full history.
#[derive(Clone, Debug)]
pub struct SessionDetails {
    /// The session as the caller sees it.
    pub session: SessionView,
    /// The requests that the session bypassed, oldest first.
    pub bypassed: Vec<RequestId>,
    /// The session's events, in chronological order.
    pub timeline: Vec<EventView>,
    /// The members who were alerted about the session, with their read counts.
    pub told: Vec<AlertedMember>,
    /// The possible follow-up owners: all active members, sorted by name. Empty if the caller can't review the session.
    pub owners: Vec<FollowUpOwner>,
}

/// A member who can own a follow-up.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FollowUpOwner {
    pub name: String,
    pub email: String,
}

/// A member who was alerted about a session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AlertedMember {
    pub member: Ref,
    /// Number of alerts that the member received about the session.
    pub alerts: u64,
    /// Number of those alerts that the member has read.
    pub read: u64,
}

/// Returns a session with its bypassed requests, events and alerts. Leaves out requests that the caller can't read.
#[operation]
pub async fn details(system: &System, caller: &Caller, id: BreakGlassSessionId) -> Result<SessionDetails, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let stored = break_glass::read(&tx, caller.organization, id).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let alerted = alerts::counts_for_session(&tx, caller.organization, id).await?;
    let alerted = alerted.into_iter().map(|(member, alerts, read)| AlertedMember {
        member: Ref::new(member.0, facts.roster.member_name(member)),
        alerts,
        read,
    });
    let session = session_view(&tx, system, caller, stored, &facts).await?;
    let mut owners = Vec::new();
    if session.can_review {
        let by_name = members::sorted_by_name(&tx, caller.organization).await?;
        let active = by_name.iter().filter_map(|id| facts.roster.active(*id));
        owners.extend(active.map(|member| FollowUpOwner { name: member.name.clone(), email: member.email.clone() }));
    }
    let bypassed = break_glass::bypassed_requests(&tx, caller.organization, id, false).await?;
    let mut timeline = log::for_session(&tx, caller.organization, id, &facts.roster).await?;
    caller.reader().retain(&tx, &mut timeline, |event| Some(event.request.as_ref()?.id), system.now()).await?;
    Ok(SessionDetails {
        bypassed: caller.reader().readable(&tx, bypassed, system.now()).await?,
        timeline,
        told: alerted.collect(),
        session,
        owners,
    })
}
