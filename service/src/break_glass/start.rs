//! Starts a break-glass session. Like any other protected action, this can require approval.

use super::request::{self, ActionResult, add_further_errors, read_grant, read_reason, refuse};
use super::{reject_api_token, session_view};
use crate::store::audit::events;
use crate::store::break_glass::StoredSession;
use crate::store::database::idempotency::{find_created, record_created, retry_on_conflict};
use crate::store::identity::tokens;
use crate::store::organization::facts;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::{Tx, break_glass, requests};
use crate::{Caller, Error, Idempotency, System};
use chrono::TimeDelta;
use governance::break_glass::{Grant, Limits, NewSession, SessionHistory};
use governance::ids::{BreakGlassSessionId, MemberId, OrganizationId, RequestId, TokenId};
use governance::request::Request;
use governance::wire::Ref;
use governance::wire::break_glass::{SessionPayload, StartBody, Started};
use governance::{Facts, FieldErrors, Permission, StateName, Timestamp};

/// Starts a session for the caller, or opens a request for it if a policy requires approval. Needs only
/// `break_glass.initiate`.
///
/// Fails with [`governance::Refusal::SessionActive`], [`governance::Refusal::SessionPause`],
/// [`governance::Refusal::ReviewsOwed`] or [`governance::Refusal::StepUpRequired`] if the organization's limits don't
/// allow the session.
#[operation]
pub async fn start(
    system: &System,
    caller: &Caller,
    body: &StartBody,
    key: Option<&Idempotency>,
) -> Result<Started, Error> {
    reject_api_token(caller)?;
    retry_on_conflict(key, || async {
        let tx = system.store.write_as(caller).await?;
        tx.authorize(caller, Permission::BreakGlassInitiate).await?;
        let facts = facts::load_for_change(&tx, caller.organization).await?;
        if let Some(id) = find_created(&tx, caller, key).await? {
            let request = requests::read(&tx, caller.reader(), RequestId(id), system.now()).await?;
            let session = break_glass::find_by_request(&tx, caller.organization, request.id).await?;
            return start_outcome(&tx, system, caller, &request, session, &facts).await;
        }
        let RequestWithFacts { loaded, facts } = open_start_request(&tx, system, caller, body, facts).await?;
        let request = loaded.request;
        record_created(&tx, caller, key, request.id.0, system.now()).await?;
        let session = break_glass::find_by_request(&tx, caller.organization, request.id).await?;
        let response = start_outcome(&tx, system, caller, &request, session, &facts).await?;
        tx.commit().await?;
        Ok(response)
    })
    .await
}

/// Opens the request for a session. The session starts at once unless that request needs approval.
#[boxed]
pub(super) async fn open_start_request(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    body: &StartBody,
    facts: Facts,
) -> Result<RequestWithFacts, Error> {
    let (new_session, token_refs, reason) = validate_start(tx, system, caller, body, &facts).await?;
    check_limits(tx, system, caller, &facts).await?;
    facts.settings.break_glass.check_step_up(caller.confirmed, system.now())?;
    let payload = SessionPayload::from_new_session(&new_session, token_refs, &facts.resources);
    request::open(tx, system, caller, payload, reason, facts).await
}

/// Returns the outcome of a request: the `session` if the request has succeeded, or else a pending approval.
pub(super) async fn start_outcome(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    request: &Request,
    session: Option<StoredSession>,
    facts: &Facts,
) -> Result<Started, Error> {
    match session {
        Some(stored) => {
            Ok(Started::Active { session: Box::new(session_view(tx, system, caller, stored, facts).await?) })
        }
        None if request.state_at(system.now()) == StateName::Pending => {
            Ok(Started::Pending { request: request.id, number: request.number })
        }
        None => {
            let (number, state) = (request.number, request.state_at(system.now()));
            Err(Error::Conflict(t!(break_glass.request_closed, number, state = state.phrase())))
        }
    }
}

async fn validate_start(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    body: &StartBody,
    facts: &Facts,
) -> Result<(NewSession, Vec<Ref>, String), Error> {
    let mut errors = FieldErrors::default();
    let reason = read_reason(&mut errors, &body.reason);
    let grant = read_grant(&mut errors, &body.actions, &body.scope, facts);
    let own_tokens = tokens::usable_for_member(tx, caller.organization, caller.member, system.now()).await?;
    let mut token_refs = Vec::new();
    for id in &body.tokens {
        match own_tokens.iter().find(|token| token.id.0 == *id) {
            Some(token) => token_refs.push(Ref::new(*id, &token.name)),
            None => errors.add("tokens", t!(break_glass.not_your_token, id)),
        }
    }
    if !body.understood {
        errors.add("understood", t!(break_glass.confirm_understood));
    }
    let grant = Grant { tokens: body.tokens.iter().copied().map(TokenId).collect(), ..grant };
    let length = TimeDelta::try_minutes(body.minutes).unwrap_or_default();
    let new_session = NewSession { grant, length };
    add_further_errors(&mut errors, new_session.check(&facts.settings.break_glass));
    Ok(errors.or((new_session, token_refs, reason))?)
}

pub(super) async fn check_limits(tx: &Tx, system: &System, caller: &Caller, facts: &Facts) -> Result<(), Error> {
    let now = system.now();
    let past = load_history(tx, caller.organization, caller.member, facts, now).await?;
    Ok(facts.settings.break_glass.check(caller.member, &facts.sessions, &past, now)?)
}

pub(super) async fn load_history(
    tx: &Tx,
    organization: OrganizationId,
    holder: MemberId,
    facts: &Facts,
    now: Timestamp,
) -> Result<SessionHistory, Error> {
    let (limits, month) = (&facts.settings.break_glass, Limits::start_of_month(now, facts.settings.timezone));
    break_glass::load_history(tx, organization, holder, (limits, month), facts.sessions.effective_now(now)).await
}

/// Starts the session of an approved request.
pub(super) async fn activate(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    new_session: NewSession,
    request: &Request,
    facts: &Facts,
) -> Result<ActionResult, Error> {
    let limits = &facts.settings.break_glass;
    let now = system.now();
    let at = facts.sessions.effective_now(now);
    let holder = request.requester;
    let name = facts.roster.member_name(holder);
    if let Err(invalid) = new_session.check(limits) {
        let invalid: Vec<String> =
            invalid.0.into_iter().map(|error| format!("{} {}", error.field, error.message)).collect();
        return Ok(Err(t!(break_glass.result_impossible, reasons = invalid.join("; "))));
    }
    let past = load_history(tx, organization, holder, facts, now).await?;
    if let Err(refusal) = limits.check(holder, &facts.sessions, &past, now) {
        return Ok(refuse(&refusal, request, facts));
    }
    for over in facts.sessions.ended(now) {
        break_glass::end_if_due(tx, organization, over, facts, at).await?;
    }
    if facts.sessions.active(now).next().is_none() {
        // Session time never runs behind the newest event, so an event dated in the future would stall it. Reset that
        // time now: no session is active, so the reset can't revive an ended one.
        events::reset_event_time(tx, organization, now).await?;
    }
    let minutes = new_session.length.num_minutes();
    let step = new_session.start(
        system.new_id::<BreakGlassSessionId>(),
        (holder, name),
        (request.id, request.number),
        &request.reason,
        (&past, limits),
        &facts.resources,
        now,
    );
    break_glass::insert(tx, organization, &step).await?;
    Ok(Ok(t!(break_glass.result_active, minutes)))
}
