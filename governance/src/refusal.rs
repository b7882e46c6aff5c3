//! The reasons for refusing an operation. Clients rely on the messages in docs/reference/rules.md, section 13. HTTP
//! handlers map a refusal to a status code in one table outside this crate.

use crate::Timestamp;
use crate::ids::RequestId;
use crate::organization::people::Permission;
use crate::organization::resources::{Environment, Freeze};
use crate::policy::{Policy, TicketRule};
use crate::support::sessions::OwedReview;
use crate::support::state::StateName;
use crate::timing::queue::Predecessor;
use crate::timing::schedule::Schedule;
use crate::timing::time::{instant_in_words, length_in_words};
use crate::timing::zone::Tz;
use chrono::TimeDelta;
use serde::{Deserialize, Serialize};
use thiserror::Error;

/// A governance check that failed. `policy` is the name of the policy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Violation {
    /// A stable, machine-readable code in kebab-case.
    pub code: String,
    /// A human-readable sentence.
    pub message: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub policy: Option<String>,
    /// The name of the schedule that is closed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schedule: Option<String>,
    /// The time at which the violation ends by itself, if that is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub until: Option<Timestamp>,
}

impl Violation {
    fn new(code: &str, message: impl Into<String>, policy: Option<&Policy>) -> Self {
        Self {
            code: code.to_owned(),
            message: message.into(),
            policy: policy.map(|policy| policy.template.name.clone()),
            schedule: None,
            until: None,
        }
    }

    const REASON_REQUIRED_CODE: &str = "reason-required";

    /// A matched policy requires a reason, and none was given.
    pub fn reason_required(policy: &Policy) -> Self {
        let message = t!(refusals.reason_required, policy = policy.template.name);
        Self::new(Self::REASON_REQUIRED_CODE, message, Some(policy))
    }

    /// Returns whether giving a reason would resolve this violation. A reason can name a ticket.
    pub fn is_reason_required(&self) -> bool {
        matches!(self.code.as_str(), Self::REASON_REQUIRED_CODE | Self::TICKET_REQUIRED_CODE)
    }

    const TICKET_REQUIRED_CODE: &str = "ticket-required";

    /// A matched policy requires a ticket, and the request names none that it accepts.
    pub fn ticket_required(policy: &Policy, rule: &TicketRule) -> Self {
        let message = t!(timing.ticket_required, policy = policy.template.name, examples = rule.examples());
        Self::new(Self::TICKET_REQUIRED_CODE, message, Some(policy))
    }

    /// A schedule is closed. Without `until`, no opening was found.
    pub fn window_closed(schedule: &str, until: Option<Timestamp>, zone: Tz) -> Self {
        let message = match until {
            Some(until) => t!(timing.window_closed, schedule, until = instant_in_words(until, zone)),
            None => t!(timing.window_never_opens, schedule),
        };
        Self { schedule: Some(schedule.to_owned()), until, ..Self::new("window-closed", message, None) }
    }

    /// Like [`Self::window_closed`], but says "frozen" unless the schedule has open hours.
    pub(crate) fn for_closed_schedule(closed: &Schedule, until: Option<Timestamp>, zone: Tz) -> Self {
        let schedule = closed.name.as_str();
        let violation = Self::window_closed(schedule, until, zone);
        let message = match until {
            _ if closed.has_open_hours() => return violation,
            Some(until) => t!(timing.frozen, schedule, until = instant_in_words(until, zone)),
            None => t!(timing.frozen_without_end, schedule),
        };
        Self { message, ..violation }
    }

    /// The request's planned start hasn't come.
    pub fn before_start(start: Timestamp, zone: Tz) -> Self {
        let message = t!(timing.before_start, start = instant_in_words(start, zone));
        Self { until: Some(start), ..Self::new("too-early", message, None) }
    }

    /// A policy's cool-off of this `length` hasn't ended.
    pub fn cool_off(policy: &Policy, length: TimeDelta, until: Timestamp) -> Self {
        let message = t!(timing.cool_off, policy = policy.template.name, length = length_in_words(length));
        Self { until: Some(until), ..Self::new("too-early", message, Some(policy)) }
    }

