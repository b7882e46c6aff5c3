//! Starts a break-glass session. Like any other protected action, this can require approval.

use super::{in_person, view};
use crate::requests::execute::RequestAndFacts;
use crate::requests::open::{NewRequest, open_in};
use crate::store::idempotency::{once, recall, remember};
use crate::store::{Tx, break_glass, events, facts, requests, tokens};
use crate::{Caller, Error, Idempotency, OrInternal, System, input};
use chrono::TimeDelta;
use governance::break_glass::{Grant, Limits, NewSession};
use governance::ids::{BreakGlassSessionId, OrganizationId, RequestId, TokenId};
use governance::payload::BoundInputs;
use governance::request::Request;
use governance::wire::Ref;
use governance::wire::break_glass::{SessionPayload, StartBody, Started};
use governance::wire::requests::check_text;
use governance::{Action, Facts, FieldErrors, Payload, Permission, Refusal, StateName, Target};
use std::collections::BTreeSet;

/// Starts a session for the caller, or opens a request for it if a policy requires approval. Needs only
/// `break_glass.initiate`.
///
/// Fails with [`governance::Refusal::SessionActive`], [`governance::Refusal::SessionPause`],
/// [`governance::Refusal::ReviewsOwed`] or [`governance::Refusal::StepUpRequired`] if the organization's limits don't
/// allow the session.
#[tracing::instrument(skip_all)]
pub async fn start(
    system: &System,
    caller: &Caller,
    body: &StartBody,
    key: Option<&Idempotency>,
) -> Result<Started, Error> {
    in_person(caller)?;
    once(key, || async {
        let tx = system.store.write_as(caller).await?;
        tx.authorize(caller, Permission::BreakGlassInitiate).await?;
        let facts = facts::load_for_change(&tx, caller.organization).await?;
        if let Some(id) = recall(&tx, caller, key).await? {
            let request = requests::read(&tx, caller.organization, RequestId(id), system.now()).await?;
            return started(&tx, system, caller, &request, &facts).await;
        }
        let (new_session, named, reason) = check(&tx, system, caller, body, &facts).await?;
        check_limits(&tx, system, caller, &facts).await?;
        facts.settings.break_glass.check_step_up(caller.confirmed, system.now())?;
        let json = serde_json::to_value(SessionPayload::of(&new_session, named, &facts.directory)).or_internal()?;
        let new = NewRequest {
            action: Action::BreakGlassInitiate,
            target: Target::ORGANIZATION,
            touches: BTreeSet::new(),
            reason,
            payload: Some(Payload::Json { json: json.into(), before: None }),
            bound: BoundInputs::default(),
            resubmission_of: None,
            triggered_by: None,
        };
        let RequestAndFacts { request, facts, .. } = open_in(&tx, system, caller, new, facts).await?;
        remember(&tx, caller, key, request.id.0, system.now()).await?;
        let answer = started(&tx, system, caller, &request, &facts).await?;
        tx.commit().await?;
        Ok(answer)
    })
    .await
}

/// Returns the outcome of a request to start a session: an active session, or a pending approval.
async fn started(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    request: &Request,
    facts: &Facts,
) -> Result<Started, Error> {
    match break_glass::by_request(tx, caller.organization, request.id).await? {
        Some(kept) => Ok(Started::Active { session: Box::new(view(tx, system, caller, kept, facts).await?) }),
        None if request.state_at(system.now()) == StateName::Pending => {
            Ok(Started::Pending { request: request.id, number: request.number })
        }
        None => {
            let (number, state) = (request.number, request.state_at(system.now()));
            Err(Error::Conflict(t!(break_glass.request_closed, number, state = state.phrase())))
        }
    }
}

