//! Follow-up tasks that reviews of break-glass sessions assign to members.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::break_glass_follow_ups::{self as rows, Column as C};
use governance::ids::{MemberId, OrganizationId};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Select};

pub use rows::Model as Row;

/// Returns a member's open follow-ups, the earliest due date first.
pub async fn list_open(tx: &Tx, organization: OrganizationId, owner: MemberId, limit: u64) -> Result<Vec<Row>, Error> {
    Ok(select_open(organization, owner, limit).all(&**tx).await?)
}

/// Builds the query for [`list_open`].
pub fn select_open(organization: OrganizationId, owner: MemberId, limit: u64) -> Select<rows::Entity> {
    rows::Entity::find()
        .filter(C::OwnerId.eq(owner.0))
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::DoneAt.is_null())
        .order_by_asc(C::Due)
        .order_by_asc(C::Id)
        .limit(limit)
}