    /// The request's wait would end in the hours of a policy that it wasn't approved under.
    pub fn in_policy_hours(policy: &Policy, until: Timestamp, zone: Tz) -> Self {
        let message = t!(timing.in_policy_hours, policy = policy.template.name, until = instant_in_words(until, zone));
        Self { until: Some(until), ..Self::new("too-early", message, Some(policy)) }
    }

    /// Another request for the target goes first. The code is that of a wait, so that clients keep waiting.
    pub(crate) fn queued(behind: Predecessor) -> Self {
        let message = match behind {
            Predecessor::Waiting(number) => t!(timing.behind_waiting, number),
            Predecessor::Running(number) => t!(timing.behind_running, number),
            Predecessor::Failed(number) => t!(timing.behind_failed, number),
            Predecessor::AtExecutor(number) => t!(timing.behind_at_executor, number),
        };
        Self::new("too-early", message, None)
    }

    pub(crate) fn stalled_behind(number: u64, is_running: bool) -> Self {
        let message = if is_running { t!(timing.behind_long_run, number) } else { t!(timing.behind_stalled, number) };
        Self::new("too-early", message, None)
    }

    /// Returns whether the request only waits for its turn, which someone can let it skip.
    pub fn is_queued(&self) -> bool {
        self.code == "too-early" && self.until.is_none()
    }

    /// The request's waits last beyond its deadline.
    pub(crate) fn expires_first(deadline: Timestamp, start: Timestamp, zone: Tz) -> Self {
        let (deadline, start) = (instant_in_words(deadline, zone), instant_in_words(start, zone));
        Self::new(Self::EXPIRES_FIRST_CODE, t!(timing.expires_first, deadline, start), None)
    }

    const EXPIRES_FIRST_CODE: &str = "expires-first";

    /// Returns whether the request will expire before it can run, unless its waits change.
    pub fn is_expiring_first(&self) -> bool {
        self.code == Self::EXPIRES_FIRST_CODE
    }

    /// The request's artifact doesn't meet a policy's `requireSuccessIn`, for the reason `why`.
    pub fn not_promoted(policy: &Policy, why: &str, until: Option<Timestamp>) -> Self {
        let message = t!(timing.not_promoted, policy = policy.template.name, why);
        Self { until, ..Self::new("not-promoted", message, Some(policy)) }
    }

    /// A policy has `requireSuccessIn`, and the request has nothing to look for. No wait changes that.
    pub fn artifact_required(policy: &Policy, why: &str) -> Self {
        Self { code: "artifact-required".to_owned(), ..Self::not_promoted(policy, why, None) }
    }

    /// Returns the text that a break-glass event records if a session skips this freeze or closed schedule.
    pub fn skipped_text(&self) -> String {
        self.schedule.as_ref().map_or_else(|| self.message.clone(), |schedule| t!(timing.skipped_schedule, schedule))
    }

    /// The code for a job whose starter is unknown or unproved.
    const UNKNOWN_TRIGGER_CODE: &str = "unknown-trigger";

    /// A matched policy blocks jobs that no known member started. `reported_name` is the starter that the caller named.
    pub fn unknown_trigger(policy: &Policy, reported_name: Option<&str>) -> Self {
        let why = match reported_name {
            Some("") => t!(refusals.trigger_not_in_token).to_owned(),
            Some(name) => t!(refusals.trigger_not_a_member, name),
            None => t!(refusals.trigger_not_given).to_owned(),
        };
        let message = t!(refusals.unknown_trigger, policy = policy.template.name, why);
        Self::new(Self::UNKNOWN_TRIGGER_CODE, message, Some(policy))
    }

    /// A matched policy blocks jobs that don't prove who started them.
    pub fn unproved_trigger(policy: &Policy) -> Self {
        let message = t!(refusals.unproved_trigger, policy = policy.template.name);
        Self::new(Self::UNKNOWN_TRIGGER_CODE, message, Some(policy))
    }

