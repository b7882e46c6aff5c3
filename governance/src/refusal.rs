//! Every reason for a no. Programs rely on the sentences of docs/rules.md, section 13. No HTTP here: the doors
//! map a refusal to a status in one table.

use crate::ids::RequestId;
use crate::people::Permission;
use crate::policy::Policy;
use crate::resources::{Environment, Freeze};
use crate::sessions::Owed;
use crate::state::StateName;
use crate::time::length_in_words;
use chrono::TimeDelta;
use serde::{Deserialize, Serialize};
use thiserror::Error;

/// A governance check that failed. `policy` is the name of the policy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Violation {
    /// Kebab-case and stable: for machines.
    pub code: String,
    /// A sentence, for people.
    pub message: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub policy: Option<String>,
}

impl Violation {
    fn new(code: &str, message: impl Into<String>, policy: Option<&Policy>) -> Self {
        Self {
            code: code.to_owned(),
            message: message.into(),
            policy: policy.map(|policy| policy.template.name.clone()),
        }
    }

    /// The code of [`Violation::reason_required`].
    const REASON: &str = "reason-required";

    /// A matched policy requires a reason, and none was given.
    pub fn reason_required(policy: &Policy) -> Self {
        let says = t!(refusals.reason_required, policy = policy.template.name);
        Self::new(Self::REASON, says, Some(policy))
    }

    /// Whether it holds as soon as a reason is given.
    pub fn is_of_reason(&self) -> bool {
        self.code == Self::REASON
    }

    /// The code for jobs of which no one knows, or no one proved, who started them.
    const TRIGGER: &str = "unknown-trigger";

    /// A matched policy blocks jobs that no known member started. `told` is the name that the caller gave.
    pub fn unknown_trigger(policy: &Policy, told: Option<&str>) -> Self {
        let why = match told {
            Some("") => t!(refusals.trigger_not_in_token).to_owned(),
            Some(name) => t!(refusals.trigger_not_a_member, name),
            None => t!(refusals.trigger_not_given).to_owned(),
        };
        let says = t!(refusals.unknown_trigger, policy = policy.template.name, why);
        Self::new(Self::TRIGGER, says, Some(policy))
    }

    /// A matched policy blocks jobs that don't prove who started them.
    pub fn unproved_trigger(policy: &Policy) -> Self {
        let says = t!(refusals.unproved_trigger, policy = policy.template.name);
        Self::new(Self::TRIGGER, says, Some(policy))
    }

    /// The environment is frozen. `event::frozen` takes this sentence apart in stored events, so it stays in the code.
    pub fn environment_frozen(environment: &Environment, freeze: &Freeze) -> Self {
        let because = if freeze.reason.is_empty() { String::new() } else { format!(": {}", freeze.reason) };
        Self::new("environment-frozen", format!("{} is frozen{because}", environment.name), None)
    }

    /// What the caller is about to execute is not what was approved.
    pub fn payload_mismatch() -> Self {
        Self::new("payload-mismatch", t!(refusals.payload_mismatch), None)
    }

    /// A policy that was satisfied is so no longer.
    pub fn quorum_lost(policy: &Policy, missing: &str) -> Self {
        let says = t!(refusals.quorum_lost, policy = policy.template.name, missing);
        Self::new("quorum-lost", says, Some(policy))
    }

    /// A policy applies now that did not when the request was opened.
    pub fn policy_added(policy: &Policy) -> Self {
        let says = t!(refusals.policy_added, policy = policy.template.name);
        Self::new("policy-added", says, Some(policy))
    }

    /// A newer request for the same has run since this one was approved.
    pub fn newer_released(newer: u64) -> Self {
        let says = t!(refusals.newer_released, newer);
        Self::new(Self::NEWER_RELEASED, says, None)
    }

    /// The code of [`Violation::newer_released`].
    const NEWER_RELEASED: &str = "newer-released";

    /// Whether somebody can allow the request to run all the same ([`Violation::newer_released`]).
    pub fn is_newer_released(&self) -> bool {
        self.code == Self::NEWER_RELEASED
    }

    /// The break-glass session on which the approval rests has ended, or covers it no longer.
    pub fn session_over() -> Self {
        let says = t!(refusals.break_glass_over);
        Self::new("break-glass-over", says, None)
    }

    /// What the request is aimed at is gone.
    pub fn target_gone() -> Self {
        Self::new("target-gone", t!(refusals.target_gone), None)
    }

    /// A webhook executor runs the request, so nobody else can claim it.
    pub fn executor_in_charge(of: &str) -> Self {
        let refusal = Refusal::ExecutorInCharge(of.to_owned());
        Self::new(refusal.code(), refusal.to_string(), None)
    }

    /// Whether it can pass while the request stays as it is: a freeze ends, and people approve again.
    pub fn can_pass(&self) -> bool {
        matches!(self.code.as_str(), "environment-frozen" | "quorum-lost")
    }

    /// Whether the request can never run because of it.
    pub fn is_final(&self) -> bool {
        matches!(self.code.as_str(), "break-glass-over" | "target-gone")
    }
}

