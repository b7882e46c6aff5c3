//! Searches requests for list pages.
//!
//! Each list scans an index in the list's order, from the cursor until the page is full:
//!
//! - Pending requests have their own index, which stays small however long the history is.
//! - Decided requests use the index of all requests, because most are decided.
//! - Filters by requester, action type, resource or policy each have their own index.
//!
//! Every other filter costs one index lookup per scanned request. Two caches can replace the scan.
//! [`crate::store::database::cache::open_requests`] finds the requests that wait for one member, if it can evaluate all filters.
//! [`crate::store::database::cache::search_index`] finds the few requests that contain a rare text.

mod conditions;
mod hidden;
pub mod lookup_tables;
mod order;
mod text;

pub(in crate::store) use conditions::{containing, correlated_exists, likely, reviewed_by, select_reviews};
pub use order::{Order, RequestCursor, risk_rank};
pub use text::TextQuery;
pub(in crate::store) use text::{keywords, versions};

use super::{due, find_by_number, from_rows};
use crate::Error;
use crate::store::database::cache::open_requests::{ApprovablePolicies, CachedRequest, with_open_requests};
use crate::store::database::cache::search_index::{self, SearchCandidates};
use crate::store::entities::{claims, request_places, request_policies, requests};
use crate::store::{Reader, Tx};
use conditions::conditions;
use governance::ids::{MemberId, OrganizationId, TemplateId};
use governance::reporting::evidence::ApprovalBasis;
use governance::reporting::insights::OpenedBetween;
use governance::request::{ReadLimit, Request, StateName};
use governance::{ActionType, Timestamp};
use hidden::surely_hidden;
use sea_orm::sea_query::{Expr, ExprTrait, IntoColumnRef, Order as Direction, Query, SelectStatement};
use sea_orm::{ColumnTrait, Condition, ConnectionTrait, EntityTrait, FromQueryResult, Iterable, QueryFilter, Select};
use std::borrow::Cow;
use std::collections::BTreeMap;
use uuid::Uuid;

/// The filters of a request search. Unset fields match all requests.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RequestCriteria {
    pub states: RequestStateFilter,
    /// Whether `states` counts an overtaken request as decided, although it's still pending.
    pub overtaken_is_decided: bool,
    pub kind: Option<ActionType>,
    /// Whether a Cluster Rollback matches, whatever `kind` says.
    pub adds_cluster_rollbacks: bool,
    /// Whether to leave out the starts of break-glass that needed no approval. None of them is ever pending.
    pub hides_free_session_starts: bool,
    pub requester: Option<MemberId>,
    pub number: Option<u64>,
    /// The lowest request number to include. [`select_by_ids`] ignores it.
    pub min_number: Option<i64>,
    /// The highest request number to include. [`select_by_ids`] ignores it.
    pub max_number: Option<i64>,
    /// Groups of resource ids. A request must involve at least one resource of each group, so an empty group matches
    /// nothing.
    pub resource_groups: Vec<Vec<Uuid>>,
    pub policy: Option<TemplateId>,
    /// Matches pending requests that were opened before this time.
    pub stale_before: Option<Timestamp>,
    /// A range of opening times. For other than pending requests, narrow the scan with [`number_range`] too.
    pub opened: OpenedBetween,
    /// A range of claim times. Narrow the scan with [`number_range`] too.
    pub ran: Option<OpenedBetween>,
    pub basis: Option<ApprovalBasis>,
    pub text: Option<TextQuery>,
    /// Matches the requests that one member can approve (`true`) or can't approve (`false`).
    pub can_approve: Option<(bool, ApprovablePolicies)>,
    /// Matches only (`true`) or excludes (`false`) the requests that need one member's approval. The sorted ids come
    /// from the cache, and are checked in memory instead of in SQL.
    pub needs_approval: Option<(bool, Vec<Uuid>)>,
    /// The same for the requests that one member can approve. Only restricted targets need it, which `can_approve` ignores.
    pub approvable: Option<(bool, Vec<Uuid>)>,
    /// A few request ids to exclude. They are also checked in memory.
    pub excluded: Vec<Uuid>,
    /// Private requests that the database can skip. [`find`] sets it for its reader.
    pub hidden: Option<Condition>,
}

