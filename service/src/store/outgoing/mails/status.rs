//! Queries for the status of an organization's mail delivery.

use super::{C, FAILED, Mail, SENT, WAITING, from_row, rows};
use crate::Error;
use crate::store::Tx;
use governance::Timestamp;
use governance::ids::OrganizationId;
use sea_orm::{ColumnTrait, EntityTrait, PaginatorTrait, QueryFilter, QueryOrder, QuerySelect};

/// The number of mails in each state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MailCounts {
    pub waiting: u64,
    /// The number of mails sent in the requested period.
    pub sent: u64,
    /// The number of mails that won't be retried.
    pub failed: u64,
}

/// Counts an organization's waiting and failed mails, and the mails sent since `since`.
pub async fn counts(tx: &Tx, organization: OrganizationId, since: Timestamp) -> Result<MailCounts, Error> {
    let in_state =
        |state: &str| rows::Entity::find().filter(C::OrganizationId.eq(organization.0)).filter(C::State.eq(state));
    Ok(MailCounts {
        waiting: in_state(WAITING).count(&**tx).await?,
        sent: in_state(SENT).filter(C::SentAt.gte(since)).count(&**tx).await?,
        failed: in_state(FAILED).count(&**tx).await?,
    })
}

/// Returns an organization's newest mails whose last attempt failed. The flag is `true` if the mail won't be retried.
pub async fn list_failed(tx: &Tx, organization: OrganizationId, limit: u64) -> Result<Vec<(Mail, bool)>, Error> {
    let rows = rows::Entity::find()
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::State.is_in([FAILED, WAITING]))
        .filter(C::LastError.is_not_null())
        .order_by_desc(C::CreatedAt)
        .limit(limit)
        .all(&**tx)
        .await?;
    rows.into_iter()
        .map(|row| Ok((row.state == FAILED, row)))
        .map(|row: Result<_, Error>| {
            let (given_up, row) = row?;
            Ok((from_row(row)?, given_up))
        })
        .collect()
}
