//! Searches the audit log for the timeline.
//!
//! A search scans an ordered index from the newest event backwards until the page is full. Each criterion has its own
//! index, so the cost of a page doesn't depend on the size of the log. A search with a time range scans by time,
//! because clocks can disagree with the sequence numbers. With several criteria, the scan uses the index of one, and
//! checks each event against the others.
//!
//! Text isn't matched here, but in `text.rs`.
//!
//! Each event stores its project, environment and cluster, so no filter needs a join. `service/benches/audit.rs`
//! measures searches, and `service/tests/audit/plans.rs` checks their query plans in both databases.

use super::Cursor;
use crate::store::Tx;
use crate::store::entities::events;
use crate::store::requests::search::likely;
use crate::{Error, OrInternal};
use governance::Timestamp;
use governance::event::EventKind;
use governance::ids::{BreakGlassSessionId, MemberId, OrganizationId, RequestId};
use governance::organization::resources::Target;
use sea_orm::sea_query::{Asterisk, Expr, ExprTrait, Order, Query, SelectStatement, UnionType};
use sea_orm::{ColumnTrait, Condition, Iterable};

/// The maximum number of events that one page of a text search scans.
pub const MAX_SCANNED_EVENTS: u64 = 10_000;

/// The filters of an audit log search. Unset fields match all events.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EventCriteria {
    pub actor: Option<MemberId>,
    /// Matches events of any of these kinds.
    pub kinds: Vec<EventKind>,
    /// The project, environment and cluster that events must belong to.
    pub target: Target,
    /// The sequence numbers of further events that count as the target's, such as the new versions of its policies.
    pub target_events: Vec<i64>,
    pub request: Option<RequestId>,
    pub session: Option<BreakGlassSessionId>,
    /// The inclusive start of the time range.
    pub from: Option<Timestamp>,
    /// The exclusive end of the time range.
    pub until: Option<Timestamp>,
    /// Whether to match only highlighted events, such as those of break-glass sessions.
    pub prominent: bool,
    /// Text to find in an event's displayed words, subject or stored detail, ignoring case.
    pub text: Option<String>,
}

impl EventCriteria {
    /// Returns whether results are sorted by time instead of by sequence number.
    pub fn is_sorted_by_time(&self) -> bool {
        self.from.is_some() || self.until.is_some()
    }

    fn without_target(&self) -> Self {
        Self { target: Target::ORGANIZATION, target_events: Vec::new(), ..self.clone() }
    }

    /// Returns whether one index scan is enough. Otherwise, each event kind gets its own scan.
    fn is_single_scan(&self) -> bool {
        self.kinds.len() < 2 || self.is_selective()
    }

    /// Returns whether the other filters leave so few events that their kinds can be checked row by row.
    fn is_selective(&self) -> bool {
        let has_target = self.target != Target::ORGANIZATION;
        has_target
            || self.actor.is_some()
            || self.request.is_some()
            || self.session.is_some()
            || self.is_sorted_by_time()
    }
}

/// The bounds of one page of a scan.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ScanBounds {
    /// The exclusive start. The cursor must match the sort order of the criteria.
    pub after: Option<Cursor>,
    pub limit: u64,
}

/// A page of matching rows, with the cursor of the next page.
pub(super) struct EventRowPage {
    pub rows: Vec<events::Model>,
    pub next: Option<Cursor>,
}

pub(super) async fn find(
    tx: &Tx,
    organization: OrganizationId,
    criteria: &EventCriteria,
    after: Option<Cursor>,
    limit: u64,
) -> Result<EventRowPage, Error> {
    let query = select(organization, criteria, &ScanBounds { after, limit: limit + 1 });
    let mut rows = super::rows::read(tx, &query).await?;
    let page_size = usize::try_from(limit).or_internal()?;
    let has_more = rows.len() > page_size;
    rows.truncate(page_size);
    let cursor = |row: &events::Model| Cursor::for_event(criteria, row.at, row.sequence);
    let next = rows.last().filter(|_| has_more).map(cursor);
    Ok(EventRowPage { rows, next })
}

/// Builds the query for matching events with a sequence number above `after`, up to and including `through`, the oldest
/// first. The query checks every event in that range.
pub fn select_within(
    organization: OrganizationId,
    criteria: &EventCriteria,
    after: i64,
    through: i64,
) -> SelectStatement {
    let mut query = Query::select();
    query.columns(events::Column::iter()).from(events::Entity);
    query.cond_where(events::Column::OrganizationId.eq(organization.0));
    query.cond_where(events::Column::Sequence.gt(after)).cond_where(events::Column::Sequence.lte(through));
    let mut filter = conditions(criteria);
    let in_range =
        Vec::from_iter(criteria.target_events.iter().copied().filter(|one| (after + 1..=through).contains(one)));
    if !in_range.is_empty() {
        let further = conditions(&criteria.without_target()).add(events::Column::Sequence.is_in(in_range));
        filter = Condition::all().add(Condition::any().add(filter).add(further));
    }
    if !criteria.kinds.is_empty() {
        filter = filter.add(events::Column::Kind.is_in(criteria.kinds.iter().map(|kind| kind.key())));
    }
    if !filter.is_empty() {
        query.cond_where(likely(filter));
    }
    query.order_by(events::Column::Sequence, Order::Asc);
    query
}

