//! Finding requests for lists.
//!
//! Every list is read along an index that stands in its order, from where the last page ended, until
//! the page is full. What is pending is read along the pending ones, which are few however long the
//! history; what was decided along all, which mostly were; what belongs to one requester, type, place
//! or policy along its own. Everything else that a list asks of a request is one probe of an index for
//! each request that is walked over. What waits for one member is named by memory instead, where that
//! knows all that is asked ([`super::unfinished`]). So are the few requests that have a rare text ([`super::texts`]).

mod conditions;
pub mod found_by;
mod order;
mod text;

pub(super) use conditions::{common, containing, patterns, probe, reviewed};
pub use order::{Cursor, Order, risk_rank};
pub use text::Text;

use super::Tx;
use super::cache::open_requests::{Approvable, Unfinished, look};
use super::cache::search_index::{self, Candidates};
use super::entities::{request_places, request_policies, requests};
use super::requests::{due, numbered, of_rows};
use crate::Error;
use conditions::conditions;
use governance::ids::{MemberId, OrganizationId, TemplateId};
use governance::insights::OpenedBetween;
use governance::request::{Request, StateName};
use governance::{ActionType, Timestamp};
use sea_orm::sea_query::{Expr, ExprTrait, IntoColumnRef, Order as Direction, Query, SelectStatement};
use sea_orm::{ColumnTrait, ConnectionTrait, EntityTrait, FromQueryResult, Iterable, QueryFilter, Select};
use std::borrow::Cow;
use std::collections::BTreeMap;
use uuid::Uuid;

/// What to look for; absent parts do not restrict.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Criteria {
    pub states: States,
    pub kind: Option<ActionType>,
    pub requester: Option<MemberId>,
    /// The one with this number.
    pub number: Option<u64>,
    /// The highest number to include. [`select_few`] ignores it.
    pub through: Option<i64>,
    /// At each of these places: at any of the resources that stand for it. A place without resources
    /// finds nothing.
    pub places: Vec<Vec<Uuid>>,
    pub policy: Option<TemplateId>,
    /// Pending, and opened before this.
    pub stale_before: Option<Timestamp>,
    /// Only for pending requests, which are few.
    pub opened: OpenedBetween,
    pub text: Option<Text>,
    /// Only what one member can approve, or only what that member cannot.
    pub can_approve: Option<(bool, Approvable)>,
    /// Only these, or only others: the ids of the requests that need one member's approval, in order. Memory knows them, so
    /// no statement asks for it.
    pub needs: Option<(bool, Vec<Uuid>)>,
    /// None of these few, for which no statement asks either.
    pub except: Vec<Uuid>,
}

impl Criteria {
    /// Whether a request fits as far as no statement asks for it.
    fn fits(&self, row: &requests::Model) -> bool {
        self.has(row.id) && self.text.as_ref().is_none_or(|text| text.finds(row))
    }

    /// The part of [`Self::fits`] that needs only the request's id.
    fn has(&self, id: Uuid) -> bool {
        let needs = |(wanted, needing): &(bool, Vec<Uuid>)| needing.binary_search(&id).is_ok() == *wanted;
        self.needs.as_ref().is_none_or(needs) && !self.except.contains(&id)
    }
}

/// The states to look for.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum States {
    #[default]
    All,
    /// Not decided yet.
    Pending,
    /// Everything else.
    Decided,
    /// This one.
    Only(StateName),
    /// Stored as expired. Leaves out requests whose deadline has come, until a worker records that.
    RecordedExpired,
}

/// Requests in an order, from behind a place in it.
pub async fn find(
    tx: &Tx,
    organization: OrganizationId,
    criteria: &Criteria,
    page: &Part,
    now: Timestamp,
) -> Result<Vec<Request>, Error> {
    let rows = if let Some(rows) = of_memory(tx, organization, criteria, page, now).await? {
        rows
    } else if let Some(rows) = of_rare_text(tx, organization, criteria, page, now).await? {
        rows
    } else {
        of_database(tx, organization, criteria, *page, now).await?
    };
    of_rows(tx, rows, now).await
}

/// Those of a few requests that fit, in an order.
pub async fn find_few(
    tx: &Tx,
    organization: OrganizationId,
    criteria: &Criteria,
    ids: &[Uuid],
    order: Order,
    now: Timestamp,
) -> Result<Vec<Request>, Error> {
    let mut rows = select_few(organization, criteria, ids, now).all(&**tx).await?;
    rows.retain(|row| criteria.fits(row));
    rows.sort_by_key(|row| place(row, order).rank());
    of_rows(tx, rows, now).await
}

