//! Lists and counts the caller's notifications.

use super::reject_tokens;
use crate::page::PageRequest;
use crate::store::outgoing::alerts;
use crate::store::outgoing::notifications::{self as store, NotificationCursor, UnreadCounts};
use crate::{Caller, Error, System};
use governance::ids::NotificationId;
use governance::wire::Page;
use governance::wire::notifications::{AlertView, NotificationView};

/// Returns the caller's notifications, newest first.
#[operation]
pub async fn list(
    system: &System,
    caller: &Caller,
    unread_only: bool,
    seek: &PageRequest,
) -> Result<Page<NotificationView>, Error> {
    reject_tokens(caller)?;
    let before = seek.parse_cursor::<NotificationCursor>()?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let (mut rows, _) = store::find(&tx, caller, unread_only, before, seek.limit() + 1, system.now()).await?;
    let next = seek.truncate_to_page(&mut rows, |row| NotificationCursor { at: row.at, id: row.id.into() }.to_string());
    Ok(Page { items: store::build_views(&tx, system, caller, rows).await?, next })
}

/// The contents of the notification bell in every page's header.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct NotificationBell {
    /// The number of unread notifications, capped at [`MAX_UNREAD_COUNT`].
    pub unread: u64,
    /// The number of unread alerts, capped at [`MAX_UNREAD_COUNT`].
    pub alerts: u64,
    /// The newest unread alerts.
    pub alerting: Vec<AlertView>,
    /// The newest notifications, read or unread.
    pub latest: Vec<NotificationView>,
}

/// The cap on unread counts for pages, which avoids counting thousands of rows. `app/src/kit/badge.rs` and
/// `public/live.js` show it as "99+".
pub const MAX_UNREAD_COUNT: u64 = 100;

const MAX_BELL_NOTIFICATIONS: u64 = 6;

const DELETE_BATCH_SIZE: usize = 1_000;

const MAX_BELL_ALERTS: u64 = 3;

/// Loads the caller's notification bell. Every page calls this, so it only does two index lookups and loads the newest
/// items.
#[operation]
pub async fn bell(system: &System, caller: &Caller) -> Result<NotificationBell, Error> {
    reject_tokens(caller)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let (rows, mut hidden) = store::find(&tx, caller, false, None, MAX_BELL_NOTIFICATIONS, system.now()).await?;
    let UnreadCounts { notifications: unread, alerts, skipped } =
        store::count_unread(&tx, caller, Some(MAX_UNREAD_COUNT), system.now()).await?;
    let alerting =
        if alerts == 0 { Vec::new() } else { alerts::find(&tx, caller, true, None, MAX_BELL_ALERTS).await? };
    let latest = store::build_views(&tx, system, caller, rows).await?;
    drop(tx);
    hidden.extend(skipped);
    if let Err(error) = delete_hidden(system, caller, &hidden).await {
        error.log("failed to delete the notifications about private requests");
    }
    Ok(NotificationBell { unread, alerts, alerting, latest })
}

/// Deletes notifications about requests that have become private, or else every page would skip them again.
async fn delete_hidden(system: &System, caller: &Caller, ids: &[NotificationId]) -> Result<(), Error> {
    for ids in ids.chunks(DELETE_BATCH_SIZE) {
        let tx = system.store.write_as(caller).await?;
        store::delete(&tx, ids).await?;
        tx.commit().await?;
    }
    Ok(())
}
