//! Resets a forgotten password.

use leptos::prelude::*;
use secrecy::SecretString;
use service::accounts::recovery;

use crate::session::{client_ip, system, visit};
use crate::{AppError, form};

/// Emails a reset link if the address has an account. The response doesn't reveal whether it has one.
#[server(endpoint = "accounts/request-password-reset")]
pub async fn request_password_reset(#[server(default)] email: String) -> Result<(), AppError> {
    recovery::request(&system()?, &email, client_ip()?).await?;
    let notice = t!(login.forgot_sent, email = email.trim());
    form::redirect_with_notice("/login", &notice);
    Ok(())
}

/// Sets a new password with a one-time link, and redirects to the login page.
#[server(endpoint = "accounts/reset-password")]
pub async fn reset_password(secret: String, #[server(default)] password: String) -> Result<(), AppError> {
    recovery::reset(&system()?, &secret, &SecretString::from(password)).await?;
    // The reset revoked the user's sessions. Discard this browser's session, so that a new one stores the notice.
    visit()?.sign_out().await?;
    form::redirect_with_notice("/login", t!(login.reset_done));
    Ok(())
}
