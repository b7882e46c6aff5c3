//! Reads a request, and previews the result of opening one.

use super::view::ViewContext;
use crate::blocking::blocking;
use crate::requests::lists::policy_changes::recorded_changes;
use crate::store::Tx;
use crate::store::audit::log;
use crate::store::identity::tokens;
use crate::store::organization::facts;
use crate::store::outgoing::executors;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::requests::{self, bound_inputs};
use crate::{Caller, Error, System};
use chrono::TimeDelta;
use governance::authoring::policy_file::Planned;
use governance::evaluation::{ApproverPool, Finding, suggest_approvers};
use governance::event::Actor;
use governance::gate::{self, Gate};
use governance::ids::{MemberId, RequestId};
use governance::payloads::danger::Assessment;
use governance::payloads::payload::BoundInputs;
use governance::payloads::payload::Payload;
use governance::policy::Mode;
use governance::request::{Request, ResubmissionChanges};
use governance::timing::options::{OptionsBody, RequestOptions};
use governance::wire::Ref;
use governance::wire::delegations::Absence;
use governance::wire::directory::TokenScope;
use governance::wire::events::EventView;
use governance::wire::executors::ExecutorRef;
use governance::wire::requests::{
    EarlierRejection, FinishView, RequestContext, RequestRef, RequestView, RequestWithContext, TargetBody,
};
use governance::{Action, Facts, Policy, StateName, Target, Timestamp, Violation};
use reader::has_secrets;
use std::collections::BTreeSet;

/// A request with its payload and its timeline.
#[derive(Clone, Debug)]
pub struct RequestDetail {
    pub request: RequestView,
    pub payload: Option<Payload>,
    /// The files and the command line that the approval covers.
    pub bound: BoundInputs,
    /// The policy changes that the request would make, or has made.
    pub changes: Vec<Planned>,
    /// The request's events, oldest first.
    pub timeline: Vec<EventView>,
    /// The earlier request that this one resubmits, if the caller can read it.
    pub earlier: Option<ResubmittedRequest>,
    /// The requests that resubmit this one, oldest first.
    pub resubmissions: Vec<RequestRef>,
    /// The last use of the API token that opened this pending request, if its pipeline seems to have stopped. A waiting
    /// pipeline polls several times a minute.
    pub silent_since: Option<Timestamp>,
}

/// The time without token use after which a pipeline counts as stopped. Token use is recorded once a minute, and a
/// pipeline retries for a few minutes if it can't reach the server.
const PIPELINE_IDLE_TIMEOUT: TimeDelta = TimeDelta::minutes(6);

/// The earlier request that a resubmission replaces.
#[derive(Clone, Debug)]
pub struct ResubmittedRequest {
    pub request: RequestRef,
    pub action: Action,
    /// The target's name.
    pub target: String,
    pub reason: String,
    pub payload: Option<Payload>,
    pub bound: BoundInputs,
    /// The changes between this request and its resubmission.
    pub since: ResubmissionChanges,
}

#[operation]
pub async fn show(system: &System, caller: &Caller, id: RequestId) -> Result<RequestView, Error> {
    Ok(read_for_poll(system, caller, id).await?.view)
}

/// Reads a request with the part of its context that needs no query.
#[boxed]
pub(in crate::requests) async fn read_for_poll(
    system: &System,
    caller: &Caller,
    id: RequestId,
) -> Result<RequestWithContext, Error> {
    require_read_or_open_scope(caller)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let current = RequestWithFacts::read(&tx, caller.reader(), id, system.now()).await?;
    let parts = ViewContext::load(&tx, system, caller, &current).await?;
    drop(tx);
    super::job::record_poll(system, caller, &current.loaded).await;
    let mut context = RequestContext::new(&current.loaded.request, parts.now);
    context.cancelled_automatically = parts.cancellation.is_automatic;
    Ok(RequestWithContext { view: parts.build_view_async(current).await?, context })
}

/// Requires the scope `requests.read` or `requests.open`, because a token that opens requests can follow their outcome.
pub(in crate::requests) fn require_read_or_open_scope(caller: &Caller) -> Result<(), Error> {
    caller.require_scope(TokenScope::RequestsRead).or_else(|_| caller.require_scope(TokenScope::RequestsOpen))
}

/// Returns a request with its payload and timeline. A page must hide the payload's secrets, unless the caller
/// [can reveal them](governance::Request::can_reveal_secrets).
#[operation]
pub async fn detail(system: &System, caller: &Caller, id: RequestId) -> Result<RequestDetail, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let current = RequestWithFacts::read(&tx, caller.reader(), id, system.now()).await?;
    let view_parts = ViewContext::load(&tx, system, caller, &current).await?;
    let parts = DetailParts::load(&tx, caller, &current, view_parts.now).await?;
    drop(tx);
    blocking(move || parts.build(view_parts, &current)).await
}

