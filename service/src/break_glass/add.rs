//! Adds actions and targets to the caller's active break-glass session. Like a start, this can require approval.

use super::reject_api_token;
use super::request::{self, ActionResult, add_further_errors, read_grant, read_reason, refuse};
use super::start::{load_history, start_outcome};
use crate::store::database::idempotency::{find_created, record_created, retry_on_conflict};
use crate::store::identity::tokens;
use crate::store::organization::facts;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::{Tx, break_glass, requests};
use crate::{Caller, Error, Idempotency, System};
use governance::break_glass::{Grant, NewSession, Session};
use governance::ids::{BreakGlassSessionId, OrganizationId, RequestId, TokenId};
use governance::request::Request;
use governance::wire::Ref;
use governance::wire::break_glass::{AdditionBody, SessionPayload, SessionPurpose, Started};
use governance::{Facts, FieldErrors, Permission, Refusal, StateName};

/// Widens the caller's session, or opens a request for that if a policy protects `break_glass.initiate`. The session
/// keeps its end. Needs `break_glass.initiate`.
///
/// Fails with [`Refusal::SessionOver`], [`Refusal::ReviewsOwed`] or [`Refusal::StepUpRequired`], and with
/// [`Error::Conflict`] for another member's session.
#[operation]
pub async fn add_to_session(
    system: &System,
    caller: &Caller,
    id: BreakGlassSessionId,
    body: &AdditionBody,
    key: Option<&Idempotency>,
) -> Result<Started, Error> {
    reject_api_token(caller)?;
    retry_on_conflict(key, || async {
        let tx = system.store.write_as(caller).await?;
        tx.authorize(caller, Permission::BreakGlassInitiate).await?;
        let session = break_glass::read(&tx, caller.organization, id).await?.session;
        let facts = facts::load_for_change(&tx, caller.organization).await?;
        let (request, facts) = match find_created(&tx, caller, key).await? {
            Some(earlier) => (requests::read(&tx, caller.reader(), RequestId(earlier), system.now()).await?, facts),
            None => {
                let opened = open_addition_request(&tx, system, caller, &session, body, facts).await?;
                record_created(&tx, caller, key, opened.loaded.request.id.0, system.now()).await?;
                (opened.loaded.request, opened.facts)
            }
        };
        let stored = break_glass::read(&tx, caller.organization, id).await?;
        let widened = (request.state.name() == StateName::Succeeded).then_some(stored);
        let response = start_outcome(&tx, system, caller, &request, widened, &facts).await?;
        tx.commit().await?;
        Ok(response)
    })
    .await
}

/// The request has the session's whole grant afterwards, because that is what approvers allow.
#[boxed]
pub(super) async fn open_addition_request(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    session: &Session,
    body: &AdditionBody,
    facts: Facts,
) -> Result<RequestWithFacts, Error> {
    let (limits, now) = (&facts.settings.break_glass, system.now());
    let at = facts.sessions.effective_now(now);
    if session.holder != caller.member {
        return Err(Error::Conflict(t!(break_glass.not_your_session).to_owned()));
    }
    if session.has_ended(at) {
        return Err(Refusal::SessionOver.into());
    }
    let mut errors = FieldErrors::default();
    let reason = read_reason(&mut errors, &body.reason);
    let grant = session.grant.with(&read_grant(&mut errors, &body.actions, &body.scope, &facts));
    if grant == session.grant && errors.0.iter().all(|error| error.field == "reason") {
        errors.add("scope", t!(break_glass.nothing_to_add));
    }
    if !body.understood {
        errors.add("understood", t!(break_glass.confirm_understood));
    }
    // The time that is left can be less than any new session's.
    add_further_errors(&mut errors, NewSession { grant: grant.clone(), length: limits.shortest }.check(limits));
    errors.or(())?;
    limits.check_reviews(&load_history(tx, caller.organization, caller.member, &facts, now).await?, at)?;
    limits.check_step_up(caller.confirmed, now)?;

    let names = tokens::names(tx, caller.organization, grant.tokens.iter().copied()).await?;
    let name = |id: &TokenId| Ref::new(id.0, names.get(id).cloned().unwrap_or_default());
    let token_refs = grant.tokens.iter().map(name).collect();
    let wider = NewSession { grant, length: session.ends_at - at };
    let payload = SessionPayload::from_new_session(&wider, token_refs, &facts.resources);
    let payload = SessionPayload { purpose: Some(SessionPurpose::AddsTo { session: session.id }), ..payload };
    request::open(tx, system, caller, payload, reason, facts).await
}

/// Gives the session the grant of an approved request.
pub(super) async fn apply(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    id: BreakGlassSessionId,
    wider: Grant,
    request: &Request,
    facts: &Facts,
) -> Result<ActionResult, Error> {
    let now = system.now();
    let at = facts.sessions.effective_now(now);
    let Some(session) = facts.sessions.for_holder(request.requester, now).filter(|session| session.id == id) else {
        return Ok(refuse(&Refusal::SessionOver, request, facts));
    };
    let past = load_history(tx, organization, session.holder, facts, now).await?;
    if let Err(refusal) = facts.settings.break_glass.check_reviews(&past, at) {
        return Ok(refuse(&refusal, request, facts));
    }
    let Some(step) = session.clone().widen(wider, request.number, &request.reason, facts, at) else {
        return Ok(Err(t!(break_glass.result_widened_meanwhile).to_owned()));
    };
    break_glass::widen(tx, organization, &step).await?;
    Ok(Ok(t!(break_glass.result_added).to_owned()))
}
