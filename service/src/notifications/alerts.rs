//! A member's alerts: security notifications that they can't turn off (docs/reference/rules.md, section 9).

use super::read::begin_write;
use super::reject_tokens;
use crate::page::PageRequest;
use crate::store::outgoing::alerts::{self, AlertSelection};
use crate::store::outgoing::notifications;
use crate::{Caller, Error, System};
use governance::ids::EventId;
use governance::wire::Page;
use governance::wire::notifications::{AlertView, AlertsReadBody, Unread};

const MAX_EVENTS_PER_CALL: usize = 500;

/// Returns the caller's alerts, newest first.
#[operation]
pub async fn list_alerts(
    system: &System,
    caller: &Caller,
    unread_only: bool,
    seek: &PageRequest,
) -> Result<Page<AlertView>, Error> {
    reject_tokens(caller)?;
    let before = seek.parse_cursor::<i64>()?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let mut items = alerts::find(&tx, caller, unread_only, before, seek.limit() + 1).await?;
    let next = seek.truncate_to_page(&mut items, |alert| alert.event.sequence.to_string());
    Ok(Page { items, next })
}

/// Marks some or all of the caller's alerts as read, and returns how many remain unread. Ignores events for which the
/// caller has no alert. The body must have either `events` or `until`.
#[operation]
pub async fn mark_alerts_read(system: &System, caller: &Caller, body: &AlertsReadBody) -> Result<Unread, Error> {
    reject_tokens(caller)?;
    let selection = match (&body.events[..], body.until) {
        ([], None) => return Err(Error::field("events", t!(requests.choose_events_or_until))),
        ([_, ..], Some(_)) => return Err(Error::field("events", t!(requests.not_with_until))),
        (events, _) if events.len() > MAX_EVENTS_PER_CALL => {
            return Err(Error::field("events", t!(errors.at_most, most = MAX_EVENTS_PER_CALL)));
        }
        ([], Some(until)) => AlertSelection::Until(until),
        (events, None) => AlertSelection::Events(events),
    };
    let tx = begin_write(system, caller).await?;
    alerts::mark_read(&tx, caller, selection, system.now()).await?;
    let unread = notifications::count_unread(&tx, caller, None, system.now()).await?.alerts;
    tx.commit().await?;
    Ok(Unread { unread })
}

/// Marks the caller's alerts for a break-glass session as read, when they open its page. Writes nothing if none are
/// unread.
#[operation]
pub async fn mark_session_alerts_read(
    system: &System,
    caller: &Caller,
    session: governance::ids::BreakGlassSessionId,
) -> Result<(), Error> {
    reject_tokens(caller)?;
    let events: Vec<EventId> = alerts::unread_for_session(&system.store.read().await?, caller, session).await?;
    if !events.is_empty() {
        let tx = begin_write(system, caller).await?;
        alerts::mark_read(&tx, caller, AlertSelection::Events(&events), system.now()).await?;
        tx.commit().await?;
    }
    Ok(())
}
