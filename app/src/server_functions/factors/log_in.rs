//! Passwordless login with a passkey.

use leptos::prelude::*;

use crate::session::visit;
use crate::{AppError, form, page};

/// Logs in with a passkey, and redirects to `next`.
#[server(endpoint = "factors/log-in")]
pub async fn log_in_with_passkey(
    #[server(default)] passkey: String,
    #[server(default)] next: String,
) -> Result<(), AppError> {
    visit()?.log_in_with_passkey(&passkey).await?;
    form::redirect_with_notice(page::safe_redirect_path(&next), "");
    Ok(())
}
