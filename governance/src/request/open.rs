//! Opening a request (docs/reference/rules.md, section 6).
//!
//! # Order of checks
//!
//! The first check that fails is the answer, and nothing is opened. The server and the service make the earlier ones.
//!
//! 1. The caller is logged in, or their API token is valid. Otherwise 401.
//! 2. The body is readable, with known fields only. Otherwise 400, or 422 with the wrong field.
//! 3. The caller has `requests.open`. Otherwise 403.
//! 4. The target exists in the organization and suits the action, and all fields are valid. Otherwise 422 with every
//!    wrong field.
//! 5. The caller has the action's other permissions. Otherwise 403.
//! 6. The caller has access to the target. Otherwise 403 `no-access`.
//! 7. The request has no violations. Otherwise 422 `policy violations`, with every violation.

use super::{Admission, Basis, Outcome, Request, State, all_actions, bypass, targets};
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
use crate::policy::PolicyMatch;
use crate::refusal::{Refusal, Violation};
use crate::resources::Target;
use std::collections::{BTreeMap, BTreeSet};

impl Request {
    /// The short form of [`Self::open_with`].
    pub fn open(input: RequestInput, facts: &Facts, now: Timestamp) -> Result<Outcome, Refusal> {
        Self::open_with(OpenInput::new(input), facts, now)
    }

    /// Opens a request as allowed, bypassed or pending. Fails with [`Refusal::MayNot`] if a permission is missing, and
    /// otherwise with all violations at once.
    pub fn open_with(input: OpenInput, facts: &Facts, now: Timestamp) -> Result<Outcome, Refusal> {
        input.check_permissions(facts, now)?;

        let decision = input.ask_gate(facts, now);
        let unknown_starter = input.unknown_starter_violations(&decision, facts);
        if decision.gate == Gate::Blocked || !unknown_starter.is_empty() {
            return Err(Refusal::Violations([decision.violations, unknown_starter].concat()));
        }

        let bypass = decision.bypass.clone();
        let opened = input.into_opened(decision, facts, now);
        Ok(match bypass {
            Some(bypass) => bypass::approve_new(opened, &bypass, facts, now),
            None if opened.request.gate == Gate::Allowed => {
                opened.and(Actor::System, now, Happening::RequestApproved { basis: Basis::NoPolicy })
            }
            // The request stays pending, unless its policies require no approvals.
            None => opened.then_try(|request| request.reconsider(facts, now)),
        })
    }
}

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

    fn targets(&self) -> Vec<Target> {
        targets(self.target, &self.touches)
    }

    /// Returns the people who could approve the request.
    pub(crate) fn approver_pool(&self, facts: &Facts) -> ApproverPool {
        ApproverPool::for_targets(self.action, &self.targets(), facts).requested_by(self.requester)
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
}

/// The input to [`Request::open_with`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct OpenInput {
    pub request: RequestInput,
    /// The planned start, the artifact and the tickets.
    pub options: RequestOptions,
    /// The dangers in the payload.
    pub assessment: Assessment,
    pub(super) admission: Option<Admission>,
    pub(super) origin: Origin,
}

impl OpenInput {
    /// Has no options, and takes a payload as unread, so that every `changes` condition holds.
    pub fn new(request: RequestInput) -> Self {
        let assessment = request.default_assessment();
        Self { request, options: RequestOptions::default(), assessment, admission: None, origin: Origin::Caller }
    }

    #[must_use]
    pub fn with_options(self, options: RequestOptions) -> Self {
        Self { options, ..self }
    }

    #[must_use]
    pub fn with_assessment(self, assessment: Assessment) -> Self {
        Self { assessment, ..self }
    }

    /// `admission` is set if a cluster's gate opens the request.
    #[must_use]
    pub fn with_admission(self, admission: Option<Admission>) -> Self {
        let origin = if admission.is_some() { Origin::ClusterGate } else { Origin::Caller };
        Self { admission, origin, ..self }
    }

    /// Some actions need a permission of their own, as freezing does. A break-glass session can supply one.
    fn check_permissions(&self, facts: &Facts, now: Timestamp) -> Result<(), Refusal> {
        let request = &self.request;
        let actor = request.actor();
        let supplied = match self.options.future_start(now) {
            None => gate::supplied_permission(&actor, request.action, &request.targets(), facts, now),
            // Break-glass covers no planned request.
            Some(_) => None,
        };

        for needed in request.action.required_permissions() {
            let has_own = actor.member_id().is_some_and(|id| facts.roster.has_permission(id, *needed));
            if !has_own && supplied != Some(*needed) {
                return Err(Refusal::MayNot(*needed));
            }
        }
        Ok(())
    }

