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
use crate::evaluation::ApproverPool;
use crate::event::{Actor, EventDetail, PolicyRef, TriggerRef};
use crate::facts::Facts;
use crate::gate::{self, Gate, GateDecision, JobStarter, Origin, Proposed};
use crate::ids::{BreakGlassSessionId, MemberId, RequestId, SecretId, TemplateId, TokenId};
use crate::organization::action::Action;
use crate::organization::resources::Target;
use crate::payloads::danger::Assessment;
use crate::payloads::payload::{self, Digest};
use crate::policy::PolicyMatch;
use crate::refusal::{Refusal, Violation};
use crate::timing::options::RequestOptions;
use crate::timing::queue::QueuePosition;
use crate::timing::superseding::VerifiedRun;
use std::collections::{BTreeMap, BTreeSet};

impl Request {
    /// Opens a request as allowed, bypassed or pending. Fails with [`Refusal::MayNot`] if a permission is missing, and
    /// otherwise with all violations at once.
    pub fn open(input: RequestInput, facts: &Facts, now: Timestamp) -> Result<Outcome, Refusal> {
        let origin = if input.admission.is_some() { Origin::ClusterGate } else { Origin::Caller };
        Self::open_from(origin, input, facts, now)
    }

    /// The origin decides which grant the requester needs.
    pub(super) fn open_from(
        origin: Origin,
        input: RequestInput,
        facts: &Facts,
        now: Timestamp,
    ) -> Result<Outcome, Refusal> {
        input.check_permissions(facts, now)?;

        let decision = input.ask_gate(origin, facts, now);
        let unknown_starter = input.unknown_starter_violations(&decision, facts);
        if decision.gate == Gate::Blocked || !unknown_starter.is_empty() {
            return Err(Refusal::Violations([decision.violations, unknown_starter].concat()));
        }

        let bypass = decision.bypass.clone();
        let opened = input.into_opened(decision, facts, now);
        Ok(match bypass {
            Some(bypass) => bypass::approve_new(opened, &bypass, facts, now),
            None if opened.request.gate == Gate::Allowed => {
                opened.and(Actor::System, now, EventDetail::RequestApproved { basis: Basis::NoPolicy })
            }
            // The request stays pending, unless its policies require no approvals.
            None => opened.then_try(|request| request.reconsider(facts, now)),
        })
    }
}

/// The input to [`Request::open`]. The caller must check that the target suits the action
/// ([`crate::Resources::check`]).
#[derive(Clone, Debug)]
pub struct RequestInput {
    pub id: RequestId,
    pub number: u64,
    pub action: Action,
    pub target: Target,
    /// All targets that the request affects, if it affects more than `target`.
    pub touches: BTreeSet<Target>,
    /// See [`crate::policy::ResolveInput::guards`].
    pub guards: Option<BTreeSet<TemplateId>>,
    /// See [`Request::requester`].
    pub requester: MemberId,
    pub token: Option<TokenId>,
    /// See [`Request::opened_by`].
    pub opened_by: Option<MemberId>,
    /// The person who started the job, as reported by the caller.
    pub triggered_by: Option<TriggerRef>,
    pub reason: String,
    pub digest: Digest,
    /// See [`Request::content_digest`].
    pub content_digest: Option<Digest>,
    pub resubmission_of: Option<(RequestId, u64)>,
    /// The planned start, the artifact and the tickets.
    pub options: RequestOptions,
    /// The dangers in the payload. If it wasn't read, every `changes` condition holds.
    pub assessment: Option<Assessment>,
    /// Set if a cluster's gate opens the request.
    pub admission: Option<Admission>,
    /// See [`Request::verified_run`].
    pub verified_run: VerifiedRun,
    /// See [`Request::secret`].
    pub secret: Option<SecretId>,
    /// See [`Request::awaited_session`].
    pub awaited_session: Option<BreakGlassSessionId>,
}

impl RequestInput {
    /// Describes a member's own request, without a reason, a payload or options.
    pub fn new(id: RequestId, number: u64, action: Action, target: Target, requester: MemberId) -> Self {
        Self {
            id,
            number,
            action,
            target,
            touches: BTreeSet::new(),
            guards: None,
            requester,
            token: None,
            opened_by: None,
            triggered_by: None,
            reason: String::new(),
            digest: payload::digest(None),
            resubmission_of: None,
            options: RequestOptions::default(),
            assessment: None,
            admission: None,
            verified_run: VerifiedRun::default(),
            secret: None,
            content_digest: None,
            awaited_session: None,
        }
    }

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

