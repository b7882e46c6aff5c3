//! The API types with which a job says that its plan has no changes.

use super::{RequestRef, TargetBody};
use serde::{Deserialize, Serialize};

/// The body of `POST /empty-plans`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct EmptyPlanBody {
    /// The action that a plan with changes would request, such as `terraform.apply`.
    pub action: String,
    pub target: TargetBody,
    #[serde(default)]
    pub reason: String,
    /// The stack, as in the header `Countersign-Leg` of its requests.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub leg: Option<String>,
}

impl EmptyPlanBody {
    pub const fn new(action: String, target: TargetBody) -> Self {
        Self { action, target, reason: String::new(), leg: None }
    }
}

/// The result of an empty plan.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct EmptyPlanView {
    /// The request that records the plan. Without an ID token, it's absent unless the plan has cancelled a request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request: Option<RequestRef>,
    /// The requests of earlier runs that this call has cancelled.
    pub cancelled: Vec<RequestRef>,
}
