//! What reviews of break-glass sessions ask of one member.

use super::Tx;
use super::entities::break_glass_follow_ups::{self as rows, Column as C};
use crate::Error;
use governance::ids::{MemberId, OrganizationId};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Select};

pub use rows::Model as Row;

/// Those of a member that are not done. What is due first comes first.
pub async fn open_of(tx: &Tx, organization: OrganizationId, owner: MemberId, limit: u64) -> Result<Vec<Row>, Error> {
    Ok(select_open_of(organization, owner, limit).all(&**tx).await?)
}

/// Its statement.
pub fn select_open_of(organization: OrganizationId, owner: MemberId, limit: u64) -> Select<rows::Entity> {
    rows::Entity::find()
        .filter(C::OwnerId.eq(owner.0))
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::DoneAt.is_null())
        .order_by_asc(C::Due)
        .order_by_asc(C::Id)
        .limit(limit)
}