/// The statement of [`find_few`]. It looks them up by their ids: everything else is written so that no database goes through
/// all that is pending for it.
pub fn select_few(
    organization: OrganizationId,
    criteria: &Criteria,
    ids: &[Uuid],
    now: Timestamp,
) -> Select<requests::Entity> {
    let fits = conditions(organization, criteria, Along::Requests, now);
    requests::Entity::find().filter(requests::Column::Id.is_in(ids.iter().copied())).filter(common(fits))
}

/// Where a request stands in an order.
fn place(row: &requests::Model, order: Order) -> Cursor {
    match order {
        Order::Newest => Cursor::Newest(row.number),
        Order::Oldest => Cursor::Oldest(row.number),
        Order::Risk => Cursor::Risk(row.risk_rank, row.number),
    }
}

/// How many rows one statement reads at most where many fall away.
const ROWS_MOST: u64 = 1_000;

/// Reads on until the page is full: what the database doesn't know can take rows away. Each statement reads twice as many as
/// the one before, so thousands that fall away in a row take few of them.
async fn of_database(
    tx: &Tx,
    organization: OrganizationId,
    criteria: &Criteria,
    mut page: Part,
    now: Timestamp,
) -> Result<Vec<requests::Model>, Error> {
    let wanted = usize::try_from(page.limit).unwrap_or(usize::MAX);
    let criteria = &*narrowed(tx, criteria, now).await?;
    let mut found: Vec<requests::Model> = Vec::new();
    loop {
        let query = tx.get_database_backend().build(&select(organization, criteria, &page, now));
        let rows = requests::Model::find_by_statement(query).all(&**tx).await?;
        let is_last = (rows.len() as u64) < page.limit;
        page.after = rows.last().map(|row| place(row, page.order));
        found.extend(rows.into_iter().filter(|row| criteria.fits(row)));
        if is_last || found.len() >= wanted {
            found.truncate(wanted);
            return Ok(found);
        }
        page.limit = Ord::min(page.limit * 2, ROWS_MOST);
    }
}

/// No index has both the requests that are recorded as expired and those that are due, so a database walks the whole history for
/// them. But nearly always none is due.
pub async fn narrowed<'a>(tx: &Tx, criteria: &'a Criteria, now: Timestamp) -> Result<Cow<'a, Criteria>, Error> {
    if criteria.states == States::Only(StateName::Expired) && due(tx, now, 1).await?.is_empty() {
        return Ok(Cow::Owned(Criteria { states: States::RecordedExpired, ..criteria.clone() }));
    }
    Ok(Cow::Borrowed(criteria))
}

/// What waits for a member, where nothing is asked of it that memory does not know: the database would walk over all
/// that waits for others.
async fn of_memory(
    tx: &Tx,
    organization: OrganizationId,
    criteria: &Criteria,
    page: &Part,
    now: Timestamp,
) -> Result<Option<Vec<requests::Model>>, Error> {
    let Criteria {
        states,
        kind,
        requester,
        number,
        through,
        places,
        policy,
        stale_before,
        opened,
        text,
        can_approve,
        needs,
        except: _,
    } = criteria;
    let is_known = needs.is_some() || matches!(can_approve, Some((true, _)));
    if *states != States::Pending
        || !is_known
        || !places.is_empty()
        || policy.is_some()
        || text.is_some()
        || number.is_some()
        || through.is_some()
    {
        return Ok(None);
    }
    let fits = |request: &Unfinished| {
        request.is(StateName::Pending, now)
            && can_approve.as_ref().is_none_or(|(wanted, approvable)| approvable.has(request, now) == *wanted)
            && criteria.has(request.id)
            && kind.is_none_or(|kind| kind.word() == request.kind)
            && requester.is_none_or(|requester| requester == request.requester)
            && stale_before.is_none_or(|before| request.opened_at < before)
            && opened.contains(request.opened_at)
    };
    let ids = look(tx, organization, |all| all.part(page, fits)).await?;
    let query = requests::Entity::find().filter(requests::Column::Id.is_in(ids.iter().copied()));
    let mut rows: BTreeMap<Uuid, _> = query.all(&**tx).await?.into_iter().map(|row| (row.id, row)).collect();
    // Memory can know of requests that the transaction does not see yet. Without them the page would seem to be the last.
    Ok(ids.iter().map(|id| rows.remove(id)).collect())
}

