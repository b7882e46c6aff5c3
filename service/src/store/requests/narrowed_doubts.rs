//! Stores the dangers that the doubts of requests can't concern. They're part of the directory
//! ([`governance::Directory::ruled_out`]), so that every check of a request has them.

use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::narrowed_doubts::{ActiveModel, Column, Entity};
use governance::danger::Dangers;
use governance::ids::{OrganizationId, RequestId};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, Set};

pub(crate) async fn insert(
    tx: &Tx,
    organization: OrganizationId,
    request: RequestId,
    ruled_out: Dangers,
) -> Result<(), Error> {
    if ruled_out.is_empty() {
        return Ok(());
    }
    let ruled_out = Set(json::serialize(&ruled_out)?);
    let row = ActiveModel { request_id: Set(request.0), organization_id: Set(organization.0), ruled_out };
    Entity::insert(row).exec_without_returning(&**tx).await?;
    tx.clear_snapshots();
    Ok(())
}

pub(in crate::store) async fn load_all(
    tx: &Tx,
    organization: OrganizationId,
) -> Result<Vec<(RequestId, Dangers)>, Error> {
    let rows = Entity::find().filter(Column::OrganizationId.eq(organization.0)).all(&**tx).await?;
    rows.into_iter().map(|row| Ok((RequestId(row.request_id), json::deserialize(&row.ruled_out)?))).collect()
}
