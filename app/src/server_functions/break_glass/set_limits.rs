//! Sets the organization's break-glass limits.

use governance::wire::break_glass::LimitsBody;
use leptos::prelude::*;

use crate::session::{caller, system};
use crate::{AppError, form};

/// Saves the limits, and redirects to the organization's settings. [`LimitsBody`] describes each parameter.
#[server(endpoint = "break-glass/set-limits")]
pub async fn set_limits(
    #[server(default)]
    #[server(rename = "shortestMinutes")]
    shortest_minutes: String,
    #[server(default)]
    #[server(rename = "longestMinutes")]
    longest_minutes: String,
    #[server(default)]
    #[server(rename = "pauseMinutes")]
    pause_minutes: String,
    #[server(default)]
    #[server(rename = "sessionsAMonth")]
    sessions_a_month: String,
    #[server(default)]
    #[server(rename = "reviewDays")]
    review_days: String,
    #[server(default)]
    #[server(rename = "reviewBlocks")]
    review_blocks: String,
    #[server(default)]
    #[server(rename = "requireStepUp")]
    require_step_up: String,
) -> Result<(), AppError> {
    // Map an unparsable number to an invalid value, so that validation reports the field.
    let number = |text: &str| text.trim().parse().unwrap_or(-1);
    let body = LimitsBody {
        shortest_minutes: number(&shortest_minutes),
        longest_minutes: number(&longest_minutes),
        pause_minutes: number(&pause_minutes),
        sessions_a_month: number(&sessions_a_month),
        review_days: number(&review_days),
        review_blocks: review_blocks == "true",
        require_step_up: Some(require_step_up == "true"),
    };
    service::break_glass::set_limits(&system()?, &caller().await?, &body).await?;
    form::redirect_with_notice("/settings/organization", t!(break_glass_limits.saved));
    Ok(())
}
