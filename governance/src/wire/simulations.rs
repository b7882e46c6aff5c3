//! API types for simulating a request and its reviews.

use super::Ref;
use super::requests::{BindingRef, FinishView, PayloadBody, TargetBody, TargetView, check_text, target_body};
use crate::authoring::simulation::{DryRun, PolicySimulation, SimulatedPolicyStatus, Simulation, explain};
use crate::evaluation::Finding;
use crate::facts::Facts;
use crate::gate::Gate;
use crate::ids::{MemberId, RequestId};
use crate::organization::action::Action;
use crate::organization::people::{Permission, Roster};
use crate::payloads::payload::{self, Digest};
use crate::policy::{Mode, Policy};
use crate::refusal::{Refusal, Violation};
use crate::request::{RequestInput, StateName, Verdict};
use crate::support::fields::FieldErrors;
use crate::support::names::sort_key;
use crate::timing::options::OptionsBody;
use crate::timing::schedule::format_local;
use crate::timing::start::EarliestStart;
use crate::{Request, Timestamp};
use chrono::Datelike;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// `POST /simulations`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SimulationBody {
    /// The requester, by id, email address or name. Defaults to you.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub actor: Option<String>,
    #[cfg_attr(feature = "openapi", schema(value_type = crate::organization::action::Action))]
    pub action: String,
    #[serde(default)]
    pub target: TargetBody,
    #[serde(default, deserialize_with = "crate::support::machine_text::reason")]
    pub reason: String,
    /// The time of the request. Defaults to now.
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(deserialize_with = "crate::timing::written::deserialize_optional_time")]
    pub at: Option<Timestamp>,
    /// An optional payload, for policies with a `changes` condition. The response includes its digest. Without a
    /// payload, every `changes` condition is true.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub payload: Option<PayloadBody>,
    /// Reviews, in order.
    #[serde(default)]
    pub reviews: Vec<SimulatedReview>,
    /// The planned start, as in a request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub not_before: Option<String>,
    /// The latest start, as in a request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub not_after: Option<String>,
    /// The artifact. It's looked up among the runs so far, whatever `at` is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub artifact: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ticket: Option<String>,
}

/// A hypothetical review.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SimulatedReview {
    /// A member by id, email address or name.
    pub by: String,
    pub verdict: Verdict,
}

/// A validated simulation input.
#[derive(Clone, Debug)]
pub struct Scenario {
    pub input: RequestInput,
    pub reviews: Vec<(MemberId, Verdict)>,
    pub at: Timestamp,
}

const MAX_SIMULATED_REVIEWS: usize = 100;

/// The years in which a request can be simulated: four-digit years since the Unix epoch. Near the largest timestamp,
/// computing a deadline would overflow.
const SUPPORTED_YEARS: std::ops::RangeInclusive<i32> = 1970..=9999;

impl SimulationBody {
    pub fn options(&self) -> OptionsBody {
        OptionsBody {
            not_before: self.not_before.clone(),
            not_after: self.not_after.clone(),
            artifact: self.artifact.clone(),
            ticket: self.ticket.clone(),
        }
    }

    #[must_use]
    pub fn with_options(self, OptionsBody { not_before, not_after, artifact, ticket }: OptionsBody) -> Self {
        Self { not_before, not_after, artifact, ticket, ..self }
    }

