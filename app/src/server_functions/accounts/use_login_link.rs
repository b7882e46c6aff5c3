//! Logs in with a one-time link.

use leptos::prelude::*;
use service::accounts::providers::login_link;

use crate::session::{sign_in, system};
use crate::{AppError, form};

/// Logs an owner in and invalidates the link.
#[server(endpoint = "accounts/use-login-link")]
pub async fn use_login_link(secret: String) -> Result<(), AppError> {
    sign_in(login_link::log_in(&system()?, &secret).await?).await?;
    form::redirect_with_notice("/", "");
    Ok(())
}
