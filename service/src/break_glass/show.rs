//! Looking at one session, and at the requests that belong to sessions.

use super::view;
use crate::store::cache::open_requests::look;
use crate::store::{alerts, break_glass, facts, log, members};
use crate::{Caller, Error, System, requests};
use governance::StateName;
use governance::ids::{BreakGlassSessionId, RequestId};
use governance::wire::Ref;
use governance::wire::break_glass::SessionView;
use governance::wire::directory::TokenScope;
use governance::wire::events::EventView;
use governance::wire::requests::RequestView;

/// How many requests for sessions are shown: they wait for approval, so there are few.
const WAITING: usize = 50;

/// The requests for sessions that wait for approval, the oldest first; of the caller alone, if wanted. Every member
/// may see them.
#[tracing::instrument(skip_all)]
pub async fn waiting(system: &System, caller: &Caller, own: bool) -> Result<Vec<RequestView>, Error> {
    caller.scope(TokenScope::RequestsRead)?;
    let ids = {
        let tx = system.store.read().await?;
        tx.permissions(caller).await?;
        look(&tx, caller.organization, |all| {
            let waiting = all.iter().filter(|request| request.is_emergency && request.state == StateName::Pending);
            let wanted = waiting.filter(|request| !own || request.requester == caller.member);
            wanted.take(WAITING).map(|request| RequestId(request.id)).collect::<Vec<_>>()
        })
        .await?
    };
    still(system, caller, &ids, StateName::Pending).await
}

/// The requests whose approvals would lapse if a session ended now: those that it bypassed and that nobody has
/// claimed. For who may end it.
///
/// # Errors
/// [`Error::NotFound`], [`governance::Refusal::SessionOver`], a missing permission.
#[tracing::instrument(skip_all)]
pub async fn lapsing(system: &System, caller: &Caller, id: BreakGlassSessionId) -> Result<Vec<RequestView>, Error> {
    caller.scope(TokenScope::RequestsRead)?;
    let ids = {
        let tx = system.store.read().await?;
        tx.permissions(caller).await?;
        let session = break_glass::read(&tx, caller.organization, id).await?.session;
        let facts = facts::load(&tx, caller.organization).await?;
        session.revocable(caller.member, &facts.roster, facts.sessions.instant(system.now()))?;
        break_glass::bypassed(&tx, caller.organization, id, true).await?
    };
    still(system, caller, &ids, StateName::Approved).await
}

/// Those of these requests that are in a state: one may have expired without anybody having written that down.
async fn still(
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

/// A session. Every member may see it.
///
/// # Errors
/// [`Error::NotFound`].
#[tracing::instrument(skip_all)]
pub async fn show(system: &System, caller: &Caller, id: BreakGlassSessionId) -> Result<SessionView, Error> {
    caller.scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let kept = break_glass::read(&tx, caller.organization, id).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    view(&tx, system, caller, kept, &facts).await
}

/// The whole story of a session.
#[derive(Clone, Debug)]
pub struct Story {
    /// The session as the caller sees it.
    pub session: SessionView,
    /// The requests that it bypassed, the oldest first.
    pub bypassed: Vec<RequestId>,
    /// Everything that belongs to it, in the order in which it happened.
    pub timeline: Vec<EventView>,
    /// Who was alerted of it, and what they have read of that.
    pub told: Vec<AlertedMember>,
    /// Every active member, by name: those who can own a follow-up. Empty where the caller cannot review.
    pub owners: Vec<FollowUpOwner>,
}

/// Someone who can own a follow-up.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FollowUpOwner {
    pub name: String,
    pub email: String,
}

/// Somebody who was alerted of a session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AlertedMember {
    /// Whoever was alerted.
    pub member: Ref,
    /// How many of its events they were alerted of, and how many of these alerts they have read.
    pub alerts: u64,
    pub read: u64,
}

/// A session with everything that happened in it. Every member may see it, as they may see requests.
///
/// # Errors
/// [`Error::NotFound`].
#[tracing::instrument(skip_all)]
pub async fn story(system: &System, caller: &Caller, id: BreakGlassSessionId) -> Result<Story, Error> {
    caller.scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let kept = break_glass::read(&tx, caller.organization, id).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let told = alerts::of_session(&tx, caller.organization, id).await?;
    let told = told.into_iter().map(|(member, alerts, read)| AlertedMember {
        member: Ref::new(member.0, facts.roster.member_name(member)),
        alerts,
        read,
    });
    let session = view(&tx, system, caller, kept, &facts).await?;
    let mut owners = Vec::new();
    if session.can_review {
        let by_name = members::by_name(&tx, caller.organization).await?;
        let active = by_name.iter().filter_map(|id| facts.roster.active(*id));
        owners.extend(active.map(|member| FollowUpOwner { name: member.name.clone(), email: member.email.clone() }));
    }
    Ok(Story {
        bypassed: break_glass::bypassed(&tx, caller.organization, id, false).await?,
        timeline: log::of_session(&tx, caller.organization, id, &facts.roster).await?,
        told: told.collect(),
        session,
        owners,
    })
}
