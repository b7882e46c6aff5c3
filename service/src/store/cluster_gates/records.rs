//! Stores the changes that passed under a request whose payload doesn't show them. They're purged with the payload.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::gate_records::{Column as C, Entity, Model};
use governance::Timestamp;
use governance::ids::RequestId;
use sea_orm::{ColumnTrait, EntityTrait, IntoActiveModel, QueryFilter, QueryOrder};

pub const MAX_RECORDS: i32 = 5000;

/// Appends a change. Returns `false` if the request's list is full. The organization must be locked.
pub async fn append(tx: &Tx, request: RequestId, text: String, at: Timestamp) -> Result<bool, Error> {
    let last = Entity::find().filter(C::RequestId.eq(request.0)).order_by_desc(C::Position).one(&**tx).await?;
    let position = last.map_or(0, |last| last.position + 1);
    if position < MAX_RECORDS {
        let row = Model { request_id: request.0, position, at, text };
        Entity::insert(row.into_active_model()).exec_without_returning(&**tx).await?;
    }
    Ok(position < MAX_RECORDS)
}

pub async fn list(tx: &Tx, request: RequestId) -> Result<Vec<(Timestamp, String)>, Error> {
    let rows = Entity::find().filter(C::RequestId.eq(request.0)).order_by_asc(C::Position).all(&**tx).await?;
    Ok(rows.into_iter().map(|row| (row.at, row.text)).collect())
}

pub(in crate::store) async fn delete(tx: &Tx, requests: &[RequestId]) -> Result<(), Error> {
    Entity::delete_many().filter(C::RequestId.is_in(requests.iter().map(|id| id.0))).exec(&**tx).await?;
    Ok(())
}
