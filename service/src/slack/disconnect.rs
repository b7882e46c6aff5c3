//! Disconnects the Slack app.

use super::begin_write;
use super::connect::record_change;
use crate::store::outgoing::slack as store;
use crate::{Caller, Error, System};
use governance::Permission;

/// Deletes the tokens, all links and the waiting messages. Buttons on posted messages stop working. Needs
/// `organization.manage`.
#[operation]
pub async fn disconnect(system: &System, caller: &Caller) -> Result<(), Error> {
    let tx = begin_write(system, caller).await?;
    tx.authorize(caller, Permission::OrganizationManage).await?;
    store::delete_all(&tx, caller.organization).await?;
    record_change(&tx, system, caller, t!(slack.disconnected).to_owned()).await?;
    tx.commit().await
}
