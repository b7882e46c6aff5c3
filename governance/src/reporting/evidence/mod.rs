//! The facts that let an auditor check an approval later (docs/reference/audit-format.md). Events hold them in
//! `detail.evidence`.
//!
//! A request's evidence names people only by ID, so erasing a person doesn't touch it.

mod access;
mod arranged;
mod basis;
mod changes;
mod definition;
mod loss;
mod request;
mod rights;
mod sessions;
mod settings;
mod snapshot;
mod targets;

pub(crate) use access::PassedCounts;
#[cfg(feature = "report")]
pub(crate) use arranged::ApprovedRequest;
pub use arranged::{ArrangedApproval, RECENT_RIGHT_DURATION};
pub use basis::ApprovalBasis;
pub(crate) use changes::StateChange;
#[cfg(feature = "report")]
pub(crate) use definition::parse_definition;
pub(crate) use loss::Uncovered;
pub(crate) use request::{Opening, RecordedQuorum, parse_subject};
pub use request::{environment_name_id, environment_names};
pub use rights::GivenRight;
#[cfg(feature = "report")]
pub(crate) use rights::{Right, memberships};
pub(crate) use sessions::RecordedLater;
pub(crate) use settings::{GateChange, ScheduleChange, ScheduleRules};
pub(crate) use snapshot::Approver;
pub use snapshot::QuorumSnapshot;
pub(crate) use targets::TargetNames;

use crate::authoring::analysis::Change;
use crate::authoring::policy_file::Planned;
use crate::delivery::credentials::IssuedCredentials;
use crate::delivery::pipelines::{JobLink, Origin};
use crate::event::EventKind;
use crate::ids::{MemberId, TokenId};
use crate::organization::grants::AccessScope;
use crate::organization::resources::Place;
use crate::payloads::payload::Digest;
use chrono::TimeDelta;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The member of an event's detail that holds its evidence.
pub const FIELD: &str = "evidence";

/// The members of the evidence that repeat all settings of a gate or a schedule, including unchanged ones.
pub const SETTINGS_FIELDS: &[&str] = &["gate", "schedule"];

/// The time after an upgrade's baseline in which processes of the earlier release can still write events.
pub const ROLLING_UPGRADE_DURATION: TimeDelta = TimeDelta::hours(1);

/// The kinds that can change people or policies. They always have evidence, even if it's empty, which tells them from
/// those of an earlier release.
pub const CHANGE_KINDS: &[EventKind] = &[
    EventKind::MemberJoined,
    EventKind::MemberChanged,
    EventKind::MemberSynced,
    EventKind::MemberDeactivated,
    EventKind::MemberReactivated,
    EventKind::MemberErased,
    EventKind::TeamCreated,
    EventKind::TeamChanged,
    EventKind::TeamDeleted,
    EventKind::OrgRoleCreated,
    EventKind::OrgRoleChanged,
    EventKind::OrgRoleDeleted,
    EventKind::PolicyCreated,
    EventKind::PolicyChanged,
    EventKind::PolicyArchived,
    EventKind::BindingCreated,
    EventKind::BindingChanged,
    EventKind::BindingRemoved,
];

