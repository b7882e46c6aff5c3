//! Live updates for open pages.
//!
//! Updates follow the audit log by sequence number, so a client that reconnects resumes without missing anything. A member
//! gets the events of the requests that they can read, and learns that a break-glass session changed. Other events need
//! permission to read the audit log. Their content isn't sent here: those members only learn that the log has grown.

use crate::store::ChangeSubscription;
use crate::store::audit::log;
use crate::store::organization::{facts, organizations};
use crate::store::outgoing::notifications;
use crate::{Caller, Error, OrInternal, System, requests};
use governance::Permission;
use governance::event::EventKind;
use governance::wire::live::{LiveCounts, LiveUpdate};
use std::collections::BTreeSet;
use std::time::Duration;

/// The maximum number of events in one update. A client that missed more is told so, and reloads the page's data.
const MAX_EVENTS_PER_UPDATE: u64 = 100;

/// The delay after a change, so that a burst of events is sent as one update.
const DEBOUNCE_DELAY: Duration = Duration::from_millis(150);

/// Returns the sequence number of the newest event in the caller's organization.
#[operation]
pub async fn sequence(system: &System, caller: &Caller) -> Result<i64, Error> {
    organizations::event_sequence(&system.store.read().await?, caller.organization).await
}

/// Returns the events after the sequence number `since`, and the current counts. Not available to tokens.
///
/// Fails with [`Error::Unauthenticated`] if the caller is no longer an active member.
#[operation]
pub async fn load_update(system: &System, caller: &Caller, since: i64) -> Result<LiveUpdate, Error> {
    Ok(load_with_permissions(system, caller, since).await?.0)
}

async fn load_with_permissions(
    system: &System,
    caller: &Caller,
    since: i64,
) -> Result<(LiveUpdate, BTreeSet<Permission>), Error> {
    caller.require_in_person(t!(errors.follow_live_updates))?;
    let organization = caller.organization;
    let tx = system.store.read().await?;
    let permissions = tx.permissions(caller).await?;
    let last = organizations::event_sequence(&tx, organization).await?;
    let (mut events, mut kinds) = (Vec::new(), Vec::new());
    if last > since {
        let roster = facts::roster(&tx, organization).await?;
        events = log::request_events_after(&tx, organization, since, MAX_EVENTS_PER_UPDATE + 1, &roster).await?;
        kinds = log::session_event_kinds_after(&tx, organization, since).await?;
    }
    let more = events.len() as u64 > MAX_EVENTS_PER_UPDATE;
    if more {
        events.remove(0);
    }
    caller.reader().retain(&tx, &mut events, |event| Some(event.request.id), system.now()).await?;
    let waiting = requests::NeededRequests::load(&tx, caller, system.now()).await?.badge;
    let unread =
        notifications::count_unread(&tx, caller, Some(crate::notifications::MAX_UNREAD_COUNT), system.now()).await?;
    let unread = unread.notifications + unread.alerts;
    let (running, sessions) = (kinds.iter().any(|kind| is_session_start_or_end(*kind)), !kinds.is_empty());
    let update =
        LiveUpdate { last, organization, events, more, running, sessions, counts: LiveCounts { waiting, unread } };
    Ok((update, permissions))
}

/// Returns whether an event of this kind starts or ends a break-glass session.
const fn is_session_start_or_end(kind: EventKind) -> bool {
    matches!(kind, EventKind::BreakGlassStarted | EventKind::BreakGlassRevoked | EventKind::BreakGlassExpired)
}

/// One client's subscription to live updates.
#[derive(Debug)]
pub struct LiveSubscription {
    system: System,
    caller: Caller,
    change_listener: ChangeSubscription,
    /// The sequence number of the last event that the client has.
    since: i64,
    last_sent_counts: Option<LiveCounts>,
}

impl LiveSubscription {
    /// Subscribes to the events after `since`, or to future events if it's `None`. The first update is returned without
    /// waiting.
    pub async fn since(system: System, caller: Caller, since: Option<i64>) -> Result<Self, Error> {
        // Subscribe before reading the log, so that no event is missed in between.
        let following = system.store.changes().subscribe(caller.organization);
        let since = match since {
            Some(since) => since,
            None => sequence(&system, &caller).await?,
        };
        Ok(Self { system, caller, change_listener: following, since, last_sent_counts: None })
    }

    /// Waits up to `max_wait` for a change, and returns the update, or `None` if nothing changed. Also checks after a
    /// timeout, because passing deadlines send no signal and signals from other processes can be lost. Fails like
    /// [`load_update`].
    pub async fn next(&mut self, max_wait: Duration) -> Result<Option<LiveUpdate>, Error> {
        if self.last_sent_counts.is_some()
            && tokio::time::timeout(max_wait, self.change_listener.changed()).await.is_ok()
        {
            tokio::time::sleep(DEBOUNCE_DELAY).await;
        }
        let _permit = self.system.live_reads().acquire().await.or_internal()?;
        self.change_listener.skip_pending();
        let (news, permissions) = load_with_permissions(&self.system, &self.caller, self.since).await?;
        let log_grew = news.last > self.since && permissions.contains(&Permission::AuditRead);
        let unchanged = !log_grew
            && news.events.is_empty()
            && !news.more
            && !news.sessions
            && self.last_sent_counts == Some(news.counts);
        self.since = news.last;
        self.last_sent_counts = Some(news.counts);
        Ok((!unchanged).then_some(news))
    }
}

/// Exchanges commit notifications with other processes that use the same database. Runs until it fails, and must then
/// be restarted.
#[operation]
pub async fn relay(system: &System) -> Result<(), Error> {
    system.store.relay().await
}
