//! Opens a valid request inside a transaction. Every way to open one ends here.

use super::proposed_changes;
use super::superseding::{Arrival, cancel_resubmitted};
use super::trigger::RequesterAttribution;
use crate::requests::running::execute;
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::organization::facts;
use crate::store::outgoing::request_jobs;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::requests::{self, LoadedRequest, bound_inputs, co_requesters};
use crate::{Caller, Error, OrInternal, System};
use governance::delivery::pipelines::VerifiedJob;
use governance::ids::{BreakGlassSessionId, MemberId, RequestId, TemplateId};
use governance::payloads::change_summary::{ChangeSummary, ReleaseImages};
use governance::payloads::danger::Dangers;
use governance::payloads::payload::{self, BoundInputs, Payload};
use governance::request::{Access, Admission, Outcome, Request, RequestInput};
use governance::timing::options::RequestOptions;
use governance::timing::superseding::{VerifiedRun, is_plan, plan_digest};
use governance::{Action, Digest, Executor, Facts, Refusal, Roster, Target, Timestamp};
use std::collections::BTreeSet;

/// The validated input for opening a request.
pub(crate) struct NewRequest {
    pub action: Action,
    pub target: Target,
    /// All affected targets, if there are others besides `target`.
    pub touches: BTreeSet<Target>,
    /// The guards that a change of policies lifts.
    pub guards: BTreeSet<TemplateId>,
    pub reason: String,
    pub payload: Option<Payload>,
    /// The summary of the payload, if it was read.
    pub summary: Option<ChangeSummary>,
    /// The dangers that its doubt can't concern.
    pub ruled_out: Dangers,
    pub images: ReleaseImages,
    pub bound: BoundInputs,
    /// See [`Request::content_digest`].
    pub content_digest: Option<Digest>,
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
            guards: BTreeSet::new(),
            reason,
            payload,
            summary: None,
            ruled_out: Dangers::NONE,
            images: ReleaseImages::default(),
            bound: BoundInputs::default(),
            content_digest: None,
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

    fn to_input(&self, id: RequestId, number: u64, caller: &Caller, people: &RequesterAttribution) -> RequestInput {
        RequestInput {
            id,
            number,
            action: self.action,
            target: self.target,
            touches: self.touches.clone(),
            guards: Some(self.guards.clone()),
            requester: people.requester,
            token: caller.token.as_ref().map(|token| token.id),
            secret: caller.token.as_ref().and_then(|token| token.secret),
            opened_by: people.opened_by,
            triggered_by: people.triggered_by.clone(),
            reason: self.reason.clone(),
            digest: self.bound.digest_with(payload::digest(self.payload.as_ref())),
            content_digest: self.content_digest,
            resubmission_of: self.resubmission_of.as_ref().map(|earlier| (earlier.id, earlier.number)),
            options: self.options.clone(),
            assessment: None,
            admission: self.admission.clone().map(|(_, admission)| admission),
            verified_run: VerifiedRun::default(),
            awaited_session: self.awaited_session,
        }
    }

    /// Asks the rules. Also returns the summary to store.
    fn decide(
        &mut self,
        mut input: RequestInput,
        facts: &Facts,
        now: Timestamp,
    ) -> Result<(Outcome, Option<ChangeSummary>), Refusal> {
        if let Some(Ok(access)) = self.payload.as_ref().and_then(Access::from_payload) {
            let summary = access.summary(&facts.resources);
            input.verified_run = self.verified_run(input.digest, Some(&summary));
            return Ok((access.open(input, facts, now)?, Some(summary)));
        }

        // A payload says nothing about an action that Countersign runs itself.
        let mut summary = if self.action.executor() == Executor::Countersign { None } else { self.summary.take() };
        // The schema says what to send, so advice to send something else can't be followed.
        if facts.resources.actions().custom_for(self.action).is_some_and(|custom| custom.payload_schema.is_some()) {
            summary.iter_mut().for_each(ChangeSummary::remove_advice);
        }
        input.assessment = summary.as_ref().map(|summary| summary.assessment().ruling_out(self.ruled_out));
        input.verified_run = self.verified_run(input.digest, summary.as_ref());
        Ok((Request::open(input, facts, now)?, summary))
    }

