//! Searches the audit log for the timeline.
//!
//! A search scans ordered indexes from the newest event backwards until the page is full, so the cost of a page doesn't
//! depend on the size of the log. A search with a time range scans by time, because clocks can disagree with the
//! sequence numbers. With several criteria, the scans use the index of one, and check each event against the others.
//!
//! An event belongs to a person or a target in three ways, and each has its own scan:
//!
//! - Its own columns name them.
//! - `related_events` lists it: a pipeline acted for that person, or its request affects that target among others.
//! - [`FurtherEvents`] lists it, such as the start of a break-glass session. This scan comes last, and covers only the
//!   stretch of the log that the page spans.
//!
//! Text isn't matched here, but in `text.rs`. `service/benches/audit.rs` measures searches, and
//! `service/tests/audit/plans.rs` checks their query plans in both databases.

use super::rows::EventRow;
use super::{Cursor, FurtherEvents};
use crate::store::Tx;
use crate::store::entities::events::{self, Column as C};
use crate::store::entities::related_events::{self as related, Column as R};
use crate::store::requests::search::{correlated_exists, likely};
use crate::{Error, OrInternal};
use governance::event::EventKind;
use governance::ids::{BreakGlassSessionId, MemberId, OrganizationId, RequestId};
use governance::{Place, Scope, Timestamp};
use sea_orm::sea_query::{Asterisk, Expr, ExprTrait, Order, Query, SelectStatement, UnionType};
use sea_orm::{ColumnTrait, Condition, Iterable};
use std::cmp::Reverse;
use std::collections::BTreeSet;
use uuid::Uuid;

/// The maximum number of events that one page of a text search scans.
pub const MAX_SCANNED_EVENTS: u64 = 10_000;

/// A name of more targets than this, such as `production`, is common enough for one scan of the whole log.
const MAX_SCANNED_TARGETS: usize = 50;

/// The alias of a scan that is used as a subquery.
const SCAN_ALIAS: &str = "walk";

/// The filters of an audit log search. Unset fields match all events.
#[derive(Clone, Debug, Default)]
pub struct EventCriteria {
    /// The member who acted, or for whom a pipeline did.
    pub actor: Option<MemberId>,
    /// Matches events of any of these kinds.
    pub kinds: Vec<EventKind>,
    /// An event must belong to a place of each group. A group's places have one scope, and the narrowest comes first.
    pub targets: Vec<BTreeSet<Place>>,
    /// Further events that count as the targets', such as the new versions of their policies.
    pub further: FurtherEvents,
    pub request: Option<RequestId>,
    pub session: Option<BreakGlassSessionId>,
    /// The inclusive start of the time range.
    pub from: Option<Timestamp>,
    /// The exclusive end of the time range.
    pub until: Option<Timestamp>,
    /// Whether to match only highlighted events, such as those of break-glass sessions.
    pub prominent: bool,
    /// Words to find in an event's displayed text, subject or stored detail.
    pub text: Option<String>,
}

/// Some people or targets, and the column in which an event names one of them.
struct Party {
    column: C,
    ids: Vec<Uuid>,
}

impl Party {
    fn for_places(places: &BTreeSet<Place>) -> Self {
        let column = match places.first().map(Place::scope) {
            Some(Scope::Environment) => C::EnvironmentId,
            Some(Scope::Cluster) => C::ClusterId,
            _ => C::ProjectId,
        };
        Self { column, ids: places.iter().filter_map(|place| place.id()).collect() }
    }

    /// Checks one event, without choosing an index.
    fn has_event(&self) -> Expr {
        let mut related = Query::select();
        related.from(related::Entity).and_where(R::RelatedId.is_in(self.ids.iter().copied()));
        related.and_where(is_same_event());
        likely(self.column.is_in(self.ids.iter().copied()).or(correlated_exists(related)))
    }
}

fn is_same_event() -> Expr {
    let has_sequence = R::Sequence.into_expr().equals((events::Entity, C::Sequence));
    has_sequence.and(R::OrganizationId.into_expr().equals((events::Entity, C::OrganizationId)))
}

/// Checks whether an event names one of these places, or is related to one.
pub(super) fn belongs_to(places: &BTreeSet<Place>) -> Expr {
    Party::for_places(places).has_event()
}

impl EventCriteria {
    /// Returns whether results are sorted by time instead of by sequence number.
    pub fn is_sorted_by_time(&self) -> bool {
        self.from.is_some() || self.until.is_some()
    }