/// A no to an act that was understood.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Refusal {
    /// The request does not exist here, or was cancelled.
    #[error("{}", t!(refusals.request_not_found))]
    RequestNotFound,
    /// The reviewer is eligible for none of the matched policies.
    #[error("{}", t!(refusals.not_eligible))]
    NotEligible,
    /// One review per member per request.
    #[error("{}", t!(refusals.already_reviewed))]
    AlreadyReviewed,
    /// A review, retraction or cancellation comes too late.
    #[error("{}", t!(refusals.closed, state = .0.phrase()))]
    Closed(StateName),
    /// An approval of a request although a newer one asks for the same, by somebody who did not say that
    /// they know of it.
    #[error("{}", t!(refusals.superseded, newer = by))]
    Superseded {
        /// The number of the newest.
        by: u64,
        id: RequestId,
    },
    /// It must be confirmed with a second factor at that moment, and wasn't.
    #[error("{}", t!(refusals.step_up_required))]
    StepUpRequired,
    /// A nudge comes too early; holds how long it has to wait.
    #[error("{}", t!(refusals.not_stale, duration = length_in_words(*.0)))]
    NotStale(TimeDelta),
    /// A nudge too soon after the last; holds how long it has to wait.
    #[error("{}", t!(refusals.nudged_recently, duration = length_in_words(*.0)))]
    TooSoon(TimeDelta),
    /// A nudge of a request that nobody can finish; holds why.
    #[error("{}", t!(refusals.no_one_to_nudge, reason = .0))]
    NobodyToNudge(String),
    /// A claim needs an approved request.
    #[error("{}", t!(refusals.not_approved, state = .0.phrase()))]
    NotApproved(StateName),
    /// Somebody else was first.
    #[error("{}", t!(refusals.already_claimed))]
    AlreadyClaimed,
    /// A claim by a caller of what an executor carries out, or a report on it; holds which, in words.
    #[error("{}", t!(refusals.executor_in_charge, place = .0))]
    ExecutorInCharge(String),
    /// A report to a callback whose execution has ended.
    #[error("{}", t!(refusals.callback_spent))]
    CallbackSpent,
    /// The result belongs to another claim, or there is none.
    #[error("{}", t!(refusals.claim_not_found))]
    ClaimNotFound,
    /// There is no approval of one's own to take back.
    #[error("{}", t!(refusals.nothing_to_retract))]
    NothingToRetract,
    /// A re-evaluation of a request whose policies are in their current versions.
    #[error("{}", t!(refusals.nothing_newer))]
    NothingNewer,
    /// One active break-glass session a member; holds how long it lasts.
    #[error("{}", t!(refusals.session_active, duration = length_in_words(*.0)))]
    SessionActive(TimeDelta),
    /// A break-glass session too soon after the last; holds how long it has to wait.
    #[error("{}", t!(refusals.session_pause, duration = length_in_words(*.0)))]
    SessionPause(TimeDelta),
    /// Overdue reviews of the member's earlier break-glass sessions block the next one; holds those
    /// sessions, the oldest first.
    #[error("{}", overdue_in_words(.0, t!(refusals.whose_yours)))]
    ReviewsOwed(Vec<Owed>),
    /// A break-glass session that is over cannot be revoked.
    #[error("{}", t!(refusals.session_over))]
    SessionOver,
    /// A break-glass session is reviewed once it is over.
    #[error("{}", t!(refusals.session_still_active))]
    SessionRuns,
    /// Break-glass sessions are reviewed by others than their holder.
    #[error("{}", t!(refusals.own_session))]
    OwnSession,
    /// A follow-up is done once.
    #[error("{}", t!(refusals.follow_up_done))]
    FollowUpDone,
    /// The act needs a permission that the caller lacks.
    #[error("{}", t!(refusals.missing_permission, permission = .0.key()))]
    MayNot(Permission),
    /// Governance checks that do not hold, all at once.
    #[error("{}", t!(refusals.policy_violations))]
    Violations(Vec<Violation>),
}

impl Refusal {
    /// Why a member may not start a break-glass session, in words that others read, too: they name the member
    /// where [`Refusal`] says "you".
    pub fn about(&self, member: &str) -> String {
        match self {
            Self::SessionActive(left) => {
                t!(refusals.member_session_active, member, duration = length_in_words(*left))
            }
            Self::SessionPause(left) => t!(refusals.member_session_pause, member, duration = length_in_words(*left)),
            Self::ReviewsOwed(owed) => overdue_in_words(owed, &t!(refusals.whose_member, member)),
            Self::MayNot(permission) => t!(refusals.member_missing_permission, member, permission = permission.key()),
            other => other.to_string(),
        }
    }

    /// Kebab-case and stable: for machines.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::RequestNotFound => "request-not-found",
            Self::NotEligible => "not-eligible",
            Self::AlreadyReviewed => "already-reviewed",
            Self::Closed(_) => "closed",
            Self::Superseded { .. } => "superseded",
            Self::StepUpRequired => "step-up-required",
            Self::NotStale(_) => "not-stale",
            Self::TooSoon(_) => "too-soon",
            Self::NobodyToNudge(_) => "nobody-to-nudge",
            Self::NotApproved(_) => "not-approved",
            Self::AlreadyClaimed => "already-claimed",
            Self::ExecutorInCharge(_) => "executor-in-charge",
            Self::CallbackSpent => "callback-spent",
            Self::ClaimNotFound => "claim-not-found",
            Self::NothingToRetract => "nothing-to-retract",
            Self::NothingNewer => "nothing-newer",
            Self::SessionActive(_) => "break-glass-active",
            Self::SessionPause(_) => "break-glass-pause",
            Self::ReviewsOwed(_) => "break-glass-reviews-owed",
            Self::SessionOver => "break-glass-over",
            Self::SessionRuns => "break-glass-not-over",
            Self::OwnSession => "break-glass-own-session",
            Self::FollowUpDone => "follow-up-done",
            Self::MayNot(_) => "missing-permission",
            Self::Violations(_) => "policy-violations",
        }
    }
}

/// That these sessions ("your", "Ana's") are overdue for review, and what to do.
fn overdue_in_words(owed: &[Owed], whose: &str) -> String {
    let ended = owed.iter().map(|owed| owed.ended_at.format("%-d %B %Y at %H:%M UTC").to_string());
    let ended = ended.collect::<Vec<_>>().join(" and ");
    t!(refusals.reviews_overdue, count = owed.len(), whose, ended)
}
