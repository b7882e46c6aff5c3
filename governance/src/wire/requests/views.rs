//! API responses that describe a request, its policies and its reviews.

use crate::Timestamp;
use crate::evaluation::Finding;
use crate::gate::Gate;
use crate::ids::{BreakGlassSessionId, ClaimId, MemberId, RequestId};
use crate::organization::action::{Action, ActionType, Risk};
use crate::organization::factor::Factor;
use crate::payloads::change_summary::ChangeSummary;
use crate::payloads::danger::{Dangers, Doubt};
use crate::payloads::payload::{Digest, ExactJson, Payload};
use crate::policy::approvals::NeededApprovals;
use crate::policy::{Mode, Scope};
use crate::refusal::Violation;
use crate::request::{Admission, Basis, PromotionStep, StateName, Verdict};
use crate::timing::start::EarliestStart;
use crate::wire::Ref;
use crate::wire::break_glass::BypassView;
use crate::wire::delegations::Absence;
use crate::wire::executors::{ExecutionView, ExecutorRef};
use crate::wire::privacy::PayloadRemoved;
use serde::{Deserialize, Serialize};

/// A request.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct RequestView {
    pub id: RequestId,
    pub number: u64,
    pub action: Action,
    /// The action's display name.
    #[serde(default)]
    pub action_name: String,
    /// The phrase that precedes the target's name in a headline: `Deploy`, `Run command on`.
    #[serde(default)]
    pub verb: String,
    #[serde(rename = "type")]
    pub kind: ActionType,
    pub risk: Risk,
    pub target: TargetView,
    /// The requesting member. For a pipeline, the member who started its job, or the API token's owner if the starter
    /// is unknown.
    pub requester: Ref,
    /// The service account or member whose API token opened the request, if that isn't the requester.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub opened_by: Option<Ref>,
    /// Whether the request was opened with an API token.
    pub via_token: bool,
    /// Present if a cluster's gate opened the request. You can't claim it: run the command again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub admission: Option<Admission>,
    pub reason: String,
    pub gate: Gate,
    /// The break-glass session that bypassed the request, with the approvals and freezes that it skipped.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bypass: Option<BypassView>,
    /// An active break-glass session for this action and target that doesn't cover the pending or waiting request. It
    /// doesn't name the API token in use, or began after the request. Its holder started the job or owns the token, and
    /// can let the request through with `POST /requests/{id}/bypass`. Only in the response to `POST /requests`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token_not_covered_by: Option<BreakGlassSessionId>,
    pub state: StateName,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub basis: Option<Basis>,
    /// The reasons why the approved request can't run now. Left out if it can. Lists have only the hold after a restore.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub blocked_by: Vec<Violation>,
    /// Present if the open request has to wait, or would if it were approved now. Left out in lists.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub start: Option<EarliestStart>,
    /// The planned start. If you sent `next-window`, this is the time that it stands for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub not_before: Option<Timestamp>,
    /// The time at which the request expires if it hasn't started.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub not_after: Option<Timestamp>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub artifact: Option<String>,
    /// The artifact's way through the environments that the open request's policies require. Left out in lists.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub promotion: Vec<PromotionStep>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tickets: Vec<TicketView>,
    pub payload: PayloadView,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub created_at: Timestamp,
    /// The deadline by which a pending request must be decided, or an approved one must be claimed.
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub expires_at: Option<Timestamp>,
    /// The time when the request entered its current state.
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub since: Timestamp,
    /// Whether the request is pending and was opened more than a day ago.
    pub stale: bool,
    pub url: String,
    /// The enforced policies.
    pub policies: Vec<PolicyProgress>,
    /// Policies in the mode `observe` that would have applied.
    pub observed: Vec<PolicyProgress>,
    /// The fewest members who could complete a pending request. Left out in lists.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub finish: Option<FinishView>,
    pub reviews: Vec<ReviewView>,
    pub can_approve: CanApprove,
    /// Whether approvers must confirm with a passkey or a code: see `POST /session/confirmation`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub require_step_up: bool,
    /// Whether you can cancel the request now.
    pub can_cancel: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub claim: Option<ClaimState>,
    /// The details of the cancellation, if the request was cancelled.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cancellation: Option<CancellationView>,
    /// The webhook executor that runs the request once it's approved. Callers can't claim it. Left out in lists.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub executor: Option<ExecutorRef>,
    /// The executor's progress, after the approval. Left out in lists.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub execution: Option<ExecutionView>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resubmission_of: Option<RequestRef>,
    /// The newest request that supersedes this one, while this one is pending.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub superseded_by: Option<RequestRef>,
    /// Whether you can nudge approvers. Present only while the request is pending, and only if you can manage it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nudge: Option<NudgeView>,
    /// The next reminder or escalation, unless the request is decided first.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub upcoming: Option<UpcomingView>,
}

