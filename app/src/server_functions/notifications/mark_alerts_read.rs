//! Marks alerts as read.

use governance::ids::EventId;
use governance::wire::notifications::AlertsReadBody;
use leptos::prelude::*;

use crate::session::{caller, system};
use crate::{AppError, form, page};

/// Marks the alerts for `events` as read, or if it's empty, all up to event number `until`. Redirects to `next`.
#[server(endpoint = "notifications/read-alerts")]
pub async fn mark_alerts_read(
    #[server(default)] events: Vec<EventId>,
    #[server(default)] until: Option<i64>,
    #[server(default)] next: String,
) -> Result<(), AppError> {
    let body = AlertsReadBody { until: until.filter(|_| events.is_empty()), events };
    let notice = if body.until.is_some() { t!(notifications.alerts_marked_read) } else { "" };
    service::notifications::mark_alerts_read(&system()?, &caller().await?, &body).await?;
    form::redirect_with_notice(page::safe_redirect_path(&next), notice);
    Ok(())
}
