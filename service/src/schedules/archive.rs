//! Archives a schedule.

use crate::policies::change::change;
use crate::{Caller, Error, System};
use governance::ids::ScheduleId;
use governance::policy::Change;
use governance::wire::policies::ChangeOutcome;

/// Archives a schedule, which ends its bindings. That needs approval where a policy protects policy changes. Needs
/// `policies.manage`.
///
/// Fails with [`Error::Conflict`] while a policy applies during the schedule.
#[operation]
pub async fn archive(system: &System, caller: &Caller, id: ScheduleId, reason: &str) -> Result<ChangeOutcome, Error> {
    let outcome = change(system, caller, reason.into(), None, |_| Ok(Change::ArchiveSchedule { schedule: id }.into()));
    Ok(outcome.await?.unwrap_or(ChangeOutcome::Done { request: None }))
}
