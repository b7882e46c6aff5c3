//! Opens a request.

use super::checked_payload::{CheckedPayload, schema_for};
use super::earlier_starters::Attempt;
use super::gated::{authorize_end_of_bindings, authorize_unless_supplied};
use super::summarize::{PayloadReading, summarize};
use super::superseding::{Arrival, gives_way_to_rollback};
use super::trigger::RequesterAttribution;
use super::{proposed_changes, refused_plan};
use crate::requests::reading::comparison::{self, EarlyComparison};
use crate::requests::reading::context::load_stored_context;
use crate::requests::reading::view::ViewContext;
use crate::requests::running::execute;
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::database::idempotency::{find_created, record_created, retry_on_conflict};
use crate::store::identity::pipeline_sessions;
use crate::store::organization::facts;
use crate::store::outgoing::{executors, request_jobs};
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::requests::{self, LoadedRequest, bound_inputs, co_requesters, watch};
use crate::{Caller, Error, Idempotency, OrInternal, System, secret};
use governance::RequestFacts;
use governance::change_summary::ChangeSummary;
use governance::change_summary::MAX_LEG_BYTES;
use governance::comparison::Comparison;
use governance::danger::Dangers;
use governance::gate::supplied_permission;
use governance::ids::{BreakGlassSessionId, MemberId, RequestId};
use governance::options::{OptionsBody, RequestOptions};
use governance::payload::{self, BoundInputs, Payload};
use governance::pipelines::{COMMIT_AUTHOR_HEADER, MAX_AUTHOR_BYTES, VerifiedJob};
use governance::request::{Access, Admission, Request, RequestInput};
use governance::resources::Target;
use governance::superseding::{is_plan, plan_digest};
use governance::wire::requests::{OpenBody, RequestView, RequestWithContext, check_text};
use governance::{Action, Executor, Facts, FieldErrors, Permission, Timestamp};
use std::collections::BTreeSet;

/// A request that was opened by this call, or by an earlier call with the same idempotency key.
#[derive(Clone, Debug, PartialEq)]
pub struct OpenedRequest {
    pub request: RequestView,
    /// Whether this call opened the request.
    pub created: bool,
}

/// The input of [`submit`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Submission {
    pub body: OpenBody,
    /// The files or the command line that the approval also covers.
    pub bound: BoundInputs,
    /// The planned start, the artifact and the ticket.
    pub options: OptionsBody,
    /// The leg of a matrix, such as a region. A release is compared only with earlier ones of its leg. Requests
    /// stay apart if they have verified runs and different legs.
    pub leg: Option<String>,
    /// The author of the job's commit, as in `triggeredBy`. Counts only if a listed bot started the job.
    pub commit_author: Option<String>,
    secret_hash: Option<String>,
}

impl Submission {
    pub fn new(body: OpenBody) -> Self {
        Self {
            body,
            bound: BoundInputs::default(),
            options: OptionsBody::default(),
            leg: None,
            commit_author: None,
            secret_hash: None,
        }
    }

    /// Names the secret that authenticated the caller. If a job got it for its ID token, the request records that job's
    /// repository, commit and run.
    #[must_use]
    pub fn with_token_secret(self, token_secret: Option<&str>) -> Self {
        Self { secret_hash: token_secret.map(secret::fingerprint), ..self }
    }
}

/// Like [`OpenedRequest`], with the part of the context that is stored with the request.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct SubmittedRequest {
    pub request: RequestWithContext,
    pub created: bool,
}

/// The short form of [`submit`], without bound inputs or options.
#[operation]
pub async fn open(
    system: &System,
    caller: &Caller,
    body: OpenBody,
    key: Option<&Idempotency>,
) -> Result<OpenedRequest, Error> {
    open_with_options(system, caller, body, &BoundInputs::default(), &OptionsBody::default(), key).await
}

/// Like [`submit`], without an origin and a context.
#[operation]
pub async fn open_with_options(
    system: &System,
    caller: &Caller,
    body: OpenBody,
    bound: &BoundInputs,
    options: &OptionsBody,
    key: Option<&Idempotency>,
) -> Result<OpenedRequest, Error> {
    let submission = Submission { bound: bound.clone(), options: options.clone(), ..Submission::new(body) };
    let SubmittedRequest { request, created } = submit(system, caller, submission, key).await?;
    Ok(OpenedRequest { request: request.view, created })
}

