//! The test message, and the click on its button.

use super::{Reach, begin_write};
use crate::store::outgoing::slack::{connections, queue, users};
use crate::{Caller, Error, System};
use governance::Permission;
use governance::ids::OrganizationId;

/// Queues a test message to the caller. Needs `organization.manage`.
#[operation]
pub async fn test(system: &System, caller: &Caller) -> Result<(), Error> {
    let tx = begin_write(system, caller).await?;
    tx.authorize(caller, Permission::OrganizationManage).await?;
    let addresses = users::verified_addresses(&tx, caller.organization, Some(caller.member)).await?;
    if Reach::new(&users::read(&tx, caller.member).await?, addresses.get(&caller.member)) == Reach::Unverified {
        return Err(Error::Conflict(t!(slack.link_before_test).to_owned()));
    }
    queue::test(&tx, caller.organization, caller.member, system.now()).await?;
    tx.commit().await
}

/// Notes that a click has arrived, and returns the answer for Slack.
#[operation]
pub async fn record_test_click(system: &System, organization: OrganizationId) -> Result<&'static str, Error> {
    let tx = system.store.write().await?;
    connections::record_click(&tx, organization, system.now()).await?;
    tx.commit().await?;
    Ok(t!(slack.test_click_arrived))
}