/// The evidence of one event.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Evidence {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) request: Option<Opening>,
    /// The repository, commit and run of the job that opened the request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) origin: Option<Box<Origin>>,
    /// The number of its job's earlier success, if the request is a rollback by a re-run.
    #[serde(rename = "rollsBackTo", skip_serializing_if = "Option::is_none")]
    pub(crate) rolls_back_to: Option<u64>,
    /// The digest of the request's payload and bound inputs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) digest: Option<Digest>,
    /// One for each enforced policy of the request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) quorums: Option<Vec<RecordedQuorum>>,
    /// The tokens that a claim returned.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) credentials: Option<Box<IssuedCredentials>>,
    /// Set at the end of approved access.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) passed: Option<Box<PassedCounts>>,
    /// The requester of a waiting request that a session's holder let through.
    #[serde(rename = "letThroughFor", skip_serializing_if = "Option::is_none")]
    pub(crate) let_through_for: Option<MemberId>,
    /// The resources whose grants an opening needed, or the approvals were held to. Only set if one is restricted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) scope: Option<AccessScope>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) changes: Vec<StateChange>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) gate: Option<Box<GateChange>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) schedule: Option<Box<ScheduleChange>>,
    /// Whether a change of a policy, a binding or a schedule affects the rules of the whole organization.
    #[serde(rename = "organizationWide", default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) organization_wide: bool,
    /// A policy change in words.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) summary: Option<Planned>,
    /// The policy changes that a request asks for, in words. They say what it meant even if it never runs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) proposed: Vec<Planned>,
    /// The targets that are less protected. Set for each change that could be weaker, and for each version of an enforced policy.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) loss: Option<TargetNames>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) uncovered: Vec<Uncovered>,
    /// The rights that the event gives, besides the teams and roles in `changes`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) rights: Vec<rights::Right>,
    /// The service account whose token got a secret.
    #[serde(rename = "tokenOwner", skip_serializing_if = "Option::is_none")]
    pub(crate) token_owner: Option<MemberId>,
    #[serde(rename = "revokedToken", skip_serializing_if = "Option::is_none")]
    pub(crate) revoked_token: Option<TokenId>,
    /// The arranged approvals whose rights no earlier event has pointed out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) arranged: Vec<ArrangedApproval>,
    /// The places that a break-glass session covers from this start on.
    #[serde(rename = "sessionScope", default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) session_scope: BTreeSet<Place>,
    /// Whether a start of break-glass widens the active session.
    #[serde(rename = "addsToSession", default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) adds_to_session: bool,
    /// Set at the start and the end of a session that was recorded after an outage.
    #[serde(rename = "recordedLater", skip_serializing_if = "Option::is_none")]
    pub(crate) recorded_later: Option<Box<RecordedLater>>,
    /// The job that Countersign re-runs, or gives up on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) job: Option<Box<JobLink>>,
    #[serde(rename = "codeHostToken", skip_serializing_if = "Option::is_none")]
    pub(crate) code_host_token: Option<TokenChange>,
}

/// A change of the token with which Countersign re-runs jobs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum TokenChange {
    Saved,
    Removed,
    /// The code host no longer accepts it.
    Refused,
}

impl Evidence {
    pub fn for_code_host_token(change: TokenChange) -> Self {
        Self { code_host_token: Some(change), ..Self::default() }
    }

    /// Makes the event an alert for the members who can replace the token.
    pub fn has_refused_token(&self) -> bool {
        self.code_host_token == Some(TokenChange::Refused)
    }

    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Whether the event weakens a policy, a schedule or a cluster's gate.
    pub fn weakens(&self) -> bool {
        self.effect().is_some_and(Change::can_weaken)
    }

    /// Whether the event changes the access to a resource. A baseline only repeats it.
    pub fn changes_access(&self) -> bool {
        matches!(self.changes[..], [StateChange::Access { .. }])
    }

    /// Whether an event of this kind changes people, resources or policies.
    pub fn reconfigures(&self, kind: EventKind) -> bool {
        let subjects =
            ["action.", "binding.", "cluster.", "environment.", "organization.", "policy.", "project.", "schedule."];
        !self.changes.is_empty() || subjects.iter().any(|subject| kind.key().starts_with(subject))
    }

    /// Whether the event must stand out, whatever its kind.
    pub fn is_important(&self) -> bool {
        self.weakens()
            || self.loses_protection()
            || self.changes_access()
            || self.has_arranged_approval()
            || self.code_host_token.is_some()
    }

    pub(crate) fn effect(&self) -> Option<Change> {
        self.summary.as_ref()?.effect
    }
}
