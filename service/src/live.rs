//! Live updates for open pages.
//!
//! Updates follow the audit log by sequence number, so a client that reconnects resumes without missing anything. Every
//! member can see the events of requests, and that a break-glass session changed. Other events need permission to read
//! the audit log, and aren't sent here.

use crate::store::{Following, facts, log, notifications, organizations};
use crate::{Caller, Error, OrInternal, System, requests};
use governance::event::EventKind;
use governance::wire::live::{LiveCounts, LiveNews};
use std::time::Duration;

/// The maximum number of events in one update. A client that missed more is told so, and reloads the page's data.
const MOST: u64 = 100;

/// The delay after a change, so that a burst of events is sent as one update.
const TOGETHER: Duration = Duration::from_millis(150);

/// Returns the sequence number of the newest event in the caller's organization.
#[tracing::instrument(skip_all)]
pub async fn sequence(system: &System, caller: &Caller) -> Result<i64, Error> {
    organizations::event_sequence(&system.store.read().await?, caller.organization).await
}

/// Returns the events after the sequence number `since`, and the current counts. Not available to tokens.
///
/// Fails with [`Error::Unauthenticated`] if the caller is no longer an active member.
#[tracing::instrument(skip_all)]
pub async fn news(system: &System, caller: &Caller, since: i64) -> Result<LiveNews, Error> {
    caller.in_person(t!(errors.follow_live_updates))?;
    let organization = caller.organization;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let last = organizations::event_sequence(&tx, organization).await?;
    let (mut events, mut kinds) = (Vec::new(), Vec::new());
    if last > since {
        let roster = facts::roster(&tx, organization).await?;
        events = log::of_requests_after(&tx, organization, since, MOST + 1, &roster).await?;
        kinds = log::kinds_of_sessions_after(&tx, organization, since).await?;
    }
    let more = events.len() as u64 > MOST;
    if more {
        events.remove(0);
    }
    let waiting = requests::waiting_for(&tx, caller, system.now()).await?;
    let needed = events.iter().any(|event| waiting.contains(&event.request.id.0));
    let waiting = waiting.len() as u64;
    let unread = notifications::unread(&tx, caller, Some(crate::notifications::UNREAD_MOST)).await?;
    let unread = unread.notifications + unread.alerts;
    let (running, sessions) = (kinds.iter().any(|kind| begins_or_ends(*kind)), !kinds.is_empty());
    Ok(LiveNews { last, organization, events, more, running, sessions, needed, counts: LiveCounts { waiting, unread } })
}

/// Returns whether an event of this kind starts or ends a break-glass session.
const fn begins_or_ends(kind: EventKind) -> bool {
    matches!(kind, EventKind::BreakGlassStarted | EventKind::BreakGlassRevoked | EventKind::BreakGlassExpired)
}

/// One client's subscription to live updates.
#[derive(Debug)]
pub struct Follow {
    system: System,
    caller: Caller,
    following: Following,
    /// The sequence number of the last event that the client has.
    since: i64,
    told: Option<LiveCounts>,
}

impl Follow {
    /// Subscribes to the events after `since`, or to future events if it's `None`. The first update is returned without
    /// waiting.
    pub async fn since(system: System, caller: Caller, since: Option<i64>) -> Result<Self, Error> {
        // Subscribe before reading the log, so that no event is missed in between.
        let following = system.store.changes().follow(caller.organization);
        let since = match since {
            Some(since) => since,
            None => sequence(&system, &caller).await?,
        };
        Ok(Self { system, caller, following, since, told: None })
    }

    /// Waits up to `max_wait` for a change, and returns the update, or `None` if nothing changed. Also checks after a
    /// timeout, because passing deadlines send no signal and signals from other processes can be lost. Fails like
    /// [`load_update`].
    pub async fn next(&mut self, patience: Duration) -> Result<Option<LiveNews>, Error> {
        if self.told.is_some() && tokio::time::timeout(patience, self.following.changed()).await.is_ok() {
            tokio::time::sleep(TOGETHER).await;
        }
        let _permit = self.system.live_reads().acquire().await.or_internal()?;
        self.following.skip_pending();
        let news = news(&self.system, &self.caller, self.since).await?;
        let same = news.events.is_empty() && !news.sessions && self.told == Some(news.counts);
        self.since = news.last;
        self.told = Some(news.counts);
        Ok((!same).then_some(news))
    }
}

/// Exchanges commit notifications with other processes that use the same database. Runs until it fails, and must then
/// be restarted.
#[tracing::instrument(skip_all)]
pub async fn relay(system: &System) -> Result<(), Error> {
    system.store.relay().await
}
