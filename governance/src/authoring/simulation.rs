//! Simulates a request and its reviews with the real decision functions ([`crate::gate::Proposed::decide`], [`Request::open`],
//! [`Request::review`]). Nothing is stored, and no one is notified.

use crate::Timestamp;
use crate::evaluation::{ApproverSuggestion, Finding, PolicyVerdict};
use crate::facts::Facts;
use crate::gate::{Gate, GateDecision, Proposed};
use crate::ids::{MemberId, OrgRoleId};
use crate::organization::factor::{Confirmation, Factor};
use crate::organization::people::{OrgRole, Permission, Roster};
use crate::policy::Approval;
use crate::policy::approvers::EligibilityReason;
use crate::policy::{Binding, Mode, Policy};
use crate::refusal::Refusal;
use crate::request::ReviewInput;
use crate::request::{Request, RequestInput, StateName, Verdict};
use crate::support::list::join_with_and;
use std::collections::BTreeSet;
use uuid::Uuid;

/// The raw results of opening and reviewing a simulated request.
#[derive(Clone, Debug)]
pub struct DryRun {
    pub decision: GateDecision,
    /// The request after the reviews, or the refusal to open it.
    pub opened: Result<Request, Refusal>,
    /// The result of each review. If the request wasn't opened, each entry holds that refusal.
    pub reviews: Vec<Result<(), Refusal>>,
}

/// Opens the request and applies the reviews in order, all at the same instant. Ignores whether the requester is active
/// and has the permissions to open it: see [`missing_permission`]. Assumes that reviewers confirm with a passkey.
pub fn dry_run(input: &RequestInput, reviews: &[(MemberId, Verdict)], facts: &Facts, at: Timestamp) -> DryRun {
    let (by, reason) = (&input.actor(), Some(input.reason.as_str()));
    let decision = Proposed {
        by,
        actions: &[input.action],
        targets: &[input.target],
        assessment: input.assessment(),
        reason,
        options: &input.options,
    }
    .decide(facts, at);
    let authorized = facts_with_authorized_requester(input, facts);
    let opened = Request::open(input.clone(), &authorized, at);
    let mut opened = opened.map(|outcome| outcome.request);
    let assumed_confirmation = Some(Confirmation { by: Factor::Passkey, at });
    let mut results = Vec::new();
    for (by, verdict) in reviews {
        let review = ReviewInput::new(*by, *verdict).with_confirmation(assumed_confirmation);
        let checked =
            opened.as_ref().map_err(Refusal::clone).and_then(|request| request.check_review(&review, facts, at));
        if let Ok(confirmed) = checked {
            opened = opened.map(|request| request.record_review(&review, confirmed, facts, at).request);
        }
        results.push(checked.map(drop));
    }
    DryRun { decision, opened, reviews: results }
}

/// Returns facts in which the requester is active and has the permissions needed to open the request. These facts are
/// used only for opening, so no one's eligibility changes.
fn facts_with_authorized_requester(input: &RequestInput, facts: &Facts) -> Facts {
    if facts.roster.active(input.requester).is_some() && missing_permission(input, &facts.roster).is_none() {
        return facts.clone();
    }
    let role = OrgRole {
        id: OrgRoleId(Uuid::max()),
        name: String::new(),
        permissions: input.action.required_permissions().iter().copied().collect(),
        built_in: false,
    };
    let members = facts.roster.members().cloned().map(|mut member| {
        if member.id == input.requester {
            member.active = true;
            member.roles.insert(role.id);
        }
        member
    });
    let roles = facts.roster.roles().cloned().chain([role.clone()]);
    let roster = Roster::new(members, facts.roster.teams().cloned(), roles).with_pipelines_of(&facts.roster);
    Facts { roster, ..facts.clone() }
}

/// Returns the first permission that the requester lacks to open the request.
pub fn missing_permission(input: &RequestInput, roster: &Roster) -> Option<Permission> {
    input
        .action
        .required_permissions()
        .iter()
        .copied()
        .find(|permission| !roster.has_permission(input.requester, *permission))
}

/// The result of a simulation, with an explanation for each policy.
#[derive(Clone, Debug)]
pub struct Simulation {
    /// The gate decision, the request and the result of each review.
    pub played: DryRun,
    /// A permission that the requester lacks. The other fields assume that the requester has it.
    pub lacks: Option<Permission>,
    /// Every policy, whether it applies or not, sorted by name.
    pub policies: Vec<PolicySimulation>,
    /// A smallest set of members whose approvals would complete the request, if it's pending and such a set exists.
    pub finish: Option<ApproverSuggestion>,
}

