//! Searches the audit log for the timeline.
//!
//! A search scans an ordered index from the newest event backwards until the page is full. Each criterion has its own
//! index, so the cost of a page doesn't depend on the size of the log. A search with a time range scans by time,
//! because clocks can disagree with the sequence numbers. With several criteria, the scan uses the index of one, and
//! checks each event against the others.
//!
//! Text has no index. A page checks at most [`MAX_SCANNED_EVENTS`] events that match the other criteria, and then ends
//! even if it isn't full. The next page continues from there.
//!
//! Each event stores its project, environment and cluster, so no filter needs a join. `service/benches/audit.rs`
//! measures searches, and `service/tests/audit_plans.rs` checks their query plans in both databases.

use super::Cursor;
use crate::store::Tx;
use crate::store::entities::events;
use crate::store::search::{common, patterns};
use crate::{Error, OrInternal};
use governance::Timestamp;
use governance::event::EventKind;
use governance::ids::{BreakGlassSessionId, MemberId, OrganizationId, RequestId};
use governance::resources::Target;
use sea_orm::sea_query::{Asterisk, Expr, ExprTrait, Func, LikeExpr, Order, Query, SelectStatement, UnionType};
use sea_orm::{ColumnTrait, Condition, ConnectionTrait, Iterable};

/// The maximum number of events that one page of a text search scans.
pub const LOOKED_AT: u64 = 10_000;

/// The filters of an audit log search. Unset fields match all events.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Criteria {
    pub actor: Option<MemberId>,
    /// Matches events of any of these kinds.
    pub kinds: Vec<EventKind>,
    /// The project, environment and cluster that events must belong to.
    pub place: Target,
    pub request: Option<RequestId>,
    pub session: Option<BreakGlassSessionId>,
    /// The inclusive start of the time range.
    pub from: Option<Timestamp>,
    /// The exclusive end of the time range.
    pub until: Option<Timestamp>,
    pub prominent: bool,
    /// Text to find in an event's subject or stored detail, ignoring case.
    pub text: Option<String>,
}

impl Criteria {
    /// Returns whether results are sorted by time instead of by sequence number.
    pub fn by_time(&self) -> bool {
        self.from.is_some() || self.until.is_some()
    }

    /// Returns whether one index scan is enough. Otherwise, each kind gets its own scan.
    fn one_walk(&self) -> bool {
        self.kinds.len() < 2 || self.narrow()
    }

    /// Returns whether the other filters leave so few events that their kinds can be checked row by row.
    fn narrow(&self) -> bool {
        let one_place = self.place != Target::ORGANIZATION;
        one_place || self.actor.is_some() || self.request.is_some() || self.session.is_some() || self.by_time()
    }
}

/// The bounds of one page of a scan.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Part {
    /// The exclusive start. The cursor must match the sort order of the criteria.
    pub after: Option<Cursor>,
    /// The inclusive end.
    pub end: Option<Cursor>,
    pub limit: u64,
}

/// A page of matching rows, with the cursor of the next page.
pub(super) struct Found {
    pub rows: Vec<events::Model>,
    pub next: Option<Cursor>,
}

pub(super) async fn find(
    tx: &Tx,
    organization: OrganizationId,
    criteria: &Criteria,
    after: Option<Cursor>,
    limit: u64,
) -> Result<Found, Error> {
    let end = match &criteria.text {
        Some(_) => last_looked_at(tx, organization, criteria, after).await?,
        None => None,
    };
    let query = select(organization, criteria, &Part { after, end, limit: limit + 1 });
    let mut rows = super::rows::read(tx, &query).await?;
    let wanted = usize::try_from(limit).or_internal()?;
    let more = rows.len() > wanted;
    rows.truncate(wanted);
    let cursor = |row: &events::Model| Cursor::of(criteria, row.at, row.sequence);
    let next = if more { rows.last().map(cursor) } else { end };
    Ok(Found { rows, next })
}

