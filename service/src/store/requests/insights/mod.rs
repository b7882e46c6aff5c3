//! Stored statistics for the insights pages.
//!
//! A worker counts each organization's events in order, and saves its progress in the same transaction ([`counting`]).
//! So each request counts once, regardless of the number of processes and of when its events were written.
//!
//! Loading a period reads one row per day. Listing a metric's requests uses the primary key of `insight_requests`.
//! Neither gets slower as the organization grows.

pub mod counting;

use super::search::correlated_exists;
use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::{
    break_glass_sessions, insight_days, insight_requests, policies, projects, request_policies,
};
use chrono::NaiveDate;
use governance::Timestamp;
use governance::ids::{MemberId, OrganizationId, ProjectId, RequestId, TemplateId};
use governance::reporting::insights::{Counts, Span};
use sea_orm::sea_query::{Expr, Order, Query};
use sea_orm::{
    ColumnTrait, Condition, EntityTrait, ExprTrait, PaginatorTrait, QueryFilter, QueryOrder, QuerySelect, Select,
};
use sha2::{Digest, Sha256};
use std::collections::BTreeMap;
use std::fmt;
use std::str::FromStr;
use uuid::Uuid;

/// Daily counts as unparsed JSON. Parsing them with [`parse_counts`] takes noticeable time.
pub type RawDailyCounts = Vec<(NaiveDate, String)>;

pub async fn load_daily_counts(tx: &Tx, organization: OrganizationId, span: Span) -> Result<RawDailyCounts, Error> {
    use insight_days::{Column as C, Entity};
    let query = Entity::find().select_only().columns([C::Day, C::Counts]);
    let query = query.filter(C::OrganizationId.eq(organization.0)).filter(C::Day.between(span.from, span.until));
    Ok(query.order_by_asc(C::Day).into_tuple().all(&**tx).await?)
}

pub fn parse_counts(stored: &[(NaiveDate, String)]) -> Result<Vec<(NaiveDate, Counts)>, Error> {
    stored.iter().map(|(day, counts)| Ok((*day, json::deserialize(counts)?))).collect()
}

/// Returns the metric id under which expired requests are listed.
pub fn expired_metric_id() -> Uuid {
    derive_metric_id("expired")
}

/// Returns the metric id that lists the approved requests that `requester` opened and `approver` approved.
pub fn pair_metric_id(requester: MemberId, approver: MemberId) -> Uuid {
    derive_metric_id(&format!("pair {} {}", requester.0, approver.0))
}

/// Derives an id from a name, for a metric that has no id of its own. The ids are stored, so never change a name.
fn derive_metric_id(name: &str) -> Uuid {
    let hash: [u8; 32] = Sha256::digest(name.as_bytes()).into();
    Uuid::from_bytes(std::array::from_fn(|index| hash[index]))
}

/// Selects the requests behind one metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MetricRequestFilter {
    /// The `part_id` in `insight_requests`.
    pub metric_id: Uuid,
    pub span: Span,
    /// Limits the list to requests that waited at least this long for their decision.
    pub min_decision_seconds: Option<i64>,
}

/// A decided or expired request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DecidedRequestRow {
    pub cursor: MetricCursor,
    pub review_seconds: Option<i64>,
    pub decision_seconds: i64,
}

/// A request's position in a metric's list, which has the latest day first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MetricCursor {
    pub day: NaiveDate,
    pub request: RequestId,
}

impl fmt::Display for MetricCursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}_{}", self.day, self.request)
    }
}

impl FromStr for MetricCursor {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        let (day, request) = text.split_once('_').ok_or(())?;
        let day: NaiveDate = day.parse().map_err(|_| ())?;
        // No list starts before 1970, and PostgreSQL rejects dates in the distant past.
        if day < NaiveDate::default() {
            return Err(());
        }
        Ok(Self { day, request: request.parse().map_err(|_| ())? })
    }
}

/// Returns a page of the requests behind a metric.
pub async fn list_requests(
    tx: &Tx,
    organization: OrganizationId,
    filter: &MetricRequestFilter,
    after: Option<MetricCursor>,
    limit: u64,
) -> Result<Vec<DecidedRequestRow>, Error> {
    let rows = select_requests(organization, filter, after, limit).all(&**tx).await?;
    let decided = |row: insight_requests::Model| DecidedRequestRow {
        cursor: MetricCursor { day: row.day, request: RequestId(row.request_id) },
        review_seconds: row.review_seconds,
        decision_seconds: row.decision_seconds,
    };
    Ok(rows.into_iter().map(decided).collect())
}