/// A ticket that a request names. Countersign doesn't check that it exists.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct TicketView {
    pub reference: String,
    /// Present if one of the request's policies has a link for it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
}

/// The cancellation of a request. If a newer request superseded it, `by` is the newer request's requester.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct CancellationView {
    pub by: Ref,
    /// The comment on the cancellation, if any. Left out in lists.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub comment: String,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub at: Timestamp,
}

/// The next reminder or escalation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct UpcomingView {
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub at: Timestamp,
    /// The team that is notified. Absent for a reminder to approvers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub team: Option<Ref>,
}

/// Whether you can nudge approvers now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct NudgeView {
    pub can: bool,
    /// The reason why you can't nudge.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// The members who would be nudged, such as "Ana, Bo and 2 others". Left out in lists.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub whom: Option<String>,
    /// The time of the last nudge.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub last: Option<Timestamp>,
}

/// A request's id and number.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RequestRef {
    pub id: RequestId,
    pub number: u64,
}

/// A target: its slugs, its name, and the resource.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct TargetView {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub environment: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
    /// The target's name when the request was opened.
    pub name: String,
    /// The resource, if it still exists. Absent for the organization.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<ResourceRef>,
}

/// A resource's kind and id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ResourceRef {
    pub kind: Scope,
    pub id: uuid::Uuid,
}

/// The type, digest and summary of a payload.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct PayloadView {
    pub media_type: Option<String>,
    pub digest: Digest,
    /// Present if the payload was removed after the organization's retention period. Left out in lists.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub removed: Option<PayloadRemoved>,
    /// The dangers that were found when the request was opened. An empty list rules them out only if there is no
    /// `doubt`. They stay after the payload is removed.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(value_type = Vec<crate::payloads::danger::Danger>))]
    pub dangers: Dangers,
    /// The reason why there can be more dangers. Absent if the payload was read in full.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub doubt: Option<Doubt>,
    /// Left out in lists, if `doubt` is `no-payload` or `not-read`, and after the payload is removed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub summary: Option<ChangeSummary>,
}

/// A payload: `json` or `text`. If given, `before` is in the same format.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct WholePayload {
    pub media_type: String,
    /// The digest to send with a claim.
    pub digest: Digest,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
    /// Numbers keep all their digits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<serde_json::Value>))]
    pub json: Option<ExactJson>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<serde_json::Value>))]
    pub before: Option<ExactJson>,
}

impl From<Payload> for WholePayload {
    fn from(payload: Payload) -> Self {
        let (media_type, digest) = (payload.media_type().to_owned(), payload.digest());
        let (text, json, before) = match payload {
            Payload::Json { json, before } => (None, Some(json), before),
            Payload::Text { text, before, .. } => (Some(text), None, before.map(Into::into)),
        };
        Self { media_type, digest, text, json, before }
    }
}

