//! Stores the co-requesters of requests. They're part of the roster ([`governance::Roster::co_requester`]).

use crate::Error;
use crate::store::Tx;
use crate::store::entities::co_requesters::{ActiveModel, Column, Entity};
use governance::ids::{MemberId, OrganizationId, RequestId};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, Set};

pub(crate) async fn insert(
    tx: &Tx,
    organization: OrganizationId,
    request: RequestId,
    member: MemberId,
) -> Result<(), Error> {
    let row =
        ActiveModel { request_id: Set(request.0), organization_id: Set(organization.0), member_id: Set(member.0) };
    Entity::insert(row).exec_without_returning(&**tx).await?;
    tx.clear_snapshots();
    Ok(())
}

pub(in crate::store) async fn load_all(
    tx: &Tx,
    organization: OrganizationId,
) -> Result<Vec<(RequestId, MemberId)>, Error> {
    let rows = Entity::find().filter(Column::OrganizationId.eq(organization.0)).all(&**tx).await?;
    Ok(rows.into_iter().map(|row| (RequestId(row.request_id), MemberId(row.member_id))).collect())
}