/// Opens a request on behalf of the caller, who needs `requests.open`.
///
/// Fails with [`governance::Refusal::Violations`] if a governance check fails, and with [`Error::Conflict`] if the
/// idempotency key was used for a different call.
#[operation]
pub async fn submit(
    system: &System,
    caller: &Caller,
    submission: Submission,
    key: Option<&Idempotency>,
) -> Result<SubmittedRequest, Error> {
    let Submission { body, leg, commit_author, secret_hash, .. } = &submission;
    check_leg(leg.as_deref())?;
    if commit_author.as_ref().is_some_and(|author| author.len() > MAX_AUTHOR_BYTES) {
        return Err(Error::field(COMMIT_AUTHOR_HEADER, t!(requests.leg_too_long, max = MAX_AUTHOR_BYTES)));
    }
    let authorize = async { system.store.read().await?.authorize(caller, Permission::RequestsOpen).await.map(drop) };
    let (mut reading, mut memory) = summarize(system, body.payload.as_ref(), authorize).await?;
    if let Some(reading) = &mut reading {
        reading.outline = std::mem::take(&mut reading.outline).with_leg(leg.clone());
    }
    let mut job = load_job(system, caller, secret_hash.as_deref()).await?;
    if let Some(job) = &mut job {
        job.commit_author.clone_from(commit_author);
    }
    let (reading, job) = (reading.as_ref(), job.as_ref());
    let origin = job.and_then(|job| job.origin.as_ref());
    let early = comparison::compare_new(system, caller, body, reading, origin, &mut memory).await?;
    let call = OpenCall { system, caller, submission: &submission, reading, job, early: early.as_ref(), key };
    let result = retry_on_conflict(key, || Box::pin(validate_and_open(call))).await;
    if matches!(result, Err(Error::Refused(_) | Error::Invalid(_))) {
        call.attempt().record_refusal(system).await?;
        refused_plan::record(system, caller, &submission, reading, job).await?;
    }
    result
}

pub(super) fn check_leg(leg: Option<&str>) -> Result<(), Error> {
    if leg.is_some_and(|leg| leg.len() > MAX_LEG_BYTES) {
        return Err(Error::field("leg", t!(requests.leg_too_long, max = MAX_LEG_BYTES)));
    }
    Ok(())
}

pub(super) async fn load_job(
    system: &System,
    caller: &Caller,
    secret_hash: Option<&str>,
) -> Result<Option<VerifiedJob>, Error> {
    let job = caller.token.as_ref().filter(|token| token.started_by.is_some());
    let Some((job, secret_hash)) = job.zip(secret_hash) else { return Ok(None) };
    pipeline_sessions::job(&system.store.read_autocommit().await?, job.id, secret_hash).await
}

/// The arguments of [`submit`], with what was worked out before the transaction.
#[derive(Clone, Copy)]
struct OpenCall<'a> {
    system: &'a System,
    caller: &'a Caller,
    submission: &'a Submission,
    reading: Option<&'a PayloadReading>,
    job: Option<&'a VerifiedJob>,
    early: Option<&'a EarlyComparison>,
    key: Option<&'a Idempotency>,
}

impl<'a> OpenCall<'a> {
    fn attempt(self) -> Attempt<'a> {
        let triggered_by = self.submission.body.triggered_by.as_deref();
        Attempt { caller: self.caller, key: self.key, job: self.job, triggered_by }
    }
}

/// Validates the payload, then opens the request. Starts over if the action's schema has changed meanwhile.
async fn validate_and_open(call: OpenCall<'_>) -> Result<SubmittedRequest, Error> {
    let OpenCall { system, caller, key, .. } = call;
    let body = &call.submission.body;
    let mut payload = CheckedPayload::with_current_schema(system, caller, body, key).await?;
    loop {
        match try_open(call, &payload).await? {
            Ok(opened) => return Ok(opened),
            Err(SchemaChanged(schema)) => payload = CheckedPayload::with_schema(system, body, schema).await?,
        }
    }
}

/// Signals that the action's schema changed after the payload was validated. Holds the new schema.
struct SchemaChanged(Option<String>);

