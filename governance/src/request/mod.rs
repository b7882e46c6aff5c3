//! A request and its life cycle (docs/reference/rules.md, sections 6 to 8).
//!
//! ```text
//! pending → approved → executing → succeeded | failed
//! pending → rejected | cancelled | expired
//! approved → expired | cancelled | pending (the quorum no longer holds)
//! ```
//!
//! Every operation is a method that takes the current request, the facts and the time, and returns an [`Outcome`] or a
//! [`Refusal`](crate::Refusal). Nothing else changes a request.

mod access;
mod approvers;
mod ask;
mod asking;
mod bulk_review;
mod bypass;
mod cancel;
mod chat;
mod claim;
mod comment;
mod credentials;
mod deleted_target;
mod empty_names;
mod expire;
mod grants;
mod impossible_change;
mod let_through;
mod nudge;
mod open;
mod outage;
mod outcome;
mod overtake;
mod plan_record;
mod promotion;
mod queue;
mod readers;
mod reevaluate;
mod reminders;
mod rerun;
mod restore;
mod resubmission;
mod review;
mod role;
mod second_person;
mod soak;
mod supersede;
mod test_mode;
mod wait;

pub use crate::support::state::{Basis, ReviewChannel, State, StateName, Verdict};
pub use access::{ACCESS_MEDIA_TYPE, Access, MAX_ACCESS_MINUTES};
pub use asking::Unasked;
pub use bulk_review::{BulkReviewKey, BulkReviewMismatch, MAX_BULK_REVIEW_REQUESTS, check_bulk_review};
pub use bypass::BypassRecord;
pub use chat::{ChatContext, ChatObstacle, ChatRefusal};
pub use claim::{ClaimDecision, WrongClaimant};
pub use credentials::CredentialDemand;
pub(crate) use empty_names::EmptyNames;
pub use nudge::NUDGE_PAUSE;
pub use open::RequestInput;
pub use outcome::Outcome;
pub use promotion::{ArtifactHistory, ArtifactRun, PromotionStep, RELEASE_ACTIONS};
pub use readers::ReadLimit;
pub use reevaluate::{ReevaluatedPolicy, ReevaluationPreview};
pub use reminders::{DueReminder, ReminderStage, UpcomingReminder};
pub use resubmission::{MatchedPolicyDiff, ResubmissionChanges};
pub use review::ReviewInput;
pub use soak::EnvironmentRun;
pub use wait::Wait;

use crate::Timestamp;
use crate::evaluation::evaluate::eligible_approvals;
use crate::evaluation::{ApproverSuggestion, PolicyVerdict, suggest_approvers};
use crate::facts::Facts;
use crate::gate::{Gate, Origin};
use crate::ids::{BreakGlassSessionId, ClusterId, MemberId, RequestId, SecretId, TokenId};
use crate::organization::action::{Action, Definition};
use crate::organization::actor::Actor;
use crate::organization::factor::Factor;
use crate::organization::people::{Permission, Requesters, Roster};
use crate::organization::resources::{Resources, Target};
use crate::payloads::change_summary::ChangeSummary;
use crate::payloads::danger::Assessment;
use crate::payloads::payload::{Digest, Payload};
use crate::policy::{Approval, ChangeSet, Place, Policy, PolicyMatch, ResolveInput};
use crate::support::shared::Shared;
use crate::timing::options::RequestOptions;
use crate::timing::queue::QueuePosition;
use crate::timing::schedule::Period;
use crate::timing::superseding::VerifiedRun;
use chrono::TimeDelta;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// One review by one member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Review {
    pub by: MemberId,
    /// The member for whom the reviewer decided as a delegate.
    pub on_behalf_of: Option<MemberId>,
    pub verdict: Verdict,
    pub comment: String,
    pub at: Timestamp,
    /// The second factor that confirmed the review, if a policy of the request requires one.
    pub confirmed: Option<Factor>,
    /// The chat app in which the review was submitted, if any.
    pub via: Option<ReviewChannel>,
}

impl Review {
    /// Returns the member for whom the review counts, and the member who submitted it.
    pub fn attribution(&self) -> Approval {
        Approval { of: self.on_behalf_of.unwrap_or(self.by), by: self.by }
    }
}

