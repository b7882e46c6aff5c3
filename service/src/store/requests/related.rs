//! Loads the data that other tables hold about requests. Uses one statement, because a round trip costs more than the
//! joins.

use super::neighbours::AbsentNeighbours;
use super::superseding;
use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::database::prepared::parameter;
use crate::store::entities::{change_summaries, executions, payloads, request_origins, requests, reviews};
use governance::Timestamp;
use governance::delivery::pipelines::Origin;
use governance::ids::{MemberId, RequestId};
use governance::payloads::change_summary::{ChangeSummary, ReleaseOutline};
use governance::payloads::comparison::{BaseDoubt, Comparison};
use governance::reporting::evidence::ApprovalBasis;
use governance::request::Review;
use sea_orm::sea_query::{Expr, Query, SelectStatement};
use sea_orm::{ColumnTrait, ConnectionTrait, ExprTrait, FromQueryResult, Iterable, QueryResult};
use std::collections::BTreeMap;
use uuid::Uuid;

/// Saves `superseding::find_newer_run` for a request that needs no approval. It's a probe like those of `neighbours`.
const HAS_LATER_RUN: &str = "CASE WHEN requests.branch IS NOT NULL AND requests.state IN ('pending', 'approved') \
    THEN requests.late_behind IS NOT NULL OR (SELECT 1 FROM requests AS other WHERE other.branch = requests.branch \
        AND other.aim = requests.aim AND other.organization_id = requests.organization_id \
        AND other.run_id > requests.run_id AND COALESCE(other.leg = requests.leg, TRUE) \
        AND (requests.plan_digest IS NOT NULL OR other.state || '' IN ('executing', 'succeeded', 'failed')) \
        ORDER BY other.run_id LIMIT 1) IS NOT NULL \
    ELSE FALSE END";

/// The parts of a request that aren't stored in its row.
#[derive(Debug, Default)]
pub(in crate::store) struct RequestRelations {
    /// The reviews, the oldest first.
    pub reviews: Vec<Review>,
    /// The id and number of the newest request that supersedes this one.
    pub superseded_by: Option<(RequestId, u64)>,
}

/// Hints about a request's payload and execution, which save queries for rows that don't exist.
#[derive(Clone, Debug, Default)]
pub struct RelatedRowHints {
    /// The media type of the payload, if the request has one.
    pub media_type: Option<String>,
    /// `false` only if the request has no execution. The flag can stay `true` after an execution is withdrawn.
    pub has_execution: bool,
    /// Whether the request waits or has waited after its approval, or was let through while it waited. Waiting for its
    /// turn at an executor doesn't count.
    pub(in crate::store) has_waited: bool,
    /// The last time that someone let the request run without waiting for its turn.
    pub(crate) skipped_turn_at: Option<Timestamp>,
    /// A recent poll by the token that opened the request.
    pub(crate) polled_at: Option<Timestamp>,
    /// The payload's summary as JSON. Most callers don't need it parsed.
    pub(in crate::store) summary: Option<String>,
    /// Whether the request deploys, promotes or rolls back, with a payload that describes a state.
    pub(crate) is_release: bool,
    /// The comparison with the last deployment, as JSON.
    pub(in crate::store) comparison: Option<String>,
    /// The release's outline, as JSON.
    pub(super) outline: Option<String>,
    pub(crate) base_doubt: Option<BaseDoubt>,
    /// Whether the request has a base that it wasn't compared with yet.
    pub(super) is_comparison_due: bool,
    /// Whether the request is overtaken, and has a new base to get. Known only when it's read for its context.
    pub(crate) has_missed_success: bool,
    /// The job's repository, commit and run, as JSON.
    pub(in crate::store) origin: Option<String>,
    /// Whether the request is open, and a later run of its branch asked before it, has started or has planned.
    pub(super) has_later_run: bool,
    /// The way that the request was approved. Known only until it's written.
    pub(crate) basis: Option<ApprovalBasis>,
    pub(crate) absent: AbsentNeighbours,
}

