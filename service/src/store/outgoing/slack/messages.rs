//! The outbox of direct messages. A row is one message in Slack: it's posted once, and falls due again for each update.

use crate::store::database::json;
use crate::store::entities::slack_messages as rows;
use crate::store::outgoing::lease;
use crate::store::{Attempted, Tx};
use crate::{Error, OrInternal};
use governance::Timestamp;
use governance::event::NotificationKind;
use governance::ids::{EventId, MemberId, OrganizationId, RequestId};
use messages::slack_app::SlackUser;
use rows::Column as C;
use sea_orm::sea_query::{Expr, Func};
use sea_orm::{ColumnTrait, Condition, EntityTrait, PaginatorTrait, QueryFilter, QueryOrder, QuerySelect};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    Notification(NotificationKind),
    Alert,
    Test,
    /// The one-time link that links a Slack user to the member.
    Link,
    /// No message: only finds out whether the member can be reached.
    Lookup,
}

impl Purpose {
    pub(super) const fn key(self) -> &'static str {
        match self {
            Self::Notification(kind) => kind.into_str(),
            Self::Alert => "alert",
            Self::Test => "test",
            Self::Link => "link",
            Self::Lookup => "lookup",
        }
    }

    fn from_key(key: &str) -> Option<Self> {
        let notifications = NotificationKind::ALL.map(Self::Notification);
        notifications
            .into_iter()
            .chain([Self::Alert, Self::Test, Self::Link, Self::Lookup])
            .find(|one| one.key() == key)
    }
}

/// A link that a member has asked for.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PendingLink {
    /// The email address or Slack member ID that they entered.
    pub address: String,
    pub secret_hash: Option<String>,
    /// The ID and name of the Slack user who got the link.
    pub recipient: Option<(String, String)>,
}

impl PendingLink {
    pub fn user(&self) -> Option<SlackUser> {
        self.recipient.clone().map(|(id, name)| SlackUser { id, name })
    }
}

#[derive(Clone, Debug)]
pub struct StoredMessage {
    pub id: Uuid,
    pub organization: OrganizationId,
    pub member: MemberId,
    pub request: Option<RequestId>,
    pub event: Option<EventId>,
    pub purpose: Purpose,
    pub link: Option<PendingLink>,
    /// The channel and Slack's ID of the message, once it's posted.
    pub posted: Option<(String, String)>,
    /// The hash of the content that Slack has.
    pub content_hash: Option<String>,
    /// Whether changes of the request update the message.
    pub is_live: bool,
    pub attempts: u32,
    /// The failed attempts since the last successful one.
    pub failures: u32,
    pub created_at: Timestamp,
    pub is_waiting: bool,
    /// Slack's time of the newest click that was handled.
    pub clicked_at: Option<Timestamp>,
    pub last_error: Option<String>,
}

fn from_row(row: rows::Model) -> Result<StoredMessage, Error> {
    Ok(StoredMessage {
        id: row.id,
        organization: OrganizationId(row.organization_id),
        member: MemberId(row.member_id),
        request: row.request_id.map(RequestId),
        event: row.event_id.map(EventId),
        purpose: Purpose::from_key(&row.purpose)
            .ok_or_else(|| Error::internal("unknown purpose of a Slack message"))?,
        link: row.link.as_deref().map(json::deserialize).transpose()?,
        posted: row.channel.zip(row.ts),
        content_hash: row.content_hash,
        is_live: row.is_live,
        attempts: u32::try_from(row.attempts).or_internal()?,
        failures: u32::try_from(row.failures).or_internal()?,
        created_at: row.created_at,
        is_waiting: row.next_at.is_some(),
        clicked_at: row.clicked_at,
        last_error: row.last_error,
    })
}

pub async fn find(tx: &Tx, id: Uuid) -> Result<Option<StoredMessage>, Error> {
    rows::Entity::find_by_id(id).one(&**tx).await?.map(from_row).transpose()
}

/// Returns the member's message with a link. They have at most one.
pub async fn find_link(tx: &Tx, member: MemberId) -> Result<Option<StoredMessage>, Error> {
    let query = rows::Entity::find().filter(C::MemberId.eq(member.0)).filter(C::Purpose.eq(Purpose::Link.key()));
    query.one(&**tx).await?.map(from_row).transpose()
}

/// Whether the recipient's current `channel` already has a message of the same kind about the request.
pub async fn has_posted_twin(tx: &Tx, message: &StoredMessage, channel: Option<&str>) -> Result<bool, Error> {
    let Some(channel) = channel else { return Ok(false) };
    let twins = rows::Entity::find()
        .filter(C::RequestId.eq(message.request.map(|id| id.0)))
        .filter(C::MemberId.eq(message.member.0))
        .filter(C::Purpose.eq(message.purpose.key()))
        .filter(C::Channel.eq(channel));
    Ok(twins.one(&**tx).await?.is_some())
}

/// Ranks due rows: what someone waits for, then new messages, updates and lookups.
fn priority() -> Expr {
    let is_urgent = C::Purpose.is_in([Purpose::Alert, Purpose::Test, Purpose::Link].map(Purpose::key));
    let rank = Expr::case(is_urgent, Expr::cust("0")).case(C::Purpose.eq(Purpose::Lookup.key()), Expr::cust("3"));
    rank.case(C::Ts.is_null(), Expr::cust("1")).finally(Expr::cust("2")).into()
}

