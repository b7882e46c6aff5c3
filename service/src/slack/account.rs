//! A member's own state and settings in Slack.

use super::link::pending_link;
use super::{Reach, begin_write};
use crate::store::outgoing::slack::connections;
use crate::store::outgoing::slack::users::{self, SlackAccount};
use crate::{Caller, Error, System};
use governance::event::NotificationKind;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OwnSlack {
    pub workspace: String,
    pub reach: Reach,
    /// The address that the member asked a link to be sent to, and how far that got.
    pub link: Option<(String, LinkProgress)>,
    /// The kinds of notification that the member wants in Slack.
    pub kinds: Vec<NotificationKind>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LinkProgress {
    Waiting,
    /// Holds the name of the Slack user who got the link.
    Sent(String),
    /// Holds the reason, as a sentence without a full stop.
    Failed(String),
}

/// Returns `None` if the organization has no Slack app.
#[operation]
pub async fn account(system: &System, caller: &Caller) -> Result<Option<OwnSlack>, Error> {
    caller.require_in_person(t!(slack.use_slack))?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let Some(connection) = connections::find(&tx, caller.organization).await? else { return Ok(None) };
    let account = users::read(&tx, caller.member).await?;
    let addresses = users::verified_addresses(&tx, caller.organization, Some(caller.member)).await?;
    let link = pending_link(&tx, system, caller).await?.map(|(message, link)| {
        let progress = match (message.last_error, link.user()) {
            (Some(reason), _) => LinkProgress::Failed(reason),
            (None, Some(user)) if !message.is_waiting => LinkProgress::Sent(user.name),
            (None, _) => LinkProgress::Waiting,
        };
        (link.address, progress)
    });
    Ok(Some(OwnSlack {
        workspace: connection.bot.team_name,
        reach: Reach::new(&account, addresses.get(&caller.member)),
        link,
        kinds: NotificationKind::ALL.into_iter().filter(|kind| !account.muted.contains(kind)).collect(),
    }))
}

/// Sets the kinds of notification that the caller also wants in Slack. Alerts can't be turned off.
#[operation]
pub async fn set_kinds(system: &System, caller: &Caller, kinds: &[NotificationKind]) -> Result<(), Error> {
    let tx = begin_write(system, caller).await?;
    let muted = NotificationKind::ALL.into_iter().filter(|kind| !kinds.contains(kind)).collect();
    let account = SlackAccount { muted, ..users::read(&tx, caller.member).await? };
    users::save(&tx, caller.organization, caller.member, account).await?;
    tx.commit().await
}