async fn try_open(
    call: OpenCall<'_>,
    payload: &CheckedPayload,
) -> Result<Result<SubmittedRequest, SchemaChanged>, Error> {
    let OpenCall { system, caller, key, .. } = call;
    let body = &call.submission.body;
    let tx = system.store.write_as(caller).await?;
    let facts = facts::load_and_pin_for_change(&tx, caller.organization).await?;
    tx.authorize(caller, Permission::RequestsOpen).await?;
    if let Some(id) = find_created(&tx, caller, key).await? {
        let mut current = RequestWithFacts::read(&tx, caller.reader(), RequestId(id), system.now()).await?;
        let gives_way = gives_way_to_rollback(&tx, &current, system.now()).await?;
        if let Some(job) = call.job
            && !gives_way
        {
            continue_with_job(&tx, &mut current.loaded, job, system.now()).await?;
        }
        let comparison = current.loaded.hints.comparison()?;
        let mut request = commit_for_requester(tx, call, current, comparison).await?;
        request.context.resubmit_to_roll_back = gives_way;
        return Ok(Ok(SubmittedRequest { request, created: false }));
    }
    let schema = schema_for(body, &facts.directory);
    if schema != payload.schema.as_deref() {
        return Ok(Err(SchemaChanged(schema.map(str::to_owned))));
    }
    let new = validate(&tx, call, payload.result.clone(), &facts).await?;
    check_bound_inputs(&tx, caller, &new, &facts).await?;
    // Requesting an action that Countersign runs needs the same permissions as making the change directly.
    let supplied = supplied_permission(&caller.actor(), new.action, &[new.target], &facts, system.now());
    for needed in new.action.required_permissions() {
        authorize_unless_supplied(&tx, caller, *needed, supplied).await?;
    }
    authorize_end_of_bindings(&tx, caller, new.action, &new.target, &facts).await?;
    let mut done = open_in_transaction(&tx, system, caller, new, facts).await?;
    let comparison = comparison::store_new(&tx, &mut done.loaded, call.reading, call.early, system.now()).await?;
    record_created(&tx, caller, key, done.loaded.request.id.0, system.now()).await?;
    Ok(Ok(SubmittedRequest { request: commit_for_requester(tx, call, done, comparison).await?, created: true }))
}

/// Makes a later attempt the job of an open request.
async fn continue_with_job(
    tx: &Tx,
    loaded: &mut LoadedRequest,
    job: &VerifiedJob,
    now: Timestamp,
) -> Result<(), Error> {
    if !loaded.request.state_at(now).is_open() {
        return Ok(());
    }
    loaded.hints.polled_at = Some(now);
    watch::set_polled_at(tx, loaded.request.id, now).await?;
    request_jobs::remember(tx, loaded, job, None).await
}

/// Commits, and builds the requester's view. That also names their break-glass session if it doesn't cover their token.
#[boxed]
async fn commit_for_requester(
    tx: Tx,
    call: OpenCall<'_>,
    current: RequestWithFacts,
    comparison: Option<Comparison>,
) -> Result<RequestWithContext, Error> {
    let now = call.system.now();
    let session = current.loaded.request.session_without_token(&current.facts, now).map(|session| session.id);
    let mut context = load_stored_context(&tx, call.caller, &current, comparison, now).await?;
    let parts = ViewContext::load(&tx, call.system, call.caller, &current).await?;
    tx.commit().await?;

    context.cancelled_automatically = parts.cancellation.is_automatic;
    let view = parts.build_view_async(current).await?;
    Ok(RequestWithContext::new(RequestView { token_not_covered_by: session, ..view }, context))
}

/// The validated input for opening a request.
pub(crate) struct NewRequest {
    pub action: Action,
    pub target: Target,
    /// All affected targets, if there are others besides `target`.
    pub touches: BTreeSet<Target>,
    pub reason: String,
    pub payload: Option<Payload>,
    /// The summary of the payload, if it was read.
    pub summary: Option<ChangeSummary>,
    /// The dangers that its doubt can't concern.
    pub ruled_out: Dangers,
    pub bound: BoundInputs,
    pub options: RequestOptions,
    /// The earlier request that this one resubmits.
    pub resubmission_of: Option<Box<Request>>,
    /// The person who started the CI job, as reported by the caller.
    pub triggered_by: Option<String>,
    /// The people who started earlier attempts of that job.
    pub earlier_starters: Vec<MemberId>,
    /// The break-glass session for which the request opens despite a freeze.
    pub awaited_session: Option<BreakGlassSessionId>,
    /// Set if a cluster's gate opens the request, with the ID that its denials have linked to.
    pub admission: Option<(RequestId, Admission)>,
    pub job: Option<VerifiedJob>,
    pub leg: Option<String>,
}

impl NewRequest {
    pub fn new(action: Action, target: Target, reason: String, payload: Option<Payload>) -> Self {
        Self {
            action,
            target,
            touches: BTreeSet::new(),
            reason,
            payload,
            summary: None,
            ruled_out: Dangers::NONE,
            bound: BoundInputs::default(),
            options: RequestOptions::default(),
            resubmission_of: None,
            triggered_by: None,
            earlier_starters: Vec::new(),
            awaited_session: None,
            admission: None,
            job: None,
            leg: None,
        }
    }
}