/// A policy and its result in a simulation.
#[derive(Clone, Debug)]
pub struct PolicySimulation {
    pub policy: Policy,
    /// The reason why the policy applies or doesn't.
    pub why: Finding,
    /// The policy's status after the reviews. `None` if it doesn't apply.
    pub standing: Option<SimulatedPolicyStatus>,
}

/// The status of an applicable policy after the simulated reviews.
#[derive(Clone, Debug)]
pub struct SimulatedPolicyStatus {
    pub mode: Mode,
    pub bindings: Vec<Binding>,
    /// The members who can approve, each with the reason they're eligible.
    pub eligible: Vec<(MemberId, EligibilityReason)>,
    pub verdict: PolicyVerdict,
    /// The reasons why too few members can approve. Empty if enough can.
    pub infeasible: Vec<String>,
}

/// Simulates a request and its reviews, and explains the result for each policy.
pub fn simulate(input: &RequestInput, reviews: &[(MemberId, Verdict)], facts: &Facts, at: Timestamp) -> Simulation {
    explain(dry_run(input, reviews, facts, at), input, facts)
}

/// Explains the result of a dry run for each policy.
pub(crate) fn explain(played: DryRun, input: &RequestInput, facts: &Facts) -> Simulation {
    let pool = input.approver_pool(facts);
    let roster = pool.roster();
    let approved: BTreeSet<Approval> = played.opened.iter().flat_map(Request::approvals).collect();
    // The decision has one finding per policy, in the order of the policy names.
    let findings = facts.policies.by_name().into_iter().zip(&played.decision.findings);
    let simulated = findings.map(|(policy, why)| {
        let matched = played.decision.matched.iter().find(|matched| matched.policy.id == policy.id);
        let standing = matched.map(|matched| SimulatedPolicyStatus {
            mode: matched.mode,
            bindings: matched.bindings.clone(),
            eligible: (pool.eligible(policy).take_while(|_| !policy.template.quorum.asks_for_nothing()))
                .map(|(member, ground)| (member.id, ground))
                .collect(),
            verdict: pool.evaluate(policy, approved.iter().copied()),
            infeasible: pool.feasibility(policy).reasons,
        });
        PolicySimulation { policy: policy.clone(), why: why.clone(), standing }
    });
    let pending = played.opened.as_ref().ok().filter(|request| request.state.name() == StateName::Pending);
    let finish = pending.and_then(|request| request.smallest_approver_set(roster));
    Simulation { policies: simulated.collect(), finish, lacks: missing_permission(input, roster), played }
}

impl Simulation {
    /// Returns the state that the request would be in, or `None` if it couldn't be opened.
    pub fn state(&self) -> Option<StateName> {
        self.played.opened.as_ref().ok().map(|request| request.state.name())
    }

    /// Summarizes the result in a sentence without a final period.
    pub fn summary(&self, facts: &Facts) -> String {
        let enforced = || self.policies.iter().filter(|policy| policy.is_enforced());
        match (&self.played.opened, self.played.decision.gate) {
            (Err(_), _) => {
                let messages = self.played.decision.violations.iter().map(|violation| violation.message.as_str());
                t!(simulation.blocked, reasons = messages.collect::<Vec<_>>().join("; "))
            }
            (Ok(_), Gate::Allowed) => t!(simulation.no_policy_applies).to_owned(),
            (Ok(_), Gate::Bypassed) => t!(simulation.break_glass).to_owned(),
            (Ok(request), _) => match &request.state {
                crate::State::Rejected { by, .. } => {
                    t!(simulation.rejected, name = facts.roster.member_name(*by))
                }
                crate::State::Approved { .. } => {
                    t!(simulation.approved, count = enforced().count())
                }
                _ => {
                    let unsatisfied = enforced().filter(|policy| !policy.is_satisfied());
                    t!(simulation.approval_required, policies = join_policy_names(unsatisfied))
                }
            },
        }
    }
}

/// Lists the policy names, as in "Off-Hours Gate, Production Gate and Release Gate".
fn join_policy_names<'a>(tried: impl Iterator<Item = &'a PolicySimulation>) -> String {
    join_with_and(&Vec::from_iter(tried.map(|tried| tried.policy.template.name.as_str())))
}

impl PolicySimulation {
    /// Returns whether the policy applies and is enforced.
    pub fn is_enforced(&self) -> bool {
        self.standing.as_ref().is_some_and(|standing| standing.mode == Mode::Enforce)
    }

    /// Returns whether the policy applies and is satisfied.
    pub fn is_satisfied(&self) -> bool {
        self.standing.as_ref().is_some_and(|standing| standing.verdict.satisfied)
    }
}