    pub fn matches_all(&self) -> bool {
        let Self { actor, kinds, targets, further: _, request, session, from, until, prominent, text } = self;
        let has_subject = actor.is_some() || !targets.is_empty() || request.is_some() || session.is_some();
        let has_period = from.is_some() || until.is_some();
        !has_subject && !has_period && kinds.is_empty() && !prominent && text.is_none()
    }

    fn actor(&self) -> Option<Party> {
        self.actor.map(|id| Party { column: C::ActorId, ids: vec![id.0] })
    }

    fn parties(&self) -> Vec<Party> {
        self.targets.iter().map(Party::for_places).chain(self.actor()).collect()
    }

    /// Builds the conditions for all criteria except the parties, the kinds and the text.
    fn conditions(&self) -> Condition {
        // Use the bare column, because SQLite compares this expression with the partial index's condition.
        let is_prominent = self.prominent.then(|| Expr::col((events::Entity, C::Prominent)));
        Condition::all()
            .add_option(self.request.map(|id| C::RequestId.eq(id.0)))
            .add_option(self.session.map(|id| C::SessionId.eq(id.0)))
            .add_option(self.from.map(|from| C::At.gte(from)))
            .add_option(self.until.map(|until| C::At.lt(until)))
            .add_option(is_prominent)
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
pub(super) struct EventRowPage<Row> {
    pub rows: Vec<Row>,
    pub next: Option<Cursor>,
}

pub(super) async fn find<Row: EventRow>(
    tx: &Tx,
    organization: OrganizationId,
    criteria: &EventCriteria,
    after: Option<Cursor>,
    limit: u64,
) -> Result<EventRowPage<Row>, Error> {
    let bounds = ScanBounds { after, limit: limit + 1 };
    let page_size = usize::try_from(limit).or_internal()?;
    let newest_first = |row: &Row| Reverse((criteria.is_sorted_by_time().then_some(row.at()), row.sequence()));
    let mut rows = Row::read(tx, select(organization, criteria, &bounds)).await?;
    rows.sort_by_key(newest_first);

    // An event that is older than a full page can't be on it.
    let beyond_page = rows.get(page_size).filter(|_| !criteria.is_sorted_by_time());
    let oldest = beyond_page.map_or(0, Row::sequence);
    let before = if let Some(Cursor::Sequence(last)) = after { last } else { i64::MAX };
    let listed = criteria.further.within(oldest..=before.saturating_sub(1));
    if !listed.is_empty() {
        rows.extend(Row::read(tx, select_listed(organization, criteria, &bounds, &listed)).await?);
        rows.sort_by_key(newest_first);
        rows.dedup_by_key(|row| row.sequence());
    }

    let has_more = rows.len() > page_size;
    rows.truncate(page_size);
    let cursor = |row: &Row| Cursor::for_event(criteria, row.at(), row.sequence());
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
    let mut filter = criteria.conditions().add_option(has_kind(&criteria.kinds));
    filter = filter.add_option(criteria.actor().as_ref().map(Party::has_event));
    if !criteria.targets.is_empty() {
        let own = criteria.targets.iter().map(belongs_to).fold(Condition::all(), Condition::add);
        let listed = criteria.further.within(after + 1..=through);
        filter = filter.add(Condition::any().add(own).add(has_sequence(listed.into_iter())));
    }

    let mut query = select_events(organization);
    query.cond_where(C::Sequence.gt(after)).cond_where(C::Sequence.lte(through)).cond_where(without_index(filter));
    query.order_by(C::Sequence, Order::Asc).take()
}

/// Builds the query for a page without its further events, the newest event first.
pub fn select(organization: OrganizationId, criteria: &EventCriteria, bounds: &ScanBounds) -> SelectStatement {
    let mut scans = scans(organization, criteria, bounds);
    if scans.len() == 1 {
        return scans.swap_remove(0);
    }

    let mut scans =
        scans.into_iter().map(|scan| Query::select().column(Asterisk).from_subquery(scan, SCAN_ALIAS).take());
    let mut all = scans.next().unwrap_or_default();
    all.unions(scans.map(|scan| (UnionType::All, scan)));
    let mut query = Query::select();
    query.distinct().columns(C::iter()).from_subquery(all, SCAN_ALIAS);
    if criteria.is_sorted_by_time() {
        query.order_by(C::At, Order::Desc);
    }
    query.order_by(C::Sequence, Order::Desc).limit(bounds.limit).take()
}

/// Builds the scans that together find a page. With `OR` in one scan, the database would read or sort the whole log.
pub fn scans(organization: OrganizationId, criteria: &EventCriteria, bounds: &ScanBounds) -> Vec<SelectStatement> {
    let page = PageScan { organization, criteria, bounds };
    let parties = criteria.parties();
    let checks = |parties: &[Party]| parties.iter().map(Party::has_event).fold(criteria.conditions(), Condition::add);
    let of_kinds = has_kind(&criteria.kinds);
    let is_narrow = criteria.request.is_some() || criteria.session.is_some();

    let mut scans = Vec::new();
    match parties.split_first() {
        Some((first, others)) if !is_narrow && (1..=MAX_SCANNED_TARGETS).contains(&first.ids.len()) => {
            let checks = checks(others).add_option(of_kinds.clone());
            for id in &first.ids {
                scans.push(page.events(checks.clone().add(first.column.eq(*id))));
                scans.push(page.related_events(*id, checks.clone()));
            }
        }
        None if criteria.kinds.len() > 1 && !is_narrow && !criteria.is_sorted_by_time() => {
            scans.extend(criteria.kinds.iter().map(|kind| page.events(checks(&[]).add_option(has_kind(&[*kind])))));
        }
        _ => scans.push(page.events(checks(&parties).add_option(of_kinds.clone()))),
    }
    scans
}

/// Builds the query for a page of the `listed` events. They belong to the targets, so it checks only the other criteria.
pub fn select_listed(
    organization: OrganizationId,
    criteria: &EventCriteria,
    bounds: &ScanBounds,
    listed: &BTreeSet<i64>,
) -> SelectStatement {
    let of_actor = criteria.actor().as_ref().map(Party::has_event);
    let checks = criteria.conditions().add_option(of_actor).add_option(has_kind(&criteria.kinds));
    // Without further checks, the newest fill the page.
    let count = if checks.is_empty() { bounds.limit as usize } else { listed.len() };
    let newest = listed.iter().rev().take(count).copied();
    PageScan { organization, criteria, bounds }.events(without_index(checks).add(has_sequence(newest)))
}

/// Builds the scans of one page.
struct PageScan<'a> {
    organization: OrganizationId,
    criteria: &'a EventCriteria,
    bounds: &'a ScanBounds,
}

impl PageScan<'_> {
    fn events(&self, condition: Condition) -> SelectStatement {
        let mut query = select_events(self.organization);
        query.cond_where(condition);
        self.limit_to_page(query, C::At.into_expr(), C::Sequence.into_expr())
    }

