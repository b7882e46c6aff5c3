//! The request for `break_glass.initiate`, which starts a session, adds to one, or records one after an outage.

use super::{add, record, start};
use crate::requests::opening::new_request::{NewRequest, open_in_transaction};
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::{Tx, requests};
use crate::{Caller, Error, OrInternal, System, input};
use governance::break_glass::Grant;
use governance::ids::OrganizationId;
use governance::request::Request;
use governance::wire::break_glass::{ScopeBody, SessionPayload, SessionPurpose};
use governance::wire::requests::check_text;
use governance::{Action, Facts, FieldErrors, Payload, Permission, Refusal, Target};

/// A message for the request's page: what was done, or why it's no longer possible.
pub(super) type ActionResult = Result<String, String>;

pub(super) fn read_reason(errors: &mut FieldErrors, text: &str) -> String {
    let reason = check_text("reason", text).map_err(|invalid| errors.0.extend(invalid.0));
    if reason.as_ref().is_ok_and(String::is_empty) {
        errors.add("reason", t!(break_glass.reason_missing));
    }
    reason.unwrap_or_default()
}

/// Resolves the names of actions and targets. The grant has no tokens.
pub(super) fn read_grant(errors: &mut FieldErrors, actions: &[String], scope: &ScopeBody, facts: &Facts) -> Grant {
    let find = |text: &str| facts.resources.actions().find(text).map_err(|unknown| unknown.to_string());
    let actions = input::resolve_names(errors, "actions", actions, find);
    let scope = scope.places(&facts.resources, t!(break_glass.whole_organization));
    let scope = scope.map_err(|invalid| errors.0.extend(invalid.0)).unwrap_or_default();
    Grant { actions, scope, ..Grant::default() }
}

/// Adds the errors of a whole session. A field that already has an error isn't also reported as empty.
pub(super) fn add_further_errors(errors: &mut FieldErrors, checked: Result<(), FieldErrors>) {
    let has_error = |field: &str| errors.0.iter().any(|error| error.field.starts_with(field));
    let further = checked.err().unwrap_or_default().0.into_iter().filter(|error| !has_error(&error.field));
    let further = Vec::from_iter(further);
    errors.0.extend(further);
}

/// Opens the request, which runs at once unless it needs approval.
#[boxed]
pub(super) async fn open(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    payload: SessionPayload,
    reason: String,
    facts: Facts,
) -> Result<RequestWithFacts, Error> {
    let json = serde_json::to_value(payload).or_internal()?;
    let payload = Payload::Json { json: json.into(), before: None };
    let new = NewRequest::new(Action::BreakGlassInitiate, Target::ORGANIZATION, reason, Some(payload));
    open_in_transaction(tx, system, caller, new, facts).await
}

/// Runs an approved request. Everything is checked again, because it might have waited.
pub(crate) async fn run_request(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    request: &Request,
    facts: &Facts,
) -> Result<ActionResult, Error> {
    let Some(payload @ Payload::Json { .. }) = requests::payload(tx, request.id).await? else {
        return Ok(Err(t!(break_glass.result_no_details).to_owned()));
    };
    let asked = SessionPayload::read(request.action, &payload);
    let Some((new_session, purpose)) = asked.and_then(|asked| Some((asked.new_session()?, asked.purpose))) else {
        return Ok(Err(t!(break_glass.result_outdated).to_owned()));
    };
    if !facts.roster.has_permission(request.requester, Permission::BreakGlassInitiate) {
        return Ok(refuse(&Refusal::MayNot(Permission::BreakGlassInitiate), request, facts));
    }
    match purpose {
        None => start::activate(tx, system, organization, new_session, request, facts).await,
        Some(SessionPurpose::AddsTo { session, .. }) => {
            add::apply(tx, system, organization, session, new_session.grant, request, facts).await
        }
        Some(SessionPurpose::RecordedLater { stated, .. }) => {
            record::apply(tx, system, organization, stated, new_session.grant, request, facts).await
        }
    }
}

/// Everyone can read this message on the request, so it refers to the holder by name.
pub(super) fn refuse(refusal: &Refusal, request: &Request, facts: &Facts) -> ActionResult {
    Err(t!(break_glass.result_not_now, reason = refusal.message_about(facts.roster.member_name(request.requester))))
}
