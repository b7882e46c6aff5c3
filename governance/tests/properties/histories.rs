//! Random request histories: sequences of user actions, organization changes and elapsed time.

use crate::properties::world::{
    ENVIRONMENTS, MEMBERS, ROLES, TEAMS, World, any_gated_world, any_world, pick, with_changed_member,
    with_freeze_toggled,
};
use chrono::TimeDelta;
use governance::event::Actor;
use governance::ids::{BindingId, ClaimId, MemberId, RequestId};
use governance::payloads::payload::{self, Digest};
use governance::request::ReviewInput;
use governance::request::{Outcome, Verdict};
use governance::{Binding, Confirmation, Factor, Mode, Place, Refusal, Request, Timestamp};
use proptest::collection::vec;
use proptest::prelude::*;
use uuid::Uuid;

/// The member who performs a step.
#[derive(Clone, Copy, Debug)]
pub enum StepActor {
    Requester,
    Member(MemberId),
}

impl StepActor {
    pub fn member_id(self, request: &Request) -> MemberId {
        match self {
            Self::Requester => request.requester,
            Self::Member(id) => id,
        }
    }
}

#[derive(Clone, Copy, Debug)]
pub enum HistoryStep {
    Review(MemberId, Verdict),
    /// An approval that acknowledges the newer request with this number.
    ApproveDespiteNewer(MemberId, u64),
    /// An approval without step-up confirmation by passkey or code.
    ApproveUnconfirmed(MemberId),
    /// Sets or clears the number of the request that supersedes this one.
    SetSupersededBy(Option<u64>),
    Retract(MemberId),
    Cancel(StepActor),
    Claim {
        by: StepActor,
        right_payload: bool,
    },
    Report {
        by: StepActor,
        right_claim: bool,
        success: bool,
    },
    Comment(MemberId),
    Expire,
    /// Approves the request if its quorum now holds, such as after a membership change.
    Reconsider,
    WaitHours(u8),
    SetActive(MemberId, bool),
    DeactivateFirstApprover,
    /// Replaces a member's teams (low four bits) and roles (high bits).
    SetTeamsAndRoles(MemberId, u8),
    ToggleFreeze(usize),
    ToggleBindingMode(usize),
    /// Enforces the last policy in the whole organization.
    BindLastPolicy,
}

fn any_step() -> BoxedStrategy<HistoryStep> {
    let member = || (0usize..6).prop_map(|i| MEMBERS[i]);
    let newer = || 100u64..103;
    let who = move || prop_oneof![Just(StepActor::Requester), member().prop_map(StepActor::Member)];
    prop_oneof![
        10 => member().prop_map(|by| HistoryStep::Review(by, Verdict::Approve)),
        1 => member().prop_map(|by| HistoryStep::Review(by, Verdict::Reject)),
        2 => (member(), newer()).prop_map(|(by, newer)| HistoryStep::ApproveDespiteNewer(by, newer)),
        2 => member().prop_map(HistoryStep::ApproveUnconfirmed),
        2 => prop::option::of(newer()).prop_map(HistoryStep::SetSupersededBy),
        2 => member().prop_map(HistoryStep::Retract),
        1 => who().prop_map(HistoryStep::Cancel),
        5 => (who(), prop::bool::weighted(0.8)).prop_map(|(by, right_payload)| HistoryStep::Claim { by, right_payload }),
        3 => (who(), prop::bool::weighted(0.8), any::<bool>())
            .prop_map(|(by, right_claim, success)| HistoryStep::Report { by, right_claim, success }),
        1 => member().prop_map(HistoryStep::Comment),
        1 => Just(HistoryStep::Expire),
        2 => Just(HistoryStep::Reconsider),
        2 => prop_oneof![3 => 1u8..12, 1 => 12u8..240].prop_map(HistoryStep::WaitHours),
        2 => (member(), any::<bool>()).prop_map(|(who, active)| HistoryStep::SetActive(who, active)),
        2 => Just(HistoryStep::DeactivateFirstApprover),
        1 => (member(), any::<u8>()).prop_map(|(who, mask)| HistoryStep::SetTeamsAndRoles(who, mask)),
        1 => (0usize..3).prop_map(HistoryStep::ToggleFreeze),
        1 => (0usize..5).prop_map(HistoryStep::ToggleBindingMode),
        1 => Just(HistoryStep::BindLastPolicy),
    ]
    .boxed()
}

/// Generates an organization and a sequence of steps for its request.
pub fn any_history() -> impl Strategy<Value = (World, Vec<HistoryStep>)> {
    (prop_oneof![1 => any_world(), 2 => any_gated_world()], vec(any_step(), 1..40))
}

/// A request and its organization while a history is applied to them.
#[derive(Clone, Debug)]
pub struct HistoryRun {
    pub world: World,
    pub now: Timestamp,
    pub request: Request,
    /// The number of successful claims.
    pub claims: u32,
    next_claim_id: u128,
}

#[derive(Debug)]
pub enum StepResult {
    /// The step produced neither an outcome nor a refusal.
    NoOutcome,
    Refused(Refusal),
    /// The step produced an outcome. A claim that's refused for violations also carries its refusal.
    Applied(Box<Outcome>, Option<Refusal>),
}