/// A text is rare if at most so many requests can have it.
const RARE: usize = 200;

/// What a rare text finds. The database would read every request, because the page never gets full.
async fn of_rare_text(
    tx: &Tx,
    organization: OrganizationId,
    criteria: &Criteria,
    page: &Part,
    now: Timestamp,
) -> Result<Option<Vec<requests::Model>>, Error> {
    let Some(text) = &criteria.text else { return Ok(None) };
    let words = text.words_in_texts();
    if words.is_empty() {
        return Ok(None);
    }
    // The database is quick where it has only a few requests to look through.
    if criteria.requester.is_some()
        || criteria.number.is_some()
        || (criteria.states == States::Pending && look(tx, organization, |all| all.iter().nth(RARE).is_none()).await?)
    {
        return Ok(None);
    }
    let Some(Candidates { mut ids, unknown_through }) =
        search_index::candidates(tx, organization, &words, RARE).await?
    else {
        return Ok(None);
    };
    if let Some(number) = text.number {
        ids.extend(numbered(tx, organization, number).await?.map(|id| id.0));
    }
    let rank = |row: &requests::Model| place(row, page.order).rank();
    let mut rows =
        if ids.is_empty() { Vec::new() } else { select_few(organization, criteria, &ids, now).all(&**tx).await? };
    rows.retain(|row| {
        row.number > unknown_through && criteria.fits(row) && page.after.is_none_or(|after| rank(row) > after.rank())
    });
    if unknown_through > 0 {
        let older = Criteria { through: Some(unknown_through), ..criteria.clone() };
        rows.extend(of_database(tx, organization, &older, *page, now).await?);
    }
    rows.sort_by_key(rank);
    rows.truncate(usize::try_from(page.limit).unwrap_or(usize::MAX));
    Ok(Some(rows))
}

/// Which part of a list is wanted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Part {
    pub order: Order,
    /// Of this order.
    pub after: Option<Cursor>,
    pub limit: u64,
}

/// The statement of [`find`].
pub fn select(organization: OrganizationId, criteria: &Criteria, page: &Part, now: Timestamp) -> SelectStatement {
    let mut query = Query::select();
    query.columns(requests::Column::iter().map(|column| (requests::Entity, column)));
    let along = Along::best(criteria, page.order);
    let number = along.from(&mut query).into_column_ref();
    let number = || Expr::col(number.clone());
    query.cond_where(conditions(organization, criteria, along, now)).limit(page.limit);
    query.and_where_option(criteria.through.map(|through| number().lte(through)));
    let rank = || Expr::col((requests::Entity, requests::Column::RiskRank));
    match page.after {
        Some(Cursor::Newest(last)) => query.and_where(number().lt(last)),
        Some(Cursor::Oldest(last)) => query.and_where(number().gt(last)),
        Some(Cursor::Risk(risk, last)) => {
            let behind = Expr::tuple([Expr::value(risk), Expr::value(last)]);
            query.and_where(Expr::tuple([rank(), number()]).gt(behind))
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

/// What is walked along in the order of numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Along {
    /// The requests themselves, by what of them the planner finds best.
    Requests,
    /// Those at one place, the first of the criteria.
    Place(Uuid),
    /// Those that a policy matched.
    Policy(TemplateId),
}

impl Along {
    fn best(criteria: &Criteria, order: Order) -> Self {
        let few = criteria.states == States::Pending || criteria.requester.is_some() || criteria.number.is_some();
        match (&*criteria.places, criteria.policy) {
            _ if few || order == Order::Risk => Self::Requests,
            ([place, ..], _) if place.len() == 1 => Self::Place(place[0]),
            (_, Some(policy)) => Self::Policy(policy),
            _ => Self::Requests,
        }
    }

    /// Sets what is read, and gives the column of the number. The cross join makes SQLite keep to the
    /// order in which the tables are named.
    fn from(self, query: &mut SelectStatement) -> sea_orm::sea_query::ColumnRef {
        let id = || Expr::col((requests::Entity, requests::Column::Id));
        match self {
            Self::Requests => {
                query.from(requests::Entity);
                (requests::Entity, requests::Column::Number).into_column_ref()
            }
            Self::Place(place) => {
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
