//! Reads from the audit log which tokens a request's claim returned.

use super::search::likely;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::events::{Column, Entity};
use crate::{Error, OrInternal};
use governance::Request;
use governance::credentials::IssuedCredentials;
use governance::event::EventKind;
use governance::evidence;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QuerySelect};
use serde_json::Value;

pub(crate) async fn find(tx: &Tx, request: &Request) -> Result<Option<IssuedCredentials>, Error> {
    if request.token.is_none() || request.state.claim().is_none() {
        return Ok(None);
    }
    let of_request = Entity::find().select_only().column(Column::Happening).filter(Column::RequestId.eq(request.id.0));
    let claims = of_request.filter(likely(Column::Kind.eq(EventKind::RequestClaimed.key())));
    let Some(stored) = claims.into_tuple::<String>().one(&**tx).await? else { return Ok(None) };
    let happening: Value = json::deserialize(&stored)?;
    serde_json::from_value(happening["detail"][evidence::FIELD]["credentials"].clone()).or_internal()
}