    /// The environment is frozen. The text is hard-coded, because `frozen_environment` reads it from stored events.
    pub fn environment_frozen(environment: &Environment, freeze: &Freeze) -> Self {
        let because = if freeze.reason.is_empty() { String::new() } else { format!(": {}", freeze.reason) };
        Self::new("environment-frozen", format!("{} is frozen{because}", environment.name), None)
    }

    /// The request opened during a freeze. The code is that of a wait, so that clients keep waiting.
    pub(crate) fn awaits_break_glass() -> Self {
        Self::new("environment-frozen", t!(timing.awaits_break_glass), None)
    }

    /// Returns whether a freeze by hand is the cause.
    pub fn is_freeze(&self) -> bool {
        self.code == "environment-frozen"
    }

    /// The payload that the caller is about to run differs from the approved one.
    pub fn payload_mismatch() -> Self {
        Self::new("payload-mismatch", t!(refusals.payload_mismatch), None)
    }

    /// A policy that was satisfied no longer is.
    pub fn quorum_lost(policy: &Policy, missing: &str) -> Self {
        let message = t!(refusals.quorum_lost, policy = policy.template.name, missing);
        Self::new("quorum-lost", message, Some(policy))
    }

    /// A policy applies now that didn't apply when the request was opened.
    pub fn policy_added(policy: &Policy) -> Self {
        let message = t!(refusals.policy_added, policy = policy.template.name);
        Self::new("policy-added", message, Some(policy))
    }

    /// A newer request for the same action and target has run since this one was approved.
    pub fn newer_released(newer: u64) -> Self {
        let message = t!(refusals.newer_released, newer);
        Self::new(Self::NEWER_RELEASED_CODE, message, None)
    }

    /// A newer request that waited with this one can run in its place.
    pub(crate) fn newer_ready(newer: u64) -> Self {
        Self::new(Self::NEWER_RELEASED_CODE, t!(refusals.newer_ready, newer), None)
    }

    /// A later run of the stack has planned something else, or has run.
    pub(crate) fn newer_plan(newer: u64) -> Self {
        Self::new(Self::NEWER_RELEASED_CODE, t!(refusals.newer_plan, newer), None)
    }

    /// The request opened after one from a later run.
    pub(crate) fn asked_late(number: u64) -> Self {
        Self::new(Self::NEWER_RELEASED_CODE, t!(refusals.asked_late, number), None)
    }

    /// Break-glass has let an older request change the target since this one was opened.
    pub(crate) fn let_through_since(number: u64) -> Self {
        Self::new(Self::NEWER_RELEASED_CODE, t!(refusals.let_through_since, number), None)
    }

    /// A request has recorded that someone changed the target while Countersign was unavailable.
    pub(crate) fn outage_recorded(number: u64) -> Self {
        Self::new(Self::NEWER_RELEASED_CODE, t!(refusals.outage_recorded, number), None)
    }

    const NEWER_RELEASED_CODE: &str = "newer-released";

    /// Returns whether this is [`Violation::newer_released`], which someone can override to run the request anyway.
    pub fn is_newer_released(&self) -> bool {
        self.code == Self::NEWER_RELEASED_CODE
    }

    /// The approval is from before a restore of the database.
    pub(crate) fn restored() -> Self {
        Self::new(Self::RESTORED_CODE, t!(refusals.restored), None)
    }

    pub(crate) fn rerun_failed(reason: &str) -> Self {
        Self::new("rerun-failed", reason, None)
    }

    const RESTORED_CODE: &str = "restored";

    /// Returns whether a restore holds the request until someone confirms it.
    pub fn is_restored(&self) -> bool {
        self.code == Self::RESTORED_CODE
    }

    /// The break-glass session that approved the request has ended or no longer covers it.
    pub fn session_over() -> Self {
        let message = t!(refusals.break_glass_over);
        Self::new("break-glass-over", message, None)
    }

    const NO_ACCESS_CODE: &str = "no-access";

    pub(crate) fn no_access(message: impl Into<String>) -> Self {
        Self::new(Self::NO_ACCESS_CODE, message, None)
    }

