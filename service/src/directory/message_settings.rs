//! Settings for the content of an organization's emails and chat messages.

use super::begin_read;
use crate::store::audit::events;
use crate::store::organization::organizations;
use crate::store::outgoing::message_settings;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::event::EventDetail;
use governance::wire::directory::MessageSettings;

/// Returns the settings, which every member can read.
#[operation]
pub async fn show(system: &System, caller: &Caller) -> Result<MessageSettings, Error> {
    message_settings::read(&begin_read(system, caller).await?, caller.organization).await
}

/// Updates the settings. Needs `organization.manage`.
#[operation]
pub async fn change(system: &System, caller: &Caller, settings: MessageSettings) -> Result<MessageSettings, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::OrganizationManage).await?;
    if message_settings::read(&tx, caller.organization).await? != settings {
        message_settings::write(&tx, caller.organization, settings).await?;
        let change = if settings.show_changes { t!(directory.showed_changes) } else { t!(directory.hid_changes) };
        let subject = t!(subjects.organization, name = organizations::reference(&tx, caller.organization).await?.name);
        events::record(&tx, system, caller, subject, EventDetail::OrganizationChanged { change: change.to_owned() })
            .await?;
    }
    tx.commit().await?;
    Ok(settings)
}
