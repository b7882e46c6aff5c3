//! A new password for someone who forgot the old one.

use leptos::prelude::*;
use secrecy::SecretString;
use service::accounts::recovery;

use crate::session::{address, system, visit};
use crate::{Refused, form};

/// Mails a link to the address, if it has an account. The answer is the same if it has none.
///
/// # Errors
/// 422 with the field `email`; 409 where the server sends no email; 429 after too many attempts.
#[server(endpoint = "accounts/request-password-reset")]
pub async fn request_password_reset(#[server(default)] email: String) -> Result<(), Refused> {
    recovery::request(&system()?, &email, address()?).await?;
    let notice = t!(login.forgot_sent, email = email.trim());
    form::done("/login", &notice);
    Ok(())
}

/// Sets a new password with a one-time link, and leads to the login page.
///
/// # Errors
/// 422 with the field `password`; 404 where the link doesn't work, or no longer.
#[server(endpoint = "accounts/reset-password")]
pub async fn reset_password(secret: String, #[server(default)] password: String) -> Result<(), Refused> {
    recovery::reset(&system()?, &secret, &SecretString::from(password)).await?;
    // A session that just ended can't keep the notice.
    visit()?.sign_out().await?;
    form::done("/login", t!(login.reset_done));
    Ok(())
}