/// Returns the position at which a page of a text search must stop, or `None` if the log ends earlier.
async fn last_looked_at(
    tx: &Tx,
    organization: OrganizationId,
    criteria: &Criteria,
    after: Option<Cursor>,
) -> Result<Option<Cursor>, Error> {
    let query = select_last_looked_at(organization, criteria, after);
    let row = tx.query_one_raw(tx.get_database_backend().build(&query)).await?;
    let Some(row) = row else { return Ok(None) };
    Ok(Some(Cursor::of(criteria, row.try_get_by_index(0)?, row.try_get_by_index(1)?)))
}

/// Builds the query for the last event that a page of a text search scans. It finds no row if the log ends earlier.
pub fn select_last_looked_at(
    organization: OrganizationId,
    criteria: &Criteria,
    after: Option<Cursor>,
) -> SelectStatement {
    const COLUMNS: [events::Column; 2] = [events::Column::At, events::Column::Sequence];
    let all = Criteria { text: None, ..criteria.clone() };
    let mut last = Query::select();
    last.columns(COLUMNS);
    if all.one_walk() {
        let part = Part { after, end: None, limit: LOOKED_AT };
        last.from_subquery(walk(organization, &all, &all.kinds, &part, &COLUMNS), WALK);
        return in_order(&mut last, criteria).offset(LOOKED_AT - 1).limit(1).to_owned();
    }
    // Split the scan limit evenly among the kinds. The page ends where the first kind has used up its share.
    let share = LOOKED_AT / all.kinds.len() as u64;
    let of = |kind: &EventKind| {
        let part = Part { after, end: None, limit: 1 };
        walk(organization, &all, &[*kind], &part, &COLUMNS).offset(share - 1).to_owned()
    };
    last.from_subquery(united(all.kinds.iter().map(of)), WALK);
    in_order(&mut last, criteria).limit(1).to_owned()
}

/// Builds the query for a page, the newest event first.
pub fn select(organization: OrganizationId, criteria: &Criteria, part: &Part) -> SelectStatement {
    statement(organization, criteria, part, &events::Column::iter().collect::<Vec<_>>())
}

/// Builds the query for matching events with a sequence number above `after`, up to and including `through`, the oldest
/// first. The query checks every event in that range.
pub fn select_within(organization: OrganizationId, criteria: &Criteria, after: i64, through: i64) -> SelectStatement {
    let mut query = Query::select();
    query.columns(events::Column::iter()).from(events::Entity);
    query.cond_where(events::Column::OrganizationId.eq(organization.0));
    query.cond_where(events::Column::Sequence.gt(after)).cond_where(events::Column::Sequence.lte(through));
    let mut wanted = conditions(criteria);
    if !criteria.kinds.is_empty() {
        wanted = wanted.add(events::Column::Kind.is_in(criteria.kinds.iter().map(|kind| kind.key())));
    }
    if !wanted.is_empty() {
        query.cond_where(common(wanted));
    }
    query.order_by(events::Column::Sequence, Order::Asc);
    query
}

/// The alias of a scan that is used as a subquery.
const WALK: &str = "walk";

fn statement(
    organization: OrganizationId,
    criteria: &Criteria,
    part: &Part,
    columns: &[events::Column],
) -> SelectStatement {
    if criteria.one_walk() {
        return walk(organization, criteria, &criteria.kinds, part, columns);
    }
    // Scan each kind on its own index. With several kinds in one scan, the database would sort all their events.
    let each = criteria.kinds.iter().map(|kind| walk(organization, criteria, &[*kind], part, columns));
    let mut query = Query::select();
    query.columns(columns.iter().copied()).from_subquery(united(each), WALK);
    in_order(&mut query, criteria).limit(part.limit);
    query
}

/// Combines the results of several scans, in no particular order.
fn united(walks: impl Iterator<Item = SelectStatement>) -> SelectStatement {
    let mut each = walks.map(|walk| Query::select().column(Asterisk).from_subquery(walk, WALK).to_owned());
    let mut all = each.next().unwrap_or_default();
    for one in each {
        all.union(UnionType::All, one);
    }
    all
}