/// Returns the members of all organizations who have a due message, the most urgent first.
pub async fn members_with_due(tx: &Tx, now: Timestamp, busy: &[MemberId], limit: u64) -> Result<Vec<MemberId>, Error> {
    let ids: Vec<Uuid> = rows::Entity::find()
        .select_only()
        .column(C::MemberId)
        .filter(lease::is_due(now))
        .filter(C::MemberId.is_not_in(busy.iter().map(|id| id.0)))
        .group_by(C::MemberId)
        .order_by_asc(Expr::from(Func::min(priority())))
        .order_by_asc(C::NextAt.min())
        .limit(limit)
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(ids.into_iter().map(MemberId).collect())
}

/// Locks and returns the member's most urgent due message.
pub async fn lock_next(tx: &Tx, member: MemberId, now: Timestamp) -> Result<Option<StoredMessage>, Error> {
    let query = rows::Entity::find().filter(C::MemberId.eq(member.0)).order_by_asc(priority());
    lease::lock_due(tx, query.order_by_asc(C::CreatedAt).limit(1), now).await?.pop().map(from_row).transpose()
}

/// Leases a locked message, whose content was just built from the current state.
///
/// A worker must update a row only once in a transaction. PostgreSQL checks the foreign keys again on a second update,
/// and so waits for the request, whose writer can be waiting for this row.
pub async fn lease(tx: &Tx, id: Uuid, until: Timestamp) -> Result<(), Error> {
    let update = lease::lease_statement::<rows::Entity>(&[id], until);
    update.col_expr(C::IsStale, false.into()).exec(&**tx).await?;
    Ok(())
}

/// Notes that a locked message needs no update, because Slack has its current content.
pub async fn mark_current(tx: &Tx, id: Uuid, is_live: bool) -> Result<(), Error> {
    rows::Entity::update_many()
        .col_expr(C::NextAt, None::<Timestamp>.into())
        .col_expr(C::IsStale, false.into())
        .col_expr(C::IsLive, is_live.into())
        .col_expr(C::Failures, 0.into())
        .col_expr(C::LastError, None::<String>.into())
        .filter(C::Id.eq(id))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Ends an attempt, and stores what `message` says now. If the request changed meanwhile, an update is due at once.
pub async fn settle(tx: &Tx, message: &StoredMessage, next_step: Attempted, now: Timestamp) -> Result<(), Error> {
    let next_at: Expr = match next_step {
        Attempted::RetryAt(at) => at.into(),
        Attempted::Done if message.is_live => Expr::case(C::IsStale.eq(true), now).finally(None::<Timestamp>).into(),
        Attempted::Done | Attempted::GiveUp => None::<Timestamp>.into(),
    };
    let (channel, ts) = message.posted.clone().unzip();
    rows::Entity::update_many()
        .col_expr(C::NextAt, next_at)
        .col_expr(C::Channel, channel.into())
        .col_expr(C::Ts, ts.into())
        .col_expr(C::Link, message.link.as_ref().map(json::serialize).transpose()?.into())
        .col_expr(C::ContentHash, message.content_hash.clone().into())
        .col_expr(C::IsLive, message.is_live.into())
        .col_expr(C::Failures, i32::try_from(message.failures).or_internal()?.into())
        .col_expr(C::LastError, message.last_error.clone().into())
        .filter(lease::is_leased_by(message.id, message.attempts))
        .exec(&**tx)
        .await?;
    Ok(())
}

pub async fn postpone(tx: &Tx, id: Uuid, now: Timestamp, until: Timestamp) -> Result<(), Error> {
    lease::postpone::<rows::Entity>(tx, C::Id.eq(id), now, until).await
}

/// Delays the member's most urgent due message, so that one that can't be built doesn't hold up the others.
pub async fn postpone_next(tx: &Tx, member: MemberId, now: Timestamp, until: Timestamp) -> Result<(), Error> {
    match lock_next(tx, member, now).await? {
        Some(message) => postpone(tx, message.id, now, until).await,
        None => Ok(()),
    }
}

pub async fn delete(tx: &Tx, id: Uuid) -> Result<(), Error> {
    rows::Entity::delete_by_id(id).exec(&**tx).await?;
    Ok(())
}

pub async fn record_click(tx: &Tx, id: Uuid, at: Timestamp) -> Result<(), Error> {
    rows::Entity::update_many().col_expr(C::ClickedAt, at.into()).filter(C::Id.eq(id)).exec(&**tx).await?;
    Ok(())
}

/// Returns the number of an organization's waiting messages, and the newest one that is failing or failed after `since`.
/// A link that failed doesn't count, because the cause is usually a typo, and its member sees it.
pub async fn backlog(
    tx: &Tx,
    organization: OrganizationId,
    since: Timestamp,
) -> Result<(u64, Option<StoredMessage>), Error> {
    let own = || rows::Entity::find().filter(C::OrganizationId.eq(organization.0));
    let waiting =
        own().filter(C::NextAt.is_not_null()).filter(C::Purpose.ne(Purpose::Lookup.key())).count(&**tx).await?;
    let is_recent = Condition::any().add(C::NextAt.is_not_null()).add(C::CreatedAt.gt(since));
    let failed = own().filter(C::LastError.is_not_null()).filter(C::Purpose.ne(Purpose::Link.key()));
    let failed = failed.filter(is_recent).order_by_desc(C::CreatedAt);
    Ok((waiting, failed.one(&**tx).await?.map(from_row).transpose()?))
}

/// Deletes up to `limit` messages from before `before` that no longer change, and returns how many.
pub async fn purge(tx: &Tx, before: Timestamp, limit: u64) -> Result<u64, Error> {
    let finished = rows::Entity::find().filter(C::NextAt.is_null()).filter(C::IsLive.eq(false));
    lease::purge(tx, finished.filter(C::CreatedAt.lt(before)), limit).await
}