impl RelatedRowHints {
    pub fn summary(&self) -> Result<Option<ChangeSummary>, Error> {
        self.summary.as_deref().map(json::deserialize).transpose()
    }

    pub(crate) fn needs_comparison(&self) -> bool {
        self.is_comparison_due || self.has_missed_success
    }

    /// Check who can see it before you show it.
    pub(crate) fn comparison(&self) -> Result<Option<Comparison>, Error> {
        self.comparison.as_deref().map(json::deserialize).transpose()
    }

    /// Returns `None` for other requests than releases, and for those from before 0.6.0.
    pub(crate) fn outline(&self) -> Result<Option<ReleaseOutline>, Error> {
        self.outline.as_deref().map(json::deserialize).transpose()
    }

    pub(crate) fn origin(&self) -> Result<Option<Origin>, Error> {
        self.origin.as_deref().map(json::deserialize).transpose()
    }
}

/// Loads the relations of these requests, by request id.
pub(in crate::store) async fn load_many(
    tx: &Tx,
    rows: &[requests::Model],
    now: Timestamp,
) -> Result<BTreeMap<Uuid, RequestRelations>, Error> {
    if rows.is_empty() {
        return Ok(BTreeMap::new());
    }
    let ids = requests::Column::Id.is_in(rows.iter().map(|row| row.id));
    group_by_request(&tx.query_all(&select(ids, Expr::value(now))).await?)
}

/// Builds the query for the matching requests with their relations.
pub(super) fn select_whole(filter: Expr, now: Expr) -> SelectStatement {
    let others = requests::Column::iter().filter(|column| !matches!(column, requests::Column::Id));
    select(filter, now).columns(others.map(|column| (requests::Entity, column))).take()
}

/// Reads the result of [`select_whole`]. The newest request comes first.
pub(super) fn parse_whole(
    found: &[QueryResult],
) -> Result<(Vec<requests::Model>, BTreeMap<Uuid, RequestRelations>), Error> {
    let mut by_number = BTreeMap::new();
    for row in found {
        by_number.insert(row.try_get_by::<i64, _>("number")?, row);
    }
    let rows = by_number.into_values().rev().map(|row| requests::Model::from_query_result(row, ""));
    Ok((rows.collect::<Result<_, _>>()?, group_by_request(found)?))
}

/// Builds the query for one request with its relations and hints. Its parameters are the request, the organization and
/// the time.
pub(in crate::store) fn select_one() -> SelectStatement {
    use requests::Column as C;
    let is_wanted = C::Id.into_expr().eq(parameter(1)).and(C::OrganizationId.into_expr().eq(parameter(2)));
    select_whole(is_wanted, parameter(3))
        .column((payloads::Entity, payloads::Column::MediaType))
        .column((change_summaries::Entity, change_summaries::Column::Summary))
        .column((change_summaries::Entity, change_summaries::Column::IsRelease))
        .column((change_summaries::Entity, change_summaries::Column::Comparison))
        .column((change_summaries::Entity, change_summaries::Column::CompareAt))
        .column((change_summaries::Entity, change_summaries::Column::Outline))
        .column((change_summaries::Entity, change_summaries::Column::BaseDoubt))
        .column((request_origins::Entity, request_origins::Column::Origin))
        .expr_as(Expr::col((executions::Entity, executions::Column::Id)), "execution")
        .expr_as(Expr::cust(HAS_LATER_RUN), "has_later_run")
        .left_join(payloads::Entity, joins_request(payloads::Column::RequestId))
        .left_join(change_summaries::Entity, joins_request(change_summaries::Column::RequestId))
        .left_join(request_origins::Entity, joins_request(request_origins::Column::RequestId))
        .left_join(executions::Entity, joins_request(executions::Column::RequestId))
        .take()
}

