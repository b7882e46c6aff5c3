//! API types for executors and executions.

use super::Ref;
use super::requests::RequestRef;
use crate::Timestamp;
use crate::delivery::execution::{DEFAULT_LIMIT_MINUTES, ExecutionState, Report};
use crate::ids::{ExecutionId, ExecutorId};
use crate::organization::action::Action;
use crate::organization::resources::Resources;
use crate::policy::Place;
use crate::support::fields::FieldErrors;
use crate::support::machine_text;
use serde::{Deserialize, Serialize};

/// `POST /executors`. Set either a project or a cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ExecutorBody {
    /// The project whose requests the executor runs, by slug or id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
    /// The cluster whose requests the executor runs, by slug or id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
    /// The HTTPS URL that approved requests are sent to.
    pub url: String,
    /// Keys of the actions that the executor runs. Leave empty for all actions that callers would run.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schema(value_type = Vec<crate::organization::action::Action>))]
    pub actions: Vec<String>,
    /// The time limit from the acknowledgement to the result: 1 to 1440 minutes.
    #[serde(default = "default_time_limit_minutes")]
    #[cfg_attr(feature = "openapi", schema(minimum = 1, maximum = 1440))]
    pub time_limit_minutes: u32,
    /// Whether the executor is enabled. While it's disabled, callers run the requests.
    #[serde(default = "default_enabled")]
    pub enabled: bool,
}

/// `PUT /executors/{id}`. Every field is required. You can't change the project or cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ExecutorChange {
    /// The HTTPS URL that approved requests are sent to.
    pub url: String,
    /// Keys of the actions that the executor runs. Leave empty for all actions that callers would run.
    #[cfg_attr(feature = "openapi", schema(value_type = Vec<crate::organization::action::Action>))]
    pub actions: Vec<String>,
    /// The time limit from the acknowledgement to the result: 1 to 1440 minutes.
    #[cfg_attr(feature = "openapi", schema(minimum = 1, maximum = 1440))]
    pub time_limit_minutes: u32,
    /// Whether the executor is enabled. While it's disabled, callers run the requests.
    pub enabled: bool,
}

const fn default_enabled() -> bool {
    true
}

const fn default_time_limit_minutes() -> u32 {
    DEFAULT_LIMIT_MINUTES
}

impl ExecutorBody {
    /// Resolves the project or cluster. Empty strings count as absent, because forms send them for unset fields.
    pub fn place(&self, resources: &Resources) -> Result<Place, FieldErrors> {
        let given =
            |text: &Option<String>| text.as_deref().map(str::trim).filter(|text| !text.is_empty()).map(str::to_owned);
        match (given(&self.project), given(&self.cluster)) {
            (Some(text), None) => resources
                .find_project(&text)
                .map(|project| Place::Project(project.id))
                .ok_or_else(|| FieldErrors::one("project", resources.project_lookup_error(&text))),
            (None, Some(text)) => resources
                .find_cluster(&text)
                .map(|cluster| Place::Cluster(cluster.id))
                .ok_or_else(|| FieldErrors::one("cluster", resources.cluster_lookup_error(&text))),
            (None, None) => Err(FieldErrors::one("project", t!(resources.executor_needs_target))),
            (Some(_), Some(_)) => Err(FieldErrors::one("cluster", t!(resources.executor_has_two_targets))),
        }
    }

    /// Returns all fields except the project and the cluster.
    pub fn change(&self) -> ExecutorChange {
        ExecutorChange {
            url: self.url.clone(),
            actions: self.actions.clone(),
            time_limit_minutes: self.time_limit_minutes,
            enabled: self.enabled,
        }
    }
}

/// An executor, without its secret.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct ExecutorView {
    pub id: ExecutorId,
    /// The project whose requests the executor runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub project: Option<Ref>,
    /// The cluster whose requests the executor runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster: Option<Ref>,
    pub url: String,
    /// The actions that the executor runs. Empty for all actions that callers would run.
    pub actions: Vec<Action>,
    pub time_limit_minutes: u32,
    pub enabled: bool,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub created_at: Timestamp,
    /// The time until which requests are also signed with the previous secret.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub previous_secret_until: Option<Timestamp>,
}

/// A new executor with its secret, which is shown only once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ExecutorCreated {
    pub executor: ExecutorView,
    /// `whsec_` followed by base64, the format that Standard Webhooks libraries expect.
    pub secret: String,
}

/// The executor that runs a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ExecutorRef {
    /// Absent if the executor was removed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<ExecutorId>,
    /// The executor's project or cluster, such as "project api" or "cluster eu-1".
    pub of: String,
    /// The host that requests are sent to.
    pub host: String,
}

/// The execution of a request by its executor.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct ExecutionView {
    /// The `webhook-id`, which is the same in every attempt.
    pub id: ExecutionId,
    pub state: ExecutionState,
    /// The number of delivery attempts.
    pub attempts: u32,
    /// The HTTP status of the last response, if there was one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_status: Option<u16>,
    /// The reason why the claim or the last attempt failed. For later failures, see `detail` and `givenUp`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_error: Option<String>,
    /// The last report of the executor, or of the member who reported instead.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub detail: String,
    /// The reason why the execution failed without a report.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub given_up: Option<String>,
    /// The time of the next attempt.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub next_attempt_at: Option<Timestamp>,
    /// The deadline for the acknowledgement, and later for the result.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub deadline: Option<Timestamp>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub acknowledged_at: Option<Timestamp>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub ended_at: Option<Timestamp>,
    /// Whether you can retry the execution, because the request is approved but its claim was refused.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub can_resume: bool,
}

impl ExecutionView {
    /// The prefix of `last_error` if the request couldn't be claimed, and so was never sent.
    pub const NOT_CLAIMED: &str = t!(requests.not_claimed);
}

/// An execution in an executor's list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct ExecutionRow {
    pub request: RequestRef,
    pub action: Action,
    /// The phrase that precedes the target's name in a headline: `Deploy`, `Run command on`.
    #[serde(default)]
    pub verb: String,
    /// The target's name.
    pub target: String,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub created_at: Timestamp,
    pub execution: ExecutionView,
}

/// A report that an executor sends to its callback.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CallbackBody {
    pub status: Report,
    /// Text for the request's page, such as the end of a log. If it's longer than 10,000 characters, the middle is left
    /// out.
    #[serde(default, deserialize_with = "machine_text::result")]
    pub detail: String,
}

/// The response to an executor's report.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct CallbackTaken {
    pub state: ExecutionState,
}
