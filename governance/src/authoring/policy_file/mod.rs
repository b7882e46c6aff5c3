//! Policy files, which hold an organization's unarchived policies, bindings and custom actions. They use the same keys
//! as policy test files, and can be versioned and reviewed next to the code that they protect.
//!
//! A file is the single source of truth for an organization. Applying it creates missing policies, saves a new version
//! of changed ones, archives unlisted ones, and replaces the bindings. Policies are matched by name, so a renamed
//! policy is a new one.
//!
//! `policies` and `bindings` are required, even if empty, because a forgotten key would otherwise remove everything
//! under it. `actions` is optional: without it custom actions stay unchanged, and with it the file replaces them too.
//! The same holds for `schedules` and their bindings.
//!
//! | key | holds |
//! |---|---|
//! | `actions` | optional: custom actions with the fields of [`ActionBody`], matched by key |
//! | `schedules` | optional: schedules with the fields of [`ScheduleEntry`], matched by name |
//! | `policies` | policies with the fields of [`PolicyBody`]: members by email address, teams and org roles by name |
//! | `bindings` | `policy` or `schedule` by name, one of `organization: true`, `project`, `environment: project/name`, `cluster`, and `mode`: enforce (the default) or observe |
//!
//! Exported files have a stable order and omit default values, so two files differ only if the organizations do. A
//! deleted team or org role has no name, so it's written as its ID.

mod binding;
mod changes;
mod compact;
mod export;
mod plan;
mod schedule_entry;
mod schedules;
#[cfg(feature = "cases")]
mod yaml;

pub use binding::BindingEntry;
pub(crate) use binding::{MAX_LISTED_NAMES, lookup_error};
pub use plan::{CurrentVersion, Plan, Planned, Verb};
pub use schedule_entry::ScheduleEntry;
pub(crate) use schedules::DeclaredSchedules;
#[cfg(feature = "cases")]
pub(crate) use yaml::check_approvers_have_values;

use crate::facts::Facts;
use crate::organization::action::ActionBody;
use crate::payloads::payload::{Digest, Payload};
use crate::policy::PolicyBody;
use serde::{Deserialize, Serialize};

/// All policies, bindings and custom actions of an organization.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct PolicyFile {
    /// The organization's custom actions. Omit to keep them unchanged.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub actions: Option<Vec<ActionBody>>,
    /// The organization's schedules. Omit to keep them and their bindings unchanged.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schedules: Option<Vec<ScheduleEntry>>,
    #[serde(serialize_with = "compact::policies")]
    pub policies: Vec<PolicyBody>,
    pub bindings: Vec<BindingEntry>,
}

impl PolicyFile {
    /// Exports an organization's current policies, bindings and custom actions, if any. Policies are sorted by name,
    /// bindings by policy, scope and resource, and actions by key.
    pub fn from_facts(facts: &Facts) -> Self {
        let own = facts.resources.actions().custom().filter(|action| !action.archived);
        let actions: Vec<ActionBody> = own.map(ActionBody::without_defaults).collect();
        let set = &facts.policies;
        let mut policies: Vec<PolicyBody> =
            set.policies.iter().map(|policy| export::to_policy_body(&policy.template, &facts.roster)).collect();
        policies.sort_by(|a, b| a.name.cmp(&b.name));
        let mut bindings: Vec<_> = set
            .bindings
            .iter()
            .filter_map(|binding| {
                let policy = &set.policy(binding.policy)?.template.name;
                let entry = BindingEntry::new(policy, &binding.place, binding.mode, &facts.resources);
                Some((binding.place.scope(), binding.place.name(&facts.resources), entry))
            })
            .collect();
        bindings.sort_by(|(level, name, a), (other, other_name, b)| {
            (&a.policy, level, name).cmp(&(&b.policy, other, other_name))
        });
        let schedules = facts.resources.schedules();
        let schedule_bindings = schedules.iter().flat_map(|bound| {
            let entries = BindingEntry::for_schedule(bound, &facts.resources).into_iter();
            entries.map(|entry| BindingEntry { schedule: Some(bound.schedule.name.clone()), ..entry })
        });
        Self {
            schedules: (!schedules.is_empty()).then(|| schedules.iter().map(ScheduleEntry::from).collect()),
            actions: (!actions.is_empty()).then_some(actions),
            policies,
            bindings: bindings.into_iter().map(|(.., entry)| entry).chain(schedule_bindings).collect(),
        }
    }

    /// Returns a digest that identifies the organization's policy state. Files with the same content in the same order
    /// have the same digest.
    pub fn digest(&self) -> Digest {
        // Strings, numbers and lists always serialize to JSON.
        let json = serde_json::to_value(self).unwrap_or_default();
        Payload::Json { json: json.into(), before: None }.digest()
    }
}
