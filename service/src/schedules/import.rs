//! Reads a calendar file as windows for a schedule.

use super::ics;
use crate::blocking::blocking;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::timing::schedule::ScheduleBody;
use governance::wire::schedules::{CalendarFileBody, ImportedWindows};

/// Returns the coming events of an `.ics` file as windows that deny. Writes nothing. Needs `policies.manage`.
///
/// Fails with [`Error::Invalid`] if the file or one of its coming events can't be read exactly.
#[operation]
pub async fn import(system: &System, caller: &Caller, body: CalendarFileBody) -> Result<ImportedWindows, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    let organization_zone = facts::settings(&tx, caller.organization).await?.timezone;
    drop(tx);
    let zone = ScheduleBody { timezone: body.timezone, ..ScheduleBody::default() }.zone(organization_zone)?;
    let now = system.now();
    blocking(move || ics::read(&body.calendar, zone, now)).await?.map_err(|cause| Error::field("calendar", cause))
}
