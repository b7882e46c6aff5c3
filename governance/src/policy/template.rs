//! Policy templates: reusable definitions that get a new immutable version on every save.

use super::{Approvers, Conditions, PromotionRule, Quorum, Reminders, Scope};
use crate::ids::TemplateId;
use crate::organization::action::Action;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The content of a policy. [`super::PolicyBody`] is its input format.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Template {
    pub name: String,
    pub description: String,
    /// The kind of resource that the policy can be bound to.
    pub scope: Scope,
    /// The protected actions. Empty means every action except `except_actions`.
    pub actions: BTreeSet<Action>,
    /// The actions excluded from "every action". Only set if `actions` is empty.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub except_actions: BTreeSet<Action>,
    /// The explicit approvers. `None` means everyone who can review requests.
    pub approvers: Option<Approvers>,
    pub quorum: Quorum,
    pub conditions: Conditions,
    /// Whether requesters can approve their own requests. Off by default, for separation of duties.
    pub requester_can_approve: bool,
    /// Whether approvers confirm each approval with a passkey or a code.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub require_step_up: bool,
    /// Whether approvals by delegates count. Off by default, so only the policy's own approvers count.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_delegates: bool,
    /// Whether approvers can decide in Slack, where they aren't logged in to Countersign.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_chat_approval: bool,
    /// The notifications for requests that wait a long time. They don't affect who can approve.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reminders: Option<Reminders>,
    /// The policy's approvers are asked once the request's policies with a lower stage are satisfied.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stage: Option<u32>,
    /// The cool-off between the approval and the earliest run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wait_minutes: Option<u32>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub require_success_in: Option<PromotionRule>,
}

impl Template {
    /// Takes over the description of `current` if only their line ends differ, so that this is no change.
    #[must_use]
    pub fn with_line_ends_of(mut self, current: &Self) -> Self {
        if self.description.lines().eq(current.description.lines()) {
            self.description.clone_from(&current.description);
        }
        self
    }

    /// Whether the policy accepts approvals from Slack, where no one can confirm with a second factor.
    pub const fn accepts_chat_approvals(&self) -> bool {
        self.allow_chat_approval && !self.require_step_up
    }
}

/// One immutable version of a template.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Policy {
    pub id: TemplateId,
    /// Starts at 1 and increases by one with every save.
    pub version: u32,
    pub template: Template,
}