impl RequestCriteria {
    /// Checks the filters that SQL doesn't fully evaluate.
    fn matches_in_memory(&self, row: &requests::Model) -> bool {
        self.matches_id(row.id) && self.text.as_ref().is_none_or(|text| text.matches(row))
    }

    /// Checks the in-memory filters that need only the request's id.
    fn matches_id(&self, id: Uuid) -> bool {
        let needs = |(include, ids): &(bool, Vec<Uuid>)| ids.binary_search(&id).is_ok() == *include;
        self.needs_approval.iter().chain(&self.approvable).all(needs) && !self.excluded.contains(&id)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum RequestStateFilter {
    #[default]
    All,
    Pending,
    /// Any state except pending.
    Decided,
    /// Exactly this state.
    Only(StateName),
    /// Requests that are stored as expired. Excludes those whose deadline has passed, until a worker records their
    /// expiry.
    RecordedExpired,
}

/// Returns one page of the matching requests that the reader can read.
pub async fn find(
    tx: &Tx,
    reader: Reader,
    criteria: &RequestCriteria,
    page: &RequestPageSpec,
    now: Timestamp,
) -> Result<Vec<Request>, Error> {
    let (organization, limit) = (reader.organization, reader.limit_at(tx, now).await?);
    let criteria = &*match &limit {
        Some(limit) => {
            Cow::Owned(RequestCriteria { hidden: Some(surely_hidden(organization, limit)), ..criteria.clone() })
        }
        None => Cow::Borrowed(criteria),
    };
    let page_size = usize::try_from(page.limit).unwrap_or(usize::MAX);
    let (mut page, mut found) = (*page, Vec::new());
    loop {
        let rows = if let Some(rows) = find_in_cache(tx, organization, limit.as_ref(), criteria, &page, now).await? {
            rows
        } else if let Some(rows) = find_by_rare_text(tx, organization, criteria, &page, now).await? {
            rows
        } else {
            find_in_database(tx, organization, criteria, page, now).await?
        };
        let is_last = (rows.len() as u64) < page.limit;
        page.after = rows.last().map(|row| cursor_for_row(row, page.order));
        found.extend(from_rows(tx, reader, rows, now).await?);
        if is_last || found.len() >= page_size {
            found.truncate(page_size);
            return Ok(found);
        }
        page.limit = Ord::min(page.limit * 2, MAX_ROWS_PER_QUERY);
    }
}

/// Returns the lowest and the highest number of the requests that were opened or ran in the criteria's period, if there
/// are any. It starts from the index of those times.
pub async fn number_range(
    tx: &Tx,
    organization: OrganizationId,
    criteria: &RequestCriteria,
) -> Result<Option<(i64, i64)>, Error> {
    use requests::Column as C;
    // Without the addition, both databases would search the index of numbers, from one end of the history.
    let number = || Expr::col((requests::Entity, C::Number)).add(0);
    let mut query = Query::select();
    query.expr(number().min()).expr(number().max()).cond_where(C::OrganizationId.eq(organization.0));
    match criteria.ran {
        Some(ran) => query.from(claims::Entity).cross_join(requests::Entity).cond_where(conditions::claimed_in(ran)),
        None => query.from(requests::Entity).cond_where(conditions::between(C::OpenedAt, criteria.opened)),
    };
    let Some(row) = tx.query_one(&query).await? else { return Ok(None) };
    Ok(row.try_get_by_index::<Option<i64>>(0)?.zip(row.try_get_by_index::<Option<i64>>(1)?))
}

/// Returns the matching requests among a short list of `ids`, sorted by `order`.
pub async fn find_by_ids(
    tx: &Tx,
    reader: Reader,
    criteria: &RequestCriteria,
    ids: &[Uuid],
    order: Order,
    now: Timestamp,
) -> Result<Vec<Request>, Error> {
    let mut rows = select_by_ids(reader.organization, criteria, ids, now).all(&**tx).await?;
    rows.retain(|row| criteria.matches_in_memory(row));
    rows.sort_by_key(|row| cursor_for_row(row, order).sort_key());
    from_rows(tx, reader, rows, now).await
}

/// Builds the query for [`find_by_ids`]. All conditions except the ids are hidden from the planner, so that it doesn't
/// scan all pending requests.
pub fn select_by_ids(
    organization: OrganizationId,
    criteria: &RequestCriteria,
    ids: &[Uuid],
    now: Timestamp,
) -> Select<requests::Entity> {
    let filter = conditions(organization, criteria, ScanSource::Requests, now);
    requests::Entity::find().filter(requests::Column::Id.is_in(ids.iter().copied())).filter(likely(filter))
}

fn cursor_for_row(row: &requests::Model, order: Order) -> RequestCursor {
    match order {
        Order::Newest => RequestCursor::Newest(row.number),
        Order::Oldest => RequestCursor::Oldest(row.number),
        Order::Risk => RequestCursor::Risk(row.risk_rank, row.number),
    }
}

/// The maximum number of rows that one statement reads when in-memory filters discard many.
const MAX_ROWS_PER_QUERY: u64 = 1_000;

/// Queries until the page is full, because in-memory filters can discard rows. Each query doubles the limit, so
/// skipping thousands of consecutive rows takes few queries.
async fn find_in_database(
    tx: &Tx,
    organization: OrganizationId,
    criteria: &RequestCriteria,
    mut page: RequestPageSpec,
    now: Timestamp,
) -> Result<Vec<requests::Model>, Error> {
    let page_size = usize::try_from(page.limit).unwrap_or(usize::MAX);
    let criteria = &*narrow_expired_filter(tx, criteria, now).await?;
    let mut found: Vec<requests::Model> = Vec::new();
    loop {
        let query = tx.get_database_backend().build(&select(organization, criteria, &page, now));
        let rows = requests::Model::find_by_statement(query).all(&**tx).await?;
        let is_last = (rows.len() as u64) < page.limit;
        page.after = rows.last().map(|row| cursor_for_row(row, page.order));
        found.extend(rows.into_iter().filter(|row| criteria.matches_in_memory(row)));
        if is_last || found.len() >= page_size {
            found.truncate(page_size);
            return Ok(found);
        }
        page.limit = Ord::min(page.limit * 2, MAX_ROWS_PER_QUERY);
    }
}

/// Narrows a search for expired requests to those stored as expired, unless a request's expiry is due but not yet
/// recorded, which is rare. No index covers both cases, so the database would otherwise scan the whole history.
pub async fn narrow_expired_filter<'a>(
    tx: &Tx,
    criteria: &'a RequestCriteria,
    now: Timestamp,
) -> Result<Cow<'a, RequestCriteria>, Error> {
    if criteria.states == RequestStateFilter::Only(StateName::Expired) && due(tx, now, 1).await?.is_empty() {
        return Ok(Cow::Owned(RequestCriteria { states: RequestStateFilter::RecordedExpired, ..criteria.clone() }));
    }
    Ok(Cow::Borrowed(criteria))
}