    /// Validates the body, with an error for each invalid field. `caller` and `now` are the defaults for `actor` and
    /// `at`.
    pub fn check(self, facts: &Facts, caller: MemberId, now: Timestamp) -> Result<Scenario, FieldErrors> {
        if self.reviews.len() > MAX_SIMULATED_REVIEWS {
            // Return before looking up the reviewers, because each lookup scans all members.
            return Err(FieldErrors::one("reviews", t!(requests.too_many_reviews, max = MAX_SIMULATED_REVIEWS)));
        }
        let options = self.options();
        let mut errors = FieldErrors::default();
        let mut member = |field: String, text: &str| {
            let found = facts.roster.find_member(text).map(|member| member.id);
            if found.is_none() {
                errors.add(field, facts.roster.member_lookup_error(text));
            }
            found.unwrap_or(caller)
        };
        let actor = self.actor.as_deref().map(str::trim).filter(|text| !text.is_empty());
        let requester = actor.map_or(caller, |text| member("actor".to_owned(), text));
        let reviews = self.reviews.iter().enumerate();
        let reviews: Vec<_> =
            reviews.map(|(at, review)| (member(format!("reviews[{at}].by"), &review.by), review.verdict)).collect();
        let at = self.at.unwrap_or(now);
        if !SUPPORTED_YEARS.contains(&at.year()) {
            errors.add(
                "at",
                t!(requests.year_out_of_range, first = SUPPORTED_YEARS.start(), last = SUPPORTED_YEARS.end()),
            );
        }
        let mut keep = |found: FieldErrors| errors.0.extend(found.0);
        let action = facts
            .resources
            .actions()
            .find(&self.action)
            .map_err(|error| keep(FieldErrors::one("action", error.to_string())));
        let target = self.target.resolve(&facts.resources).map_err(&mut keep);
        if let (Ok(action), Ok(target)) = (action, target) {
            let suits = facts.resources.check(action, &target);
            suits.and_then(|()| self.target.check_empty_names(action, &target, facts)).unwrap_or_else(&mut keep);
        }
        let reason = check_text("reason", &self.reason).map_err(&mut keep);
        let payload = self.payload.map(PayloadBody::check).transpose().map_err(&mut keep);
        errors.or(())?;

        // All errors were returned above, so these fallbacks are never used.
        let action = action.unwrap_or(Action::ReleaseDeploy);
        let target = target.unwrap_or_default();
        let input = RequestInput {
            reason: reason.unwrap_or_default(),
            digest: payload::digest(payload.unwrap_or_default().as_ref()),
            options: options.check(action, &target, facts, at)?,
            ..RequestInput::new(RequestId(Uuid::nil()), 0, action, target, requester)
        };
        Ok(Scenario { input, reviews, at })
    }
}

/// The result of a simulation, with an explanation for each policy.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct SimulationView {
    /// A short summary, such as "approval required by Production Deploy Gate".
    #[serde(rename = "says")]
    pub description: String,
    pub actor: Ref,
    pub action: Action,
    /// The action's display name.
    #[serde(default)]
    pub action_name: String,
    pub target: TargetView,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub at: Timestamp,
    pub gate: Gate,
    /// The state after the reviews. Absent if the request would be blocked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub state: Option<StateName>,
    /// The violations that block the request.
    pub violations: Vec<Violation>,
    /// A permission that the requester lacks. The result assumes that they have it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lacks: Option<Permission>,
    /// All policies: first those that are enforced, then those in the mode `observe`, then those that don't apply.
    pub policies: Vec<SimulatedPolicy>,
    /// The result of each review, in order.
    pub reviews: Vec<ReceivedReview>,
    /// The fewest members who could complete the request. Absent if no approvals are missing, or if no one could
    /// complete it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub finish: Option<FinishView>,
    pub payload_digest: Digest,
    /// Present if the request would have to wait after an approval at the simulated time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub start: Option<EarliestStart>,
    /// The closed schedules that would block the request if they weren't only observed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub observed_closures: Vec<Violation>,
}

/// A policy, and whether it applies.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct SimulatedPolicy {
    pub id: Uuid,
    pub name: String,
    pub version: u32,
    /// Whether the policy applies.
    pub matched: bool,
    /// An explanation of why the policy does or doesn't apply.
    pub why: Finding,
    /// A description of the quorum.
    pub quorum: String,
    /// The policy's progress. Absent if the policy doesn't apply.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub standing: Option<SimulatedStanding>,
}

/// The progress of a policy after the reviews.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct SimulatedStanding {
    pub mode: Mode,
    pub bindings: Vec<BindingRef>,
    pub satisfied: bool,
    /// The missing approvals in one phrase, such as "2 approvals, including 1 from SRE". Empty if the policy is
    /// satisfied.
    pub missing: Vec<String>,
    /// An explanation of why the policy is or isn't satisfied.
    pub verdict: Finding,
    /// The members who can approve, sorted by name.
    pub eligible: Vec<EligibleMember>,
    /// The reasons why too few members can approve. Empty if enough can.
    pub infeasible: Vec<String>,
}

/// A member who can approve, and why.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct EligibleMember {
    pub id: MemberId,
    pub name: String,
    /// The reason why the member is eligible, such as "member of SRE".
    pub ground: String,
}

/// The result of a review.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ReceivedReview {
    pub by: Ref,
    pub verdict: Verdict,
    /// `recorded`, or the code of the refusal.
    pub received: String,
    /// The refusal's message. Absent if the review was recorded.
    #[serde(rename = "says", default, skip_serializing_if = "Option::is_none")]
    pub description: Option<String>,
}