/// The progress of a policy on a request. Once the request is claimed or has ended, it stays as it was then, and no one
/// is eligible.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct PolicyProgress {
    pub id: uuid::Uuid,
    pub name: String,
    pub version: u32,
    /// The policy's current version, if it's newer than the request's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub newer_version: Option<u32>,
    pub mode: Mode,
    pub bindings: Vec<BindingRef>,
    pub satisfied: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stage: Option<u32>,
    /// The earlier stage that must be satisfied before this policy's approvers are asked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waits_for_stage: Option<u32>,
    /// The number of approvals that count for the policy.
    pub approvals: usize,
    /// The minimum number of approvals that the policy needs.
    pub required: u32,
    /// The missing approvals in one phrase, such as "2 approvals, including 1 from SRE". Empty if the policy is
    /// satisfied.
    pub missing: Vec<String>,
    /// `missing` in structured form, so that pages can combine the needs of several policies.
    #[serde(skip)]
    pub needed: NeededApprovals,
    /// A description of the quorum.
    pub quorum: String,
    /// A description of the conditions under which the policy applies.
    pub conditions: String,
    /// For a policy with a `changes` condition, the reason why it applies, such as "the change destroys something".
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub applies_because: Option<String>,
    /// An explanation of why the policy is or isn't satisfied.
    pub finding: Finding,
    /// Approvals that don't count for the policy, or no longer do.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub uncounted: Vec<UncountedApproval>,
    /// Members who can approve and haven't reviewed yet. Empty in lists with `eligible=false`.
    pub eligible: Vec<Ref>,
    /// The number of members who can approve and haven't reviewed yet. Only in lists with `eligible=false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub eligible_count: Option<usize>,
    /// Approvers who are away.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub away: Vec<Absence>,
    /// The reasons why too few members can approve. Empty if enough can.
    pub infeasible: Vec<String>,
}

/// An approval that doesn't count for a policy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct UncountedApproval {
    pub by: Ref,
    /// A phrase that follows the approver's name, such as "is deactivated" or "isn't among its approvers: SRE".
    pub reason: String,
}

/// The fewest members whose approvals would complete the request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct FinishView {
    /// A description with alternatives, such as "Ana, one of SRE, and one tech-lead".
    #[serde(rename = "says")]
    pub description: String,
    /// One possible group of members.
    pub members: Vec<Ref>,
    /// Whether the group is proven to be the smallest. `false` if there were too many combinations to check.
    pub proven: bool,
}

/// A binding through which a policy applies.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct BindingRef {
    pub level: Scope,
    pub name: String,
}

/// A review.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct ReviewView {
    pub by: Ref,
    /// The member for whom the reviewer decided as a delegate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on_behalf_of: Option<Ref>,
    pub verdict: Verdict,
    pub comment: String,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub at: Timestamp,
    /// The second factor that confirmed the approval, if a policy required one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub confirmed: Option<Factor>,
    /// The chat app in which the review was submitted, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub via: Option<crate::request::ReviewChannel>,
}

impl ReviewView {
    /// Returns the reviewer's name, such as "Ana" or "Bo for Ana".
    pub fn reviewer_label(&self) -> String {
        match &self.on_behalf_of {
            Some(of) => t!(requests.reviewer_for, delegate = self.by.name, delegator = of.name),
            None => self.by.name.clone(),
        }
    }
}

/// Whether you can approve or reject, and if not, why.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct CanApprove {
    pub eligible: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// The members in whose name you can decide: yourself, and members whose delegate you are. The first one is the
    /// default. Left out if you can only decide in your own name.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub names: Vec<Ref>,
    /// Whether your approval would be the last one that the request needs. Left out in lists.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub last: bool,
    /// Whether your stage isn't open yet. You can't approve then, but you can reject.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub early: bool,
}

/// The claim of a request. The requester and members with `requests.manage` can report on it. If an executor runs the
/// request, only its callback and members with `requests.manage` can.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct ClaimState {
    pub claim_id: ClaimId,
    /// `executing`, `succeeded` or `failed`.
    pub state: StateName,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub since: Timestamp,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub detail: String,
}

/// The member for whom a request's view is built.
#[derive(Clone, Copy, Debug)]
pub struct Viewer {
    pub member: MemberId,
    /// Whether the member uses an API token. Tokens can't review.
    pub token: bool,
}