/// Uses the cache to find the pending requests that one member can approve or read, which saves scanning all others.
/// Returns `None` if the cache can't answer the search.
async fn find_in_cache(
    tx: &Tx,
    organization: OrganizationId,
    limit: Option<&ReadLimit>,
    criteria: &RequestCriteria,
    page: &RequestPageSpec,
    now: Timestamp,
) -> Result<Option<Vec<requests::Model>>, Error> {
    let RequestCriteria {
        states,
        overtaken_is_decided,
        kind,
        adds_cluster_rollbacks,
        hides_free_session_starts: _,
        requester,
        number,
        min_number,
        max_number: through,
        resource_groups: places,
        policy,
        stale_before,
        opened,
        ran,
        basis,
        text,
        can_approve,
        needs_approval: needs,
        approvable,
        excluded: _,
        hidden: _,
    } = criteria;
    let is_for_one_member =
        limit.is_some() || needs.is_some() || approvable.is_some() || matches!(can_approve, Some((true, _)));
    if *states != RequestStateFilter::Pending
        || !is_for_one_member
        || limit.is_some_and(ReadLimit::has_session)
        || !places.is_empty()
        || policy.is_some()
        || text.is_some()
        || ran.is_some()
        || basis.is_some()
        || number.is_some()
        || min_number.is_some()
        || through.is_some()
    {
        return Ok(None);
    }
    let is_match = |request: &CachedRequest| {
        request.is_in_state(StateName::Pending, now)
            && !(*overtaken_is_decided && request.is_overtaken)
            && can_approve
                .as_ref()
                .is_none_or(|(expected, approvable)| approvable.can_approve(request, now) == *expected)
            && criteria.matches_id(request.id)
            && kind.is_none_or(|kind| {
                kind.into_str() == request.kind || (*adds_cluster_rollbacks && request.is_cluster_rollback)
            })
            && requester.is_none_or(|requester| requester == request.requester)
            && stale_before.is_none_or(|before| request.opened_at < before)
            && opened.contains(request.opened_at)
    };
    let ids = with_open_requests(tx, organization, |all| {
        let readable = all.readable_under(limit);
        all.page_ids(page, |request| readable.includes(request) && is_match(request))
    })
    .await?;
    let query = requests::Entity::find().filter(requests::Column::Id.is_in(ids.iter().copied()));
    let mut rows: BTreeMap<Uuid, _> = query.all(&**tx).await?.into_iter().map(|row| (row.id, row)).collect();
    // The cache can hold requests that this transaction doesn't see yet. Fall back to the database then, because a
    // short page would look like the last one.
    Ok(ids.iter().map(|id| rows.remove(id)).collect())
}