async fn validate(
    tx: &Tx,
    call: OpenCall<'_>,
    payload: Result<Option<Payload>, FieldErrors>,
    facts: &Facts,
) -> Result<NewRequest, Error> {
    let OpenCall { system, caller, reading, .. } = call;
    let Submission { body, bound, options, leg, .. } = call.submission;
    let mut errors = FieldErrors::default();
    let mut collect_errors = |result: Result<(), FieldErrors>| errors.0.extend(result.err().unwrap_or_default().0);
    let action = facts.directory.actions().find(&body.action);
    let mut target = body.target.resolve(&facts.directory);
    if let Some(access) = payload.iter().flatten().find_map(Access::from_payload) {
        target = target.and_then(|target| match &access {
            Ok(access) => access.place(target, &facts.directory),
            Err(_) => Ok(target),
        });
        // Otherwise the access would count as the artifact's run, for staging first.
        if access.as_ref().is_ok_and(Access::is_role) && options.artifact.is_some() {
            collect_errors(Err(FieldErrors::one("artifact", t!(credentials.role_has_no_artifact))));
        }
        collect_errors(access.and_then(|access| check_access(&access, action.as_ref().ok().copied(), system)));
    }
    let (mut checked_options, mut awaited_session) = (RequestOptions::default(), None);
    match (&action, &target) {
        (Ok(action), Ok(target)) => {
            let target_check = facts.directory.check(*action, target);
            collect_errors(target_check.and_then(|()| body.target.check_empty_names(*action, target, facts)));
            let (actor, now) = (&caller.actor(), system.now());
            awaited_session = options.session_to_await(actor, *action, target, facts, now);
            let checked = match awaited_session {
                Some(session) => options.check_within(session, *action, target, facts, now),
                None => options.check_for(actor, *action, target, facts, now),
            };
            collect_errors(checked.map(|valid| checked_options = valid));
        }
        (action, target) => {
            if let Err(unknown) = action {
                collect_errors(Err(FieldErrors::one("action", unknown.to_string())));
            }
            collect_errors(target.as_ref().map(|_| ()).map_err(Clone::clone));
        }
    }
    let reason = check_text("reason", &body.reason);
    collect_errors(reason.as_ref().map(|_| ()).map_err(Clone::clone));
    collect_errors(payload.as_ref().map(|_| ()).map_err(Clone::clone));
    if action == Ok(Action::BreakGlassInitiate) {
        collect_errors(Err(FieldErrors::one("action", t!(requests.break_glass_not_direct))));
    }
    if action == Ok(Action::EnvironmentPolicyUpdate) {
        // Countersign applies this action's payload as policy changes, so only the policy operations can build it.
        collect_errors(Err(FieldErrors::one("action", t!(requests.policy_change_not_direct))));
    }
    let resubmission_of = match body.resubmission_of {
        Some(id) => match requests::read(tx, caller.reader(), id, system.now()).await {
            Ok(earlier) => Some(Box::new(earlier)),
            Err(Error::Refused(_)) => {
                collect_errors(Err(FieldErrors::one("resubmissionOf", t!(requests.not_found))));
                None
            }
            Err(error) => return Err(error),
        },
        None => None,
    };
    let triggered_by = RequesterAttribution::validate_triggered_by(&mut errors, caller, body.triggered_by.as_deref());
    errors.or(())?;
    let artifact = checked_options.artifact.as_deref();
    let earlier_starters =
        call.attempt().earlier_starters(tx, resubmission_of.as_deref(), artifact, &facts.roster).await?;
    match (action, target, reason, payload) {
        (Ok(action), Ok(target), Ok(reason), Ok(payload)) => Ok(NewRequest {
            summary: reading.map(|reading| reading.summary.clone()),
            ruled_out: reading.map(|reading| reading.ruled_out).unwrap_or_default(),
            bound: bound.clone(),
            options: checked_options,
            resubmission_of,
            triggered_by,
            earlier_starters,
            awaited_session: awaited_session.map(|session| session.id),
            job: call.job.cloned(),
            leg: leg.clone(),
            ..NewRequest::new(action, target, reason, payload)
        }),
        _ => Err(Error::internal("a validated request lacks a required field")),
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

/// Rejects bound inputs unless the caller runs the request, because only the caller can verify them before the run.
async fn check_bound_inputs(tx: &Tx, caller: &Caller, new: &NewRequest, facts: &Facts) -> Result<(), Error> {
    if new.bound.is_empty() {
        return Ok(());
    }
    new.bound.check()?;
    let executors = executors::list(tx, caller.organization).await?;
    let is_access = new.payload.as_ref().and_then(Access::from_payload).is_some();
    let has_executor =
        !is_access && executors::find_for_action(&executors, new.action, &new.target, &facts.directory).is_some();
    if has_executor || new.action.executor() == Executor::Countersign {
        return Err(Error::field("bound", t!(requests.bound_needs_caller)));
    }
    Ok(())
}

/// Opens a request inside a transaction and supersedes older requests. Runs it immediately if it needs no approval and
/// Countersign is its executor.
#[boxed]
pub(crate) async fn open_in_transaction(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    new: NewRequest,
    facts: Facts,
) -> Result<RequestWithFacts, Error> {
    let mut facts = facts::add_deleted_for(tx, caller.organization, new.action, facts).await?;
    let number = events::next_request_number(tx, caller.organization).await?;
    let people =
        RequesterAttribution::resolve(system, caller, new.job.as_ref(), new.triggered_by.as_deref(), &facts.roster)?
            .with_co_requester(new.earlier_starters);
    let (id, admission) = new.admission.unzip();
    let id = id.unwrap_or_else(|| system.new_id());
    if let Some(member) = people.co_requester {
        facts.roster = facts.roster.with_co_requesters([(id, member)]);
    }
    let mut own = RequestFacts::default();
    own.ruled_out = new.ruled_out;
    own.awaited_session = new.awaited_session;
    facts = facts.with_request(id, own.clone());
    let input = RequestInput {
        id,
        number: u64::try_from(number).or_internal()?,
        action: new.action,
        target: new.target,
        touches: new.touches,
        requester: people.requester,
        token: caller.token.as_ref().map(|token| token.id),
        opened_by: people.opened_by,
        triggered_by: people.triggered_by.clone(),
        reason: new.reason,
        digest: new.bound.digest_with(payload::digest(new.payload.as_ref())),
        resubmission_of: new.resubmission_of.map(|earlier| (earlier.id, earlier.number)),
    };
    let (outcome, summary) = if let Some(Ok(access)) = new.payload.as_ref().and_then(Access::from_payload) {
        (access.open(input, new.options, &facts, system.now()), Some(access.summary(&facts.directory)))
    } else {
        // A payload says nothing about an action that Countersign runs itself.
        let summary = new.summary.filter(|_| new.action.executor() != Executor::Countersign);
        let assessment = summary.as_ref().map_or_else(|| input.default_assessment(), ChangeSummary::assessment);
        (Request::open_with_options(input, new.options, admission, assessment, &facts, system.now()), summary)
    };
    let outcome = outcome.map_err(|refusal| people.add_advice(system, new.job.as_ref(), refusal))?;
    let mut outcome = outcome.with_origin(new.job.as_ref().and_then(|job| job.origin.clone()));
    let mut lineage = outcome.origin().map(|origin| origin.lineage(new.leg)).unwrap_or_default();
    if lineage.rank.is_some() && is_plan(new.action, summary.as_ref().map(|summary| summary.format)) {
        lineage.plan = Some(new.payload.as_ref().map_or(outcome.request.digest, plan_digest));
    }
    let arrival = Arrival::find(tx, caller.organization, &outcome.request, lineage, system.now()).await?;
    outcome.request.ran_since = arrival.overtaken_by();
    own.lineage = arrival.lineage();
    facts = facts.with_request(id, own);
    proposed_changes::add_to_evidence(tx, &outcome.request, new.payload.as_ref(), &facts, system.now()).await?;
    let recorded =
        requests::insert(tx, caller.organization, &outcome, new.payload.as_ref(), summary.as_ref(), &facts).await?;
    bound_inputs::insert(tx, id, &new.bound).await?;
    if let Some(member) = people.co_requester {
        co_requesters::insert(tx, caller.organization, id, member).await?;
    }
    if let Some(job) = new.job.as_ref().filter(|job| job.id.is_some()) {
        let starter = job.starter.iter().find_map(|name| facts.roster.find_by_identity(name));
        request_jobs::remember(tx, &recorded, job, starter.map(|member| member.id)).await?;
        if request_jobs::is_ready(&recorded.request) {
            request_jobs::begin_round(tx, &recorded, system.now()).await?;
        } else {
            request_jobs::plan_check(tx, &recorded, system.now()).await?;
        }
    }
    let recorded = arrival.record(tx, recorded, &facts, system.now()).await?;
    execute::run_if_approved(tx, system, RequestWithFacts::new(tx, recorded, facts, system.now()).await?).await
}