    /// The caller can't download a payload, because it has secrets.
    pub fn hidden_values() -> Self {
        Self::no_access(t!(grants.hidden_values))
    }

    /// Returns whether the caller lacks access to a restricted project or cluster.
    pub fn is_no_access(&self) -> bool {
        self.code == Self::NO_ACCESS_CODE
    }

    pub(crate) fn access_lost(message: String) -> Self {
        Self::new("access-lost", message, None)
    }

    /// The request's target was deleted.
    pub fn target_gone() -> Self {
        Self::new("target-gone", t!(refusals.target_gone), None)
    }

    pub fn no_issuer() -> Self {
        Self::new("no-issuer", t!(credentials.no_issuer), None)
    }

    /// The claim asks for tokens, and doesn't come from the job that opened the request.
    pub(crate) fn not_the_opener(message: &str) -> Self {
        Self::new("not-the-opener", message, None)
    }

    /// A person would get tokens without someone else's approval.
    pub(crate) fn no_other_approver(message: &str) -> Self {
        Self::new("no-other-approver", message, None)
    }

    pub fn access_ended() -> Self {
        Self::new("access-ended", t!(credentials.access_ended), None)
    }

    pub(crate) fn holder_lost_right() -> Self {
        Self::new("access-ended", t!(credentials.holder_lost_right), None)
    }

    /// A webhook executor runs the request, so no one else can claim it.
    pub fn executor_in_charge(place: &str) -> Self {
        let refusal = Refusal::ExecutorInCharge(place.to_owned());
        Self::new(refusal.code(), refusal.to_string(), None)
    }

    /// Returns whether the violation can clear without a change to the request: a wait ends, or people approve again.
    pub fn is_temporary(&self) -> bool {
        self.is_wait() || self.code == "quorum-lost"
    }

    /// Returns whether the violation only delays an approved request, whose approval doesn't expire meanwhile.
    pub fn is_wait(&self) -> bool {
        matches!(self.code.as_str(), "environment-frozen" | "window-closed" | "too-early" | "not-promoted")
    }

    /// Returns whether the violation prevents the request from ever running.
    pub fn is_final(&self) -> bool {
        matches!(self.code.as_str(), "break-glass-over" | "target-gone")
    }
}

