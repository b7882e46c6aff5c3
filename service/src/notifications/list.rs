//! Lists and counts the caller's notifications.

use super::own;
use crate::page::Seek;
use crate::store::alerts;
use crate::store::notifications::{self as store, Position, Unread};
use crate::{Caller, Error, System};
use governance::wire::Page;
use governance::wire::notifications::{AlertView, NotificationView};

/// Returns the caller's notifications, newest first.
#[tracing::instrument(skip_all)]
pub async fn list(
    system: &System,
    caller: &Caller,
    unread: bool,
    seek: &Seek,
) -> Result<Page<NotificationView>, Error> {
    own(caller)?;
    let before = seek.place::<Position>()?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let mut rows = store::find(&tx, caller, unread, before, seek.limit() + 1).await?;
    let next = seek.cut(&mut rows, |row| Position { at: row.at, id: row.id.into() }.to_string());
    Ok(Page { items: store::views(&tx, system, caller, rows).await?, next })
}

/// Returns the number of the caller's unread notifications.
#[tracing::instrument(skip_all)]
pub async fn unread(system: &System, caller: &Caller) -> Result<u64, Error> {
    own(caller)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    Ok(store::unread(&tx, caller, None).await?.notifications)
}

/// The contents of the notification bell in every page's header.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Bell {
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
pub const UNREAD_MOST: u64 = 100;

const LATEST: u64 = 6;

const ALERTING: u64 = 3;

/// Loads the caller's notification bell. Every page calls this, so it only does two index lookups and loads the newest
/// items.
#[tracing::instrument(skip_all)]
pub async fn bell(system: &System, caller: &Caller) -> Result<Bell, Error> {
    own(caller)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let rows = store::find(&tx, caller, false, None, LATEST).await?;
    let Unread { notifications: unread, alerts } = store::unread(&tx, caller, Some(UNREAD_MOST)).await?;
    let alerting = if alerts == 0 { Vec::new() } else { alerts::find(&tx, caller, true, None, ALERTING).await? };
    Ok(Bell { unread, alerts, alerting, latest: store::views(&tx, system, caller, rows).await? })
}