async fn check(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    body: &StartBody,
    facts: &Facts,
) -> Result<(NewSession, Vec<Ref>, String), Error> {
    let mut errors = FieldErrors::default();
    let reason = check_text("reason", &body.reason);
    match &reason {
        Ok(reason) if reason.is_empty() => errors.add("reason", t!(break_glass.reason_missing)),
        Ok(_) => {}
        Err(wrong) => errors.0.extend(wrong.0.clone()),
    }
    let find = |text: &str| facts.directory.actions().find(text).map_err(|unknown| unknown.to_string());
    let actions = input::named(&mut errors, "actions", &body.actions, find);
    let scope = body.scope.places(&facts.directory, t!(break_glass.whole_organization)).unwrap_or_else(|wrong| {
        errors.0.extend(wrong.0);
        BTreeSet::new()
    });
    let own = tokens::usable_of(tx, caller.organization, caller.member, system.now()).await?;
    let mut named = Vec::new();
    for id in &body.tokens {
        match own.iter().find(|token| token.id.0 == *id) {
            Some(token) => named.push(Ref::new(*id, &token.name)),
            None => errors.add("tokens", t!(break_glass.not_your_token, id)),
        }
    }
    if !body.understood {
        errors.add("understood", t!(break_glass.confirm_understood));
    }
    let grant = Grant { actions, scope, tokens: body.tokens.iter().copied().map(TokenId).collect() };
    let length = TimeDelta::try_minutes(body.minutes).unwrap_or_default();
    let new_session = NewSession { grant, length };
    let mentioned = |field: &str| errors.0.iter().any(|error| error.field.starts_with(field));
    if let Err(wrong) = new_session.check(&facts.settings.break_glass) {
        // Don't also report a field as empty if it already has a parse error.
        let more: Vec<_> = wrong.0.into_iter().filter(|error| !mentioned(&error.field)).collect();
        errors.0.extend(more);
    }
    errors.or(())?;
    Ok((new_session, named, reason?))
}

pub(super) async fn check_limits(tx: &Tx, system: &System, caller: &Caller, facts: &Facts) -> Result<(), Error> {
    let limits = &facts.settings.break_glass;
    let now = system.now();
    let at = facts.sessions.instant(now);
    let month = Limits::month_of(now, facts.settings.timezone);
    let past = break_glass::past(tx, caller.organization, caller.member, (limits, month), at).await?;
    Ok(limits.check(caller.member, &facts.sessions, &past, now)?)
}

/// Starts the session of an approved request. Everything is checked again, because the request might have waited. The
/// inner result is a message that describes the success or the refusal.
pub(crate) async fn begin(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    request: &Request,
    facts: &Facts,
) -> Result<Result<String, String>, Error> {
    let Some(Payload::Json { json, .. }) = requests::payload(tx, request.id).await? else {
        return Ok(Err(t!(break_glass.result_no_details).to_owned()));
    };
    let Some(new_session) = json.read::<SessionPayload>().ok().and_then(|asked| asked.new_session()) else {
        return Ok(Err(t!(break_glass.result_outdated).to_owned()));
    };
    let limits = &facts.settings.break_glass;
    let now = system.now();
    let at = facts.sessions.instant(now);
    let holder = request.requester;
    let name = facts.roster.member_name(holder);
    // Everyone can read this message on the request, so it refers to the holder by name.
    let not_now = |refusal: Refusal| Ok(Err(t!(break_glass.result_not_now, reason = refusal.about(name))));
    if !facts.roster.may(holder, Permission::BreakGlassInitiate) {
        return not_now(Refusal::MayNot(Permission::BreakGlassInitiate));
    }
    if let Err(wrong) = new_session.check(limits) {
        let wrong: Vec<String> =
            wrong.0.into_iter().map(|error| format!("{} {}", error.field, error.message)).collect();
        return Ok(Err(t!(break_glass.result_impossible, reasons = wrong.join("; "))));
    }
    let month = Limits::month_of(now, facts.settings.timezone);
    let past = break_glass::past(tx, organization, holder, (limits, month), at).await?;
    if let Err(refusal) = limits.check(holder, &facts.sessions, &past, now) {
        return not_now(refusal);
    }
    for over in facts.sessions.over(now) {
        break_glass::end_if_due(tx, organization, over, facts, at).await?;
    }
    if facts.sessions.active(now).next().is_none() {
        // Reset the session clock, so that an event from a clock that ran ahead can't freeze this session's time. No
        // session is active, so this can't revive an ended one.
        events::count_from(tx, organization, now).await?;
    }
    let minutes = new_session.length.num_minutes();
    let step = new_session.start(
        system.new_id::<BreakGlassSessionId>(),
        (holder, name),
        (request.id, request.number),
        &request.reason,
        (&past, limits),
        &facts.directory,
        now,
    );
    break_glass::insert(tx, organization, &step).await?;
    Ok(Ok(t!(break_glass.result_active, minutes)))
}
