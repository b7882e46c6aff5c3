//! Stores the result of an attempt, and what it revealed about the recipient.

use super::{OutgoingSlackMessage, SlackAttempt, SlackRecipient};
use crate::store::organization::organizations;
use crate::store::outgoing::slack::messages::{self as store, Purpose};
use crate::store::outgoing::slack::users::{self, SlackAccount};
use crate::store::{Attempted, Tx};
use crate::{Error, secret};
use governance::Timestamp;
use messages::slack_app::{DirectMessage, SlackError};

pub(super) fn content_hash(content: &DirectMessage) -> String {
    secret::fingerprint(&serde_json::json!([content.text, content.blocks]).to_string())
}

pub(super) async fn settle(
    tx: &Tx,
    message: &OutgoingSlackMessage,
    attempt: &SlackAttempt,
    now: Timestamp,
) -> Result<(), Error> {
    let mut row = message.row.clone();
    match &mut row.link {
        Some(link) => link.recipient = attempt.user.clone().map(|user| (user.id, user.name)),
        None => record_recipient(tx, message, attempt, now).await?,
    }
    let Some(error) = &attempt.error else {
        if row.purpose == Purpose::Lookup {
            return store::delete(tx, row.id).await;
        }
        row.posted = attempt.channel.clone().zip(attempt.ts.clone());
        row.content_hash = message.content.as_ref().map(content_hash);
        (row.is_live, row.failures, row.last_error) = (message.stays_live, 0, None);
        return store::settle(tx, &row, Attempted::Done, now).await;
    };
    // The member's state says that they can't be reached. Only someone who waits for this message needs its error.
    if matches!(error, SlackError::Unreachable(_)) && !matches!(row.purpose, Purpose::Link | Purpose::Test) {
        return store::delete(tx, row.id).await;
    }
    // An update that timed out can have arrived, so the content in Slack is unknown.
    row.content_hash = None;
    row.failures += 1;
    row.last_error = (!matches!(error, SlackError::Limited(_))).then(|| error.to_string());
    // A new message to a cached conversation that is gone opens it again.
    let reopens = error.is_unknown_channel() && row.posted.is_none() && attempt.user.is_none();
    let retry_at = if reopens { Some(now) } else { error.retry_at(row.failures, now, rand::random()) };
    row.is_live &= retry_at.is_some();
    store::settle(tx, &row, retry_at.map_or(Attempted::GiveUp, Attempted::RetryAt), now).await
}

/// Caches the result of a lookup.
async fn record_recipient(
    tx: &Tx,
    message: &OutgoingSlackMessage,
    attempt: &SlackAttempt,
    now: Timestamp,
) -> Result<(), Error> {
    let problem = if let Some(SlackError::Unreachable(problem)) = attempt.error { Some(problem) } else { None };
    let is_channel_gone = attempt.error.as_ref().is_some_and(SlackError::is_unknown_channel);
    if attempt.user.is_none() && problem.is_none() && !is_channel_gone {
        return Ok(());
    }
    let row = &message.row;
    organizations::lock(tx, row.organization).await?;
    // The row is gone if the member was erased or the app was replaced meanwhile.
    if store::find(tx, row.id).await?.is_none() {
        return Ok(());
    }
    let known = users::read(tx, row.member).await?;
    let is_known_user = |id: &String| known.user.as_ref().is_some_and(|user| user.id == *id);
    let email = match &message.recipient {
        SlackRecipient::Email(email) if known.linked_at.is_none() => Some(email.clone()),
        SlackRecipient::User(id) if is_known_user(id) => known.email.clone(),
        SlackRecipient::Channel(channel) if known.channel.as_ref() == Some(channel) => known.email.clone(),
        // The member linked or unlinked a user meanwhile.
        _ => return Ok(()),
    };
    let is_same_user = attempt.user.as_ref().is_none_or(|user| is_known_user(&user.id));
    let account = SlackAccount {
        channel: attempt.channel.clone().or(known.channel.filter(|_| is_same_user)).filter(|_| !is_channel_gone),
        user: attempt.user.clone().or(known.user),
        email,
        problem,
        checked_at: Some(now),
        ..known
    };
    users::save(tx, row.organization, row.member, account).await
}