    /// Returns the job's run, with its plan if it has one.
    fn verified_run(&self, digest: Digest, summary: Option<&ChangeSummary>) -> VerifiedRun {
        let origin = self.job.as_ref().and_then(|job| job.origin.as_ref());
        if !is_plan(self.action, summary.map(|summary| summary.format)) {
            return origin.map(|origin| origin.verified_run(self.leg.clone())).unwrap_or_default();
        }
        let plan = self.payload.as_ref().map_or(digest, plan_digest);
        VerifiedRun { plan: Some(plan), ..VerifiedRun::for_stack(origin, self.leg.clone()) }
    }
}

/// Opens a request and supersedes older ones. Runs it immediately if it needs no approval and Countersign is its
/// executor.
#[boxed]
pub(crate) async fn open_in_transaction(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    mut new: NewRequest,
    facts: Facts,
) -> Result<RequestWithFacts, Error> {
    let organization = caller.organization;
    let mut facts = facts::add_deleted_for(tx, organization, new.action, facts).await?;
    let number = u64::try_from(events::next_request_number(tx, organization).await?).or_internal()?;
    let people =
        RequesterAttribution::resolve(system, caller, new.job.as_ref(), new.triggered_by.as_deref(), &facts.roster)?
            .with_co_requester(new.earlier_starters.clone());
    let id = new.admission.as_ref().map_or_else(|| system.new_id(), |(linked_id, _)| *linked_id);
    if let Some(member) = people.co_requester {
        facts.roster = facts.roster.with_co_requesters([(id, member)]);
    }

    let input = new.to_input(id, number, caller, &people);
    let decided = new.decide(input, &facts, system.now());
    let (opened, summary) = decided.map_err(|refusal| people.add_advice(system, new.job.as_ref(), refusal))?;
    let mut opened = opened.with_origin(new.job.as_ref().and_then(|job| job.origin.clone()));

    // A later run of the pipeline can have asked first.
    let arrival = Arrival::find(tx, organization, &opened.request, system.now()).await?;
    arrival.apply_to(&mut opened.request);

    proposed_changes::add_to_evidence(tx, &opened.request, new.payload.as_ref(), &facts, system.now()).await?;
    let stored =
        requests::insert(tx, organization, &opened, new.payload.as_ref(), summary.as_ref(), &new.images, &facts)
            .await?;
    bound_inputs::insert(tx, id, &new.bound).await?;
    if let Some(member) = people.co_requester {
        co_requesters::insert(tx, organization, id, member).await?;
    }
    if let Some(job) = new.job.as_ref().filter(|job| job.id.is_some()) {
        prepare_rerun(tx, &stored, job, &facts.roster, system.now()).await?;
    }
    cancel_resubmitted(tx, &stored, &facts, system.now()).await?;
    let stored = arrival.record(tx, stored, &facts, system.now()).await?;

    let current = RequestWithFacts::new(tx, stored, facts, system.now()).await?;
    execute::run_if_approved(tx, system, current).await
}

/// Remembers the job, so that Countersign can re-run it if it ends before the request can run.
async fn prepare_rerun(
    tx: &Tx,
    stored: &LoadedRequest,
    job: &VerifiedJob,
    roster: &Roster,
    now: Timestamp,
) -> Result<(), Error> {
    let starter = job.starter.iter().find_map(|name| roster.find_by_identity(name));
    request_jobs::remember(tx, stored, job, starter.map(|member| member.id)).await?;
    if request_jobs::is_ready(&stored.request) {
        request_jobs::begin_round(tx, stored, now).await
    } else {
        request_jobs::plan_check(tx, stored, now).await
    }
}
