//! Creates a schedule, or saves a new version of one.

use super::NOT_FOUND;
use crate::policies::ChangeReason;
use crate::policies::change::change;
use crate::{Caller, Error, System};
use governance::Facts;
use governance::ids::ScheduleId;
use governance::policy::Change;
use governance::wire::policies::Gated;
use governance::wire::schedules::{SaveScheduleBody, SavedSchedule};

/// Creates a schedule with its bindings. That needs approval where a policy protects policy changes. Needs
/// `policies.manage`.
#[operation]
pub async fn create(system: &System, caller: &Caller, body: &SaveScheduleBody) -> Result<SavedSchedule, Error> {
    write(system, caller, system.new_id(), body, true).await
}

/// Replaces a schedule and all its bindings, with the same approval as [`create`].
///
/// Fails with [`Error::Conflict`] if `baseVersion` is outdated, or if a policy names a schedule that would be renamed.
#[operation]
pub async fn save(
    system: &System,
    caller: &Caller,
    id: ScheduleId,
    body: &SaveScheduleBody,
) -> Result<SavedSchedule, Error> {
    write(system, caller, id, body, false).await
}

async fn write(
    system: &System,
    caller: &Caller,
    id: ScheduleId,
    body: &SaveScheduleBody,
    is_new: bool,
) -> Result<SavedSchedule, Error> {
    let prepare = |facts: &Facts| {
        if !is_new && facts.directory.schedule(id).is_none() {
            return Err(NOT_FOUND);
        }
        Ok(Change::SaveSchedule { next: body.check(id, facts)? }.into())
    };
    let gated = change(system, caller, ChangeReason::from(&body.reason), None, prepare).await?;
    Ok(SavedSchedule { id, change: gated.unwrap_or(Gated::Done { request: None }) })
}