/// The data needed for a [`RequestDetail`], besides that for the request's view.
pub(in crate::requests) struct DetailParts {
    payload: Option<Payload>,
    bound: BoundInputs,
    pub timeline: Vec<EventView>,
    earlier: Option<ResubmittedRequest>,
    pub can_reveal_earlier_secrets: bool,
    pub is_earlier_restricted: bool,
    /// The rejection of the request that this one resubmits.
    pub rejection: Option<EarlierRejection>,
    resubmissions: Vec<(RequestId, u64)>,
    silent_since: Option<Timestamp>,
}

impl DetailParts {
    #[boxed]
    pub async fn load(tx: &Tx, caller: &Caller, current: &RequestWithFacts, now: Timestamp) -> Result<Self, Error> {
        let (request, roster) = (&current.loaded.request, &current.facts.roster);
        let earlier_ids = Vec::from_iter(request.resubmission_of.map(|(id, _)| id.0));
        let earlier = requests::read_many(tx, caller.reader(), earlier_ids, now).await?.pop();
        let is_pending = request.state_at(now) == StateName::Pending;
        Ok(Self {
            payload: requests::payload(tx, request.id).await?,
            bound: bound_inputs::read(tx, request.id).await?,
            timeline: log::for_request(tx, caller.organization, request.id, roster).await?,
            can_reveal_earlier_secrets: earlier
                .as_ref()
                .is_some_and(|one| one.can_reveal_secrets(caller.member, roster)),
            is_earlier_restricted: earlier.as_ref().is_some_and(|one| roster.is_restricted(&one.access_scope())),
            rejection: earlier.as_ref().and_then(|earlier| EarlierRejection::new(earlier, roster)),
            earlier: match earlier {
                Some(earlier) => Some(load_resubmitted_request(tx, request, earlier).await?),
                None => None,
            },
            resubmissions: requests::resubmissions(tx, caller.organization, request.id).await?,
            silent_since: if is_pending { token_idle_since(tx, request, now).await? } else { None },
        })
    }

    /// Can be slow, so don't call this while holding a lock.
    pub fn build(self, view_parts: ViewContext, current: &RequestWithFacts) -> RequestDetail {
        let Self { payload, bound, timeline, earlier, resubmissions, silent_since, .. } = self;
        RequestDetail {
            changes: policy_changes(current, payload.as_ref(), &timeline, view_parts.now),
            request: view_parts.build_view(current),
            payload,
            bound,
            timeline,
            earlier,
            resubmissions: resubmissions.into_iter().map(|(id, number)| RequestRef { id, number }).collect(),
            silent_since,
        }
    }
}

/// Returns the last use of the API token that opened the request, if its pipeline seems to have stopped.
async fn token_idle_since(tx: &Tx, request: &Request, now: Timestamp) -> Result<Option<Timestamp>, Error> {
    let Some(token) = request.token else { return Ok(None) };
    Ok(tokens::last_used(tx, token).await?.filter(|last| now - *last > PIPELINE_IDLE_TIMEOUT))
}

async fn load_resubmitted_request(tx: &Tx, request: &Request, earlier: Request) -> Result<ResubmittedRequest, Error> {
    let payload = requests::payload(tx, earlier.id).await?;
    let bound = bound_inputs::read(tx, earlier.id).await?;
    let since = request.changes_since(&earlier);
    let Request { id, number, action, target_name, reason, .. } = earlier;
    Ok(ResubmittedRequest {
        request: RequestRef { id, number },
        action,
        target: target_name,
        reason,
        payload,
        bound,
        since,
    })
}

/// Returns a request's number and its stored payload. Fails if the payload has secrets that the caller
/// [can't reveal](governance::Request::can_reveal_secrets).
#[operation]
pub async fn payload(system: &System, caller: &Caller, id: RequestId) -> Result<(u64, Option<Payload>), Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let request = requests::read(&tx, caller.reader(), id, system.now()).await?;
    let payload = requests::payload(&tx, id).await?;
    if request.can_reveal_secrets(caller.member, &facts::roster(&tx, caller.organization).await?) {
        return Ok((request.number, payload));
    }
    drop(tx);
    match blocking(move || (payload.as_ref().is_some_and(has_secrets), payload)).await? {
        (true, _) => Err(governance::Refusal::Violations(vec![Violation::hidden_values()]).into()),
        (false, payload) => Ok((request.number, payload)),
    }
}