/// Builds one index scan for matching events of these kinds, or of all kinds if `kinds` is empty.
fn walk(
    organization: OrganizationId,
    criteria: &Criteria,
    kinds: &[EventKind],
    part: &Part,
    columns: &[events::Column],
) -> SelectStatement {
    let mut query = Query::select();
    query.columns(columns.iter().copied()).from(events::Entity);
    query.cond_where(events::Column::OrganizationId.eq(organization.0)).cond_where(conditions(criteria));
    match kinds {
        [] => {}
        [kind] => {
            query.cond_where(events::Column::Kind.eq(kind.key()));
        }
        several => {
            query.cond_where(events::Column::Kind.is_in(several.iter().map(|kind| kind.key())));
        }
    }
    let place = || Expr::tuple([Expr::col(events::Column::At), Expr::col(events::Column::Sequence)]);
    let at = |at: Timestamp, sequence: i64| Expr::tuple([Expr::value(at), Expr::value(sequence)]);
    match part.after {
        Some(Cursor::Log(sequence)) => {
            query.cond_where(events::Column::Sequence.lt(sequence));
        }
        Some(Cursor::Time(time, sequence)) => {
            query.and_where(place().lt(at(time, sequence)));
        }
        None => {}
    }
    match part.end {
        Some(Cursor::Log(sequence)) => {
            query.cond_where(events::Column::Sequence.gte(sequence));
        }
        Some(Cursor::Time(time, sequence)) => {
            query.and_where(place().gte(at(time, sequence)));
        }
        None => {}
    }
    in_order(&mut query, criteria).limit(part.limit);
    query
}

fn in_order<'a>(query: &'a mut SelectStatement, criteria: &Criteria) -> &'a mut SelectStatement {
    if criteria.by_time() {
        query.order_by(events::Column::At, Order::Desc);
    }
    query.order_by(events::Column::Sequence, Order::Desc)
}

/// Builds the conditions for all criteria except the kinds.
fn conditions(criteria: &Criteria) -> Condition {
    use events::Column as C;
    let Criteria { actor, place, request, session, from, until, prominent, text, kinds: _ } = criteria;
    let is = [
        (C::ActorId, actor.map(|id| id.0)),
        (C::ProjectId, place.project.map(|id| id.0)),
        (C::EnvironmentId, place.environment.map(|id| id.0)),
        (C::ClusterId, place.cluster.map(|id| id.0)),
        (C::RequestId, request.map(|id| id.0)),
        (C::SessionId, session.map(|id| id.0)),
    ];
    let mut all = Condition::all();
    for (column, value) in is {
        all = all.add_option(value.map(|value| column.eq(value)));
    }
    all = all.add_option(from.map(|from| C::At.gte(from))).add_option(until.map(|until| C::At.lt(until)));
    if *prominent {
        // Use the bare column, because SQLite compares this expression with the partial index's condition.
        all = all.add(Expr::col((events::Entity, C::Prominent)));
    }
    all.add_option(text.as_deref().map(|text| common(holds(text))))
}

/// Matches events whose subject or detail contains `text`.
fn holds(text: &str) -> Condition {
    // The detail is stored as JSON, which escapes some characters.
    let escaped = serde_json::Value::from(text).to_string();
    let escaped = escaped.trim_start_matches('"').strip_suffix('"').unwrap_or_default();
    let (subject, happening) = (events::Column::Subject, events::Column::Happening);
    let mut any = Condition::any();
    for (column, part) in [(subject, text), (happening, escaped)] {
        for (pattern, lowered) in patterns(part) {
            let column = Expr::col((events::Entity, column));
            let column = if lowered { Expr::expr(Func::lower(column)) } else { column };
            any = any.add(column.like(LikeExpr::new(pattern).escape('\\')));
        }
    }
    any
}
