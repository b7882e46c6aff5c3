//! A member's alerts: security notifications that they can't turn off (docs/rules.md, section 9).

use super::own;
use super::read::writing;
use crate::page::Seek;
use crate::store::alerts::{self, Which};
use crate::store::notifications;
use crate::{Caller, Error, System};
use governance::ids::EventId;
use governance::wire::Page;
use governance::wire::notifications::{AlertView, AlertsReadBody, Unread};

const MOST: usize = 500;

/// Returns the caller's alerts, newest first.
#[tracing::instrument(skip_all)]
pub async fn list_alerts(
    system: &System,
    caller: &Caller,
    unread: bool,
    seek: &Seek,
) -> Result<Page<AlertView>, Error> {
    own(caller)?;
    let before = seek.place::<i64>()?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let mut items = alerts::find(&tx, caller, unread, before, seek.limit() + 1).await?;
    let next = seek.cut(&mut items, |alert| alert.event.sequence.to_string());
    Ok(Page { items, next })
}

/// Marks some or all of the caller's alerts as read, and returns how many remain unread. Ignores events for which the
/// caller has no alert. The body must have either `events` or `until`.
#[tracing::instrument(skip_all)]
pub async fn read_alerts(system: &System, caller: &Caller, body: &AlertsReadBody) -> Result<Unread, Error> {
    own(caller)?;
    let which = match (&body.events[..], body.until) {
        ([], None) => return Err(Error::field("events", t!(requests.choose_events_or_until))),
        ([_, ..], Some(_)) => return Err(Error::field("events", t!(requests.not_with_until))),
        (events, _) if events.len() > MOST => {
            return Err(Error::field("events", t!(errors.at_most, most = MOST)));
        }
        ([], Some(until)) => Which::Until(until),
        (events, None) => Which::Events(events),
    };
    let tx = writing(system, caller).await?;
    alerts::mark_read(&tx, caller, which, system.now()).await?;
    let unread = notifications::unread(&tx, caller, None).await?.alerts;
    tx.commit().await?;
    Ok(Unread { unread })
}

/// Marks the caller's alerts for a break-glass session as read, when they open its page. Writes nothing if none are
/// unread.
#[tracing::instrument(skip_all)]
pub async fn open_session(
    system: &System,
    caller: &Caller,
    session: governance::ids::BreakGlassSessionId,
) -> Result<(), Error> {
    own(caller)?;
    let events: Vec<EventId> = alerts::unread_of_session(&system.store.read().await?, caller, session).await?;
    if !events.is_empty() {
        let tx = writing(system, caller).await?;
        alerts::mark_read(&tx, caller, Which::Events(&events), system.now()).await?;
        tx.commit().await?;
    }
    Ok(())
}
