//! Queries that select request payloads by size.

use super::entities::{payloads, requests};
use super::{Tx, json};
use crate::Error;
use governance::ids::{OrganizationId, RequestId};
use governance::payload::Payload;
use sea_orm::sea_query::{Expr, ExprTrait, Func};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QuerySelect};
use uuid::Uuid;

/// Returns whether the payload of a request, or of the request that it resubmits, has at least `min_bytes`.
pub async fn has_large(tx: &Tx, organization: OrganizationId, id: RequestId, min_bytes: i64) -> Result<bool, Error> {
    let ids: Option<(Uuid, Option<Uuid>)> = requests::Entity::find_by_id(id.0)
        .select_only()
        .column(requests::Column::Id)
        .column(requests::Column::ResubmissionOf)
        .filter(requests::Column::OrganizationId.eq(organization.0))
        .into_tuple()
        .one(&**tx)
        .await?;
    let Some((request, earlier)) = ids else { return Ok(false) };
    let large: Option<Uuid> = payloads::Entity::find()
        .select_only()
        .column(payloads::Column::RequestId)
        .filter(payloads::Column::RequestId.is_in(earlier.into_iter().chain([request])))
        .filter(size_in_bytes().gte(min_bytes))
        .into_tuple()
        .one(&**tx)
        .await?;
    Ok(large.is_some())
}

/// Returns a request's payload if it has one that is smaller than `limit_bytes`.
pub async fn find_if_small(tx: &Tx, id: RequestId, limit_bytes: i64) -> Result<Option<Payload>, Error> {
    let row = payloads::Entity::find_by_id(id.0).filter(size_in_bytes().lt(limit_bytes)).one(&**tx).await?;
    row.map(|row| json::deserialize(&row.payload)).transpose()
}

/// Builds the expression for a stored payload's size. A payload can include a previous version for showing a diff.
fn size_in_bytes() -> Expr {
    Expr::expr(Func::cust("octet_length").arg(Expr::col(payloads::Column::Payload)))
}
