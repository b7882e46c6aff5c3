//! The outbox of direct messages in Slack. A member gets one message per poll, because Slack accepts one a second in
//! each conversation.
//!
//! # Details that the manual leaves out
//!
//! - If Slack is down or refuses the token, a message is retried for about a day. That delays no other outbox.
//! - If a post times out or its process dies, the message can arrive twice. Only the second one is updated.
//! - If Slack no longer has a member's conversation with the app, the next new message opens it again.
//! - Slack's answer about a user is cached for a day.
//! - The person who started a job gets the message about its approval after 15 seconds, so that the message can say if
//!   no job is waiting.

mod plan;
mod settle;

use super::{Limits, Outbox, PURGE_BATCH_SIZE, RETENTION};
use crate::store::Tx;
use crate::store::outgoing::slack::connections;
use crate::store::outgoing::slack::messages::{self as store, StoredMessage};
use crate::{Error, System};
use chrono::TimeDelta;
use governance::Timestamp;
use governance::ids::{MemberId, OrganizationId};
use messages::slack_app::{DirectMessage, SlackError, SlackUser};
use plan::{Plan, plan};
use secrecy::SecretString;
use std::time::Duration;

/// The time limit for all calls that one message needs.
pub const SLACK_SEND_TIMEOUT: Duration = Duration::from_secs(30);

const LEASE_DURATION: TimeDelta = TimeDelta::seconds(45);
const MAX_MEMBERS_PER_POLL: u64 = 25;

/// The number of a member's messages that one poll can pass over, because they need no call.
const MAX_SKIPS: usize = 50;

#[derive(Clone, Copy, Debug)]
pub struct SlackMessages;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SlackRecipient {
    /// A known conversation with the app.
    Channel(String),
    /// A user to look up by their ID.
    User(String),
    /// A user to look up by their address.
    Email(String),
}

/// A leased message.
#[derive(Clone, Debug)]
pub struct OutgoingSlackMessage {
    pub bot_token: SecretString,
    pub recipient: SlackRecipient,
    /// `None` if the recipient is only to be looked up.
    pub content: Option<DirectMessage>,
    /// Whether the message can change again after this attempt.
    stays_live: bool,
    row: StoredMessage,
}

impl OutgoingSlackMessage {
    /// Returns Slack's ID of the message to update, or `None` for a new message.
    pub fn replaces(&self) -> Option<&str> {
        self.row.posted.as_ref().map(|(_, ts)| ts.as_str())
    }

    pub const fn organization(&self) -> OrganizationId {
        self.row.organization
    }
}

/// The results of one attempt's calls, up to its first error.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SlackAttempt {
    /// The recipient, if they were looked up.
    pub user: Option<SlackUser>,
    pub channel: Option<String>,
    /// Slack's ID of the posted or updated message.
    pub ts: Option<String>,
    pub error: Option<SlackError>,
}

impl Outbox for SlackMessages {
    const NAME: &'static str = "slack";
    const LIMITS: Limits = Limits {
        poll_interval: Duration::from_secs(1),
        max_per_receiver: 1,
        max_shared: 32,
        max_active: 8,
        max_in_flight: 32,
    };

    type Receiver = MemberId;
    type Due = MemberId;
    type Message = OutgoingSlackMessage;
    type Attempt = SlackAttempt;

    async fn due(self, system: &System, busy: &[MemberId]) -> Result<Vec<(MemberId, MemberId)>, Error> {
        let tx = system.store.read().await?;
        let due = store::members_with_due(&tx, system.now(), busy, MAX_MEMBERS_PER_POLL).await?;
        Ok(due.into_iter().map(|member| (member, member)).collect())
    }

    async fn lease(self, system: &System, member: MemberId) -> Result<Vec<OutgoingSlackMessage>, Error> {
        // Each row has its own transaction. Holding several could deadlock with an update of all of a request's rows.
        for _ in 0..MAX_SKIPS {
            let (tx, now) = (system.store.write().await?, system.now());
            let Some(row) = store::lock_next(&tx, member, now).await? else { break };
            let leased = lease_row(&tx, system, row).await?;
            tx.commit().await?;
            if let Some(message) = leased {
                return Ok(vec![message]);
            }
        }
        Ok(Vec::new())
    }

    async fn postpone(self, tx: &Tx, member: MemberId, now: Timestamp, until: Timestamp) -> Result<(), Error> {
        store::postpone_next(tx, member, now, until).await
    }

    async fn settle(
        self,
        system: &System,
        message: &OutgoingSlackMessage,
        attempt: &SlackAttempt,
    ) -> Result<(), Error> {
        let tx = system.store.write().await?;
        settle::settle(&tx, message, attempt, system.now()).await?;
        tx.commit().await
    }

    async fn purge(self, system: &System) -> Result<u64, Error> {
        let tx = system.store.write().await?;
        let deleted = store::purge(&tx, system.now() - RETENTION, PURGE_BATCH_SIZE).await?;
        tx.commit().await?;
        Ok(deleted)
    }
}

/// Leases a locked row, unless it needs no call now.
async fn lease_row(tx: &Tx, system: &System, mut row: StoredMessage) -> Result<Option<OutgoingSlackMessage>, Error> {
    let now = system.now();
    match (plan(tx, system, &mut row).await?, connections::find(tx, row.organization).await?) {
        (Plan::Discard, _) | (_, None) => store::delete(tx, row.id).await?,
        (Plan::Defer(until), _) => store::postpone(tx, row.id, now, until).await?,
        (Plan::Send { content: Some(content), stays_live, .. }, _)
            if row.content_hash == Some(settle::content_hash(&content)) =>
        {
            store::mark_current(tx, row.id, stays_live).await?;
        }
        (Plan::Send { recipient, content, stays_live }, Some(connection)) => {
            store::lease(tx, row.id, now + LEASE_DURATION).await?;
            row.attempts += 1;
            return Ok(Some(OutgoingSlackMessage {
                bot_token: connection.bot_token,
                recipient,
                content,
                stays_live,
                row,
            }));
        }
    }
    Ok(None)
}