/// Reads the result of [`select_one`].
pub(in crate::store) fn parse_one(
    found: &[QueryResult],
) -> Result<(requests::Model, RequestRelations, RelatedRowHints), Error> {
    let first = found.first().ok_or(governance::Refusal::RequestNotFound)?;
    let row = requests::Model::from_query_result(first, "")?;
    let execution: Option<Uuid> = first.try_get_by("execution")?;
    let base_doubt: Option<String> = first.try_get_by("base_doubt")?;
    let hints = RelatedRowHints {
        media_type: first.try_get_by("media_type")?,
        summary: first.try_get_by("summary")?,
        is_release: first.try_get_by::<Option<bool>, _>("is_release")? == Some(true),
        comparison: first.try_get_by("comparison")?,
        outline: first.try_get_by("outline")?,
        base_doubt: base_doubt.as_deref().map(json::deserialize).transpose()?,
        is_comparison_due: first.try_get_by::<Option<Timestamp>, _>("compare_at")?.is_some(),
        has_missed_success: false,
        origin: first.try_get_by("origin")?,
        has_later_run: first.try_get_by("has_later_run")?,
        has_execution: execution.is_some(),
        has_waited: row.waited_until.is_some() || (row.wait_state.is_some() && execution.is_none()),
        skipped_turn_at: row.skipped_turn_at,
        polled_at: row.polled_at,
        basis: row.basis.as_deref().and_then(|key| key.parse().ok()),
        absent: AbsentNeighbours::default(),
    };
    let related = group_by_request(found)?.remove(&row.id).unwrap_or_default();
    Ok((row, related, hints))
}

/// Builds a query with one row per review of the matching requests, and one row for a request without reviews.
fn select(filter: Expr, now: Expr) -> SelectStatement {
    use reviews::Column as C;
    let mut query = Query::select();
    query.column((requests::Entity, requests::Column::Id)).from(requests::Entity).and_where(filter);
    superseding::join_superseding_request(&mut query, now);
    let review = [C::MemberId, C::Verdict, C::Comment, C::At, C::Confirmed, C::OnBehalfOf, C::Via];
    query
        .columns(review.map(|column| (reviews::Entity, column)))
        .left_join(reviews::Entity, joins_request(C::RequestId));
    query
}

pub(super) fn joins_request(column: impl ColumnTrait) -> Expr {
    Expr::col(column.as_column_ref()).equals((requests::Entity, requests::Column::Id))
}

fn group_by_request(found: &[QueryResult]) -> Result<BTreeMap<Uuid, RequestRelations>, Error> {
    let mut all: BTreeMap<Uuid, RequestRelations> = BTreeMap::new();
    for row in found {
        let related = all.entry(row.try_get_by("id")?).or_default();
        related.superseded_by = superseding::superseding_request_from_row(row)?;
        related.reviews.extend(review_from_row(row)?);
    }
    all.values_mut().for_each(|related| related.reviews.sort_by_key(|review| (review.at, review.by)));
    Ok(all)
}

fn review_from_row(row: &QueryResult) -> Result<Option<Review>, Error> {
    let Some(by): Option<Uuid> = row.try_get_by("member_id")? else { return Ok(None) };
    let verdict: String = row.try_get_by("verdict")?;
    let confirmed: Option<String> = row.try_get_by("confirmed")?;
    let on_behalf_of: Option<Uuid> = row.try_get_by("on_behalf_of")?;
    let via: Option<String> = row.try_get_by("via")?;
    Ok(Some(Review {
        by: MemberId(by),
        on_behalf_of: on_behalf_of.map(MemberId),
        verdict: json::parse_variant(&verdict)?,
        comment: row.try_get_by("comment")?,
        at: row.try_get_by("at")?,
        confirmed: confirmed.as_deref().map(json::parse_variant).transpose()?,
        via: via.as_deref().map(json::parse_variant).transpose()?,
    }))
}