/// One member's request to perform one action on one target with one payload.
#[derive(Clone, Debug, PartialEq)]
pub struct Request {
    pub id: RequestId,
    /// Counts from 1 in each organization.
    pub number: u64,
    pub action: Action,
    /// The action's definition when the request was opened.
    pub definition: Shared<Definition>,
    pub target: Target,
    /// The target's cluster when the request was opened.
    pub cluster: Option<ClusterId>,
    /// Whether `target` names both an environment and the cluster that it runs on. If so, superseding ignores the
    /// cluster, because a request that names only the environment changes the same thing.
    pub names_host: bool,
    /// All targets that the request affects, if there are more than `target`. A policy applies if it matches any.
    pub touches: BTreeSet<Target>,
    /// The target's display name when the request was opened.
    pub target_name: String,
    /// The requesting member. For an API token, the member who started the job, or the token's owner if the starter is
    /// unknown.
    pub requester: MemberId,
    pub token: Option<TokenId>,
    /// The service account's secret that opened the request. Until it's confirmed, its maker counts as a requester.
    pub secret: Option<SecretId>,
    /// The API token's owner, a member or a service account. Set only if the job's starter is known, and can equal the
    /// requester.
    pub opened_by: Option<MemberId>,
    pub reason: String,
    pub digest: Digest,
    /// The digest without the command, if staging first doesn't compare that.
    pub content_digest: Option<Digest>,
    /// The dangers that were found in the payload when the request was opened.
    pub assessment: Assessment,
    /// Whether the request needed approval when it was opened, needed none, or was bypassed.
    pub gate: Gate,
    /// The break-glass session that bypassed the request's policies, when it was opened or while it waited.
    pub session: Option<BreakGlassSessionId>,
    /// The policies and freezes that break-glass skipped when the request was opened or started running.
    /// Loaded from the bypass events.
    pub bypassed: Vec<BypassRecord>,
    /// A snapshot of the policy versions that applied when the request was opened.
    pub matched: Vec<PolicyMatch>,
    /// The current reviews, without retracted ones.
    pub reviews: Vec<Review>,
    pub state: State,
    pub opened_at: Timestamp,
    /// The id and number of the earlier request that this one resubmits.
    pub resubmission_of: Option<(RequestId, u64)>,
    /// For a pending request, the id and number of the newest request that supersedes it. Derived from other requests
    /// when loading, and never stored.
    pub superseded_by: Option<(RequestId, u64)>,
    /// For an approved request, the id and number of the request that last made its approval outdated by
    /// running. Derived when loading and never stored. Lists leave it out. For a pending request, see
    /// [`Self::overtaken_by`].
    pub ran_since: Option<(RequestId, u64)>,
    /// The time of the last nudge.
    pub nudged_at: Option<Timestamp>,
    /// The last time that the request was set back to pending.
    pub reopened_at: Option<Timestamp>,
    /// The reminder stages already sent, with the time of each.
    pub reminded: BTreeMap<ReminderStage, Timestamp>,
    /// Set if a cluster's gate opened the request.
    pub admission: Option<Admission>,
    pub options: RequestOptions,
    /// Set while an approved request is known to wait.
    pub wait: Option<Wait>,
    /// For an open request with [`Self::promotion_rules`], the runs of its artifact. Derived when loading and never
    /// stored. Lists leave it out, and no rule is met without it.
    pub history: Option<ArtifactHistory>,
    /// The pipeline run that opened the request, which decides its order.
    pub verified_run: VerifiedRun,
    /// The requests that go before this one on its target. Derived when loading and never stored. Lists leave it out.
    pub queue_position: QueuePosition,
    /// The break-glass session for which the request opened despite a freeze.
    pub awaited_session: Option<BreakGlassSessionId>,
    /// The request that has since recorded a change on this one's target, made during an outage.
    pub outage_record: Option<RequestId>,
}

/// The details of a request that a cluster's gate opened. Only that gate claims it, when the command runs again. It
/// goes to no executor and replaces no other request, because it's about particular objects.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct Admission {
    /// The further actions in the command, whose policies apply too.
    pub other_actions: Vec<Action>,
}

/// Returns a request's action, followed by its further ones.
fn all_actions(action: Action, admission: Option<&Admission>) -> Vec<Action> {
    [action].into_iter().chain(admission.into_iter().flat_map(|admission| admission.other_actions.clone())).collect()
}

