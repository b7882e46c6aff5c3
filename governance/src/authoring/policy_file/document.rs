//! The successor of [`PolicyFile`], whose schedules can be limited to environments.

use super::{BindingEntry, PolicyFile};
use crate::action::ActionBody;
use crate::facts::Facts;
use crate::policy::PolicyBody;
use crate::schedule::{ScheduleBody, WindowBody};
use serde::{Deserialize, Serialize};

/// All policies, bindings and custom actions of an organization.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = PolicyFile))]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct PolicyDocument {
    /// The organization's custom actions. Omit to keep them unchanged.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub actions: Option<Vec<ActionBody>>,
    /// The organization's schedules. Omit to keep them and their bindings unchanged.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schedules: Option<Vec<ScheduleEntry>>,
    #[serde(serialize_with = "super::compact::policies")]
    pub policies: Vec<PolicyBody>,
    pub bindings: Vec<BindingEntry>,
}

/// A schedule in a policy file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[non_exhaustive]
pub struct ScheduleEntry {
    pub name: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub description: String,
    /// The time zone of the windows, such as `Europe/Berlin`. Defaults to the one that the organization has now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub timezone: Option<String>,
    /// The keys of the actions that wait while the schedule is closed. Leave empty for those that a freeze blocks.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub actions: Vec<String>,
    /// Keys of actions that don't wait, if `actions` is empty.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub except_actions: Vec<String>,
    /// Limits the binding to the organization to what has or counts as one of these names. Omit to keep the limit, and
    /// write `[]` for none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub environments: Option<Vec<String>>,
    pub windows: Vec<WindowBody>,
}

impl From<ScheduleBody> for ScheduleEntry {
    fn from(ScheduleBody { name, description, timezone, actions, except_actions, windows }: ScheduleBody) -> Self {
        Self { name, description, timezone, actions, except_actions, windows, environments: None }
    }
}

impl ScheduleEntry {
    pub(super) fn body(&self) -> ScheduleBody {
        let Self { name, description, timezone, actions, except_actions, windows, environments: _ } = self.clone();
        ScheduleBody { name, description, timezone, actions, except_actions, windows }
    }
}

impl From<PolicyFile> for PolicyDocument {
    fn from(PolicyFile { actions, schedules, policies, bindings }: PolicyFile) -> Self {
        Self {
            actions,
            schedules: schedules.map(|all| all.into_iter().map(ScheduleEntry::from).collect()),
            policies,
            bindings,
        }
    }
}

impl PolicyDocument {
    /// Like [`PolicyFile::from_facts`].
    pub fn from_facts(facts: &Facts) -> Self {
        let mut document = Self::from(PolicyFile::from_facts(facts));
        for (entry, bound) in document.schedules.iter_mut().flatten().zip(facts.directory.schedules()) {
            let limit = bound.environments(&facts.directory);
            entry.environments = (!limit.is_empty()).then(|| limit.to_vec());
        }
        document
    }
}
