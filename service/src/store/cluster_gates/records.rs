//! Stores the changes that passed under a request whose payload doesn't show them. They're purged with the payload.

use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::gate_records::{Column as C, Entity, Model};
use admission::Passed;
use governance::Timestamp;
use governance::ids::RequestId;
use governance::payloads::danger::Dangers;
use governance::wire::cluster_gates::PassedChange;
use sea_orm::{ColumnTrait, EntityTrait, IntoActiveModel, QueryFilter, QueryOrder, QuerySelect};

pub const MAX_RECORDS: i32 = 5000;

/// Appends a change. Returns `false` if the request's list is full. The organization must be locked.
pub async fn append(tx: &Tx, request: RequestId, passed: Passed, at: Timestamp) -> Result<bool, Error> {
    let last = Entity::find().filter(C::RequestId.eq(request.0)).order_by_desc(C::Position).one(&**tx).await?;
    let position = last.map_or(0, |last| last.position + 1);
    if position < MAX_RECORDS {
        let dangers = Some(json::serialize(&passed.dangers)?);
        let row = Model { request_id: request.0, position, at, text: passed.text, dangers };
        Entity::insert(row.into_active_model()).exec_without_returning(&**tx).await?;
    }
    Ok(position < MAX_RECORDS)
}

pub async fn list(tx: &Tx, request: RequestId) -> Result<Vec<PassedChange>, Error> {
    let rows = Entity::find().filter(C::RequestId.eq(request.0)).order_by_asc(C::Position).all(&**tx).await?;
    rows.into_iter()
        .map(|row| Ok(PassedChange { at: row.at, text: row.text, dangers: parse_dangers(row.dangers.as_deref())? }))
        .collect()
}

/// Returns the dangers of each change.
pub(in crate::store) async fn dangers(tx: &Tx, request: RequestId) -> Result<Vec<Dangers>, Error> {
    let query = Entity::find().select_only().column(C::Dangers).filter(C::RequestId.eq(request.0));
    let texts: Vec<Option<String>> = query.into_tuple().all(&**tx).await?;
    texts.iter().map(|text| parse_dangers(text.as_deref())).collect()
}

fn parse_dangers(stored: Option<&str>) -> Result<Dangers, Error> {
    stored.map_or(Ok(Dangers::NONE), json::deserialize)
}

pub(in crate::store) async fn delete(tx: &Tx, requests: &[RequestId]) -> Result<(), Error> {
    Entity::delete_many().filter(C::RequestId.is_in(requests.iter().map(|id| id.0))).exec(&**tx).await?;
    Ok(())
}
