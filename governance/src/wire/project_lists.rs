//! API types for importing a list of projects.

use serde::{Deserialize, Serialize};

/// `POST /project-imports`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ProjectListBody {
    /// The text of a CSV file with at most 2,000 rows. Its columns are `project`, and optionally `name`, `team`,
    /// `environments` and `service account`.
    pub list: String,
    /// Whether to return the result without creating anything.
    #[serde(default)]
    pub dry_run: bool,
}

/// What an import creates, and what it leaves alone.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct ProjectImport {
    /// The projects that are new or get new environments, in the list's order.
    pub projects: Vec<ImportedProject>,
    /// They start without members.
    pub new_teams: Vec<String>,
    /// They start without API tokens and trusted pipelines.
    pub new_service_accounts: Vec<String>,
    /// One sentence for each way in which an existing project differs from the list. The project stays as it is.
    pub differences: Vec<String>,
    /// Sentences about ignored columns, and about new projects without a production environment, a team, two approvers
    /// or a pipeline.
    pub warnings: Vec<String>,
    /// The restricted projects that the page offers to move to the list's team: "api to Payments".
    #[serde(skip)]
    pub moves: Vec<String>,
}

/// A project that an import creates or adds environments to.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct ImportedProject {
    pub slug: String,
    pub name: String,
    pub new: bool,
    /// The team that a new project is restricted to.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub team: Option<String>,
    /// The service account that gets a grant in a new project.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service_account: Option<String>,
    /// The new environments.
    pub environments: Vec<ImportedEnvironment>,
}

/// An environment that an import creates.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct ImportedEnvironment {
    pub name: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub counts_as: Option<String>,
}

impl ProjectImport {
    /// Counts what is new: "40 projects, 120 environments and 6 teams". Returns `None` if nothing is.
    pub fn describe_additions(&self) -> Option<String> {
        let projects = self.projects.iter().filter(|project| project.new).count();
        let environments: usize = self.projects.iter().map(|project| project.environments.len()).sum();
        let teams = self.new_teams.len();
        let accounts = self.new_service_accounts.len();
        let parts = [
            (projects > 0).then(|| t!(resources.project_count, count = projects)),
            (environments > 0).then(|| t!(resources.environment_count, count = environments)),
            (teams > 0).then(|| t!(resources.team_count, count = teams)),
            (accounts > 0).then(|| t!(resources.account_count, count = accounts)),
        ];
        let parts = Vec::from_iter(parts.into_iter().flatten());
        (!parts.is_empty()).then(|| crate::support::list::join_with_conjunction(&parts, t!(policy.and)))
    }
}

impl ImportedProject {
    /// Lists the new environments: "prod-eu (counts as production), staging".
    pub fn describe_environments(&self) -> String {
        let describe = |ImportedEnvironment { name, counts_as }: &ImportedEnvironment| match counts_as {
            Some(counts_as) => t!(resources.counting_as, name, counts_as),
            None => name.clone(),
        };
        Vec::from_iter(self.environments.iter().map(describe)).join(", ")
    }
}
