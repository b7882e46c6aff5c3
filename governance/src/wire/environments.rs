//! API types for environments, with the name that each counts as.

use super::directory::{EnvironmentBody, EnvironmentView, ProjectView, null_as_empty};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use uuid::Uuid;

/// `POST /environments`, `PUT /environments/{id}`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = EnvironmentBody))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
#[non_exhaustive]
pub struct EnvironmentInput {
    pub project: String,
    pub name: String,
    /// The cluster that hosts the environment, or `null` for none. Leaving it out also means none, but is refused if a
    /// policy would then no longer apply to the environment.
    #[serde(deserialize_with = "null_as_empty", skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
    /// Other names that pipelines can use, such as `review/login`. Leave out to keep them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub aliases: Option<Vec<String>>,
    /// All of the environment's labels, such as `{"tier": "critical"}`. Leave out to keep them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub labels: Option<BTreeMap<String, String>>,
    /// A second name that conditions, schedules and filters match, such as `production`. Leave out to keep it, and send
    /// `null` for none.
    #[serde(deserialize_with = "null_as_empty", skip_serializing_if = "Option::is_none")]
    pub counts_as: Option<String>,
}

impl From<EnvironmentBody> for EnvironmentInput {
    fn from(EnvironmentBody { project, name, cluster, aliases, labels }: EnvironmentBody) -> Self {
        Self { project, name, cluster, aliases, labels, counts_as: None }
    }
}

impl EnvironmentInput {
    /// An empty name stands for none.
    #[must_use]
    pub fn counting_as(self, name: impl Into<String>) -> Self {
        Self { counts_as: Some(name.into()), ..self }
    }
}

/// An environment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct EnvironmentDetails {
    #[serde(flatten)]
    pub view: EnvironmentView,
    /// A second name that conditions, schedules and filters match.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub counts_as: Option<String>,
}

impl EnvironmentDetails {
    pub const fn new(view: EnvironmentView, counts_as: Option<String>) -> Self {
        Self { view, counts_as }
    }
}

/// A [`ProjectView`] with the details of its environments.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct ProjectDetails {
    pub id: Uuid,
    pub slug: String,
    pub name: String,
    pub environments: Vec<EnvironmentDetails>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub aliases: Vec<String>,
}

impl ProjectDetails {
    pub fn new(
        project: &crate::resources::Project,
        environments: Vec<EnvironmentDetails>,
        aliases: Vec<String>,
    ) -> Self {
        Self { id: project.id.0, slug: project.slug.clone(), name: project.name.clone(), environments, aliases }
    }
}

impl From<ProjectDetails> for ProjectView {
    fn from(ProjectDetails { id, slug, name, environments, aliases }: ProjectDetails) -> Self {
        Self { id, slug, name, environments: environments.into_iter().map(|one| one.view).collect(), aliases }
    }
}
