//! Uses break-glass on a request that waits.

use super::add::open_addition_request;
use super::reject_api_token;
use super::start::open_start_request;
use crate::requests::opening::gated::authorize_end_of_bindings;
use crate::requests::opening::superseding::supersede;
use crate::requests::{commit_with_view, record_outcome};
use crate::store::requests::LoadedRequest;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::requests::superseding;
use crate::store::{Tx, break_glass};
use crate::{Caller, Error, System};
use governance::break_glass::Session;
use governance::ids::{BreakGlassSessionId, MemberId, RequestId};
use governance::timing::superseding::Cutoff;
use governance::wire::break_glass::{AdditionBody, LetThroughBody, ScopeBody, StartBody};
use governance::wire::requests::{RequestRef, RequestView};
use governance::{Permission, Place, Request, Resources, Timestamp};

/// The caller's way to use break-glass on a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LetThroughOffer {
    /// The caller's active session, and whether the request is within its actions and targets.
    pub session: Option<(BreakGlassSessionId, bool)>,
    /// Whether that session names API tokens, for which an addition counts, too.
    pub has_tokens: bool,
    /// The narrowest session for the request, without a reason and a length.
    pub start: StartBody,
    /// The request that has changed the target since this one was opened.
    pub ran_since: Option<RequestRef>,
    /// What holds the request besides approvals, as the audit log will name it.
    pub waits: Vec<String>,
    /// Whether a member who is neither the caller nor a requester could review the session now.
    pub reviewable: bool,
}

/// Returns `None` if the request doesn't wait, or if the caller lacks a permission to let it through.
#[operation]
pub async fn offer(system: &System, caller: &Caller, id: RequestId) -> Result<Option<LetThroughOffer>, Error> {
    reject_api_token(caller)?;
    let (tx, now) = (system.store.read().await?, system.now());
    tx.permissions(caller).await?;
    find_offer(&tx, caller, &RequestWithFacts::read(&tx, caller.reader(), id, now).await?, now).await
}

/// Like [`offer`], for a request that is loaded. Needs no query if there is no offer.
pub(crate) async fn find_offer(
    tx: &Tx,
    caller: &Caller,
    current: &RequestWithFacts,
    now: Timestamp,
) -> Result<Option<LetThroughOffer>, Error> {
    let (request, facts) = (&current.loaded.request, &current.facts);
    let can_start =
        caller.token.is_none() && facts.roster.has_permission(caller.member, Permission::BreakGlassInitiate);
    if !can_start || !request.can_be_let_through(facts, now) || request.check_could_open(caller.member, facts).is_err()
    {
        return Ok(None);
    }
    let session = facts.sessions.for_holder(caller.member, now);
    let ran_since = find_run_since_opening(tx, &current.loaded, now).await?;
    let mut involved: Vec<MemberId> =
        [caller.member, request.requester].into_iter().chain(request.opener().member_id()).collect();
    let earlier = break_glass::bypassed_requesters(tx, session.map(|session| session.id)).await?;
    involved.extend(earlier.into_values().flatten());
    let mut reviewers =
        facts.roster.members().filter(|member| facts.roster.has_permission(member.id, Permission::BreakGlassReview));
    Ok(Some(LetThroughOffer {
        reviewable: reviewers.any(|member| !Session::involves(member.id, &involved, &facts.roster)),
        session: session.map(|session| (session.id, request.is_within(session, facts))),
        has_tokens: session.is_some_and(|session| !session.grant.tokens.is_empty()),
        start: narrowest_session(request, &facts.resources),
        waits: request.skipped_waits(facts, now),
        ran_since: ran_since.map(|(id, number)| RequestRef { id, number }),
    }))
}

fn narrowest_session(request: &Request, resources: &Resources) -> StartBody {
    let mut grant = request.narrowest_grant();
    // A change of policies can affect a deleted target, which no session can name.
    if !grant.scope.iter().all(|place| place.exists(resources)) {
        let project = request.target.project.map(Place::Project).filter(|project| project.exists(resources));
        grant.scope = [project.unwrap_or(Place::Organization)].into();
    }
    let mut scope = ScopeBody::default();
    for place in grant.scope {
        match place {
            Place::Organization => scope.organization = true,
            Place::Project(id) => scope.projects.push(id.to_string()),
            Place::Environment(id) => scope.environments.push(id.to_string()),
            Place::Cluster(id) => scope.clusters.push(id.to_string()),
        }
    }
    let actions = grant.actions.iter().map(|action| action.key().to_owned()).collect();
    StartBody { actions, scope, ..StartBody::default() }
}