/// The waiting time after which a pending request is shown as stale.
pub const STALE_AFTER: TimeDelta = TimeDelta::days(1);

impl Request {
    /// Returns the subject of the request's events, such as "#42 release.deploy to api / production".
    pub fn subject(&self) -> String {
        format!("#{} {}", self.number, self.action.describe_with_target(&self.logged_target()))
    }

    /// Returns the start of the request's title. A rollback in Argo CD often counts for its whole cluster, so that one
    /// names the Application: "Roll back shop on".
    pub fn verb(&self, summary: Option<&ChangeSummary>) -> String {
        let application = summary.and_then(|summary| summary.headline.strip_prefix(t!(cluster_gate.rollback_headline)));
        match application {
            Some(path) if self.admission.is_some() && self.action == Action::ClusterRollback => {
                t!(cluster_gate.rollback_verb, name = path.split_once('/').map_or(path, |(_, name)| name))
            }
            _ => self.definition.verb.to_string(),
        }
    }

    /// Returns the time at which the request entered the state that it has at `now`.
    pub fn state_since(&self, now: Timestamp) -> Timestamp {
        // A request is expired from its deadline on, even if the expiry hasn't been recorded yet.
        if let Some(deadline) = self.state.deadline().filter(|deadline| now >= *deadline) {
            return deadline;
        }
        match &self.state {
            State::Pending { .. } => self.opened_at,
            State::Approved { at, .. }
            | State::Executing { at, .. }
            | State::Succeeded { at, .. }
            | State::Failed { at, .. }
            | State::Rejected { at, .. }
            | State::Cancelled { at, .. }
            | State::Expired { at, .. } => *at,
        }
    }

    /// Returns the policy changes in the payload. Returns `None` for other actions, and unless the request is pending
    /// or approved, because only then can the changes be compared with the current policies.
    pub fn requested_changes(&self, payload: &Payload, now: Timestamp) -> Option<ChangeSet> {
        if self.state_at(now).is_open() { self.policy_changes(payload) } else { None }
    }

    /// Like [`Self::requested_changes`], in any state.
    pub fn policy_changes(&self, payload: &Payload) -> Option<ChangeSet> {
        match payload {
            Payload::Json { json, .. } if self.action == Action::EnvironmentPolicyUpdate => json.read().ok(),
            _ => None,
        }
    }

    /// Returns the actor who opened the request: the requester, or the owner of the API token used.
    pub fn opener(&self) -> Actor {
        Actor::Member { id: self.opened_by.unwrap_or(self.requester), token: self.token }
    }

    /// Returns the owner of the API token that opened the request, if the requester is someone else.
    pub fn opened_for_requester_by(&self) -> Option<MemberId> {
        self.opened_by.filter(|owner| *owner != self.requester)
    }

    /// Returns the members who can't approve if a policy bars the requester.
    pub fn barred_requesters(&self, roster: &Roster) -> Requesters {
        self.requesters().with_co_requester(roster.co_requester(self.id))
    }

    /// Returns the requester and the API token's owner. Evaluate policies with [`Self::approver_pool`].
    pub fn requesters(&self) -> Requesters {
        Requesters::from(self.requester).and(self.opened_by)
    }

    /// Returns whether the member or service account is the requester, or owns the API token that opened the request.
    pub fn is_requested_by(&self, member: MemberId) -> bool {
        self.requesters().contains(member)
    }

    /// Returns the targets to match policies against: `touches`, or `target` if that is empty.
    pub(crate) fn targets(&self) -> Vec<Target> {
        targets(self.target, &self.touches)
    }

    /// Whether the request's policies were resolved for this target.
    pub fn has_target(&self, target: &Target) -> bool {
        self.target == *target || self.touches.contains(target)
    }

    /// Returns the request's action, followed by the further ones of a command at a cluster's gate.
    pub fn actions(&self) -> Vec<Action> {
        all_actions(self.action, self.admission.as_ref())
    }

