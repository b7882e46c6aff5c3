//! A member's notification preferences: kinds, channels and quiet hours.

use super::own;
use super::read::writing;
use crate::store::notifications as store;
use crate::{Caller, Error, System};
use governance::event::NotificationKind;
use governance::wire::notifications::{NotificationPreferences, QuietHoursBody};
use std::collections::BTreeSet;

/// Returns the caller's preferences. By default, all kinds are on, both in the app and by email.
#[tracing::instrument(skip_all)]
pub async fn preferences(system: &System, caller: &Caller) -> Result<NotificationPreferences, Error> {
    own(caller)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let all_but = |unwanted: BTreeSet<NotificationKind>| {
        NotificationKind::ALL.into_iter().filter(|kind| !unwanted.contains(kind)).collect()
    };
    let chosen = NotificationPreferences {
        kinds: all_but(store::muted_by(&tx, caller).await?),
        email: all_but(store::unmailed_by(&tx, caller.member).await?),
        quiet_hours: store::quiet_hours_of(&tx, caller.member).await?.as_ref().map(QuietHoursBody::from),
    };
    Ok(chosen.effective())
}

/// Stores the caller's preferences. Muted kinds create no new notifications, but existing ones stay. Queued mails
/// follow the preferences in effect when they're due. Muting a kind also turns off its emails, which stay off after
/// unmuting.
#[tracing::instrument(skip_all)]
pub async fn set_preferences(
    system: &System,
    caller: &Caller,
    wanted: &NotificationPreferences,
) -> Result<NotificationPreferences, Error> {
    own(caller)?;
    let wanted = wanted.clone().effective();
    let all_but = |wanted: &[NotificationKind]| {
        NotificationKind::ALL.into_iter().filter(|kind| !wanted.contains(kind)).collect::<BTreeSet<_>>()
    };
    let quiet = wanted.quiet_hours.as_ref().map(QuietHoursBody::check).transpose()?;
    let tx = writing(system, caller).await?;
    store::set_muted(&tx, caller, &all_but(&wanted.kinds)).await?;
    store::set_unmailed(&tx, caller, &all_but(&wanted.email)).await?;
    store::set_quiet_hours(&tx, caller, quiet.as_ref()).await?;
    tx.commit().await?;
    preferences(system, caller).await
}
