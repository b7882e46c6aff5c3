//! Opening a request (docs/rules.md, section 6).

use super::{Admission, Basis, BypassRecord, Outcome, Request, State, all_actions, bypass, targets};
use crate::Timestamp;
use crate::action::Action;
use crate::danger::Assessment;
use crate::evaluation::ApproverPool;
use crate::event::{Actor, Happening, PolicyRef, TriggerRef};
use crate::facts::Facts;
use crate::gate::{self, Gate, GateDecision, JobStarter, Origin, Proposed};
use crate::ids::{MemberId, RequestId, TokenId};
use crate::options::RequestOptions;
use crate::payload::{self, Digest};
use crate::people::Permission;
use crate::refusal::{Refusal, Violation};
use crate::resources::Target;
use std::collections::{BTreeMap, BTreeSet};

/// The input to [`Request::open`]. The caller must check that the target suits the action
/// ([`crate::Directory::check`]).
#[derive(Clone, Debug)]
pub struct RequestInput {
    pub id: RequestId,
    pub number: u64,
    pub action: Action,
    pub target: Target,
    /// All targets that the request affects, if it affects more than `target`.
    pub touches: BTreeSet<Target>,
    /// See [`Request::requester`].
    pub requester: MemberId,
    pub token: Option<TokenId>,
    /// See [`Request::opened_by`].
    pub opened_by: Option<MemberId>,
    /// The person who started the job, as reported by the caller.
    pub triggered_by: Option<TriggerRef>,
    pub reason: String,
    pub digest: Digest,
    pub resubmission_of: Option<(RequestId, u64)>,
}

impl RequestInput {
    /// Returns the actor who opens the request: the requester, or the owner of the API token used.
    pub fn actor(&self) -> Actor {
        Actor::Member { id: self.opened_by.unwrap_or(self.requester), token: self.token }
    }

    /// Returns the people who could approve the request.
    pub(crate) fn approver_pool(&self, facts: &Facts) -> ApproverPool {
        ApproverPool::for_targets(self.action, &targets(self.target, &self.touches), facts).requested_by(self.requester)
    }

    /// Returns the assessment of a request whose payload, if it has one, isn't read.
    pub fn default_assessment(&self) -> Assessment {
        if self.digest == payload::digest(None) { Assessment::NO_PAYLOAD } else { Assessment::NOT_READ }
    }

    /// Builds the request before any decision: without policies, options or a payload.
    pub(super) fn into_request(self, state: State, facts: &Facts, now: Timestamp) -> Request {
        Request {
            id: self.id,
            number: self.number,
            action: self.action,
            definition: facts.directory.actions().definition_or_placeholder(self.action).into(),
            target: self.target,
            cluster: facts.directory.cluster_of(&self.target),
            names_host: facts.directory.names_host(&self.target),
            touches: self.touches,
            target_name: facts.directory.name(&self.target),
            requester: self.requester,
            token: self.token,
            opened_by: self.opened_by,
            reason: self.reason.trim().to_owned(),
            digest: self.digest,
            assessment: Assessment::NO_PAYLOAD,
            gate: Gate::Allowed,
            session: None,
            bypassed: Vec::new(),
            matched: Vec::new(),
            reviews: Vec::new(),
            state,
            opened_at: now,
            resubmission_of: self.resubmission_of,
            superseded_by: None,
            ran_since: None,
            nudged_at: None,
            reopened_at: None,
            reminded: BTreeMap::new(),
            admission: None,
            options: RequestOptions::default(),
            wait: None,
            history: None,
        }
    }

    /// Returns a violation for each policy that blocks the request because the job's starter is unknown, or isn't
    /// proved by an ID token. Returns none under break-glass, which needs no approval.
    fn trigger_violations(&self, decision: &GateDecision, facts: &Facts) -> Vec<Violation> {
        if self.token.is_none() || decision.bypass.is_some() {
            return Vec::new();
        }
        let starter = job_starter(self.opened_by, self.triggered_by.as_ref());
        let by_account = facts.roster.service_account(self.requester).is_some();
        let enforced = decision.matched.iter().filter(|matched| matched.enforced());
        gate::known_triggers_required(enforced, by_account, starter)
    }
}

pub(super) fn job_starter(opened_by: Option<MemberId>, triggered_by: Option<&TriggerRef>) -> JobStarter<'_> {
    JobStarter {
        is_known: opened_by.is_some(),
        is_proved: triggered_by.is_some_and(|told| told.verified),
        claimed_name: triggered_by.map(|told| told.name.as_str()),
    }
}

impl Request {
    /// The short form of [`Self::open_with_options`]. It doesn't read the payload, so every `changes` condition holds.
    pub fn open(input: RequestInput, facts: &Facts, now: Timestamp) -> Result<Outcome, Refusal> {
        let assessment = input.default_assessment();
        Self::open_with_options(input, RequestOptions::default(), None, assessment, facts, now)
    }

    /// Opens a request as allowed, bypassed or pending. Fails with [`Refusal::MayNot`] if a permission is missing, and
    /// with all violations at once if governance checks fail.
    ///
    /// `admission` is set if a cluster's gate opens the request.
    pub fn open_with_options(
        input: RequestInput,
        options: RequestOptions,
        admission: Option<Admission>,
        assessment: Assessment,
        facts: &Facts,
        now: Timestamp,
    ) -> Result<Outcome, Refusal> {
        let origin = if admission.is_some() { Origin::ClusterGate } else { Origin::Caller };
        Self::open_with(input, options, admission, assessment, origin, facts, now)
    }

