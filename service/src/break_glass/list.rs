//! Lists, searches and counts break-glass sessions.

use super::filter::Search;
use super::{Filter, SessionFilter, views};
use crate::page::Seek;
use crate::store::break_glass::{self, Position, StoredSession};
use crate::store::{Tx, facts};
use crate::{Caller, Error, OrInternal, System};
use chrono::DateTime;
use governance::Facts;
use governance::wire::Page;
use governance::wire::break_glass::SessionView;
use governance::wire::directory::TokenScope;

/// Limit on the sessions scanned for one page, if the database can't evaluate the whole filter.
const LOOKED_AT: u64 = 2_000;
const AT_ONCE: u64 = 200;

/// Lists the sessions with a given status, newest first, or oldest first for those awaiting review. Every member can
/// see them.
#[tracing::instrument(skip_all)]
pub async fn list(
    system: &System,
    caller: &Caller,
    sessions: SessionFilter,
    seek: &Seek,
) -> Result<Page<SessionView>, Error> {
    find(system, caller, &Filter { sessions, ..Filter::default() }, seek).await
}

/// Lists the sessions that match `filter`, in the same order as [`list`]. Every member can see them.
///
/// The cost of a page doesn't depend on the number of sessions. A resource or text filter scans a limited number of
/// sessions, so a page can be short or empty and still have a next page.
#[tracing::instrument(skip_all)]
pub async fn find(system: &System, caller: &Caller, filter: &Filter, seek: &Seek) -> Result<Page<SessionView>, Error> {
    caller.scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    found(&tx, system, caller, &facts, filter, seek).await
}

/// Loads a page of matching sessions in an existing transaction.
pub(super) async fn found(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    facts: &Facts,
    filter: &Filter,
    seek: &Seek,
) -> Result<Page<SessionView>, Error> {
    match filter.search(caller, facts, system.now()) {
        Some(search) => page(tx, system, caller, facts, &search, seek).await,
        None => Ok(Page { items: Vec::new(), next: None }),
    }
}

/// Counts the sessions with a given status. Every member can see the count.
#[tracing::instrument(skip_all)]
pub async fn count(system: &System, caller: &Caller, sessions: SessionFilter) -> Result<u64, Error> {
    caller.scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    break_glass::count(&tx, caller.organization, sessions.which(&facts, system.now())).await
}

async fn page(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    facts: &Facts,
    search: &Search,
    seek: &Seek,
) -> Result<Page<SessionView>, Error> {
    let after = seek.place::<Cursor>()?.map(|cursor| cursor.0);
    let (kept, next) = if search.looks() {
        look(tx, caller, facts, search, after, seek).await?
    } else {
        let mut kept = break_glass::find(tx, caller.organization, &search.criteria, after, seek.limit() + 1).await?;
        let next = seek.cut(&mut kept, cursor);
        (kept, next)
    };
    Ok(Page { items: views(tx, system, caller, &kept, facts).await?, next })
}

/// Checks sessions one by one, until the page is full or the scan limit is reached.
async fn look(
    tx: &Tx,
    caller: &Caller,
    facts: &Facts,
    search: &Search,
    mut after: Option<Position>,
    seek: &Seek,
) -> Result<(Vec<StoredSession>, Option<String>), Error> {
    let organization = caller.organization;
    let mut found = Vec::new();
    for _ in 0..LOOKED_AT / AT_ONCE {
        let sessions = break_glass::find(tx, organization, &search.criteria, after, AT_ONCE).await?;
        let skipped = match search.text {
            Some(_) => break_glass::skipped(tx, organization, sessions.iter().map(|kept| kept.session.id)).await?,
            None => Default::default(),
        };
        let all = u64::try_from(sessions.len()).or_internal()? < AT_ONCE;
        after = sessions.last().map(position).or(after);
        found.extend(
            sessions.into_iter().filter(|kept| search.fits(&kept.session, skipped.get(&kept.session.id), facts)),
        );
        let next = seek.cut(&mut found, cursor);
        if next.is_some() || all {
            return Ok((found, next));
        }
    }
    Ok((found, after.map(|after| Cursor(after).to_string())))
}

fn position(kept: &StoredSession) -> Position {
    (kept.session.started_at, kept.session.id)
}

fn cursor(kept: &StoredSession) -> String {
    Cursor(position(kept)).to_string()
}

/// A pagination cursor, formatted as `<start time in microseconds>_<session id>`.
struct Cursor(Position);

impl std::fmt::Display for Cursor {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}_{}", self.0.0.timestamp_micros(), self.0.1)
    }
}

impl std::str::FromStr for Cursor {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        let (at, id) = text.split_once('_').ok_or(())?;
        let at = at.parse().ok().and_then(DateTime::from_timestamp_micros).ok_or(())?;
        Ok(Self((at, id.parse().map_err(|_| ())?)))
    }
}
