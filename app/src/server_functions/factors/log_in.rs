//! Passwordless login with a passkey.

use leptos::prelude::*;

use crate::session::visit;
use crate::{Refused, form, page};

/// Logs in with a passkey, and redirects to `next`.
#[server(endpoint = "factors/log-in")]
pub async fn log_in_with_passkey(
    #[server(default)] passkey: String,
    #[server(default)] next: String,
) -> Result<(), Refused> {
    visit()?.log_in_with_passkey(&passkey).await?;
    form::done(page::local(&next), "");
    Ok(())
}
