//! Reads from the audit log which tokens a request's claim returned.

use super::search::likely;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::events::{Column, Entity};
use crate::store::entities::requests;
use crate::{Error, OrInternal};
use governance::delivery::credentials::IssuedCredentials;
use governance::event::EventKind;
use governance::ids::{OrganizationId, RequestId};
use governance::reporting::evidence;
use governance::{Request, StateName};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QuerySelect};
use serde_json::Value;
use uuid::Uuid;

pub(crate) async fn find(tx: &Tx, request: &Request) -> Result<Option<IssuedCredentials>, Error> {
    if (request.token.is_none() && !request.is_access()) || request.state.claim().is_none() {
        return Ok(None);
    }
    let of_request = Entity::find().select_only().column(Column::Happening).filter(Column::RequestId.eq(request.id.0));
    let claims = of_request.filter(likely(Column::Kind.eq(EventKind::RequestClaimed.key())));
    let Some(stored) = claims.into_tuple::<String>().one(&**tx).await? else { return Ok(None) };
    let happening: Value = json::deserialize(&stored)?;
    serde_json::from_value(happening["detail"][evidence::FIELD]["credentials"].clone()).or_internal()
}

/// Returns the running requests for access, in all organizations.
pub(crate) async fn running_accesses(tx: &Tx) -> Result<Vec<(OrganizationId, RequestId)>, Error> {
    use requests::Column as R;
    let rows: Vec<(Uuid, Uuid)> = requests::Entity::find()
        .select_only()
        .columns([R::OrganizationId, R::Id])
        .filter(R::State.eq(StateName::Executing.into_str()))
        .filter(R::Admission.is_not_null())
        .filter(R::ActionDefinition.is_not_null())
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(rows.into_iter().map(|(organization, id)| (OrganizationId(organization), RequestId(id))).collect())
}
