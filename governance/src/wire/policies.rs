//! API types for policies and bindings.

use super::Ref;
use crate::Timestamp;
use crate::ids::{BindingId, RequestId, TemplateId};
use crate::payloads::payload::Digest;
use crate::policy::describe::{FieldChange, FieldWords};
use crate::policy::{Mode, PolicyBody, Scope, describe_place};
use crate::request::{Request, StateName};
use serde::{Deserialize, Serialize};

/// A policy in its current version.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct PolicyView {
    pub id: TemplateId,
    pub version: u32,
    pub archived: bool,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub created_at: Timestamp,
    /// The time when the current version was saved.
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub saved_at: Timestamp,
    pub saved_by: Ref,
    #[serde(rename = "policy")]
    pub body: PolicyBody,
    /// A description of the quorum.
    #[serde(rename = "quorumSays")]
    pub quorum_description: String,
    /// A description of the conditions under which the policy applies.
    #[serde(rename = "conditionsSay")]
    pub conditions_description: String,
    /// A description of the approvers.
    #[serde(rename = "approversSay")]
    pub approvers_description: String,
    /// A description of the reminders. Absent if there are none.
    #[serde(rename = "remindersSay", default, skip_serializing_if = "Option::is_none")]
    pub reminders_description: Option<String>,
    /// Descriptions of the stage, the ticket, the promotion and the cool-off.
    #[serde(rename = "requirementsSay", default, skip_serializing_if = "Vec::is_empty")]
    pub requirement_descriptions: Vec<String>,
    pub bindings: Vec<BindingView>,
    /// The reasons why too few members can approve. Empty if enough can.
    pub infeasible: Vec<String>,
    /// Sentences that name the members whose requests no one could approve.
    pub in_vain: Vec<String>,
}

/// A saved version of a policy.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct VersionView {
    pub version: u32,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub saved_at: Timestamp,
    pub saved_by: Ref,
    #[serde(rename = "policy")]
    pub body: PolicyBody,
    /// A description of each field.
    pub fields: Vec<FieldWords>,
    /// The changes from the previous version. Empty for the first version.
    pub changes: Vec<FieldChange>,
}

/// A new version of a policy. With `baseVersion`, two editors never overwrite each other's changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct VersionBody {
    /// The version that you edited. Defaults to the current one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub base_version: Option<u32>,
    pub policy: PolicyBody,
    /// The reason for the change. Policies can require one.
    #[serde(
        default,
        skip_serializing_if = "String::is_empty",
        deserialize_with = "crate::support::machine_text::reason"
    )]
    pub reason: String,
    /// To make a change that would lock people out, send the `confirm` value from the response that warned about it
    /// (409).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>))]
    pub confirm: Option<Digest>,
}

/// A policy's binding to the organization or a resource.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct BindingView {
    pub id: BindingId,
    pub policy: Ref,
    pub level: Scope,
    /// The resource. Absent for the organization.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<Ref>,
    /// The resource's name, such as "api / production".
    pub name: String,
    pub mode: Mode,
}

/// `POST /policy-bindings`. Set exactly one resource.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct BindBody {
    /// The policy, by id.
    pub policy: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub organization: Option<bool>,
    /// A project, by slug or id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
    /// An environment, by `project/name` or id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub environment: Option<String>,
    /// A cluster, by slug or id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
    #[serde(default)]
    pub mode: Mode,
}

impl BindBody {
    /// Returns the fields that name the resource.
    pub fn place(&self) -> PlaceBody {
        let Self { organization, project, environment, cluster, .. } = self.clone();
        PlaceBody { organization, project, environment, cluster }
    }
}

/// The organization or one of its resources. Set exactly one field.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, default)]
pub struct PlaceBody {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub organization: Option<bool>,
    /// A project, by slug or id.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
    /// An environment, by `project/name` or id.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub environment: Option<String>,
    /// A cluster, by slug or id.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
}

/// The result of a protected change: it took effect, or its request is waiting for approval.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = Gated))]
#[serde(tag = "outcome", rename_all = "lowercase")]
pub enum ChangeOutcome {
    Done {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        request: Option<RequestId>,
    },
    Pending {
        request: RequestId,
        number: u64,
    },
}

impl ChangeOutcome {
    /// Returns `Done` if the change's request has succeeded, and `Pending` otherwise.
    pub fn from_request(request: &Request) -> Self {
        match request.state.name() {
            StateName::Succeeded => Self::Done { request: Some(request.id) },
            _ => Self::Pending { request: request.id, number: request.number },
        }
    }

    /// Returns the request that was opened for the change, if any.
    pub fn request(&self) -> Option<RequestId> {
        match self {
            Self::Done { request } => *request,
            Self::Pending { request, .. } => Some(*request),
        }
    }
}

impl PolicyView {
    /// Returns `conditions_description` with the bound resources: "in production of api, on Saturday".
    pub fn describe_conditions_in_place(&self) -> String {
        if self.bindings.is_empty() {
            return self.conditions_description.clone();
        }
        let environments = &self.body.conditions.environments;
        let resources = self.bindings.iter().filter(|binding| binding.resource.is_some());
        let mut resources = Vec::from_iter(resources.map(|binding| binding.name.clone()));
        resources.sort_by_cached_key(|name| crate::support::names::sort_key(name));
        let place = t!(policy.conditions_in, environments = describe_place(environments, &resources));
        let without_resources = t!(policy.conditions_in, environments = environments.join(", "));
        match self.conditions_description.strip_prefix(&without_resources) {
            Some(others) if !environments.is_empty() => format!("{place}{others}"),
            _ => format!("{place}, {}", self.conditions_description),
        }
    }
}

impl BindingView {
    /// Returns [`describe_place`] for this binding. `environments` is its policy's condition.
    pub fn describe_place(&self, environments: &[String]) -> String {
        describe_place(environments, &Vec::from_iter(self.resource.as_ref().map(|_| self.name.clone())))
    }
}
