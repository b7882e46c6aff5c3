//! A member's notification preferences: kinds, channels and quiet hours.

use super::read::begin_write;
use super::reject_tokens;
use crate::store::outgoing::notifications as store;
use crate::{Caller, Error, System};
use governance::event::NotificationKind;
use governance::wire::notifications::{NotificationPreferences, QuietHoursBody};
use std::collections::BTreeSet;

/// Returns the caller's preferences. By default, all kinds are on, both in the app and by email.
#[operation]
pub async fn preferences(system: &System, caller: &Caller) -> Result<NotificationPreferences, Error> {
    reject_tokens(caller)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let all_except = |disabled: BTreeSet<NotificationKind>| {
        NotificationKind::ALL.into_iter().filter(|kind| !disabled.contains(kind)).collect()
    };
    let chosen = NotificationPreferences {
        kinds: all_except(store::muted_kinds(&tx, caller).await?),
        email: all_except(store::email_opt_outs(&tx, caller.member).await?),
        quiet_hours: store::load_quiet_hours(&tx, caller.member).await?.as_ref().map(QuietHoursBody::from),
    };
    Ok(chosen.effective())
}

/// Stores the caller's preferences. Muted kinds create no new notifications, but existing ones stay. Queued mails
/// follow the preferences in effect when they're due. Muting a kind also turns off its emails, which stay off after
/// unmuting.
#[operation]
pub async fn set_preferences(
    system: &System,
    caller: &Caller,
    chosen: &NotificationPreferences,
) -> Result<NotificationPreferences, Error> {
    reject_tokens(caller)?;
    let chosen = chosen.clone().effective();
    let all_except = |chosen: &[NotificationKind]| {
        NotificationKind::ALL.into_iter().filter(|kind| !chosen.contains(kind)).collect::<BTreeSet<_>>()
    };
    let quiet = chosen.quiet_hours.as_ref().map(QuietHoursBody::check).transpose()?;
    let tx = begin_write(system, caller).await?;
    store::set_muted(&tx, caller, &all_except(&chosen.kinds)).await?;
    store::set_email_opt_outs(&tx, caller, &all_except(&chosen.email)).await?;
    store::set_quiet_hours(&tx, caller, quiet.as_ref()).await?;
    tx.commit().await?;
    preferences(system, caller).await
}