/// A search text counts as rare if the search index finds at most this many candidate requests for it.
const MAX_RARE_TEXT_CANDIDATES: usize = 200;

/// Finds a rare text through the search index. The database would scan every request, because the page never fills up.
/// Returns `None` if the index doesn't help.
async fn find_by_rare_text(
    tx: &Tx,
    organization: OrganizationId,
    criteria: &RequestCriteria,
    page: &RequestPageSpec,
    now: Timestamp,
) -> Result<Option<Vec<requests::Model>>, Error> {
    let Some(text) = &criteria.text else { return Ok(None) };
    let words = text.reason_or_target_words();
    if words.is_empty() {
        return Ok(None);
    }
    // The database is fast enough if it has only a few requests to scan.
    if criteria.requester.is_some()
        || criteria.number.is_some()
        || (criteria.states == RequestStateFilter::Pending
            && with_open_requests(tx, organization, |all| all.iter().nth(MAX_RARE_TEXT_CANDIDATES).is_none()).await?)
    {
        return Ok(None);
    }
    let Some(SearchCandidates { mut ids, unindexed_through: unknown_through }) =
        search_index::candidates(tx, organization, &words, MAX_RARE_TEXT_CANDIDATES).await?
    else {
        return Ok(None);
    };
    if let Some(number) = text.number {
        ids.extend(find_by_number(tx, organization, number).await?.map(|id| id.0));
    }
    let rank = |row: &requests::Model| cursor_for_row(row, page.order).sort_key();
    let mut rows =
        if ids.is_empty() { Vec::new() } else { select_by_ids(organization, criteria, &ids, now).all(&**tx).await? };
    rows.retain(|row| {
        row.number > unknown_through
            && criteria.matches_in_memory(row)
            && page.after.is_none_or(|after| rank(row) > after.sort_key())
    });
    if unknown_through > 0 {
        let older = RequestCriteria {
            max_number: Some(criteria.max_number.map_or(unknown_through, |max| Ord::min(max, unknown_through))),
            ..criteria.clone()
        };
        rows.extend(find_in_database(tx, organization, &older, *page, now).await?);
    }
    rows.sort_by_key(rank);
    rows.truncate(usize::try_from(page.limit).unwrap_or(usize::MAX));
    Ok(Some(rows))
}

