//! Stores the files and command line that a request's approvals cover in addition to its payload.

use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::bound_inputs as rows;
use governance::ids::RequestId;
use governance::payloads::payload::BoundInputs;
use sea_orm::{EntityTrait, Set};

/// Stores a request's bound inputs, unless they are empty.
pub async fn insert(tx: &Tx, request: RequestId, bound: &BoundInputs) -> Result<(), Error> {
    if !bound.is_empty() {
        let row = rows::ActiveModel { request_id: Set(request.0), inputs: Set(json::serialize(bound)?) };
        rows::Entity::insert(row).exec_without_returning(&**tx).await?;
    }
    Ok(())
}

pub async fn read(tx: &Tx, request: RequestId) -> Result<BoundInputs, Error> {
    let row = rows::Entity::find_by_id(request.0).one(&**tx).await?;
    row.map_or_else(|| Ok(BoundInputs::default()), |row| json::deserialize(&row.inputs))
}
