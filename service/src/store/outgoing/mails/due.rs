//! Finds and leases due mails.

use super::{C, Mail, from_row, rows};
use crate::Error;
use crate::store::Tx;
use crate::store::outgoing::lease;
use governance::Timestamp;
use governance::ids::{MemberId, OrganizationId};
use messages::mail::MailPurpose;
use sea_orm::sea_query::{Expr, ExprTrait};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect};
use uuid::Uuid;

/// Matches waiting mails: the urgent ones (alerts and tests) if `urgent` is set, and otherwise all others.
fn is_waiting(urgent: bool) -> Expr {
    let keys = [MailPurpose::Alert, MailPurpose::Test].map(MailPurpose::key);
    lease::is_waiting().and(if urgent { C::Occasion.is_in(keys) } else { C::Occasion.is_not_in(keys) })
}

/// Returns the members of all organizations who have a due mail, the longest due first. Skips the members in `busy`.
pub async fn members_with_due(
    tx: &Tx,
    urgent: bool,
    now: Timestamp,
    busy: &[MemberId],
    limit: u64,
) -> Result<Vec<(OrganizationId, MemberId)>, Error> {
    let ids: Vec<(Uuid, Uuid)> = rows::Entity::find()
        .select_only()
        .columns([C::OrganizationId, C::MemberId])
        .filter(is_waiting(urgent))
        .filter(lease::is_due(now))
        .filter(C::MemberId.is_not_in(busy.iter().map(|id| id.0)))
        .group_by(C::OrganizationId)
        .group_by(C::MemberId)
        .order_by_asc(C::NextAt.min())
        .limit(limit)
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(ids.into_iter().map(|(organization, member)| (OrganizationId(organization), MemberId(member))).collect())
}

/// Locks a member's due mails, and returns them the oldest first.
pub async fn lock_due(tx: &Tx, member: MemberId, urgent: bool, now: Timestamp, limit: u64) -> Result<Vec<Mail>, Error> {
    let waiting = rows::Entity::find().filter(C::MemberId.eq(member.0)).filter(is_waiting(urgent));
    lease::lock_due(tx, waiting.order_by_asc(C::Id).limit(limit), now).await?.into_iter().map(from_row).collect()
}

/// Returns when the member's newest unattempted, non-urgent mail was queued, whether it's due or not.
pub async fn newest_unattempted(tx: &Tx, member: MemberId) -> Result<Option<Timestamp>, Error> {
    let waiting = rows::Entity::find().filter(C::MemberId.eq(member.0)).filter(is_waiting(false));
    let newest = waiting.filter(C::Attempts.eq(0)).order_by_desc(C::CreatedAt).limit(1).one(&**tx).await?;
    Ok(newest.map(|row| row.created_at))
}

pub async fn lease(tx: &Tx, ids: &[Uuid], until: Timestamp) -> Result<(), Error> {
    lease::lease::<rows::Entity>(tx, ids, until).await
}

pub async fn postpone(tx: &Tx, ids: &[Uuid], now: Timestamp, until: Timestamp) -> Result<(), Error> {
    lease::postpone::<rows::Entity>(tx, C::Id.is_in(ids.iter().copied()), now, until).await
}

pub async fn postpone_due(
    tx: &Tx,
    member: MemberId,
    urgent: bool,
    now: Timestamp,
    until: Timestamp,
) -> Result<(), Error> {
    lease::postpone::<rows::Entity>(tx, C::MemberId.eq(member.0).and(is_waiting(urgent)), now, until).await
}
