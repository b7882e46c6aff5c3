//! What belongs to requests besides their rows, read in one statement. A statement costs more than the lookups in it.

use super::entities::{executions, payloads, requests, reviews};
use super::prepared::{Prepared, parameter};
use super::{Tx, json, superseding};
use crate::Error;
use governance::Timestamp;
use governance::ids::{MemberId, RequestId};
use governance::request::Review;
use sea_orm::sea_query::{Expr, Query, SelectStatement};
use sea_orm::{ColumnTrait, ConnectionTrait, ExprTrait, QueryResult};
use std::collections::BTreeMap;
use uuid::Uuid;

/// The parts of a request that its row doesn't hold.
#[derive(Debug, Default)]
pub(super) struct Related {
    /// The first one first.
    pub reviews: Vec<Review>,
    /// The newest request that supersedes it, by id and number.
    pub superseded_by: Option<(RequestId, u64)>,
}

/// What is stored beside a request.
#[derive(Clone, Debug, Default)]
pub struct Attached {
    /// Of its payload, if it has one.
    pub media_type: Option<String>,
    /// False only if the request has no execution. It can stay true after one is withdrawn.
    pub execution: bool,
}

/// What belongs to each of these requests.
pub(super) async fn of_many(
    tx: &Tx,
    rows: &[requests::Model],
    now: Timestamp,
) -> Result<BTreeMap<Uuid, Related>, Error> {
    if rows.is_empty() {
        return Ok(BTreeMap::new());
    }
    let ids = requests::Column::Id.is_in(rows.iter().map(|row| row.id));
    gather(&tx.query_all(&select(ids, Expr::value(now))).await?)
}

/// What belongs to one request, and what is attached to it.
pub(super) async fn of_one(tx: &Tx, row: &requests::Model, now: Timestamp) -> Result<(Related, Attached), Error> {
    static QUERY: Prepared = Prepared::new(|| {
        select(requests::Column::Id.into_expr().eq(parameter(1)), parameter(2))
            .column((payloads::Entity, payloads::Column::MediaType))
            .expr_as(Expr::col((executions::Entity, executions::Column::Id)), "execution")
            .left_join(payloads::Entity, belongs(payloads::Column::RequestId))
            .left_join(executions::Entity, belongs(executions::Column::RequestId))
            .take()
    });
    let found = QUERY.rows(tx, [row.id.into(), now.into()]).await?;
    let first = found.first().ok_or(governance::Refusal::RequestNotFound)?;
    let execution: Option<Uuid> = first.try_get_by("execution")?;
    let attached = Attached { media_type: first.try_get_by("media_type")?, execution: execution.is_some() };
    Ok((gather(&found)?.remove(&row.id).unwrap_or_default(), attached))
}

/// A row for each review of some requests, and one for a request that has none.
fn select(which: Expr, now: Expr) -> SelectStatement {
    use reviews::Column as C;
    let mut query = Query::select();
    query.column((requests::Entity, requests::Column::Id)).from(requests::Entity).and_where(which);
    superseding::join_newest(&mut query, now);
    let review = [C::MemberId, C::Verdict, C::Comment, C::At, C::Confirmed, C::OnBehalfOf];
    query.columns(review.map(|column| (reviews::Entity, column))).left_join(reviews::Entity, belongs(C::RequestId));
    query
}

fn belongs(column: impl ColumnTrait) -> Expr {
    Expr::col(column.as_column_ref()).equals((requests::Entity, requests::Column::Id))
}

fn gather(found: &[QueryResult]) -> Result<BTreeMap<Uuid, Related>, Error> {
    let mut all: BTreeMap<Uuid, Related> = BTreeMap::new();
    for row in found {
        let related = all.entry(row.try_get_by("id")?).or_default();
        related.superseded_by = superseding::newest_of(row)?;
        related.reviews.extend(review_of(row)?);
    }
    all.values_mut().for_each(|related| related.reviews.sort_by_key(|review| (review.at, review.by)));
    Ok(all)
}

fn review_of(row: &QueryResult) -> Result<Option<Review>, Error> {
    let Some(by): Option<Uuid> = row.try_get_by("member_id")? else { return Ok(None) };
    let verdict: String = row.try_get_by("verdict")?;
    let confirmed: Option<String> = row.try_get_by("confirmed")?;
    let on_behalf_of: Option<Uuid> = row.try_get_by("on_behalf_of")?;
    Ok(Some(Review {
        by: MemberId(by),
        on_behalf_of: on_behalf_of.map(MemberId),
        verdict: json::word(&verdict)?,
        comment: row.try_get_by("comment")?,
        at: row.try_get_by("at")?,
        confirmed: confirmed.as_deref().map(json::word).transpose()?,
    }))
}
