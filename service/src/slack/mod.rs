//! The Slack app: an organization's connection, its members' links, and their decisions (docs/guides/slack-app.md).
//! [`SlackMessages`](crate::outbox::SlackMessages) sends the messages.
//!
//! # Links between members and Slack users
//!
//! - To confirm a link, a member who logged in over 5 minutes ago must first prove again who they are.
//! - A new signing secret unlinks everyone. Otherwise an admin could enter a secret that they chose, and forge other
//!   people's clicks. Switching to another app or disconnecting unlinks everyone, too.
//! - A signing secret can't be checked with Slack when it's saved. Only the click on a test message shows that it's
//!   right.
//! - A password reset, erasure and deactivation by SCIM each unlink one member.
//! - After any unlinking but an erasure, the member's messages about open requests are emptied. They come back if the
//!   member links the same Slack user again.

mod account;
mod connect;
mod context;
mod decide;
mod disconnect;
mod link;
mod overview;
mod socket;
mod test;
mod unlink;

pub use crate::store::outgoing::slack::connections::{SlackBot, SlackConnection, SocketState};
pub use account::{LinkProgress, OwnSlack, account, set_kinds};
pub use connect::{ConnectBody, SlackTokenCheck, connect};
pub(crate) use context::{ChatView, load_for_chat};
pub use decide::{ClickOutcome, decide};
pub use disconnect::disconnect;
pub(crate) use link::LINK_TTL;
pub use link::{confirm_link, send_link, show_link};
pub use overview::{MemberReach, Reach, SlackOverview, look_up_members, overview};
pub use socket::{SOCKET_LEASE_DURATION, connections, lease_socket, release_socket};
pub use test::{record_test_click, test};
pub use unlink::unlink;
pub(crate) use unlink::{remove_link, unlink_login};

use crate::store::Tx;
use crate::{Caller, Error, System};
use governance::ids::OrganizationId;

/// The path at which Slack posts clicks, followed by the organization's ID.
pub const PATH: &str = "/api/slack";

pub fn request_url(system: &System, organization: OrganizationId) -> String {
    format!("{}{PATH}/{organization}", system.base_url())
}

/// Begins a write for a person whose organization has a Slack app.
async fn begin_write(system: &System, caller: &Caller) -> Result<Tx, Error> {
    caller.require_in_person(t!(slack.use_slack))?;
    let tx = system.store.write_as(caller).await?;
    match crate::store::outgoing::slack::connections::find(&tx, caller.organization).await? {
        Some(_) => Ok(tx),
        None => Err(Error::Conflict(t!(slack.not_connected).to_owned())),
    }
}