    /// Returns the current policies that would apply to the request at `at`, or at any time of `start_period`.
    fn current_policies(&self, facts: &Facts, at: Timestamp, start_period: Option<Period>) -> Vec<PolicyMatch> {
        // A change never loses a guard, even if a newer version no longer protects changes by its actions.
        let is_guard = |matched: &&PolicyMatch| matched.is_guard || facts.policies.guards.contains(&matched.policy.id);
        let guards = self.enforced().filter(is_guard).map(|matched| matched.policy.id).collect();
        let input = ResolveInput {
            actions: &self.actions(),
            targets: &self.targets(),
            at,
            assessment: self.assessment,
            start_period,
            is_at_gate: self.origin() == Origin::ClusterGate,
            guards: Some(&guards),
        };
        facts.policies.resolve(&input, &facts.resources, facts.settings.timezone).matched
    }

    /// Returns the projects, environments and clusters that the request targets or affects.
    pub fn places(&self, resources: &Resources) -> BTreeSet<Place> {
        let targets = self.touches.iter().chain([&self.target]);
        targets
            .flat_map(|target| Place::for_target(target, resources))
            .filter(|place| *place != Place::Organization)
            .collect()
    }

    /// Returns the matched policies that are enforced, not just observed.
    pub fn enforced(&self) -> impl Iterator<Item = &PolicyMatch> {
        self.matched.iter().filter(|matched| matched.enforced())
    }

    /// Returns whether an enforced policy requires each approval to be confirmed with a passkey or a code.
    pub fn requires_step_up(&self) -> bool {
        self.enforced().any(|matched| matched.policy.template.require_step_up)
    }

    /// Returns the enforced policies that say who reviews, and where. One that requires no approvals has no say beside
    /// one that does.
    fn reviewing_policies(&self) -> impl Iterator<Item = &Policy> {
        let asks = |matched: &PolicyMatch| !matched.policy.template.quorum.asks_for_nothing();
        let any_asks = self.enforced().any(asks);
        self.enforced().filter(move |matched| asks(matched) || !any_asks).map(|matched| &matched.policy)
    }

    fn enforced_policies(&self) -> Vec<&Policy> {
        self.enforced().map(|matched| &matched.policy).collect()
    }

    pub fn approvals(&self) -> impl Iterator<Item = Approval> {
        self.reviews.iter().filter(|review| review.verdict == Verdict::Approve).map(Review::attribution)
    }

    pub(crate) fn counted_approvals(&self, policy: &Policy, roster: &Roster) -> Vec<Approval> {
        let pool = self.approver_pool(roster);
        eligible_approvals(policy, self.approvals(), pool.requesters(), pool.roster())
    }

    /// Evaluates every enforced policy against the current roster.
    pub fn verdicts(&self, roster: &Roster) -> Vec<PolicyVerdict> {
        let pool = self.approver_pool(roster);
        self.enforced().map(|matched| pool.evaluate(&matched.policy, self.approvals())).collect()
    }

    /// Returns whether every enforced policy is satisfied.
    pub fn quorum_holds(&self, roster: &Roster) -> bool {
        self.verdicts(roster).iter().all(|verdict| verdict.satisfied)
    }

    /// Returns the smallest set of members whose additional approvals would satisfy all enforced policies, or `None` if
    /// there is no such set. See [`crate::evaluation::smallest`] for the complexity.
    pub fn smallest_approver_set(&self, roster: &Roster) -> Option<ApproverSuggestion> {
        self.compute_cached(&self.enforced_policies(), roster, suggest_approvers)
    }

    /// Returns whether the request is pending and was opened more than a day ago.
    pub fn is_stale(&self, now: Timestamp) -> bool {
        self.state_at(now) == StateName::Pending && now - self.opened_at > STALE_AFTER
    }

    /// Checks that a member or service account can act for the requester. The requester, the owner of the API token
    /// that opened the request, and members with `requests.manage` can.
    pub fn check_can_manage(&self, member: MemberId, facts: &Facts) -> Result<(), crate::Refusal> {
        let own = self.is_requested_by(member) && facts.roster.can_act(member);
        if own || facts.roster.has_permission(member, Permission::RequestsManage) {
            Ok(())
        } else {
            Err(crate::Refusal::MayNot(Permission::RequestsManage))
        }
    }
}

/// Returns the targets to match policies against: `touches`, or `target` if that is empty.
pub(crate) fn targets(target: Target, touches: &BTreeSet<Target>) -> Vec<Target> {
    if touches.is_empty() { vec![target] } else { touches.iter().copied().collect() }
}
