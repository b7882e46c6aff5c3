//! Reads the targets of the forms that start a session, add to one, or record one.

use governance::wire::break_glass::ScopeBody;
use serde::{Deserialize, Serialize};
use service::Error;

use crate::server_functions::policies::form::append_names;

/// The fields of the scope picker. Each list has the chosen names, and its `more` field has the typed ones.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct ScopeFields {
    scope: String,
    projects: Vec<String>,
    environments: Vec<String>,
    clusters: Vec<String>,
    #[serde(rename = "projects.more")]
    more_projects: String,
    #[serde(rename = "environments.more")]
    more_environments: String,
    #[serde(rename = "clusters.more")]
    more_clusters: String,
}

impl From<ScopeFields> for ScopeBody {
    fn from(fields: ScopeFields) -> Self {
        match fields.scope.as_str() {
            "organization" => Self { organization: true, ..Self::default() },
            "resources" => Self {
                organization: false,
                projects: append_names(fields.projects, &fields.more_projects),
                environments: append_names(fields.environments, &fields.more_environments),
                clusters: append_names(fields.clusters, &fields.more_clusters),
            },
            _ => Self::default(),
        }
    }
}

/// Moves errors of nested fields (`scope.environments[0]`) to their top-level form field (`scope`).
pub(super) fn flatten_error_fields(error: Error) -> Error {
    let Error::Invalid(mut errors) = error else { return error };
    for error in &mut errors.0 {
        let top_level = error.field.split(['.', '[']).next().unwrap_or_default().to_owned();
        error.field = top_level;
    }
    Error::Invalid(errors)
}