/// Builds the query for [`list_requests`].
pub fn select_requests(
    organization: OrganizationId,
    filter: &MetricRequestFilter,
    after: Option<MetricCursor>,
    limit: u64,
) -> Select<insight_requests::Entity> {
    use insight_requests::{Column as C, Entity};
    let mut query = Entity::find()
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::PartId.eq(filter.metric_id))
        .filter(C::Day.between(filter.span.from, filter.span.until));
    if let Some(seconds) = filter.min_decision_seconds {
        query = query.filter(C::DecisionSeconds.gte(seconds));
    }
    if let Some(MetricCursor { day, request }) = after {
        let same_day = Condition::all().add(C::Day.eq(day)).add(C::RequestId.lt(request.0));
        query = query.filter(C::Day.lte(day)).filter(Condition::any().add(C::Day.lt(day)).add(same_day));
    }
    query.order_by_desc(C::Day).order_by_desc(C::RequestId).limit(limit)
}

/// Returns the start and the actual or planned end of each break-glass session that started in the time range.
pub async fn session_periods(
    tx: &Tx,
    organization: OrganizationId,
    from: Timestamp,
    until: Timestamp,
) -> Result<Vec<(Timestamp, Timestamp)>, Error> {
    use break_glass_sessions::{Column as C, Entity};
    let rows: Vec<(Timestamp, Timestamp, Option<Timestamp>)> = Entity::find()
        .select_only()
        .columns([C::StartedAt, C::EndsAt, C::EndedAt])
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::StartedAt.gte(from))
        .filter(C::StartedAt.lt(until))
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(rows.into_iter().map(|(started, ends, ended)| (started, ended.unwrap_or(ends))).collect())
}

/// Counts the break-glass sessions whose review is overdue.
pub async fn count_overdue_reviews(tx: &Tx, organization: OrganizationId, now: Timestamp) -> Result<u64, Error> {
    use break_glass_sessions::{Column as C, Entity};
    let query = Entity::find().filter(C::OrganizationId.eq(organization.0)).filter(C::ReviewedAt.is_null());
    Ok(query.filter(C::ReviewDueAt.lte(now)).count(&**tx).await?)
}

/// Returns the policies that never applied to a request, except archived ones.
pub async fn never_applied_policies(tx: &Tx, organization: OrganizationId) -> Result<Vec<TemplateId>, Error> {
    let ids: Vec<Uuid> = select_never_applied(organization).into_tuple().all(&**tx).await?;
    Ok(ids.into_iter().map(TemplateId).collect())
}

/// Builds the query for [`never_applied_policies`].
pub fn select_never_applied(organization: OrganizationId) -> Select<policies::Entity> {
    use policies::{Column as C, Entity};
    let mut applied = Query::select();
    let policy = Expr::col((request_policies::Entity, request_policies::Column::PolicyId));
    applied.from(request_policies::Entity).and_where(policy.equals((Entity, C::Id)));
    // The order forces an index scan. Without it, PostgreSQL reads the whole table for a policy that never applied.
    applied.order_by((request_policies::Entity, request_policies::Column::Number), Order::Asc);
    let query = Entity::find().select_only().column(C::Id).filter(C::OrganizationId.eq(organization.0));
    query.filter(C::ArchivedAt.is_null()).filter(correlated_exists(applied).not()).order_by_asc(C::Name)
}

/// Returns the names of these policies, including archived ones.
pub async fn policy_names(
    tx: &Tx,
    organization: OrganizationId,
    ids: impl IntoIterator<Item = TemplateId>,
) -> Result<BTreeMap<TemplateId, String>, Error> {
    use policies::{Column as C, Entity};
    let query = Entity::find().select_only().columns([C::Id, C::Name]).filter(C::OrganizationId.eq(organization.0));
    let query = query.filter(C::Id.is_in(ids.into_iter().map(|id| id.0)));
    let rows: Vec<(Uuid, String)> = query.into_tuple().all(&**tx).await?;
    Ok(rows.into_iter().map(|(id, name)| (TemplateId(id), name)).collect())
}

/// Returns the slugs of these projects, including deleted ones.
pub async fn project_names(
    tx: &Tx,
    organization: OrganizationId,
    ids: impl IntoIterator<Item = ProjectId>,
) -> Result<BTreeMap<ProjectId, String>, Error> {
    use projects::{Column as C, Entity};
    let query = Entity::find().select_only().columns([C::Id, C::Slug]).filter(C::OrganizationId.eq(organization.0));
    let query = query.filter(C::Id.is_in(ids.into_iter().map(|id| id.0)));
    let rows: Vec<(Uuid, String)> = query.into_tuple().all(&**tx).await?;
    Ok(rows.into_iter().map(|(id, name)| (ProjectId(id), name)).collect())
}