/// The reason why a well-formed operation was refused.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Refusal {
    /// The request doesn't exist in this organization, or was cancelled.
    #[error("{}", t!(refusals.request_not_found))]
    RequestNotFound,
    /// The reviewer is eligible for none of the matched policies.
    #[error("{}", t!(refusals.not_eligible))]
    NotEligible,
    /// Something unconfirmed makes one person of the reviewer and someone else. Holds sentences that say who can confirm.
    #[error("{0}")]
    SamePerson(String),
    /// Each member can review a request only once.
    #[error("{}", t!(refusals.already_reviewed))]
    AlreadyReviewed,
    /// The request is in a state that no longer allows a review, retraction or cancellation.
    #[error("{}", t!(refusals.closed, state = .0.phrase()))]
    Closed(StateName),
    /// The reviewer can approve only in a stage that isn't open yet. Holds the stage that is.
    #[error("{}", t!(timing.not_your_turn, stage = .0))]
    NotYourTurn(u32),
    /// A newer request supersedes this one, and the approver didn't acknowledge it.
    #[error("{}", t!(refusals.superseded, newer = by))]
    Superseded {
        /// The number of the newest superseding request.
        by: u64,
        id: RequestId,
    },
    /// The operation must be confirmed with a second factor, and wasn't.
    #[error("{}", t!(refusals.step_up_required))]
    StepUpRequired,
    /// The request is too recent to nudge. Holds the time left to wait.
    #[error("{}", t!(refusals.not_stale, duration = length_in_words(*.0)))]
    NotStale(TimeDelta),
    /// The last nudge was too recent. Holds the time left to wait.
    #[error("{}", t!(refusals.nudged_recently, duration = length_in_words(*.0)))]
    TooSoon(TimeDelta),
    /// No other member can help to approve the request. Holds the explanation.
    #[error("{}", t!(refusals.no_one_to_nudge, reason = .0))]
    NobodyToNudge(String),
    /// Only an approved request can be claimed.
    #[error("{}", t!(refusals.not_approved, state = .0.phrase()))]
    NotApproved(StateName),
    /// Someone else claimed the request first.
    #[error("{}", t!(refusals.already_claimed))]
    AlreadyClaimed,
    /// A caller tried to claim or report on a request that an executor runs. Holds the executor's project or cluster.
    #[error("{}", t!(refusals.executor_in_charge, place = .0))]
    ExecutorInCharge(String),
    /// An executor reported on an execution that has already ended.
    #[error("{}", t!(refusals.callback_spent))]
    CallbackSpent,
    /// The reported result doesn't belong to the request's claim, or the request has no claim.
    #[error("{}", t!(refusals.claim_not_found))]
    ClaimNotFound,
    /// The member has no approval to retract.
    #[error("{}", t!(refusals.nothing_to_retract))]
    NothingToRetract,
    /// The request can't be re-evaluated, because its policies are already at their current versions.
    #[error("{}", t!(refusals.nothing_newer))]
    NothingNewer,
    /// The member already has an active break-glass session. Holds the session's remaining time.
    #[error("{}", t!(refusals.session_active, duration = length_in_words(*.0)))]
    SessionActive(TimeDelta),
    /// The member's last break-glass session was too recent. Holds the time left to wait.
    #[error("{}", t!(refusals.session_pause, duration = length_in_words(*.0)))]
    SessionPause(TimeDelta),
    /// The member can't start a session until these overdue reviews of their earlier ones are done. Oldest first.
    #[error("{}", describe_overdue_reviews(.0, t!(refusals.whose_yours)))]
    ReviewsOwed(Vec<OwedReview>),
    /// The break-glass session has already ended, so it can't be revoked.
    #[error("{}", t!(refusals.session_over))]
    SessionOver,
    /// The break-glass session is still active, so it can't be reviewed yet.
    #[error("{}", t!(refusals.session_still_active))]
    SessionRuns,
    /// A holder can't review their own break-glass session.
    #[error("{}", t!(refusals.own_session))]
    OwnSession,
    /// The follow-up is already done.
    #[error("{}", t!(refusals.follow_up_done))]
    FollowUpDone,
    /// The caller lacks this permission.
    #[error("{}", t!(refusals.missing_permission, permission = .0.key()))]
    MayNot(Permission),
    /// All governance checks that failed.
    #[error("{}", t!(refusals.policy_violations))]
    Violations(Vec<Violation>),
}

impl Refusal {
    /// Explains to other readers why `member` can't start a break-glass session. The message names the member instead
    /// of saying "you".
    pub fn message_about(&self, member: &str) -> String {
        match self {
            Self::SessionActive(left) => {
                t!(refusals.member_session_active, member, duration = length_in_words(*left))
            }
            Self::SessionPause(left) => t!(refusals.member_session_pause, member, duration = length_in_words(*left)),
            Self::ReviewsOwed(owed) => describe_overdue_reviews(owed, &t!(refusals.whose_member, member)),
            Self::MayNot(permission) => t!(refusals.member_missing_permission, member, permission = permission.key()),
            other => other.to_string(),
        }
    }

    /// Returns a stable, machine-readable code in kebab-case.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::RequestNotFound => "request-not-found",
            Self::NotEligible => "not-eligible",
            Self::SamePerson(_) => "same-person",
            Self::AlreadyReviewed => "already-reviewed",
            Self::Closed(_) => "closed",
            Self::NotYourTurn(_) => "not-your-turn",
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

/// Formats the message for overdue session reviews. `whose` is a possessive, such as "your" or "Ana's".
fn describe_overdue_reviews(owed: &[OwedReview], whose: &str) -> String {
    let ended = owed.iter().map(|owed| owed.ended_at.format("%-d %B %Y at %H:%M UTC").to_string());
    let ended = ended.collect::<Vec<_>>().join(" and ");
    t!(refusals.reviews_overdue, count = owed.len(), whose, ended)
}
