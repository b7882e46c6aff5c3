//! Archives a schedule.

use crate::policies::change::change;
use crate::{Caller, Error, System};
use governance::ids::ScheduleId;
use governance::policy::Change;
use governance::wire::policies::Gated;

/// Archives a schedule, which ends its bindings. That needs approval where a policy protects policy changes. Needs
/// `policies.manage`.
///
/// Fails with [`Error::Conflict`] while a policy applies during the schedule.
#[operation]
pub async fn archive(system: &System, caller: &Caller, id: ScheduleId, reason: &str) -> Result<Gated, Error> {
    let gated = change(system, caller, reason.into(), None, |_| Ok(Change::ArchiveSchedule { schedule: id }.into()));
    Ok(gated.await?.unwrap_or(Gated::Done { request: None }))
}
