//! API types for comparing two versions of a policy.

use super::Ref;
use super::requests::TargetView;
use crate::Timestamp;
use crate::authoring::analysis::{Change, Comparison, Example, PolicyFinding};
use crate::facts::Facts;
use crate::ids::MemberId;
use crate::organization::action::Action;
use crate::organization::resources::Target;
use crate::policy::describe::FieldChange;
use serde::{Deserialize, Serialize};

/// The differences between two versions of a policy, and whether the new one is weaker or stronger. Based on current
/// members, resources and bindings.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ComparisonView {
    /// The old version.
    pub from: u32,
    /// The new version. Absent for a draft.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<u32>,
    /// Whether the new version is weaker or stronger. `undecided` if no weaker case was found, but there are too many
    /// people and teams to rule one out.
    pub change: Change,
    /// The meaning of `change`, in one sentence.
    #[serde(rename = "says")]
    pub description: String,
    /// A request that the new version allows and the old one blocks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub weaker: Option<ExampleView>,
    /// A request that the old version allows and the new one blocks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stronger: Option<ExampleView>,
    /// The fields that differ.
    pub fields: Vec<FieldChange>,
    /// The problems that a draft would have if it were saved.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "openapi", schema(required = false))]
    pub findings: Vec<PolicyFinding>,
}

/// An example request that two versions treat differently.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ExampleView {
    pub action: Action,
    pub target: TargetView,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub at: Timestamp,
    /// Absent if only a new member could be the requester.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub requester: Option<Ref>,
    /// The members who approve the request in this example.
    pub approvals: Vec<Ref>,
    /// The example in one sentence.
    #[serde(rename = "says")]
    pub description: String,
}

impl ComparisonView {
    pub fn new(from: u32, to: Option<u32>, comparison: Comparison, fields: Vec<FieldChange>, facts: &Facts) -> Self {
        let change = comparison.change();
        let view = |example| ExampleView::new(example, facts);
        Self {
            from,
            to,
            change,
            description: change.sentence().to_owned(),
            weaker: comparison.weaker.map(view),
            stronger: comparison.stronger.map(view),
            fields,
            findings: Vec::new(),
        }
    }
}

impl ExampleView {
    fn new(example: Example, facts: &Facts) -> Self {
        let name = |id: MemberId| Ref::new(id.0, facts.roster.member_name(id));
        // A policy without bindings is compared on made-up resources, too. Those aren't the organization's.
        let (resources, target) = (&facts.resources, example.target);
        let existing = Target {
            project: target.project.filter(|id| resources.project(*id).is_some()),
            environment: target.environment.filter(|id| resources.environment(*id).is_some()),
            cluster: target.cluster.filter(|id| resources.cluster(*id).is_some()),
        };
        Self {
            action: example.action,
            target: TargetView { name: example.target_name, ..TargetView::from_target(&existing, resources) },
            at: example.at,
            requester: example.requester.map(name),
            approvals: example.approvals.into_iter().map(name).collect(),
            description: example.description,
        }
    }
}
