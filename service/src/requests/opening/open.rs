//! The operation that opens a request.

use super::checked_payload::{CheckedPayload, schema_for};
use super::earlier_starters::Attempt;
use super::gated::{authorize_end_of_bindings, authorize_unless_supplied};
use super::new_request::open_in_transaction;
use super::refused_plan;
use super::summarize::{PayloadReading, summarize};
use super::superseding::gives_way_to_rollback;
use super::validate::{bind_inputs, validate};
use crate::requests::reading::comparison::{self, EarlyComparison};
use crate::requests::reading::context::load_stored_context;
use crate::requests::reading::view::ViewContext;
use crate::store::Tx;
use crate::store::database::idempotency::{find_created, record_created, retry_on_conflict};
use crate::store::identity::pipeline_sessions;
use crate::store::organization::facts;
use crate::store::outgoing::request_jobs;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::requests::{LoadedRequest, watch};
use crate::{Caller, Error, Idempotency, System, secret};
use governance::delivery::pipelines::{COMMIT_AUTHOR_HEADER, MAX_AUTHOR_BYTES, VerifiedJob};
use governance::gate::supplied_permission;
use governance::ids::RequestId;
use governance::payloads::change_summary::MAX_LEG_BYTES;
use governance::payloads::comparison::Comparison;
use governance::wire::requests::{OpenBody, RequestView, RequestWithContext};
use governance::{Permission, Timestamp};

/// A request that was opened by this call, or by an earlier call with the same idempotency key.
#[derive(Clone, Debug, PartialEq)]
pub struct OpenedRequest {
    /// Has only the part of the context that is stored with the request.
    pub request: RequestWithContext,
    /// Whether this call opened the request.
    pub created: bool,
}

/// The input of [`open`].
#[derive(Clone, Debug)]
pub struct Submission {
    pub body: OpenBody,
    /// The leg of a matrix, such as a region. A release is compared only with earlier ones of its leg. Plans, and
    /// requests with verified runs, stay apart if their legs differ.
    pub leg: Option<String>,
    /// The author of the job's commit, as in `triggeredBy`. Counts only if a listed bot started the job.
    pub commit_author: Option<String>,
    secret_hash: Option<String>,
}

impl Submission {
    pub fn new(body: OpenBody) -> Self {
        Self { body, leg: None, commit_author: None, secret_hash: None }
    }

    /// Names the secret that authenticated the caller. If a job got it for its ID token, the request records that job's
    /// repository, commit and run.
    #[must_use]
    pub fn with_token_secret(self, token_secret: Option<&str>) -> Self {
        Self { secret_hash: token_secret.map(secret::fingerprint), ..self }
    }
}

/// Opens a request on behalf of the caller, who needs `requests.open`.
///
/// Fails with [`governance::Refusal::Violations`] if a governance check fails, and with [`Error::Conflict`] if the
/// idempotency key was used for a different call.
#[operation]
pub async fn open(
    system: &System,
    caller: &Caller,
    submission: Submission,
    key: Option<&Idempotency>,
) -> Result<OpenedRequest, Error> {
    let Submission { body, leg, commit_author, secret_hash } = &submission;
    check_leg(leg.as_deref())?;
    if commit_author.as_ref().is_some_and(|author| author.len() > MAX_AUTHOR_BYTES) {
        return Err(Error::field(COMMIT_AUTHOR_HEADER, t!(requests.leg_too_long, max = MAX_AUTHOR_BYTES)));
    }
    let authorize = async { system.store.read().await?.authorize(caller, Permission::RequestsOpen).await.map(drop) };
    let (mut reading, mut memory) = summarize(system, body.payload.as_ref(), authorize).await?;
    if let Some(reading) = &mut reading {
        reading.outline.leg.clone_from(leg);
    }
    let mut job = load_job(system, caller, secret_hash.as_deref()).await?;
    if let Some(job) = &mut job {
        job.commit_author.clone_from(commit_author);
        if let Some((origin, commits)) = job.origin.as_mut().zip(body.commits.as_ref()) {
            origin.deploys_other_commit = commits.is_empty();
        }
    }
    let (reading, job) = (reading.as_ref(), job.as_ref());
    let origin = job.and_then(|job| job.origin.as_ref());
    let early = comparison::compare_new(system, caller, &submission, reading, origin, &mut memory).await?;
    let call = OpenCall { system, caller, submission: &submission, reading, job, early: early.as_ref(), key };
    let result = retry_on_conflict(key, || Box::pin(validate_and_open(call))).await;
    if let Ok(OpenedRequest { request, created: true }) = &result
        && memory.is_large()
    {
        call.cache_reading(request.view.id);
    }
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

/// The arguments of [`open`], with what was worked out before the transaction.
#[derive(Clone, Copy)]
pub(super) struct OpenCall<'a> {
    pub system: &'a System,
    pub caller: &'a Caller,
    pub submission: &'a Submission,
    pub reading: Option<&'a PayloadReading>,
    pub job: Option<&'a VerifiedJob>,
    early: Option<&'a EarlyComparison>,
    key: Option<&'a Idempotency>,
}

