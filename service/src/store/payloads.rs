//! Queries for the size and the summary of a payload, which avoid loading it.

use super::entities::{change_summaries, payloads, requests};
use super::{Tx, json};
use crate::Error;
use governance::change_summary::ChangeSummary;
use governance::ids::{OrganizationId, RequestId};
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

pub async fn summary(tx: &Tx, id: RequestId) -> Result<Option<ChangeSummary>, Error> {
    let row = change_summaries::Entity::find_by_id(id.0).one(&**tx).await?;
    row.map(|row| json::deserialize(&row.summary)).transpose()
}

/// Builds the expression for a stored payload's size. A payload can include a previous version for showing a diff.
fn size_in_bytes() -> Expr {
    Expr::expr(Func::cust("octet_length").arg(Expr::col(payloads::Column::Payload)))
}
