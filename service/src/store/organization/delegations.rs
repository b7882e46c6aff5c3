//! Stores delegations, which let one member approve for another during a range of days.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::delegations::{self as rows, Column as C};
use chrono::NaiveDate;
use governance::Timestamp;
use governance::ids::{DelegationId, MemberId, OrganizationId};
use governance::organization::people::Delegation;
use sea_orm::sea_query::Expr;
use sea_orm::{ActiveModelTrait, ColumnTrait, Condition, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Set};

/// A delegation that hasn't ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredDelegation {
    pub organization: OrganizationId,
    pub delegation: Delegation,
    /// Whether the start is recorded. A delegation is only in force after that.
    pub started: bool,
}

impl From<rows::Model> for StoredDelegation {
    fn from(row: rows::Model) -> Self {
        Self {
            organization: OrganizationId(row.organization_id),
            started: row.started_at.is_some(),
            delegation: Delegation {
                id: DelegationId(row.id),
                from: MemberId(row.member_id),
                to: MemberId(row.delegate_id),
                first: row.first_day,
                last: row.last_day,
                note: row.note,
            },
        }
    }
}

/// Returns an organization's delegations that haven't ended, ordered by their first day.
pub async fn list_unended(tx: &Tx, organization: OrganizationId) -> Result<Vec<StoredDelegation>, Error> {
    list_unended_where(tx, organization, Condition::all()).await
}

/// Like [`list_unended`], but only the delegations from or to `member`.
pub async fn list_unended_for_member(
    tx: &Tx,
    organization: OrganizationId,
    member: MemberId,
) -> Result<Vec<StoredDelegation>, Error> {
    let involves_member = Condition::any().add(C::MemberId.eq(member.0)).add(C::DelegateId.eq(member.0));
    list_unended_where(tx, organization, involves_member).await
}

async fn list_unended_where(
    tx: &Tx,
    organization: OrganizationId,
    condition: Condition,
) -> Result<Vec<StoredDelegation>, Error> {
    let query = rows::Entity::find().filter(C::OrganizationId.eq(organization.0)).filter(C::EndedAt.is_null());
    let rows = query.filter(condition).order_by_asc(C::FirstDay).order_by_asc(C::Id).all(&**tx).await?;
    Ok(rows.into_iter().map(StoredDelegation::from).collect())
}

/// Returns the delegations that can be due to start or end by `day`, in all organizations.
pub async fn due(tx: &Tx, day: NaiveDate, limit: u64) -> Result<Vec<StoredDelegation>, Error> {
    let begins = Condition::all().add(C::StartedAt.is_null()).add(C::FirstDay.lte(day));
    let query = rows::Entity::find()
        .filter(C::EndedAt.is_null())
        .filter(Condition::any().add(begins).add(C::LastDay.lt(day)))
        .order_by_asc(C::FirstDay)
        .limit(limit);
    Ok(query.all(&**tx).await?.into_iter().map(StoredDelegation::from).collect())
}

/// Inserts a delegation. If `starts_now` is set, the delegation is in force immediately.
pub async fn insert(
    tx: &Tx,
    organization: OrganizationId,
    delegation: &Delegation,
    starts_now: bool,
    now: Timestamp,
) -> Result<(), Error> {
    let row = rows::ActiveModel {
        id: Set(delegation.id.0),
        organization_id: Set(organization.0),
        member_id: Set(delegation.from.0),
        delegate_id: Set(delegation.to.0),
        first_day: Set(delegation.first),
        last_day: Set(delegation.last),
        note: Set(delegation.note.clone()),
        created_at: Set(now),
        started_at: Set(starts_now.then_some(now)),
        ended_at: Set(None),
    };
    row.insert(&**tx).await?;
    Ok(())
}

pub async fn start(tx: &Tx, id: DelegationId, now: Timestamp) -> Result<(), Error> {
    set_timestamp(tx, id, C::StartedAt, now).await
}

pub async fn end(tx: &Tx, id: DelegationId, now: Timestamp) -> Result<(), Error> {
    set_timestamp(tx, id, C::EndedAt, now).await
}

async fn set_timestamp(tx: &Tx, id: DelegationId, column: C, now: Timestamp) -> Result<(), Error> {
    rows::Entity::update_many().col_expr(column, Expr::value(now)).filter(C::Id.eq(id.0)).exec(&**tx).await?;
    Ok(())
}
