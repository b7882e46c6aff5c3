//! Saves the viewer's notification preferences.

use governance::event::NotificationKind;
use governance::wire::notifications::{NotificationPreferences, QuietHoursBody};
use leptos::prelude::*;

use crate::session::{caller, system};
use crate::{AppError, form};

/// Saves the kinds of notification that the viewer gets in the current organization.
///
/// `mail` is true if the form has the kinds to send by email (`email`), and `quiet` if it has quiet hours, which two
/// empty hours turn off. The saved values of fields that the form lacks stay unchanged.
#[server(endpoint = "notifications/preferences")]
pub async fn set_notification_preferences(
    #[server(default)] kinds: Vec<NotificationKind>,
    #[server(default)] mail: bool,
    #[server(default)] quiet: bool,
    #[server(default)] email: Vec<NotificationKind>,
    #[server(default)]
    #[server(rename = "quietFrom")]
    quiet_from: String,
    #[server(default)]
    #[server(rename = "quietTo")]
    quiet_to: String,
    #[server(default)]
    #[server(rename = "quietZone")]
    quiet_zone: String,
) -> Result<(), AppError> {
    let (system, caller) = (system()?, caller().await?);
    let current = service::notifications::preferences(&system, &caller).await?;
    let quiet_hours = if mail || quiet {
        match (parse_hour("quietFrom", &quiet_from)?, parse_hour("quietTo", &quiet_to)?) {
            (None, None) => {
                validate_optional_zone(&quiet_zone)?;
                None
            }
            (Some(_), None) => {
                return Err(AppError::invalid().field("quietTo", t!(notifications.quiet_to_missing)));
            }
            (None, Some(_)) => return Err(AppError::invalid().field("quietFrom", t!(notifications.quiet_from_missing))),
            (Some(from), Some(to)) => Some(QuietHoursBody { from, to, timezone: quiet_zone }),
        }
    } else {
        current.quiet_hours
    };
    let updated = NotificationPreferences { kinds, email: if mail { email } else { current.email }, quiet_hours };
    service::notifications::set_preferences(&system, &caller, &updated).await.map_err(rename_error_fields)?;
    form::redirect_with_notice("/account#notifications", t!(notifications.saved));
    Ok(())
}

fn parse_hour(field: &str, text: &str) -> Result<Option<u8>, AppError> {
    match text.trim() {
        "" => Ok(None),
        text => {
            text.parse().map(Some).map_err(|_| AppError::invalid().field(field, t!(notifications.quiet_hour_invalid)))
        }
    }
}

/// Validates the time zone unless it's empty. A zone has no effect without quiet hours, but a typo is still reported.
fn validate_optional_zone(zone: &str) -> Result<(), AppError> {
    if zone.trim().is_empty() {
        return Ok(());
    }
    let probe = QuietHoursBody { from: 0, to: 1, timezone: zone.to_owned() };
    probe.check().map(drop).map_err(|errors| rename_error_fields(errors.into()))
}

fn rename_error_fields(error: service::Error) -> AppError {
    let refused = AppError::from(error);
    let names = [("quietHours.from", "quietFrom"), ("quietHours.to", "quietTo"), ("quietHours.timezone", "quietZone")];
    let renamed = |name: String| names.iter().find(|(from, _)| *from == name).map_or(name, |(_, to)| (*to).to_owned());
    let labelled = |message: String| message.replace("quietHours.from", t!(notifications.quiet_from_quoted));
    let errors = refused.errors.into_iter().map(|(name, message)| (renamed(name), labelled(message))).collect();
    AppError { errors, ..refused }
}