    pub(crate) fn assessment(&self) -> Assessment {
        let has_payload = self.digest != payload::digest(None);
        self.assessment.unwrap_or(if has_payload { Assessment::NOT_READ } else { Assessment::NO_PAYLOAD })
    }

    /// Builds the request before any decision, so without policies.
    pub(super) fn into_request(self, state: State, facts: &Facts, now: Timestamp) -> Request {
        let assessment = self.assessment().for_action(self.action);
        Request {
            id: self.id,
            number: self.number,
            action: self.action,
            definition: facts.resources.actions().definition_or_placeholder(self.action).into(),
            target: self.target,
            cluster: facts.resources.cluster_of(&self.target),
            names_host: facts.resources.names_host(&self.target),
            touches: self.touches,
            target_name: facts.resources.name(&self.target),
            requester: self.requester,
            token: self.token,
            opened_by: self.opened_by,
            reason: self.reason.trim().to_owned(),
            digest: self.digest,
            assessment,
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
            admission: self.admission,
            options: self.options,
            wait: None,
            history: None,
            verified_run: self.verified_run,
            queue_position: QueuePosition::default(),
            secret: self.secret,
            content_digest: self.content_digest,
            awaited_session: self.awaited_session,
            outage_record: None,
        }
    }

    /// Some actions need a permission of their own, as freezing does. A break-glass session can supply one.
    fn check_permissions(&self, facts: &Facts, now: Timestamp) -> Result<(), Refusal> {
        let actor = self.actor();
        let supplied = match self.options.future_start(now) {
            None => gate::supplied_permission(&actor, self.action, &self.targets(), facts, now),
            // Break-glass covers no planned request.
            Some(_) => None,
        };

        for needed in self.action.required_permissions() {
            let has_own = actor.member_id().is_some_and(|id| facts.roster.has_permission(id, *needed));
            if !has_own && supplied != Some(*needed) {
                return Err(Refusal::MayNot(*needed));
            }
        }
        Ok(())
    }

    fn ask_gate(&self, origin: Origin, facts: &Facts, now: Timestamp) -> GateDecision {
        let proposed = Proposed {
            by: &self.actor(),
            actions: &all_actions(self.action, self.admission.as_ref()),
            targets: &self.targets(),
            assessment: self.assessment(),
            reason: Some(&self.reason),
            options: &self.options,
        };
        let mut decision = proposed.decide_with(origin, self.guards.as_ref(), facts, now);

        // In an incident, a pipeline can ask despite a freeze, so that a break-glass session can then approve it by hand.
        if self.awaited_session.is_some() {
            decision.excuse_waits();
        }
        decision
    }

    /// The person who started a job can't approve its request, so policies can refuse a job that doesn't name them.
    fn unknown_starter_violations(&self, decision: &GateDecision, facts: &Facts) -> Vec<Violation> {
        // Someone who can't request here learns nothing about the policies.
        if decision.violations.iter().any(Violation::is_no_access) {
            return Vec::new();
        }

        // A cluster's gate knows only the Kubernetes user, which can be a machine.
        let is_from_cluster_gate = self.admission.is_some() && self.token.is_none();
        if is_from_cluster_gate {
            return decision.unattended_violations(self.requester, facts);
        }

        // Otherwise, a request without a token is a person's own. Under break-glass, no one approves.
        if self.token.is_none() || decision.bypass.is_some() {
            return Vec::new();
        }

        let starter = job_starter(self.opened_by, self.triggered_by.as_ref());
        let by_account = facts.roster.service_account(self.requester).is_some();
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

        let triggered_by = self.triggered_by.clone();
        let request = Request {
            gate: decision.gate,
            session: decision.bypass.map(|bypass| bypass.session.id),
            matched: decision.matched,
            ..self.into_request(state, facts, now)
        };

        let observed = request.matched.iter().filter(|matched| !matched.enforced());
        let opened = EventDetail::RequestOpened {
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
        let found = rules.filter_map(|rule| self.options.ticket_for(rule, &self.reason));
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
