//! Creates a schedule, or saves a new version of one.

use super::NOT_FOUND;
use crate::policies::ChangeReason;
use crate::policies::change::change;
use crate::{Caller, Error, System};
use governance::Facts;
use governance::ids::ScheduleId;
use governance::policy::Change;
use governance::wire::policies::ChangeOutcome;
use governance::wire::schedules::SaveScheduleBody;
use governance::wire::schedules::SavedSchedule;

/// Replaces a schedule and all its bindings, or creates one if there is no `id`. That needs approval where a policy
/// protects policy changes. Needs `policies.manage`.
///
/// Fails with [`Error::Conflict`] if `baseVersion` is outdated, or if a policy names a schedule that would be renamed.
#[operation]
pub async fn save(
    system: &System,
    caller: &Caller,
    id: Option<ScheduleId>,
    body: &SaveScheduleBody,
) -> Result<SavedSchedule, Error> {
    let is_new = id.is_none();
    let id = id.unwrap_or_else(|| system.new_id());
    let prepare = |facts: &Facts| {
        if !is_new && facts.resources.schedule(id).is_none() {
            return Err(NOT_FOUND);
        }
        Ok(Change::SaveSchedule { next: body.check(id, facts)? }.into())
    };
    let outcome = change(system, caller, ChangeReason::from(&body.reason), None, prepare).await?;
    Ok(SavedSchedule { id, change: outcome.unwrap_or(ChangeOutcome::Done { request: None }) })
}
