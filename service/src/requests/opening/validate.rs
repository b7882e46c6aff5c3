//! Checks the fields of a call that opens a request, and reports all their errors at once.

use super::new_request::NewRequest;
use super::open::{OpenCall, Submission};
use super::trigger::RequesterAttribution;
use crate::store::outgoing::executors;
use crate::store::{Tx, requests};
use crate::{Caller, Error, System};
use governance::ids::BreakGlassSessionId;
use governance::payloads::payload;
use governance::request::Access;
use governance::timing::options::RequestOptions;
use governance::wire::requests::check_text;
use governance::{Action, Executor, Facts, FieldErrors, Payload, Request, Target};

/// `payload` was checked before the transaction.
pub(super) async fn validate(
    tx: &Tx,
    call: OpenCall<'_>,
    payload: Result<Option<Payload>, FieldErrors>,
    facts: &Facts,
) -> Result<NewRequest, Error> {
    let Submission { body, leg, .. } = call.submission;
    let mut fields = Fields { call, facts, errors: FieldErrors::default() };

    let (action, target) = fields.find_action_and_target(payload.as_ref().ok().and_then(Option::as_ref));
    let (options, awaited_session) = match action.zip(target) {
        Some((action, target)) => fields.check_options(action, &target),
        None => (RequestOptions::default(), None),
    };
    let reason = fields.accept(check_text("reason", &body.reason));
    let payload = fields.accept(payload);
    fields.refuse_indirect_action(action);
    let resubmission_of = fields.find_resubmitted(tx).await?;
    let triggered_by =
        RequesterAttribution::validate_triggered_by(&mut fields.errors, call.caller, body.triggered_by.as_deref());

    fields.errors.or(())?;
    let (Some(action), Some(target), Some(reason), Some(payload)) = (action, target, reason, payload) else {
        return Err(Error::internal("a validated request lacks a required field"));
    };

    let artifact = options.artifact.as_deref();
    let earlier_starters =
        call.attempt().earlier_starters(tx, resubmission_of.as_deref(), artifact, &facts.roster).await?;
    Ok(NewRequest {
        summary: call.reading.map(|reading| reading.summary.clone()),
        ruled_out: call.reading.map(|reading| reading.ruled_out).unwrap_or_default(),
        images: call.reading.map(|reading| reading.images.clone()).unwrap_or_default(),
        bound: body.bound.clone(),
        options,
        resubmission_of,
        triggered_by,
        earlier_starters,
        awaited_session,
        job: call.job.cloned(),
        leg: leg.clone(),
        ..NewRequest::new(action, target, reason, payload)
    })
}

/// A call's fields, with the errors that were found in them so far.
struct Fields<'a> {
    call: OpenCall<'a>,
    facts: &'a Facts,
    errors: FieldErrors,
}

impl Fields<'_> {
    /// Returns the value, or notes its errors.
    fn accept<T>(&mut self, checked: Result<T, FieldErrors>) -> Option<T> {
        checked.map_err(|found| self.errors.0.extend(found.0)).ok()
    }

    fn find_action_and_target(&mut self, payload: Option<&Payload>) -> (Option<Action>, Option<Target>) {
        let body = &self.call.submission.body;
        let resources = &self.facts.resources;
        let action = resources.actions().find(&body.action);
        let mut target = body.target.resolve(resources);

        // A request for timed access can name its place in its payload.
        if let Some(access) = payload.and_then(Access::from_payload) {
            if let Ok(access) = &access {
                target = target.and_then(|target| access.place(target, resources));
            }
            self.check_timed_access(access, action.as_ref().ok().copied());
        }

        let action = self.accept(action.map_err(|unknown| FieldErrors::one("action", unknown.to_string())));
        let target = self.accept(target);
        if let Some((action, target)) = action.zip(target) {
            let suits = resources.check(action, &target);
            self.accept(suits.and_then(|()| body.target.check_empty_names(action, &target, self.facts)));
        }
        (action, target)
    }

    fn check_timed_access(&mut self, access: Result<Access, FieldErrors>, action: Option<Action>) {
        // Otherwise the access would count as the artifact's run, for staging first.
        if access.as_ref().is_ok_and(Access::is_role) && self.call.submission.body.artifact.is_some() {
            self.errors.add("artifact", t!(credentials.role_has_no_artifact));
        }
        self.accept(access.and_then(|access| check_access(&access, action, self.call.system)));
    }

    /// Also returns the break-glass session for which the request opens despite a freeze.
    fn check_options(&mut self, action: Action, target: &Target) -> (RequestOptions, Option<BreakGlassSessionId>) {
        let options = self.call.submission.body.options();
        let actor = &self.call.caller.actor();
        let now = self.call.system.now();

        let awaited_session = options.session_to_await(actor, action, target, self.facts, now);
        let checked = match awaited_session {
            Some(session) => options.check_within(session, action, target, self.facts, now),
            None => options.check_for(actor, action, target, self.facts, now),
        };
        (self.accept(checked).unwrap_or_default(), awaited_session.map(|session| session.id))
    }

    /// Countersign applies the payloads of these actions itself, so only their own operations can build them.
    fn refuse_indirect_action(&mut self, action: Option<Action>) {
        match action {
            Some(Action::BreakGlassInitiate) => self.errors.add("action", t!(requests.break_glass_not_direct)),
            Some(Action::EnvironmentPolicyUpdate) => self.errors.add("action", t!(requests.policy_change_not_direct)),
            _ => {}
        }
    }

    async fn find_resubmitted(&mut self, tx: &Tx) -> Result<Option<Box<Request>>, Error> {
        let OpenCall { system, caller, submission, .. } = self.call;
        let Some(id) = submission.body.resubmission_of else { return Ok(None) };
        match requests::read(tx, caller.reader(), id, system.now()).await {
            Ok(earlier) => Ok(Some(Box::new(earlier))),
            Err(Error::Refused(_)) => {
                self.errors.add("resubmissionOf", t!(requests.not_found));
                Ok(None)
            }
            Err(error) => Err(error),
        }
    }
}

fn check_access(access: &Access, action: Option<Action>, system: &System) -> Result<(), FieldErrors> {
    if action.is_some_and(|action| !access.can_be_named_by(action)) {
        return Err(FieldErrors::one("action", t!(cluster_gate.access_lacks_named_action)));
    }
    if access.is_role() && system.issuer().is_none() {
        return Err(FieldErrors::one("access.audiences", governance::Violation::no_issuer().message));
    }
    Ok(())
}

/// Adds `command` to the bound inputs. Only the caller can verify those before the run, so the caller must run it.
pub(super) async fn bind_inputs(
    tx: &Tx,
    caller: &Caller,
    new: &mut NewRequest,
    command: &[String],
    facts: &Facts,
) -> Result<(), Error> {
    if new.bound.is_empty() && command.is_empty() {
        return Ok(());
    }
    let executors = executors::list(tx, caller.organization).await?;
    let is_access = new.payload.as_ref().and_then(Access::from_payload).is_some();
    let has_executor =
        !is_access && executors::find_for_action(&executors, new.action, &new.target, &facts.resources).is_some();
    if has_executor || new.action.executor() == Executor::Countersign {
        return if new.bound.is_empty() { Ok(()) } else { Err(Error::field("bound", t!(requests.bound_needs_caller))) };
    }

    if !command.is_empty() {
        if !new.bound.command.is_empty() {
            return Err(Error::field("command", t!(requests.command_given_twice)));
        }
        new.content_digest = Some(new.bound.digest_with(payload::digest(new.payload.as_ref())));
        new.bound.command = command.to_vec();
    }
    Ok(new.bound.check()?)
}
