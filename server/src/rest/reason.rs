//! Bodies and query parameters for endpoints whose only input is the reason for a change that can require approval.

use governance::payloads::payload::Digest;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

/// The reason for a change. Both the field and the body are optional.
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ReasonBody {
    /// The reason for the change. Policies can require one.
    #[serde(deserialize_with = "governance::support::machine_text::reason")]
    pub reason: String,
}

/// The reason for a restore, and a confirmation in case the restore would lock people out.
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields, default)]
pub struct RestoreBody {
    /// The reason for the change. Policies can require one.
    #[serde(deserialize_with = "governance::support::machine_text::reason")]
    pub reason: String,
    /// Confirms a change that would lock people out. Pass the `confirm` value from the 409 response.
    #[schema(value_type = Option<String>)]
    pub confirm: Option<Digest>,
}

/// The reason as a query parameter, for endpoints without a body, such as `DELETE`.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct ReasonQuery {
    /// The reason for the change. Policies can require one.
    #[serde(default, deserialize_with = "governance::support::machine_text::reason_in_query")]
    #[param(required = false)]
    pub reason: String,
}