impl SimulationView {
    /// Builds the view of a scenario that was played. Its request needs its [`Request::history`].
    pub fn from_dry_run(played: DryRun, scenario: &Scenario, facts: &Facts) -> Self {
        let Scenario { input, reviews, at } = scenario;
        let simulation = explain(played, input, facts);
        let facts = &Facts { roster: input.approver_pool(facts).roster().clone(), ..facts.clone() };
        let roster = &facts.roster;
        let mut policies: Vec<_> =
            simulation.policies.iter().map(|simulated| SimulatedPolicy::new(simulated, facts)).collect();
        policies.sort_by_key(|policy| match policy.standing.as_ref().map(|standing| standing.mode) {
            Some(Mode::Enforce) => 0,
            Some(Mode::Observe) => 1,
            None => 2,
        });
        let open = simulation.played.opened.as_ref().ok().filter(|request| !request.state.name().is_final());
        let received = reviews.iter().zip(&simulation.played.reviews);
        Self {
            description: simulation.summary(facts),
            actor: member_ref(input.requester, roster),
            action: input.action,
            action_name: facts.resources.actions().name(input.action).into_owned(),
            target: TargetView::from_target(&input.target, &facts.resources),
            at: *at,
            gate: simulation.played.decision.gate,
            state: simulation.state(),
            lacks: simulation.lacks,
            policies,
            reviews: received.map(|((by, verdict), result)| received_review(*by, *verdict, result, roster)).collect(),
            finish: simulation.finish.as_ref().map(|finish| FinishView::new(finish, roster)),
            payload_digest: input.digest,
            start: open.map(|request| request.earliest_start(facts, *at)).filter(EarliestStart::must_wait),
            observed_closures: simulation.played.decision.observed_closures.clone(),
            violations: violations(simulation),
        }
    }
}

fn violations(simulation: Simulation) -> Vec<Violation> {
    simulation.played.decision.violations
}

fn member_ref(id: MemberId, roster: &Roster) -> Ref {
    Ref::new(id.0, roster.member_name(id))
}

fn received_review(by: MemberId, verdict: Verdict, result: &Result<(), Refusal>, roster: &Roster) -> ReceivedReview {
    let (received, description) = match result {
        Ok(()) => ("recorded", None),
        Err(refusal) => (refusal.code(), Some(refusal.to_string())),
    };
    ReceivedReview { by: member_ref(by, roster), verdict, received: received.to_owned(), description }
}

impl SimulatedPolicy {
    fn new(simulated: &PolicySimulation, facts: &Facts) -> Self {
        let policy = &simulated.policy;
        Self {
            id: policy.id.0,
            name: policy.template.name.clone(),
            version: policy.version,
            matched: simulated.standing.is_some(),
            why: simulated.why.clone(),
            quorum: policy.template.quorum.sentence(&facts.roster),
            standing: simulated
                .standing
                .as_ref()
                .map(|standing| SimulatedStanding::new(standing, &simulated.policy, facts)),
        }
    }
}

impl SimulatedStanding {
    fn new(standing: &SimulatedPolicyStatus, policy: &Policy, facts: &Facts) -> Self {
        let roster = &facts.roster;
        let bindings = standing.bindings.iter();
        let eligible = standing.eligible.iter();
        let mut eligible: Vec<_> = eligible
            .map(|(id, ground)| EligibleMember {
                id: *id,
                name: roster.member_name(*id).to_owned(),
                ground: ground.describe(roster),
            })
            .collect();
        eligible.sort_by_cached_key(|member| (sort_key(&member.name), member.id));
        Self {
            mode: standing.mode,
            bindings: bindings
                .map(|binding| BindingRef { level: binding.place.scope(), name: binding.place.name(&facts.resources) })
                .collect(),
            satisfied: standing.verdict.satisfied,
            missing: standing.verdict.describe_missing(policy, roster).into_iter().collect(),
            verdict: standing.verdict.finding.clone(),
            eligible,
            infeasible: standing.infeasible.clone(),
        }
    }
}

impl SimulationBody {
    /// Builds a simulation of an earlier request, with its requester, time, reviews and options.
    pub fn from_request(request: &Request, facts: &Facts) -> Self {
        let local = |at: Timestamp| format_local(at.with_timezone(&facts.settings.timezone).naive_local());
        let promoted = || request.promotion_rules().next().and(request.artifact());
        Self {
            actor: Some(request.requester.to_string()),
            action: request.action.key().to_owned(),
            target: target_body(&request.target, &facts.resources),
            reason: request.reason.clone(),
            at: Some(request.opened_at),
            payload: None,
            reviews: (request.reviews.iter())
                .map(|review| SimulatedReview { by: review.attribution().of.to_string(), verdict: review.verdict })
                .collect(),
            not_before: request.options.not_before.map(local),
            not_after: request.options.not_after.map(local),
            artifact: request.options.artifact.clone().or_else(promoted),
            ticket: Some(request.options.tickets.join(", ")).filter(|tickets| !tickets.is_empty()),
        }
    }
}
