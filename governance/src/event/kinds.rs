//! All event kinds and their details.

use crate::Timestamp;
use crate::audit::FaultKind;
use crate::delivery::execution::GiveUpReason;
use crate::gate::Gate;
use crate::ids::{BreakGlassSessionId, ClaimId, MemberId, TeamId, TemplateId};
use crate::organization::action::Action;
use crate::organization::factor::Factor;
use crate::policy::{Mode, Policy};
use crate::refusal::Violation;
use crate::support::state::{Basis, StateName, Verdict};
use crate::timing::options::RequestOptions;
use chrono::NaiveDate;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A policy as recorded in an event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PolicyRef {
    pub id: TemplateId,
    pub name: String,
    pub version: u32,
}

impl From<&Policy> for PolicyRef {
    fn from(policy: &Policy) -> Self {
        Self { id: policy.id, name: policy.template.name.clone(), version: policy.version }
    }
}

/// A member as recorded in an event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberRef {
    pub id: MemberId,
    pub name: String,
}

/// A team as recorded in an event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TeamRef {
    pub id: TeamId,
    pub name: String,
}

/// A delegation as recorded in an event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct DelegationRef {
    /// The member who is away.
    pub delegator: MemberRef,
    /// The member who approves on their behalf.
    pub delegate: MemberRef,
    /// The first day. Both days are in the organization's time zone.
    pub first_day: NaiveDate,
    pub last_day: NaiveDate,
    /// The delegator's note. Only set in the event that records the delegation's creation.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub note: String,
}

/// The person who started the job that opened a request, as recorded in an event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TriggerRef {
    /// The member's ID. Absent if the name matches no known member.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<MemberId>,
    /// The member's name, or the name that the job gave.
    pub name: String,
    /// Whether the job proved this identity with an ID token.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub verified: bool,
}

/// Any event's detail can hold evidence. A derived parser would refuse that for the kinds without fields.
#[derive(Deserialize)]
struct StoredDetail {
    kind: EventKind,
    #[serde(default)]
    detail: serde_json::Value,
}

impl TryFrom<StoredDetail> for EventDetail {
    type Error = serde_json::Error;

    fn try_from(stored: StoredDetail) -> Result<Self, Self::Error> {
        Self::from_detail(stored.kind, &stored.detail)
    }
}

