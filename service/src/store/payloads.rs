//! Queries for the size and the summary of a payload, which avoid loading it.

use super::entities::{change_summaries, payloads, requests};
use super::{Tx, json};
use crate::Error;
use governance::change_summary::ChangeSummary;
use governance::ids::{OrganizationId, RequestId};
use sea_orm::sea_query::{Expr, Func};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QuerySelect, QueryTrait};
use std::collections::BTreeMap;
use uuid::Uuid;

/// Returns the stored sizes of the payloads of a request, and of the request that it resubmits.
pub async fn sizes(tx: &Tx, organization: OrganizationId, id: RequestId) -> Result<Vec<usize>, Error> {
    let ids: Option<(Uuid, Option<Uuid>)> = requests::Entity::find_by_id(id.0)
        .select_only()
        .column(requests::Column::Id)
        .column(requests::Column::ResubmissionOf)
        .filter(requests::Column::OrganizationId.eq(organization.0))
        .into_tuple()
        .one(&**tx)
        .await?;
    let Some((request, earlier)) = ids else { return Ok(Vec::new()) };
    let sizes: Vec<i32> = payloads::Entity::find()
        .select_only()
        .expr(size_in_bytes())
        .filter(payloads::Column::RequestId.is_in(earlier.into_iter().chain([request])))
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(sizes.into_iter().map(|size| size.unsigned_abs() as usize).collect())
}

pub async fn summary(tx: &Tx, id: RequestId) -> Result<Option<ChangeSummary>, Error> {
    let row = change_summaries::Entity::find_by_id(id.0).one(&**tx).await?;
    row.map(|row| json::deserialize(&row.summary)).transpose()
}

pub async fn summaries(
    tx: &Tx,
    organization: OrganizationId,
    ids: &[RequestId],
) -> Result<BTreeMap<RequestId, ChangeSummary>, Error> {
    let own = requests::Entity::find().select_only().column(requests::Column::Id);
    // Without `likely`, SQLite reads all of the organization's requests instead of these few.
    let own = own.filter(super::search::likely(requests::Column::OrganizationId.eq(organization.0)));
    let own = own.filter(requests::Column::Id.is_in(ids.iter().map(|id| id.0))).into_query();
    let query = change_summaries::Entity::find().filter(change_summaries::Column::RequestId.in_subquery(own));
    let rows = query.all(&**tx).await?;
    rows.into_iter().map(|row| Ok((RequestId(row.request_id), json::deserialize(&row.summary)?))).collect()
}

/// Builds the expression for a stored payload's size. A payload can include a previous version for showing a diff.
fn size_in_bytes() -> Expr {
    Expr::expr(Func::cust("octet_length").arg(Expr::col(payloads::Column::Payload)))
}
