//! Links a Slack user to a member. The member names the user, the user gets a one-time link, and only that member can
//! open it. So no one can get their own Slack user linked to someone else by sending them a link.

use super::begin_write;
use crate::accounts::factors::Proof;
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::organization::facts;
use crate::store::outgoing::slack::messages::{self as stored_messages, PendingLink, StoredMessage};
use crate::store::outgoing::slack::queue;
use crate::store::outgoing::slack::users::{self, SlackAccount};
use crate::{Caller, Error, System, input, secret};
use chrono::TimeDelta;
use governance::event::EventDetail;
use messages::slack_app::SlackUser;

pub(crate) const LINK_TTL: TimeDelta = TimeDelta::minutes(30);

/// The pause between two links that are sent, so that no one can flood a colleague with them.
const RESEND_PAUSE: TimeDelta = TimeDelta::seconds(30);

/// Sends a link to the Slack user with this email address or member ID. An earlier link stops working.
#[operation]
pub async fn send_link(system: &System, caller: &Caller, address: &str) -> Result<(), Error> {
    let address = parse_address(address).ok_or_else(|| Error::field("address", t!(slack.not_an_address)))?;
    let (tx, now) = (begin_write(system, caller).await?, system.now());
    if let Some(earlier) = stored_messages::find_link(&tx, caller.member).await? {
        let pause = earlier.created_at + RESEND_PAUSE - now;
        if earlier.last_error.is_none() && pause > TimeDelta::zero() {
            return Err(Error::TooMany(pause.num_seconds().unsigned_abs().max(1)));
        }
        stored_messages::delete(&tx, earlier.id).await?;
    }
    queue::link(&tx, caller.organization, caller.member, address, now).await?;
    tx.commit().await
}

fn parse_address(text: &str) -> Option<String> {
    let text = text.trim();
    let is_member_id = text.starts_with(['U', 'W'])
        && (3..=32).contains(&text.len())
        && text.bytes().all(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit());
    if is_member_id { Some(text.to_owned()) } else { Some(text.to_lowercase()).filter(|text| input::is_email(text)) }
}

/// Returns the caller's link, unless it has expired.
pub(super) async fn pending_link(
    tx: &Tx,
    system: &System,
    caller: &Caller,
) -> Result<Option<(StoredMessage, PendingLink)>, Error> {
    let message = stored_messages::find_link(tx, caller.member).await?;
    let message = message.filter(|message| system.now() - message.created_at <= LINK_TTL);
    Ok(message.and_then(|message| message.link.clone().map(|link| (message, link))))
}

async fn open_link(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    secret: &str,
) -> Result<(StoredMessage, SlackUser), Error> {
    let found = pending_link(tx, system, caller).await?;
    let found = found.filter(|(_, link)| link.secret_hash == Some(secret::fingerprint(secret)));
    found.and_then(|(message, link)| Some((message, link.user()?))).ok_or(Error::NotFound(t!(slack.link)))
}

/// Returns the name of the Slack user who got the link. Fails with [`Error::NotFound`] unless it's the caller's.
#[operation]
pub async fn show_link(system: &System, caller: &Caller, secret: &str) -> Result<String, Error> {
    caller.require_in_person(t!(slack.use_slack))?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    Ok(open_link(&tx, system, caller, secret).await?.1.name)
}

/// Uses up the link. Fails with [`Error::Conflict`] if an active member has linked that user already, or without a
/// recent `proof`, so that a borrowed browser can't be turned into lasting access.
#[operation]
pub async fn confirm_link(system: &System, caller: &Caller, secret: &str, proof: Option<Proof>) -> Result<(), Error> {
    let (tx, now) = (begin_write(system, caller).await?, system.now());
    if !proof.is_some_and(|proof| proof.is_recent(now)) {
        return Err(Error::Conflict(t!(slack.confirm_first).to_owned()));
    }
    let (message, user) = open_link(&tx, system, caller, secret).await?;
    let holder = users::find_linked(&tx, caller.organization, &user.id).await?;
    if let Some((holder, account)) = holder.filter(|(holder, _)| *holder != caller.member) {
        if let Some(holder) = facts::roster(&tx, caller.organization).await?.active(holder) {
            return Err(Error::Conflict(t!(slack.user_taken, name = holder.name)));
        }
        users::save(&tx, caller.organization, holder, account.without_user()).await?;
    }
    let account = SlackAccount {
        user: Some(user),
        channel: message.posted.map(|(channel, _)| channel),
        linked_at: Some(now),
        checked_at: Some(now),
        ..users::read(&tx, caller.member).await?.without_user()
    };
    users::save(&tx, caller.organization, caller.member, account).await?;
    stored_messages::delete(&tx, message.id).await?;
    queue::updates_of_member(&tx, caller.member, now).await?;
    let detail = EventDetail::MemberChanged { change: t!(slack.linked).to_owned() };
    events::record(&tx, system, caller, t!(subjects.member, name = caller.name), detail).await?;
    tx.commit().await
}