    fn ask_gate(&self, facts: &Facts, now: Timestamp) -> GateDecision {
        let request = &self.request;
        let own_facts = facts.for_request(request.id);
        let proposed = Proposed {
            by: &request.actor(),
            actions: &all_actions(request.action, self.admission.as_ref()),
            targets: &request.targets(),
            assessment: self.assessment,
            reason: Some(&request.reason),
            options: &self.options,
        };
        let mut decision = proposed.decide_with(self.origin, own_facts.ruled_out, facts, now);

        // In an incident, a pipeline can ask despite a freeze, so that a break-glass session can then approve it by hand.
        if own_facts.awaited_session.is_some() {
            decision.excuse_waits();
        }
        decision
    }

    /// The person who started a job can't approve its request, so policies can refuse a job that doesn't name them.
    fn unknown_starter_violations(&self, decision: &GateDecision, facts: &Facts) -> Vec<Violation> {
        let request = &self.request;
        // Someone who can't request here learns nothing about the policies.
        if decision.violations.iter().any(Violation::is_no_access) {
            return Vec::new();
        }

        // A cluster's gate knows only the Kubernetes user, which can be a machine.
        let is_from_cluster_gate = self.admission.is_some() && request.token.is_none();
        if is_from_cluster_gate {
            return decision.unattended_violations(request.requester, facts);
        }

        // Otherwise, a request without a token is a person's own. Under break-glass, no one approves.
        if request.token.is_none() || decision.bypass.is_some() {
            return Vec::new();
        }

        let starter = job_starter(request.opened_by, request.triggered_by.as_ref());
        let by_account = facts.roster.service_account(request.requester).is_some();
        gate::known_triggers_required(decision.enforced(), by_account, starter)
    }

    /// Builds the request that the gate has admitted, with its event.
    fn into_opened(mut self, decision: GateDecision, facts: &Facts, now: Timestamp) -> Outcome {
        let state = match &decision.bypass {
            Some(bypass) => bypass::approved_state(bypass, &self.options, facts, now),
            None if decision.gate == Gate::Allowed => approved_state(Basis::NoPolicy, &self.options, facts, now),
            None => pending_state(&self.options, facts, now),
        };
        self.add_tickets_from_reason(&decision.matched);

        let triggered_by = self.request.triggered_by.clone();
        let request = Request {
            assessment: self.assessment.for_action(self.request.action),
            gate: decision.gate,
            session: decision.bypass.map(|bypass| bypass.session.id),
            matched: decision.matched,
            admission: self.admission,
            options: self.options,
            ..self.request.into_request(state, facts, now)
        };

        let observed = request.matched.iter().filter(|matched| !matched.enforced());
        let opened = Happening::RequestOpened {
            gate: request.gate,
            policies: request.enforced().map(|matched| PolicyRef::from(&matched.policy)).collect(),
            observed: observed.map(|matched| PolicyRef::from(&matched.policy)).collect(),
            reason: request.reason.clone(),
            resubmission_of: request.resubmission_of.map(|(_, number)| number),
            triggered_by,
            options: request.options.clone(),
            observed_schedules: decision.observed_closures.into_iter().filter_map(|closed| closed.schedule).collect(),
        };
        let opener = request.opener();
        Outcome::new(request, opener, now, opened)
    }

    /// A reason such as "Fix OPS-12" gives the ticket that a policy requires.
    fn add_tickets_from_reason(&mut self, matched: &[PolicyMatch]) {
        let rules = matched.iter().filter_map(|matched| matched.policy.template.conditions.require_ticket.as_ref());
        let found = rules.filter_map(|rule| self.options.ticket_for(rule, &self.request.reason));
        let new: BTreeSet<String> = found.filter(|ticket| !self.options.tickets.contains(ticket)).collect();
        self.options.tickets.extend(new);
    }
}

pub(super) fn job_starter(opened_by: Option<MemberId>, triggered_by: Option<&TriggerRef>) -> JobStarter<'_> {
    JobStarter {
        is_known: opened_by.is_some(),
        is_proved: triggered_by.is_some_and(|starter| starter.verified),
        claimed_name: triggered_by.map(|starter| starter.name.as_str()),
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
