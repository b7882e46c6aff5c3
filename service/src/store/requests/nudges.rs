//! Reads a request's nudges from the audit log.

use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::events::{Column as C, Entity};
use governance::Timestamp;
use governance::event::{EventDetail, EventKind};
use governance::ids::RequestId;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect};

/// Returns the nudges with their times, oldest first.
pub(crate) async fn list(tx: &Tx, request: RequestId) -> Result<Vec<(Timestamp, EventDetail)>, Error> {
    let rows: Vec<(Timestamp, String)> = Entity::find()
        .select_only()
        .columns([C::At, C::Happening])
        .filter(C::RequestId.eq(request.0))
        .filter(C::Kind.eq(EventKind::RequestNudged.key()))
        .order_by_asc(C::Sequence)
        .into_tuple()
        .all(&**tx)
        .await?;
    rows.into_iter().map(|(at, detail)| Ok((at, json::deserialize(&detail)?))).collect()
}
