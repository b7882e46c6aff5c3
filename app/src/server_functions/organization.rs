//! Server functions for the organization's settings.

use governance::Superseding;
use governance::wire::directory::OrganizationBody;
use governance::wire::privacy::Retention;
use leptos::prelude::*;

use crate::session::{caller, system};
use crate::{AppError, form};

/// Updates the name, time zone, time limits, superseding behavior and second factor requirement.
#[server(endpoint = "organization/update")]
pub async fn update_organization(
    #[server(default)] name: String,
    #[server(default)] timezone: String,
    #[server(default)]
    #[server(rename = "requestTtlHours")]
    request_ttl_hours: String,
    #[server(default)]
    #[server(rename = "approvalTtlHours")]
    approval_ttl_hours: String,
    #[server(default)] superseding: Option<Superseding>,
    #[server(default)]
    #[server(rename = "requireSecondFactor")]
    require_second_factor: String,
    #[server(default)] reason: String,
) -> Result<(), AppError> {
    // Map unparsable hours to an invalid value, so that validation reports the field.
    let hours = |text: &str| text.trim().parse().unwrap_or(0);
    let body = OrganizationBody {
        name,
        timezone,
        request_ttl_hours: hours(&request_ttl_hours),
        approval_ttl_hours: hours(&approval_ttl_hours),
        superseding,
        require_second_factor: Some(require_second_factor == "true"),
    };
    let saved = service::directory::organization::update(&system()?, &caller().await?, body, &reason).await?;
    form::redirect_after_gate(&saved.outcome, "/settings/organization", t!(organization.saved));
    Ok(())
}

/// Sets the number of months after which payloads are purged.
#[server(endpoint = "organization/set-retention")]
pub async fn set_retention(
    #[server(default)]
    #[server(rename = "payloadMonths")]
    payload_months: String,
) -> Result<(), AppError> {
    // Map empty or unparsable input to an invalid value. It must not be taken to mean "keep forever".
    let payload_months = payload_months.trim().parse().unwrap_or(u32::MAX);
    service::retention::change(&system()?, &caller().await?, Retention { payload_months }).await?;
    form::redirect_with_notice("/settings/organization", t!(organization.retention_saved));
    Ok(())
}

/// Turns payload summaries in emails and chat messages on or off.
#[server(endpoint = "organization/set-messages")]
pub async fn set_message_settings(
    #[server(default)]
    #[server(rename = "showChanges")]
    show_changes: String,
) -> Result<(), AppError> {
    let settings = governance::wire::directory::MessageSettings { show_changes: show_changes == "true" };
    service::directory::message_settings::change(&system()?, &caller().await?, settings).await?;
    form::redirect_with_notice("/settings/organization", t!(organization.saved));
    Ok(())
}
