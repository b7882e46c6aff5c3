//! Marks notifications as read.

use governance::Timestamp;
use governance::ids::NotificationId;
use governance::wire::notifications::ReadBody;
use leptos::prelude::*;

use crate::session::{caller, system};
use crate::{AppError, form, page};

/// Marks the notifications `ids` as read, or all up to the time `until` if `ids` is empty. Redirects to `next`.
#[server(endpoint = "notifications/read")]
pub async fn mark_notifications_read(
    #[server(default)] ids: Vec<NotificationId>,
    #[server(default)] until: Option<Timestamp>,
    #[server(default)] next: String,
) -> Result<(), AppError> {
    let body = ReadBody { all: ids.is_empty(), ids, until };
    let notice = if body.all { t!(notifications.marked_read) } else { "" };
    service::notifications::mark_read(&system()?, &caller().await?, &body).await?;
    form::redirect_with_notice(page::safe_redirect_path(&next), notice);
    Ok(())
}
