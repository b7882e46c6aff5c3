//! Lists, searches and counts break-glass sessions.

use super::filter::SessionSearch;
use super::{BreakGlassFilter, SessionFilter, session_views};
use crate::page::PageRequest;
use crate::store::Tx;
use crate::store::audit::log;
use crate::store::break_glass::{self, SessionPosition, StoredSession};
use crate::store::organization::facts;
use crate::{Caller, Error, OrInternal, System};
use chrono::DateTime;
use governance::Facts;
use governance::wire::Page;
use governance::wire::break_glass::SessionView;
use governance::wire::directory::TokenScope;

/// Limit on the sessions scanned for one page, if the database can't evaluate the whole filter.
const MAX_SCANNED_SESSIONS: u64 = 2_000;
const SCAN_BATCH_SIZE: u64 = 200;

/// Lists the sessions that match `filter`, newest first, or oldest first for those awaiting review. Every member can
/// see them.
///
/// The cost of a page doesn't depend on the number of sessions. A resource or text filter scans a limited number of
/// sessions, so a page can be short or empty and still have a next page.
#[operation]
pub async fn list(
    system: &System,
    caller: &Caller,
    filter: &BreakGlassFilter,
    seek: &PageRequest,
) -> Result<Page<SessionView>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    find_page(&tx, system, caller, &facts, filter, seek).await
}

/// Loads a page of matching sessions in an existing transaction.
pub(super) async fn find_page(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    facts: &Facts,
    filter: &BreakGlassFilter,
    seek: &PageRequest,
) -> Result<Page<SessionView>, Error> {
    let history = log::target_history(tx, caller.organization).await?;
    match filter.resolve(caller, facts, history, system.now()) {
        Some(search) => load_page(tx, system, caller, facts, &search, seek).await,
        None => Ok(Page { items: Vec::new(), next: None }),
    }
}

/// Counts the sessions with a given status. Every member can see the count.
#[operation]
pub async fn count(system: &System, caller: &Caller, sessions: SessionFilter) -> Result<u64, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    break_glass::count(&tx, caller.organization, sessions.to_store_filter(&facts, system.now())).await
}

async fn load_page(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    facts: &Facts,
    search: &SessionSearch,
    seek: &PageRequest,
) -> Result<Page<SessionView>, Error> {
    let after = seek.parse_cursor::<SessionCursor>()?.map(|cursor| cursor.0);
    let (stored, next) = if search.needs_scan() {
        scan_sessions(tx, caller, facts, search, after, seek).await?
    } else {
        let mut stored = break_glass::find(tx, caller.organization, &search.criteria, after, seek.limit() + 1).await?;
        let next = seek.truncate_to_page(&mut stored, cursor);
        (stored, next)
    };
    Ok(Page { items: session_views(tx, system, caller, &stored, facts).await?, next })
}

/// Checks sessions one by one, until the page is full or the scan limit is reached.
async fn scan_sessions(
    tx: &Tx,
    caller: &Caller,
    facts: &Facts,
    search: &SessionSearch,
    mut after: Option<SessionPosition>,
    seek: &PageRequest,
) -> Result<(Vec<StoredSession>, Option<String>), Error> {
    let organization = caller.organization;
    let mut found = Vec::new();
    for _ in 0..MAX_SCANNED_SESSIONS / SCAN_BATCH_SIZE {
        let sessions = break_glass::find(tx, organization, &search.criteria, after, SCAN_BATCH_SIZE).await?;
        let skipped = match search.text {
            Some(_) => {
                break_glass::load_skipped(tx, organization, sessions.iter().map(|stored| stored.session.id)).await?
            }
            None => Default::default(),
        };
        let is_last_batch = u64::try_from(sessions.len()).or_internal()? < SCAN_BATCH_SIZE;
        after = sessions.last().map(position).or(after);
        found.extend(
            sessions
                .into_iter()
                .filter(|stored| search.matches(&stored.session, skipped.get(&stored.session.id), facts)),
        );
        let next = seek.truncate_to_page(&mut found, cursor);
        if next.is_some() || is_last_batch {
            return Ok((found, next));
        }
    }
    Ok((found, after.map(|after| SessionCursor(after).to_string())))
}

fn position(stored: &StoredSession) -> SessionPosition {
    (stored.session.started_at, stored.session.id)
}

fn cursor(stored: &StoredSession) -> String {
    SessionCursor(position(stored)).to_string()
}

/// A pagination cursor, formatted as `<start time in microseconds>_<session id>`.
struct SessionCursor(SessionPosition);

impl std::fmt::Display for SessionCursor {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}_{}", self.0.0.timestamp_micros(), self.0.1)
    }
}

impl std::str::FromStr for SessionCursor {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        let (at, id) = text.split_once('_').ok_or(())?;
        let at = at.parse().ok().and_then(DateTime::from_timestamp_micros).ok_or(())?;
        Ok(Self((at, id.parse().map_err(|_| ())?)))
    }
}