impl HistoryRun {
    /// Opens the world's request. Returns `None` if that's refused.
    pub fn open(world: World) -> Option<(Self, Outcome)> {
        let outcome = Request::open(world.request_input(), &world.facts, world.at).ok()?;
        let request = outcome.request.clone();
        Some((Self { now: world.at, world, request, claims: 0, next_claim_id: 1 }, outcome))
    }

    /// Performs a step and stores the updated request.
    pub fn apply(&mut self, step: HistoryStep) -> StepResult {
        let result = self.perform(step);
        if let StepResult::Applied(outcome, _) = &result {
            self.request = outcome.request.clone();
        }
        result
    }

    fn perform(&mut self, step: HistoryStep) -> StepResult {
        let request = self.request.clone();
        let (facts, now) = (&self.world.facts, self.now);
        match step {
            HistoryStep::Review(by, verdict) => {
                let confirmation = Some(Confirmation { by: Factor::Passkey, at: now });
                to_step_result(request.review(
                    ReviewInput::new(by, verdict).with_confirmation(confirmation),
                    facts,
                    now,
                ))
            }
            HistoryStep::ApproveDespiteNewer(by, newer) => {
                let confirmation = Some(Confirmation { by: Factor::Code, at: now });
                to_step_result(request.review(
                    ReviewInput::new(by, Verdict::Approve).despite_newer(Some(newer)).with_confirmation(confirmation),
                    facts,
                    now,
                ))
            }
            HistoryStep::ApproveUnconfirmed(by) => {
                to_step_result(request.review(ReviewInput::new(by, Verdict::Approve), facts, now))
            }
            HistoryStep::SetSupersededBy(number) => {
                self.request.superseded_by =
                    number.map(|number| (RequestId(Uuid::from_u128(u128::from(number))), number));
                StepResult::NoOutcome
            }
            HistoryStep::Retract(by) => to_step_result(request.retract(by, now)),
            HistoryStep::Cancel(by) => {
                let by = Actor::member(by.member_id(&request));
                to_step_result(request.cancel(facts, by, "", now))
            }
            HistoryStep::Comment(by) => to_step_result(request.comment(by, "hm", now)),
            HistoryStep::Expire => request
                .expire(facts, now)
                .map_or(StepResult::NoOutcome, |outcome| StepResult::Applied(Box::new(outcome), None)),
            HistoryStep::Reconsider => request
                .reconsider(facts, now)
                .map_or(StepResult::NoOutcome, |outcome| StepResult::Applied(Box::new(outcome), None)),
            HistoryStep::Claim { by, right_payload } => {
                let digest = if right_payload { payload::digest(None) } else { Digest::compute("other") };
                let claim = ClaimId(Uuid::from_u128(self.next_claim_id));
                self.next_claim_id += 1;
                let by = Actor::member(by.member_id(&request));
                match request.claim(facts, by, claim, digest, now) {
                    Err(refusal) => StepResult::Refused(refusal),
                    Ok(decision) => {
                        self.claims += u32::from(decision.answer.is_ok());
                        StepResult::Applied(Box::new(decision.outcome), decision.answer.err())
                    }
                }
            }
            HistoryStep::Report { by, right_claim, success } => {
                let right = request.state.claim().filter(|_| right_claim);
                let claim = right.unwrap_or(ClaimId(Uuid::nil()));
                let result = if success { Ok(String::new()) } else { Err(String::new()) };
                let by = Actor::member(by.member_id(&request));
                to_step_result(request.report(facts, by, claim, result, now))
            }
            HistoryStep::WaitHours(hours) => {
                self.now += TimeDelta::hours(i64::from(hours));
                StepResult::NoOutcome
            }
            HistoryStep::SetActive(who, active) => {
                self.world.facts.roster = with_changed_member(&facts.roster, who, |member| member.active = active);
                StepResult::NoOutcome
            }
            HistoryStep::DeactivateFirstApprover => {
                if let Some(first) = request.approvals().next() {
                    self.world.facts.roster =
                        with_changed_member(&facts.roster, first.of, |member| member.active = false);
                }
                StepResult::NoOutcome
            }
            HistoryStep::SetTeamsAndRoles(who, mask) => {
                self.world.facts.roster = with_changed_member(&facts.roster, who, |member| {
                    member.teams = pick(mask & 15, &TEAMS);
                    member.roles = pick(mask >> 4, &ROLES);
                });
                StepResult::NoOutcome
            }
            HistoryStep::ToggleFreeze(which) => {
                self.world.facts.resources = with_freeze_toggled(&facts.resources, ENVIRONMENTS[which], now);
                StepResult::NoOutcome
            }
            HistoryStep::ToggleBindingMode(which) => {
                if let Some(binding) = self.world.facts.policies.bindings.get_mut(which) {
                    binding.mode = if binding.mode == Mode::Enforce { Mode::Observe } else { Mode::Enforce };
                }
                StepResult::NoOutcome
            }
            HistoryStep::BindLastPolicy => {
                let (id, policies) = (BindingId(Uuid::from_u128(81)), &mut self.world.facts.policies);
                if let Some(policy) = policies.policies.last().map(|policy| policy.id) {
                    policies.bindings.push(Binding { id, policy, place: Place::Organization, mode: Mode::Enforce });
                }
                StepResult::NoOutcome
            }
        }
    }
}

fn to_step_result(result: Result<Outcome, Refusal>) -> StepResult {
    match result {
        Ok(outcome) => StepResult::Applied(Box::new(outcome), None),
        Err(refusal) => StepResult::Refused(refusal),
    }
}
