//! Ends the reminder to check an organization after a restore.

use crate::store::audit::events;
use crate::store::database::restores;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::event::EventDetail;

/// Records that the caller has checked tokens and members. Needs `members.manage`, in person. Held requests stay held.
#[operation]
pub async fn mark_checked(system: &System, caller: &Caller) -> Result<(), Error> {
    caller.require_in_person(t!(restore.check_action))?;
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::MembersManage).await?;
    let resources = facts::resources(&tx, caller.organization).await?;
    let Some(mut restore) = resources.restore().filter(|restore| !restore.is_checked).cloned() else { return Ok(()) };
    restore.is_checked = true;
    restores::save(&tx, caller.organization, &restore).await?;
    let detail = EventDetail::OrganizationChanged { change: t!(restore.checked).to_owned() };
    events::record_as(&tx, system, caller.organization, caller.actor(), t!(subjects.database).to_owned(), detail)
        .await?;
    tx.commit().await
}