/// Approves a request that is pending or waits, through the caller's session. Needs the permissions that opening the
/// request would.
///
/// `start` starts a session in the same transaction, or adds to an active one that doesn't cover the request. If that
/// needs approval, only its request is opened, and the result is that request. Fails with [`Error::Conflict`] if the
/// request doesn't wait, or if no session covers it.
#[operation]
pub async fn let_through(
    system: &System,
    caller: &Caller,
    id: RequestId,
    body: LetThroughBody,
    start: Option<&StartBody>,
) -> Result<RequestView, Error> {
    reject_api_token(caller)?;
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::BreakGlassInitiate).await?;
    let current = load_waiting(&tx, caller, id, system.now()).await?;
    let done = match start {
        None => approve(&tx, system, caller, current, body).await?,
        Some(start) => match start_or_add(&tx, system, caller, start, &current).await? {
            started if started.loaded.request.state.name().is_open() => started,
            // Only these facts have the new session. The transaction's snapshot is from before it.
            RequestWithFacts { facts, .. } => {
                let current = RequestWithFacts::new(&tx, current.loaded, facts, system.now()).await?;
                approve(&tx, system, caller, current, body).await?
            }
        },
    };
    commit_with_view(tx, system, caller, done).await
}

async fn start_or_add(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    start: &StartBody,
    RequestWithFacts { loaded, facts }: &RequestWithFacts,
) -> Result<RequestWithFacts, Error> {
    match facts.sessions.for_holder(caller.member, system.now()) {
        Some(session) if !loaded.request.is_within(session, facts) => {
            let StartBody { reason, actions, scope, understood, .. } = start.clone();
            let addition = AdditionBody { reason, actions, scope, understood };
            open_addition_request(tx, system, caller, session, &addition, facts.clone()).await
        }
        _ => open_start_request(tx, system, caller, start, facts.clone()).await,
    }
}

#[boxed]
async fn approve(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    current: RequestWithFacts,
    body: LetThroughBody,
) -> Result<RequestWithFacts, Error> {
    let (request, facts, now) = (&current.loaded.request, &current.facts, system.now());
    let session = facts.sessions.for_holder(caller.member, now);
    let session = session.ok_or_else(|| Error::Conflict(t!(break_glass.no_session).to_owned()))?;
    if !request.is_within(session, facts) {
        return Err(Error::Conflict(t!(break_glass.outside_session, request = request.subject())));
    }
    let outcome = request.clone().let_through(session, body.allow_older, facts, now)?;
    let done = record_outcome(tx, system, current, &outcome).await?;
    // It replaced nothing when it opened.
    if done.loaded.request.awaited_session.is_some() {
        supersede(tx, &done.loaded, &done.facts, now).await?;
    }
    Ok(done)
}

/// Loads a request that the caller can let through, with any run that has changed its target since its opening.
async fn load_waiting(tx: &Tx, caller: &Caller, id: RequestId, now: Timestamp) -> Result<RequestWithFacts, Error> {
    let RequestWithFacts { mut loaded, facts } = RequestWithFacts::load(tx, caller.reader(), id, now).await?;
    let request = &loaded.request;
    request.check_could_open(caller.member, &facts)?;
    authorize_end_of_bindings(tx, caller, request.action, &request.target, &facts).await?;
    if !request.can_be_let_through(&facts, now) {
        return Err(Error::Conflict(t!(
            break_glass.not_waiting,
            number = request.number,
            state = request.state_at(now).phrase()
        )));
    }
    loaded.request.ran_since = find_run_since_opening(tx, &loaded, now).await?;
    Ok(RequestWithFacts { loaded, facts })
}

async fn find_run_since_opening(
    tx: &Tx,
    loaded: &LoadedRequest,
    now: Timestamp,
) -> Result<Option<(RequestId, u64)>, Error> {
    superseding::find_newer_run(
        tx,
        loaded.organization,
        &loaded.request,
        Cutoff::unreviewed(Some(loaded.request.opened_at)),
        now,
    )
    .await
}
