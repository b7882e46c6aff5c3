//! Adds warnings to the answers that save policies.

use axum::response::Response;
use governance::authoring::changes::PolicyWarning;
use governance::policy::PolicyBody;
use governance::wire::policies::ChangeOutcome;
use serde::Serialize;
use utoipa::ToSchema;

use super::common::outcome_response_with;

#[derive(Serialize, ToSchema)]
pub(super) struct PolicyWarnings {
    /// Likely mistakes in the policies that you sent. Only in the answer to saving them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    warnings: Vec<PolicyWarning>,
}

#[derive(Serialize)]
struct WithWarnings<T> {
    #[serde(flatten)]
    body: T,
    #[serde(flatten)]
    warnings: PolicyWarnings,
}

impl PolicyWarnings {
    pub(super) fn new<'a>(policies: impl IntoIterator<Item = &'a PolicyBody>) -> Self {
        Self { warnings: policies.into_iter().filter_map(PolicyBody::off_hours_warning).collect() }
    }

    pub(super) fn add_to(self, body: impl Serialize) -> impl Serialize {
        WithWarnings { body, warnings: self }
    }

    pub(super) fn outcome_response(self, outcome: &ChangeOutcome) -> Response {
        outcome_response_with(outcome, self.add_to(outcome))
    }
}