impl<'a> OpenCall<'a> {
    pub fn attempt(self) -> Attempt<'a> {
        let triggered_by = self.submission.body.triggered_by.as_deref();
        Attempt { caller: self.caller, key: self.key, job: self.job, triggered_by }
    }

    /// Caches the reading that the new request's page will need.
    fn cache_reading(self, id: RequestId) {
        if let Some((base, both)) = self.early.and_then(|early| early.reading.clone()) {
            self.system.payload_cache.reading(id, Some(base), || both);
        } else if let Some(reading) = self.reading {
            self.system.payload_cache.reading(id, None, || reading.whole.clone());
        }
    }
}

/// Validates the payload, then opens the request. Starts over if the action's schema has changed meanwhile.
async fn validate_and_open(call: OpenCall<'_>) -> Result<OpenedRequest, Error> {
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

async fn try_open(call: OpenCall<'_>, payload: &CheckedPayload) -> Result<Result<OpenedRequest, SchemaChanged>, Error> {
    let OpenCall { system, caller, key, .. } = call;
    let body = &call.submission.body;
    let tx = system.store.write_as(caller).await?;
    let facts = facts::load_and_pin_for_change(&tx, caller.organization).await?;
    tx.authorize(caller, Permission::RequestsOpen).await?;
    if let Some(id) = find_created(&tx, caller, key).await? {
        return repeat(tx, call, RequestId(id)).await.map(Ok);
    }

    let schema = schema_for(body, &facts.resources);
    if schema != payload.schema.as_deref() {
        return Ok(Err(SchemaChanged(schema.map(str::to_owned))));
    }
    let mut new = validate(&tx, call, payload.result.clone(), &facts).await?;
    bind_inputs(&tx, caller, &mut new, &body.command, &facts).await?;

    // Requesting an action that Countersign runs needs the same permissions as making the change directly.
    let supplied = supplied_permission(&caller.actor(), new.action, &[new.target], &facts, system.now());
    for needed in new.action.required_permissions() {
        authorize_unless_supplied(&tx, caller, *needed, supplied).await?;
    }
    authorize_end_of_bindings(&tx, caller, new.action, &new.target, &facts).await?;

    let mut done = open_in_transaction(&tx, system, caller, new, facts).await?;
    let comparison = comparison::store_new(&tx, &mut done.loaded, call.reading, call.early, system.now()).await?;
    record_created(&tx, caller, key, done.loaded.request.id.0, system.now()).await?;
    Ok(Ok(OpenedRequest { request: commit_for_requester(tx, call, done, comparison).await?, created: true }))
}

/// Answers a call whose idempotency key has already opened this request.
async fn repeat(tx: Tx, call: OpenCall<'_>, id: RequestId) -> Result<OpenedRequest, Error> {
    let now = call.system.now();
    let mut current = RequestWithFacts::read(&tx, call.caller.reader(), id, now).await?;
    let gives_way = gives_way_to_rollback(&tx, &current, now).await?;
    if let Some(job) = call.job
        && !gives_way
    {
        continue_with_job(&tx, &mut current.loaded, job, now).await?;
    }

    let comparison = current.loaded.hints.comparison()?;
    let mut request = commit_for_requester(tx, call, current, comparison).await?;
    request.context.resubmit_to_roll_back = gives_way;
    Ok(OpenedRequest { request, created: false })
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
    Ok(RequestWithContext { view: RequestView { token_not_covered_by: session, ..view }, context })
}