/// Selects one page of a request list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RequestPageSpec {
    pub order: Order,
    /// The cursor to continue after. It must belong to `order`.
    pub after: Option<RequestCursor>,
    pub limit: u64,
}

/// Builds the database query for [`find`].
pub fn select(
    organization: OrganizationId,
    criteria: &RequestCriteria,
    page: &RequestPageSpec,
    now: Timestamp,
) -> SelectStatement {
    let mut query = Query::select();
    query.columns(requests::Column::iter().map(|column| (requests::Entity, column)));
    let source = ScanSource::choose(criteria, page.order);
    let number = source.add_from_clause(&mut query).into_column_ref();
    let number = || Expr::col(number.clone());
    query.cond_where(conditions(organization, criteria, source, now)).limit(page.limit);
    query.and_where_option(criteria.min_number.map(|from| number().gte(from)));
    query.and_where_option(criteria.max_number.map(|through| number().lte(through)));
    let rank = || Expr::col((requests::Entity, requests::Column::RiskRank));
    match page.after {
        Some(RequestCursor::Newest(last)) => query.and_where(number().lt(last)),
        Some(RequestCursor::Oldest(last)) => query.and_where(number().gt(last)),
        Some(RequestCursor::Risk(risk, last)) => {
            let cursor = Expr::tuple([Expr::value(risk), Expr::value(last)]);
            query.and_where(Expr::tuple([rank(), number()]).gt(cursor))
        }
        None => &mut query,
    };
    match page.order {
        Order::Newest => query.order_by_expr(number(), Direction::Desc),
        Order::Oldest => query.order_by_expr(number(), Direction::Asc),
        Order::Risk => query.order_by_expr(rank(), Direction::Asc).order_by_expr(number(), Direction::Asc),
    };
    query
}

/// The table whose index a search scans, in the order of request numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ScanSource {
    /// The requests table, with the index that the planner picks.
    Requests,
    /// The requests of the only resource in the first of the `resource_groups`.
    Resource(Uuid),
    /// The requests that one policy matched.
    Policy(TemplateId),
}

impl ScanSource {
    fn choose(criteria: &RequestCriteria, order: Order) -> Self {
        let is_selective =
            criteria.states == RequestStateFilter::Pending || criteria.requester.is_some() || criteria.number.is_some();
        match (&*criteria.resource_groups, criteria.policy) {
            _ if is_selective || order == Order::Risk => Self::Requests,
            ([place, ..], _) if place.len() == 1 => Self::Resource(place[0]),
            (_, Some(policy)) => Self::Policy(policy),
            _ => Self::Requests,
        }
    }

    /// Adds the `FROM` clause, and returns the column with the request number. The cross join makes SQLite keep the
    /// written order of the tables.
    fn add_from_clause(self, query: &mut SelectStatement) -> sea_orm::sea_query::ColumnRef {
        let id = || Expr::col((requests::Entity, requests::Column::Id));
        match self {
            Self::Requests => {
                query.from(requests::Entity);
                (requests::Entity, requests::Column::Number).into_column_ref()
            }
            Self::Resource(place) => {
                use request_places::{Column, Entity};
                query.from(Entity).cross_join(requests::Entity);
                query.and_where(Expr::col((Entity, Column::ResourceId)).eq(place));
                query.and_where(id().equals((Entity, Column::RequestId)));
                (Entity, Column::Number).into_column_ref()
            }
            Self::Policy(policy) => {
                use request_policies::{Column, Entity};
                query.from(Entity).cross_join(requests::Entity);
                query.and_where(Expr::col((Entity, Column::PolicyId)).eq(policy.0));
                query.and_where(id().equals((Entity, Column::RequestId)));
                (Entity, Column::Number).into_column_ref()
            }
        }
    }
}