    fn related_events(&self, id: Uuid, checks: Condition) -> SelectStatement {
        let mut query = select_events(self.organization);
        query.inner_join(related::Entity, is_same_event());
        query.cond_where(R::RelatedId.eq(id)).cond_where(without_index(checks));
        query.and_where_option(self.criteria.from.map(|from| R::At.gte(from)));
        query.and_where_option(self.criteria.until.map(|until| R::At.lt(until)));
        self.limit_to_page(query, R::At.into_expr(), R::Sequence.into_expr())
    }

    fn limit_to_page(&self, mut query: SelectStatement, at: Expr, sequence: Expr) -> SelectStatement {
        query.and_where_option(self.bounds.after.map(|cursor| match cursor {
            Cursor::Sequence(last) => sequence.clone().lt(last),
            Cursor::Time(time, last) => {
                Expr::tuple([at.clone(), sequence.clone()]).lt(Expr::tuple([Expr::value(time), Expr::value(last)]))
            }
        }));
        if self.criteria.is_sorted_by_time() {
            query.order_by_expr(at, Order::Desc);
        }
        query.order_by_expr(sequence, Order::Desc).limit(self.bounds.limit).take()
    }
}

fn select_events(organization: OrganizationId) -> SelectStatement {
    let mut query = Query::select();
    query.columns(C::iter().map(|column| (events::Entity, column))).from(events::Entity);
    query.cond_where(C::OrganizationId.eq(organization.0)).take()
}

/// Keeps conditions from choosing the index.
fn without_index(conditions: Condition) -> Condition {
    Condition::all().add_option((!conditions.is_empty()).then(|| likely(conditions)))
}

fn has_kind(kinds: &[EventKind]) -> Option<Expr> {
    match kinds {
        [] => None,
        [kind] => Some(C::Kind.eq(kind.key())),
        several => Some(C::Kind.is_in(several.iter().map(|kind| kind.key()))),
    }
}

/// The numbers are part of the statement, because databases limit its parameters.
pub(super) fn has_sequence(numbers: impl Iterator<Item = i64>) -> Expr {
    C::Sequence.into_expr().is_in(numbers.map(|number| Expr::Constant(number.into())))
}