    pub(super) fn open_with(
        input: RequestInput,
        mut options: RequestOptions,
        admission: Option<Admission>,
        assessment: Assessment,
        origin: Origin,
        facts: &Facts,
        now: Timestamp,
    ) -> Result<Outcome, Refusal> {
        let actor = input.actor();
        let targets = targets(input.target, &input.touches);
        // Break-glass covers no planned request.
        let supplied = match options.future_start(now) {
            None => gate::supplied_permission(&actor, input.action, &targets, facts, now),
            Some(_) => None,
        };
        let has_permission = |needed: Permission| {
            supplied == Some(needed) || actor.member_id().is_some_and(|id| facts.roster.has_permission(id, needed))
        };
        if let Some(missing) = input.action.required_permissions().iter().find(|needed| !has_permission(**needed)) {
            return Err(Refusal::MayNot(*missing));
        }
        let actions = all_actions(input.action, admission.as_ref());
        let mut decision = Proposed {
            by: &actor,
            actions: &actions,
            targets: &targets,
            assessment,
            reason: Some(&input.reason),
            options: &options,
        }
        .decide_with(origin, facts.for_request(input.id).ruled_out, facts, now);
        if facts.for_request(input.id).awaited_session.is_some() {
            decision.excuse_waits();
        }
        let unknown = match admission {
            _ if decision.violations.iter().any(Violation::is_no_access) => Vec::new(),
            Some(_) if input.token.is_none() => decision.unattended_violations(input.requester, facts),
            _ => input.trigger_violations(&decision, facts),
        };
        if !unknown.is_empty() {
            return Err(Refusal::Violations(decision.violations.into_iter().chain(unknown).collect()));
        }
        let state = match (decision.gate, &decision.bypass) {
            (Gate::Blocked, _) => return Err(Refusal::Violations(decision.violations)),
            (_, Some(bypass)) => bypass::approved_state(bypass, &options, facts, now),
            (Gate::Allowed, None) => approved_state(Basis::NoPolicy, &options, facts, now),
            (Gate::Pending | Gate::Bypassed, None) => pending_state(&options, facts, now),
        };
        let rules =
            decision.matched.iter().filter_map(|matched| matched.policy.template.conditions.require_ticket.as_ref());
        let found = rules.filter_map(|rule| options.ticket_for(rule, &input.reason));
        let found: BTreeSet<String> = found.filter(|ticket| !options.tickets.contains(ticket)).collect();
        options.tickets.extend(found);
        let triggered_by = input.triggered_by.clone();
        let mut request = Request {
            assessment: assessment.for_action(input.action),
            gate: decision.gate,
            session: decision.bypass.as_ref().map(|bypass| bypass.session.id),
            matched: decision.matched,
            admission,
            options,
            ..input.into_request(state, facts, now)
        };
        let refs = |enforced: bool| {
            let of_mode = request.matched.iter().filter(|matched| matched.enforced() == enforced);
            of_mode.map(|matched| PolicyRef::from(&matched.policy)).collect::<Vec<_>>()
        };
        let opened = Happening::RequestOpened {
            gate: request.gate,
            policies: refs(true),
            observed: refs(false),
            reason: request.reason.clone(),
            resubmission_of: request.resubmission_of.map(|(_, number)| number),
            triggered_by,
            options: request.options.clone(),
            observed_schedules: decision.observed_closures.into_iter().filter_map(|closed| closed.schedule).collect(),
        };
        let gate = request.gate;
        let bypassed = decision.bypass.map(|bypass| request.bypass_event(&bypass, request.enforced(), facts, now));
        request.bypassed.extend(bypassed.as_ref().and_then(|event| BypassRecord::from_event(event, now)));
        let mut outcome = Outcome::new(request, actor, now, opened);
        if let Some(bypassed) = bypassed {
            outcome = outcome.and(actor, now, bypassed);
            return Ok(outcome.and(Actor::System, now, Happening::RequestApproved { basis: Basis::BreakGlass }));
        }
        Ok(match gate {
            Gate::Allowed => outcome.and(Actor::System, now, Happening::RequestApproved { basis: Basis::NoPolicy }),
            // A policy that requires no approvals is satisfied at once.
            Gate::Pending | Gate::Blocked | Gate::Bypassed => match outcome.request.clone().reconsider(facts, now) {
                Some(next) => outcome.then(next),
                None => outcome,
            },
        })
    }
}

/// Returns the pending state, with the deadline for approving the request.
pub(super) fn pending_state(options: &RequestOptions, facts: &Facts, now: Timestamp) -> State {
    State::Pending { expires_at: options.limit(now + facts.settings.request_ttl) }
}

/// Returns the approved state, with the deadline for claiming the request. [`Request::update_wait`] moves it.
pub(super) fn approved_state(basis: Basis, options: &RequestOptions, facts: &Facts, now: Timestamp) -> State {
    State::Approved { at: now, basis, lapses_at: options.limit(now + facts.settings.approval_ttl), despite: None }
}
