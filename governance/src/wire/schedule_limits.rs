//! API types for schedules, with the environment names that each is limited to.

use super::schedules::{SaveScheduleBody, ScheduleView};
use crate::Timestamp;
use crate::facts::Facts;
use crate::fields::FieldErrors;
use crate::ids::ScheduleId;
use crate::policy_file::BindingEntry;
use crate::resources::BoundSchedule;
use crate::schedule::ScheduleBody;
use serde::{Deserialize, Serialize};

/// `POST /schedules` and `PUT /schedules/{id}`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = SaveScheduleBody))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[non_exhaustive]
pub struct ScheduleInput {
    /// The same keys as a schedule in a policy file, except for `environments`.
    pub schedule: ScheduleBody,
    /// All of the schedule's bindings, as in a policy file but without `policy` and `schedule`. Can be empty.
    pub bindings: Vec<BindingEntry>,
    /// Limits the binding to the organization to the environments and clusters that have or count as one of these names,
    /// including later ones. Leave out to keep the limit, and send `[]` for none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub environments: Option<Vec<String>>,
    /// The version that you edited. If someone has saved another since, the response is 409. Defaults to the current
    /// one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub base_version: Option<u32>,
    /// The reason for the change. Policies can require one.
    #[serde(default, deserialize_with = "crate::machine_text::reason")]
    pub reason: String,
}

impl From<SaveScheduleBody> for ScheduleInput {
    fn from(SaveScheduleBody { schedule, bindings, base_version, reason }: SaveScheduleBody) -> Self {
        Self { schedule, bindings, environments: None, base_version, reason }
    }
}

impl ScheduleInput {
    #[must_use]
    pub fn limited_to(self, environments: Vec<String>) -> Self {
        Self { environments: Some(environments), ..self }
    }

    /// Like [`SaveScheduleBody::check`], and adds the limit of the returned version to `facts`.
    pub fn check(&self, id: ScheduleId, facts: &mut Facts) -> Result<BoundSchedule, FieldErrors> {
        let Self { schedule, bindings, environments, base_version, reason } = self.clone();
        let next = SaveScheduleBody { schedule, bindings, base_version, reason }.check(id, facts)?;
        if let Some(texts) = environments {
            facts.directory = facts.directory.clone().with_schedule_limit(&next, next.check_limit(&texts)?);
        }
        Ok(next)
    }
}

/// A schedule in its current version.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[non_exhaustive]
pub struct ScheduleDetails {
    #[serde(flatten)]
    pub view: ScheduleView,
    /// The environment names that the binding to the organization is limited to.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub environments: Vec<String>,
}

impl ScheduleDetails {
    pub fn new(bound: &BoundSchedule, facts: &Facts, now: Timestamp) -> Self {
        Self { view: ScheduleView::new(bound, facts, now), environments: bound.environments(&facts.directory).to_vec() }
    }
}