macro_rules! event_details {
    ($($(#[$doc:meta])* $variant:ident = $key:literal, $title:expr $(, { $($(#[$attribute:meta])* $field:ident : $type:ty),+ $(,)? })?;)+) => {
        /// The kind of an event, with the details needed to describe it.
        #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
        #[serde(tag = "kind", content = "detail", rename_all_fields = "camelCase", try_from = "StoredDetail")]
        pub enum EventDetail {
            $($(#[$doc])* #[serde(rename = $key)] $variant $({ $($(#[$attribute])* $field: $type),+ })?),+
        }

        /// The kind of an event, without its details.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        pub enum EventKind { $(#[serde(rename = $key)] $variant),+ }

        impl EventKind {
            /// All kinds, in the order in which filters offer them.
            pub const ALL: &'static [Self] = &[$(Self::$variant),+];
            /// Returns the stable key that APIs and URLs use.
            pub const fn key(self) -> &'static str { match self { $(Self::$variant => $key),+ } }
            /// Returns the display name.
            pub const fn title(self) -> &'static str { match self { $(Self::$variant => $title),+ } }
        }

        impl EventDetail {
            pub(crate) fn from_detail(kind: EventKind, detail: &serde_json::Value) -> serde_json::Result<Self> {
                // A kind can have got its first field since the event was stored.
                let no_fields = serde_json::Value::Object(serde_json::Map::new());
                let detail = if detail.is_null() { &no_fields } else { detail };
                Ok(match kind {
                    $(EventKind::$variant => {
                        $(
                            #[derive(Deserialize)]
                            #[serde(rename_all = "camelCase")]
                            struct Detail { $($(#[$attribute])* $field: $type),+ }
                            let Detail { $($field),+ } = Detail::deserialize(detail)?;
                        )?
                        Self::$variant $({ $($field),+ })?
                    }),+
                })
            }

            pub const fn kind(&self) -> EventKind { match self { $(Self::$variant { .. } => EventKind::$variant),+ } }
        }
    };
}

event_details! {
    RequestOpened = "request.opened", t!(event_titles.request_opened), {
        gate: Gate,
        policies: Vec<PolicyRef>,
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        observed: Vec<PolicyRef>,
        reason: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        resubmission_of: Option<u64>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        triggered_by: Option<TriggerRef>,
        /// The planned start and end, the artifact and the tickets.
        #[serde(default, skip_serializing_if = "RequestOptions::is_empty")]
        options: RequestOptions,
        /// The closed schedules that would have blocked the request if they weren't only observed.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        observed_schedules: Vec<String>,
    };
    RequestReviewed = "request.reviewed", t!(event_titles.request_reviewed), {
        verdict: Verdict,
        comment: String,
        /// The member for whom the reviewer acted as a delegate.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        on_behalf_of: Option<MemberRef>,
        /// The factor that confirmed the approval, if a policy required confirmation.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        confirmed: Option<Factor>,
        /// The chat app in which the review was submitted, if any.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        via: Option<crate::support::state::ReviewChannel>,
    };
    ReviewRetracted = "request.review_retracted", t!(event_titles.review_retracted);
    RequestCommented = "request.commented", t!(event_titles.request_commented), {
        comment: String,
        /// Whether the comment's author asks for changes before approving.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        changes_requested: bool,
    };
    RequestApproved = "request.approved", t!(event_titles.request_approved), { basis: Basis };
    RequestRejected = "request.rejected", t!(event_titles.request_rejected);
    RequestCancelled = "request.cancelled", t!(event_titles.request_cancelled), { comment: String };
    RequestExpired = "request.expired", t!(event_titles.request_expired), {
        approved: bool,
        /// Whether the break-glass session that granted the approval has ended.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        session_over: bool,
    };
    RequestReopened = "request.reopened", t!(event_titles.request_reopened), { violations: Vec<Violation> };
    RequestSuperseded = "request.superseded", t!(event_titles.request_superseded), {
        /// The number of the newer request.
        by: u64,
    };
    RequestNudged = "request.nudged", t!(event_titles.request_nudged), {
        /// The members who can still complete the approval, with their names. A long list is truncated.
        members: Vec<MemberRef>,
        /// The number of such members before truncation.
        count: u64,
    };
    RequestReminded = "request.reminded", t!(event_titles.request_reminded), {
        /// The policies that the request is waiting for.
        policies: Vec<PolicyRef>,
        /// The number of members that the request is waiting for.
        count: u64,
    };
    RequestEscalated = "request.escalated", t!(event_titles.request_escalated), {
        policies: Vec<PolicyRef>,
        team: TeamRef,
        /// The number of team members who are notified.
        count: u64,
    };
    RequestReevaluated = "request.reevaluated", t!(event_titles.request_reevaluated), {
        /// The policies that were updated, at their new versions.
        policies: Vec<PolicyRef>,
        /// The policies whose new version no longer applies.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        dropped: Vec<PolicyRef>,
        /// The members whose approvals were dropped because they now require confirmation, or came from Slack.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        unconfirmed: Vec<MemberRef>,
    };
    RequestWaiting = "request.waiting", t!(event_titles.request_waiting), {
        /// The earliest start, if it's known.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        until: Option<Timestamp>,
        violations: Vec<Violation>,
    };
    RequestReady = "request.ready", t!(event_titles.request_ready);
    RequestResumed = "request.resumed", t!(event_titles.request_resumed);
    OlderAllowed = "request.older_allowed", t!(event_titles.older_allowed), {
        /// The number of the newer request that has run.
        newer: u64,
    };
    RequestClaimed = "request.claimed", t!(event_titles.request_claimed), {
        claim: ClaimId,
        /// The executor for which Countersign claimed the request: "project api (deploy.example.com)".
        #[serde(default, skip_serializing_if = "Option::is_none")]
        executor: Option<String>,
    };
    ClaimRefused = "request.claim_refused", t!(event_titles.claim_refused), {
        violations: Vec<Violation>,
        /// The executor that Countersign tried to claim the request for. Absent in events from earlier versions.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        executor: Option<String>,
    };
    RequestSucceeded = "request.succeeded", t!(event_titles.request_succeeded), {
        detail: String,
        /// The executor that reported the result: "project api". Absent if a caller or Countersign itself reported it,
        /// and in events from earlier versions.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        executor: Option<String>,
    };
    RequestFailed = "request.failed", t!(event_titles.request_failed), {
        detail: String,
        /// The executor that reported the failure, or that Countersign gave up on.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        executor: Option<String>,
        /// The reason for a failure that the executor didn't report.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        given_up: Option<GiveUpReason>,
    };
    BreakGlassStarted = "break_glass.started", t!(event_titles.break_glass_started), {
        reason: String,
        actions: BTreeSet<Action>,
        /// A description of the session's scope.
        scope: String,
        /// The number of the holder's tokens that the session covers.
        tokens: u64,
        until: Timestamp,
        /// The number of the request that started the session.
        number: u64,
    };
    BreakGlassBypassed = "break_glass.bypassed", t!(event_titles.break_glass_bypassed), {
        session: BreakGlassSessionId,
        justification: String,
        action: Action,
        /// A description of the target.
        target: String,
        policies: Vec<PolicyRef>,
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        freezes: Vec<String>,
        seconds_left: i64,
    };
    BreakGlassRevoked = "break_glass.revoked", t!(event_titles.break_glass_revoked), {
        because: String,
        /// The session's duration.
        seconds: i64,
    };
    BreakGlassExpired = "break_glass.expired", t!(event_titles.break_glass_expired), {
        /// The session's duration.
        seconds: i64,
    };
    BreakGlassFrequent = "break_glass.frequent", t!(event_titles.break_glass_frequent), {
        /// The number of sessions that the holder started this month.
        count: u32,
        limit: u32,
    };
    BreakGlassReviewDue = "break_glass.review_due", t!(event_titles.break_glass_review_due), { due: Timestamp };
    BreakGlassReviewOverdue = "break_glass.review_overdue", t!(event_titles.break_glass_review_overdue), { due: Timestamp };
    BreakGlassReviewed = "break_glass.reviewed", t!(event_titles.break_glass_reviewed), {
        account: String,
        justified: bool,
        follow_ups: Vec<String>,
    };
    FollowUpDone = "break_glass.follow_up_done", t!(event_titles.follow_up_done), {
        what: String,
        /// The follow-up's owner. Absent in events from earlier versions, as is `due`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        owner: Option<MemberRef>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        due: Option<NaiveDate>,
    };
    FollowUpAsked = "break_glass.follow_up_asked", t!(event_titles.follow_up_asked), {
        what: String,
        owner: MemberRef,
        /// The due date, in the organization's time zone.
        due: NaiveDate,
    };
    FollowUpOverdue = "break_glass.follow_up_overdue", t!(event_titles.follow_up_overdue), {
        what: String,
        owner: MemberRef,
        due: NaiveDate,
    };
    PolicyCreated = "policy.created", t!(event_titles.policy_created), { version: u32 };
    PolicyChanged = "policy.changed", t!(event_titles.policy_changed), { version: u32 };
    PolicyArchived = "policy.archived", t!(event_titles.policy_archived);
    BindingCreated = "binding.created", t!(event_titles.binding_created), { place: String, mode: Mode };
    BindingChanged = "binding.changed", t!(event_titles.binding_changed), { place: String, mode: Mode };
    BindingRemoved = "binding.removed", t!(event_titles.binding_removed), {
        place: String,
        /// Whether the server's administrator removed the binding on the command line, bypassing approvals.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        by_administrator: bool,
    };
    ScheduleCreated = "schedule.created", t!(event_titles.schedule_created), { change: String };
    ScheduleChanged = "schedule.changed", t!(event_titles.schedule_changed), { version: u32, change: String };
    ScheduleArchived = "schedule.archived", t!(event_titles.schedule_archived);
    ActionCreated = "action.created", t!(event_titles.action_created);
    ActionChanged = "action.changed", t!(event_titles.action_changed), { change: String };
    ActionArchived = "action.archived", t!(event_titles.action_archived);
    ActionRestored = "action.restored", t!(event_titles.action_restored);
    ProjectCreated = "project.created", t!(event_titles.project_created);
    ProjectChanged = "project.changed", t!(event_titles.project_changed), {
        /// Empty in events from earlier versions, as for an environment, a cluster and an invitation.
        #[serde(default, skip_serializing_if = "String::is_empty")]
        change: String,
    };
    ProjectDeleted = "project.deleted", t!(event_titles.project_deleted);
    EnvironmentCreated = "environment.created", t!(event_titles.environment_created);
    EnvironmentChanged = "environment.changed", t!(event_titles.environment_changed), {
        #[serde(default, skip_serializing_if = "String::is_empty")]
        change: String,
    };
    EnvironmentLabelled = "environment.labels_changed", t!(event_titles.environment_labelled), { change: String };
    EnvironmentDeleted = "environment.deleted", t!(event_titles.environment_deleted);
    EnvironmentFrozen = "environment.frozen", t!(event_titles.environment_frozen), { reason: String };
    EnvironmentUnfrozen = "environment.unfrozen", t!(event_titles.environment_unfrozen);
    ClusterCreated = "cluster.created", t!(event_titles.cluster_created);
    ClusterChanged = "cluster.changed", t!(event_titles.cluster_changed), {
        #[serde(default, skip_serializing_if = "String::is_empty")]
        change: String,
    };
    ClusterLabelled = "cluster.labels_changed", t!(event_titles.cluster_labelled), { change: String };
    ClusterGateChanged = "cluster.gate_changed", t!(event_titles.cluster_gate_changed), { change: String };
    ClusterDeleted = "cluster.deleted", t!(event_titles.cluster_deleted);
    MemberInvited = "member.invited", t!(event_titles.member_invited), {
        #[serde(default, skip_serializing_if = "String::is_empty")]
        change: String,
    };
    InvitationRevoked = "member.invitation_revoked", t!(event_titles.invitation_revoked);
    MemberJoined = "member.joined", t!(event_titles.member_joined);
    MemberChanged = "member.changed", t!(event_titles.member_changed), { change: String };
    MemberSynced = "member.synced", t!(event_titles.member_synced), {
        /// The identity provider whose groups caused the change: "Okta".
        provider: String,
        change: String,
    };
    ProviderLinked = "member.provider_linked", t!(event_titles.provider_linked), { provider: String };
    ProviderUnlinked = "member.provider_unlinked", t!(event_titles.provider_unlinked);
    LoginLinkCreated = "member.login_link_created", t!(event_titles.login_link_created);
    MemberConfirmed = "member.confirmed", t!(event_titles.member_confirmed);
    MemberDeactivated = "member.deactivated", t!(event_titles.member_deactivated);
    MemberReactivated = "member.reactivated", t!(event_titles.member_reactivated);
    PasswordLinkCreated = "member.password_link_created", t!(event_titles.password_link_created), {
        /// The name of the member who can set a new password with the link.
        name: String,
        /// Whether the server's administrator created the link on the command line.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        by_administrator: bool,
    };
    FactorAdded = "member.factor_added", t!(event_titles.factor_added), { factor: Factor, name: String };
    FactorRemoved = "member.factor_removed", t!(event_titles.factor_removed), { factor: Factor, name: String };
    RecoveryCodeUsed = "member.recovery_code_used", t!(event_titles.recovery_code_used), {
        /// The number of unused recovery codes.
        left: u64,
    };
    RecoveryCodesRenewed = "member.recovery_codes_renewed", t!(event_titles.recovery_codes_renewed);
    MemberErased = "member.erased", t!(event_titles.member_erased), {
        reason: String,
        /// Whether the member's reasons and comments were erased too.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        texts: bool,
    };
    DelegationCreated = "delegation.created", t!(event_titles.delegation_created), { delegation: DelegationRef };
    DelegationStarted = "delegation.started", t!(event_titles.delegation_started), { delegation: DelegationRef };
    DelegationEnded = "delegation.ended", t!(event_titles.delegation_ended), {
        delegation: DelegationRef,
        /// Whether the delegation ended before the end of its last day.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        early: bool,
    };
    TeamCreated = "team.created", t!(event_titles.team_created);
    TeamChanged = "team.changed", t!(event_titles.team_changed), { change: String };
    TeamDeleted = "team.deleted", t!(event_titles.team_deleted);
    OrgRoleCreated = "org_role.created", t!(event_titles.org_role_created), { change: String };
    OrgRoleChanged = "org_role.changed", t!(event_titles.org_role_changed), { change: String };
    OrgRoleDeleted = "org_role.deleted", t!(event_titles.org_role_deleted);
    TokenIssued = "token.issued", t!(event_titles.token_issued), { scopes: Vec<String> };
    TokenRotated = "token.rotated", t!(event_titles.token_rotated), {
        /// The number of hours for which the previous secret is still accepted.
        previous_hours: u32,
    };
    TokenConfirmed = "token.confirmed", t!(event_titles.token_confirmed);
    TokenRevoked = "token.revoked", t!(event_titles.token_revoked);
    ServiceAccountCreated = "service_account.created", t!(event_titles.service_account_created), { scopes: Vec<String> };
    ServiceAccountChanged = "service_account.changed", t!(event_titles.service_account_changed), { change: String };
    WebhookCreated = "webhook.created", t!(event_titles.webhook_created), {
        /// The host that receives the events. The rest of the URL is omitted because it can contain a secret.
        host: String,
        /// The patterns of the subscribed events.
        events: Vec<String>,
    };
    WebhookChanged = "webhook.changed", t!(event_titles.webhook_changed), { change: String };
    WebhookDeleted = "webhook.deleted", t!(event_titles.webhook_deleted);
    WebhookSecretRotated = "webhook.secret_rotated", t!(event_titles.webhook_secret_rotated), {
        /// The number of hours for which deliveries are also signed with the previous secret.
        previous_hours: u32,
    };
    WebhookDisabled = "webhook.disabled", t!(event_titles.webhook_disabled), {
        /// The reason, as a sentence without a full stop.
        #[serde(rename = "says")]
        description: String,
    };
    ExecutorCreated = "executor.created", t!(event_titles.executor_created), {
        /// The host that receives the requests. The rest of the URL is omitted because it can contain a secret.
        host: String,
        /// The keys of the actions that the executor runs. Empty means all actions that callers would otherwise run.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        actions: Vec<String>,
    };
    ExecutorChanged = "executor.changed", t!(event_titles.executor_changed), { change: String };
    ExecutorDeleted = "executor.deleted", t!(event_titles.executor_deleted);
    ExecutorSecretRotated = "executor.secret_rotated", t!(event_titles.executor_secret_rotated), {
        /// The number of hours for which deliveries are also signed with the previous secret.
        previous_hours: u32,
    };
    OrganizationCreated = "organization.created", t!(event_titles.organization_created);
    OrganizationChanged = "organization.changed", t!(event_titles.organization_changed), { change: String };
    PayloadsRemoved = "organization.payloads_removed", t!(event_titles.payloads_removed), {
        /// The number of requests whose payloads were removed.
        count: u64,
        /// The retention period in months.
        months: u32,
    };
    AuditExported = "audit.exported", t!(event_titles.audit_exported), {
        /// The name of the format: "CSV".
        format: String,
        /// A description of the export's filter. Empty if everything was exported.
        filter: String,
        /// The sequence number of the last event that the export could include.
        through: u64,
    };
    AuditBroken = "audit.broken", t!(event_titles.audit_broken), {
        /// The sequence number of the first affected event.
        sequence: u64,
        fault: FaultKind,
        /// A description of the fault, as a sentence without a full stop.
        #[serde(rename = "says")]
        description: String,
    };
}

impl std::str::FromStr for EventKind {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        Self::ALL.iter().copied().find(|kind| kind.key() == text).ok_or(())
    }
}

impl EventDetail {
    /// Returns the parties to alert about a delegation event: both members, or only the delegate when it starts.
    /// They're alerted regardless of who acted, so no one's approvals are delegated without their knowledge.
    pub fn parties(&self) -> Vec<MemberId> {
        match self {
            Self::DelegationCreated { delegation } | Self::DelegationEnded { delegation, early: true } => {
                vec![delegation.delegator.id, delegation.delegate.id]
            }
            Self::DelegationStarted { delegation } => vec![delegation.delegate.id],
            _ => Vec::new(),
        }
    }
}

impl EventKind {
    pub const fn is_delegation_event(self) -> bool {
        matches!(self, Self::DelegationCreated | Self::DelegationStarted | Self::DelegationEnded)
    }

    pub const fn is_resource_edit(self) -> bool {
        matches!(self, Self::ProjectChanged | Self::EnvironmentChanged | Self::ClusterChanged)
    }

    /// Returns the state, other than pending, that this kind of event moves a request into, if any.
    pub const fn resulting_state(self) -> Option<StateName> {
        match self {
            Self::RequestApproved => Some(StateName::Approved),
            Self::RequestRejected => Some(StateName::Rejected),
            Self::RequestCancelled => Some(StateName::Cancelled),
            Self::RequestExpired => Some(StateName::Expired),
            Self::RequestClaimed => Some(StateName::Executing),
            Self::RequestSucceeded => Some(StateName::Succeeded),
            Self::RequestFailed => Some(StateName::Failed),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn event_round_trips_through_stored_json() {
        let detail = EventDetail::RequestReviewed {
            verdict: Verdict::Approve,
            comment: "fine".into(),
            on_behalf_of: None,
            confirmed: Some(Factor::Code),
            via: None,
        };
        let stored = serde_json::to_value(&detail).unwrap();
        let expected = serde_json::json!({ "verdict": "approve", "comment": "fine", "confirmed": "code" });
        assert_eq!(stored["detail"], expected);
        assert_eq!(stored["kind"], detail.kind().key());
        assert_eq!(serde_json::from_value::<EventDetail>(stored).unwrap(), detail);
        let bare = serde_json::to_value(EventDetail::RequestRejected).unwrap();
        assert_eq!(serde_json::from_value::<EventDetail>(bare).unwrap(), EventDetail::RequestRejected);
        let earlier =
            serde_json::json!({ "kind": "request.reviewed", "detail": { "verdict": "approve", "comment": "" } });
        let reviewed = EventDetail::RequestReviewed {
            verdict: Verdict::Approve,
            comment: String::new(),
            on_behalf_of: None,
            confirmed: None,
            via: None,
        };
        assert_eq!(serde_json::to_value(&reviewed).unwrap(), earlier);
        assert_eq!(serde_json::from_value::<EventDetail>(earlier).unwrap(), reviewed);
        let earlier = serde_json::json!({ "kind": "request.failed", "detail": { "detail": "exit 1" } });
        let failed = EventDetail::RequestFailed { detail: "exit 1".into(), executor: None, given_up: None };
        assert_eq!(serde_json::to_value(&failed).unwrap(), earlier);
        assert_eq!(serde_json::from_value::<EventDetail>(earlier).unwrap(), failed);
    }
}