/// The alias of a scan that is used as a subquery.
const SCAN_ALIAS: &str = "walk";

/// Builds the query for a page, the newest event first.
pub fn select(organization: OrganizationId, criteria: &EventCriteria, bounds: &ScanBounds) -> SelectStatement {
    if !criteria.target_events.is_empty() {
        return select_with_target_events(organization, criteria, bounds);
    }
    if criteria.is_single_scan() {
        return index_scan(organization, criteria, &criteria.kinds, bounds);
    }
    // Scan each kind on its own index. With several kinds in one scan, the database would sort all their events.
    let scans = criteria.kinds.iter().map(|kind| index_scan(organization, criteria, &[*kind], bounds));
    let mut query = Query::select();
    query.columns(events::Column::iter()).from_subquery(union_all(scans), SCAN_ALIAS);
    order_newest_first(&mut query, criteria).limit(bounds.limit);
    query
}

/// Adds a lookup of [`EventCriteria::target_events`] to the scan of the target's index. With `OR`, the database would
/// read the whole log.
fn select_with_target_events(
    organization: OrganizationId,
    criteria: &EventCriteria,
    bounds: &ScanBounds,
) -> SelectStatement {
    let own = index_scan(organization, criteria, &criteria.kinds, bounds);
    let mut listed = Query::select();
    listed.columns(events::Column::iter()).from(events::Entity);
    listed.cond_where(events::Column::OrganizationId.eq(organization.0));
    listed.cond_where(events::Column::Sequence.is_in(criteria.target_events.iter().copied()));
    // The other filters only check the listed events, so they must not choose the index.
    let others = page_conditions(&criteria.without_target(), &criteria.kinds, bounds);
    if !others.is_empty() {
        listed.cond_where(likely(others));
    }
    let mut query = Query::select();
    query.distinct().columns(events::Column::iter()).from_subquery(union_all([own, listed].into_iter()), SCAN_ALIAS);
    order_newest_first(&mut query, criteria).limit(bounds.limit);
    query
}

/// Combines the results of several scans, in no particular order.
fn union_all(scans: impl Iterator<Item = SelectStatement>) -> SelectStatement {
    let mut subqueries = scans.map(|scan| Query::select().column(Asterisk).from_subquery(scan, SCAN_ALIAS).to_owned());
    let mut all = subqueries.next().unwrap_or_default();
    for subquery in subqueries {
        all.union(UnionType::All, subquery);
    }
    all
}

/// Builds one index scan for matching events of these kinds, or of all kinds if `kinds` is empty.
fn index_scan(
    organization: OrganizationId,
    criteria: &EventCriteria,
    kinds: &[EventKind],
    bounds: &ScanBounds,
) -> SelectStatement {
    let mut query = Query::select();
    query.columns(events::Column::iter()).from(events::Entity);
    query
        .cond_where(events::Column::OrganizationId.eq(organization.0))
        .cond_where(page_conditions(criteria, kinds, bounds));
    order_newest_first(&mut query, criteria).limit(bounds.limit);
    query
}

/// Adds the kinds and the start of the page to [`conditions`].
fn page_conditions(criteria: &EventCriteria, kinds: &[EventKind], bounds: &ScanBounds) -> Condition {
    let of_kinds = match kinds {
        [] => None,
        [kind] => Some(events::Column::Kind.eq(kind.key())),
        several => Some(events::Column::Kind.is_in(several.iter().map(|kind| kind.key()))),
    };
    let position = || Expr::tuple([Expr::col(events::Column::At), Expr::col(events::Column::Sequence)]);
    let start = bounds.after.map(|cursor| match cursor {
        Cursor::Sequence(sequence) => events::Column::Sequence.lt(sequence),
        Cursor::Time(time, sequence) => position().lt(Expr::tuple([Expr::value(time), Expr::value(sequence)])),
    });
    conditions(criteria).add_option(of_kinds).add_option(start)
}

fn order_newest_first<'a>(query: &'a mut SelectStatement, criteria: &EventCriteria) -> &'a mut SelectStatement {
    if criteria.is_sorted_by_time() {
        query.order_by(events::Column::At, Order::Desc);
    }
    query.order_by(events::Column::Sequence, Order::Desc)
}

/// Builds the conditions for all criteria except the kinds and the text.
fn conditions(criteria: &EventCriteria) -> Condition {
    use events::Column as C;
    let EventCriteria {
        actor,
        target: place,
        request,
        session,
        from,
        until,
        prominent,
        text: _,
        kinds: _,
        target_events: _,
    } = criteria;
    let id_filters = [
        (C::ActorId, actor.map(|id| id.0)),
        (C::ProjectId, place.project.map(|id| id.0)),
        (C::EnvironmentId, place.environment.map(|id| id.0)),
        (C::ClusterId, place.cluster.map(|id| id.0)),
        (C::RequestId, request.map(|id| id.0)),
        (C::SessionId, session.map(|id| id.0)),
    ];
    let mut all = Condition::all();
    for (column, value) in id_filters {
        all = all.add_option(value.map(|value| column.eq(value)));
    }
    all = all.add_option(from.map(|from| C::At.gte(from))).add_option(until.map(|until| C::At.lt(until)));
    if *prominent {
        // Use the bare column, because SQLite compares this expression with the partial index's condition.
        all = all.add(Expr::col((events::Entity, C::Prominent)));
    }
    all
}