/// Describes a request's policy changes. Those of an open request are compared with the current policies.
fn policy_changes(
    RequestWithFacts { loaded, facts }: &RequestWithFacts,
    payload: Option<&Payload>,
    timeline: &[EventView],
    now: Timestamp,
) -> Vec<Planned> {
    let request = &loaded.request;
    let requested = payload.and_then(|payload| request.policy_changes(payload));
    if let Some(set) = &requested
        && request.state_at(now).is_open()
    {
        return set.planned(facts, now);
    }
    match (recorded_changes(timeline), requested) {
        (recorded, Some(set)) if recorded.is_empty() => set.headlines_only(facts, now),
        (recorded, _) => recorded,
    }
}

/// The predicted result of opening a request.
#[derive(Clone, Debug)]
pub struct RequestPreview {
    pub gate: Gate,
    pub policies: Vec<PreviewPolicy>,
    /// A suggested set of approvers, if the request would be pending and its quorum can be reached.
    pub finish: Option<FinishView>,
    /// Descriptions of the freezes that a break-glass session would bypass.
    pub freezes: Vec<String>,
    pub violations: Vec<Violation>,
    /// For each policy, the reason why it does or doesn't match.
    pub findings: Vec<Finding>,
    /// The executor that would run the request.
    pub executor: Option<ExecutorRef>,
}

/// A policy that would apply to the previewed request.
#[derive(Clone, Debug)]
pub struct PreviewPolicy {
    pub policy: Ref,
    pub mode: Mode,
    pub quorum: String,
    /// The members who could approve.
    pub eligible: Vec<Ref>,
    /// Approvers who are away.
    pub away: Vec<Absence>,
    /// The reasons why the current members can't satisfy the policy. Empty if they can.
    pub infeasible: Vec<String>,
}

/// Predicts the result if the caller opened this request now. Writes nothing.
#[operation]
pub async fn preview(
    system: &System,
    caller: &Caller,
    action: &str,
    target: &TargetBody,
    reason: &str,
    options: &OptionsBody,
) -> Result<RequestPreview, Error> {
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let action = facts.resources.actions().find(action);
    let action = action.map_err(|unknown| Error::field("action", unknown.to_string()))?;
    let target = target.resolve(&facts.resources)?;
    facts.resources.check(action, &target)?;
    let facts = facts::add_deleted_for(&tx, caller.organization, action, facts).await?;
    let executors = executors::list(&tx, caller.organization).await?;
    drop(tx);
    let executor = executors::find_for_action(&executors, action, &target, &facts.resources);
    let executor = executor.map(|executor| executor.to_ref(&facts.resources));
    let (requester, reason, now) = (caller.member, reason.to_owned(), system.now());
    let (actor, options) = (caller.actor(), options.check_for(&caller.actor(), action, &target, &facts, now)?);
    let predicted =
        blocking(move || build_preview(&facts, requester, &actor, action, &target, &reason, &options, now)).await?;
    Ok(RequestPreview { executor, ..predicted })
}

fn build_preview(
    facts: &Facts,
    requester: MemberId,
    actor: &Actor,
    action: Action,
    target: &Target,
    reason: &str,
    options: &RequestOptions,
    now: Timestamp,
) -> RequestPreview {
    let (actions, targets, assessment) = (&[action], &[*target], Assessment::NO_PAYLOAD);
    let decision =
        gate::Proposed { by: actor, actions, targets, assessment, reason: Some(reason), options }.decide(facts, now);
    let pool = ApproverPool::for_targets(action, targets, facts).requested_by(requester);
    let roster = pool.roster();
    let requester = Some(requester);
    let policies = decision.matched.iter().map(|matched| PreviewPolicy {
        policy: Ref::new(matched.policy.id.0, &matched.policy.template.name),
        mode: matched.mode,
        // A preview has no payload, so say that the policy depends on it.
        quorum: std::iter::once(matched.policy.template.quorum.sentence(roster))
            .chain(matched.policy.template.conditions.describe_changes())
            .chain(matched.policy.template.requirement_clauses())
            .collect::<Vec<_>>()
            .join(", "),
        eligible: pool.eligible(&matched.policy).map(|(member, _)| Ref::new(member.id.0, &member.name)).collect(),
        away: Absence::for_policy(&matched.policy, requester, &[], roster),
        infeasible: pool.feasibility(&matched.policy).reasons,
    });
    let enforced = decision.matched.iter().filter(|matched| matched.enforced()).map(|matched| &matched.policy);
    let enforced: Vec<&Policy> = enforced.filter(|_| decision.gate == Gate::Pending).collect();
    let found = suggest_approvers(&enforced, &BTreeSet::new(), requester, roster).filter(|_| !enforced.is_empty());
    RequestPreview {
        gate: decision.gate,
        policies: policies.collect(),
        finish: found.map(|found| FinishView::new(&found, roster)),
        freezes: decision
            .bypass
            .into_iter()
            .flat_map(|bypass| bypass.skipped)
            .map(|freeze| freeze.skipped_text())
            .collect(),
        violations: decision.violations,
        findings: decision.findings,
        executor: None,
    }
}
