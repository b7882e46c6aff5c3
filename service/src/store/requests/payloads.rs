//! Queries for the size and the summary of a payload, which avoid loading it.

use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::{change_summaries, payloads, requests};
use governance::ids::{OrganizationId, RequestId};
use governance::payloads::change_summary::{ChangeSummary, ReleaseOutline};
use governance::payloads::comparison::Comparison;
use sea_orm::sea_query::{Expr, Func};
use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, FromQueryResult, JoinType, QueryFilter, QueryResult, QuerySelect,
    QueryTrait,
};
use std::collections::BTreeMap;
use uuid::Uuid;

/// A payload's summary, and its comparison with the last deployment. Check who can see that before you show it.
pub(crate) struct StoredChanges {
    pub summary: ChangeSummary,
    pub comparison: Option<Comparison>,
    pub outline: Option<ReleaseOutline>,
    pub has_commits: bool,
}

/// Returns the stored sizes of the payloads of a request, of the request that it resubmits, and of its base.
pub async fn sizes(tx: &Tx, organization: OrganizationId, id: RequestId) -> Result<Vec<usize>, Error> {
    let summary = requests::Entity::belongs_to(change_summaries::Entity);
    let summary = summary.from(requests::Column::Id).to(change_summaries::Column::RequestId);
    let ids: Option<(Option<Uuid>, Option<Uuid>)> = requests::Entity::find_by_id(id.0)
        .select_only()
        .column(requests::Column::ResubmissionOf)
        .column(change_summaries::Column::BaseId)
        .join(JoinType::LeftJoin, summary.into())
        .filter(requests::Column::OrganizationId.eq(organization.0))
        .into_tuple()
        .one(&**tx)
        .await?;
    let Some((earlier, base)) = ids else { return Ok(Vec::new()) };
    sizes_by_id(tx, [Some(id.0), earlier, base].into_iter().flatten().collect()).await
}

pub(crate) async fn sizes_by_id(tx: &Tx, ids: Vec<Uuid>) -> Result<Vec<usize>, Error> {
    let query = payloads::Entity::find().select_only().expr(size_in_bytes());
    let sizes: Vec<i32> = query.filter(payloads::Column::RequestId.is_in(ids)).into_tuple().all(&**tx).await?;
    Ok(sizes.into_iter().map(|size| size.unsigned_abs() as usize).collect())
}

/// Loads the changes of requests that the caller has loaded, or can read.
pub(crate) async fn changes(tx: &Tx, ids: &[RequestId]) -> Result<BTreeMap<RequestId, StoredChanges>, Error> {
    if ids.is_empty() {
        return Ok(BTreeMap::new());
    }
    let request = change_summaries::Entity::belongs_to(requests::Entity);
    let request = request.from(change_summaries::Column::RequestId).to(requests::Column::Id);
    let can_undo =
        format!("requests.state IN ('pending', 'approved') AND {}", super::later_runs::has_changed_since_base());
    let query = change_summaries::Entity::find()
        .column_as(Expr::cust(can_undo), "can_undo")
        .join(JoinType::LeftJoin, request.into())
        .filter(change_summaries::Column::RequestId.is_in(ids.iter().map(|id| id.0)));
    let rows = tx.query_all(&query.into_query()).await?;
    let parse = |found: QueryResult| {
        let row = change_summaries::Model::from_query_result(&found, "")?;
        let mut comparison: Option<Comparison> = row.comparison.as_deref().map(json::deserialize).transpose()?;
        if found.try_get_by("can_undo")? {
            comparison.iter_mut().for_each(Comparison::drop_promise);
        }
        let summary = json::deserialize(&row.summary)?;
        let outline = super::comparisons::parse_outline(row.outline)?;
        Ok((
            RequestId(row.request_id),
            StoredChanges { summary, comparison, outline, has_commits: row.commits.is_some() },
        ))
    };
    rows.into_iter().map(parse).collect()
}

/// Builds the expression for a stored payload's size. A payload can include a previous version for showing a diff.
fn size_in_bytes() -> Expr {
    Expr::expr(Func::cust("octet_length").arg(Expr::col(payloads::Column::Payload)))
}
