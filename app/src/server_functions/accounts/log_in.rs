//! Logs in with an email address and password.

use axum::http::Uri;
use axum::http::header::ORIGIN;
use axum::http::request::Parts;
use axum::http::uri::Scheme;
use leptos::prelude::*;
use secrecy::SecretString;
use service::accounts::login;

use crate::session::{client_ip, sign_in, system};
use crate::{AppError, form, page};

/// Logs in, and redirects to `next` if that is a local path. An unknown email address and a wrong password get the same
/// error. Attempts are rate limited.
#[server(endpoint = "accounts/log-in")]
pub async fn log_in(
    #[server(default)] email: String,
    #[server(default)] password: String,
    #[server(default)] next: String,
) -> Result<(), AppError> {
    if would_drop_cookie(system()?.base_url()) {
        // A form's error is kept in the session, so it would get lost, too.
        form::redirect_with_notice("/login?error=http", "");
        return Ok(());
    }

    crate::session::trail::note_email(&email);
    let signed_in = login::login(&system()?, &email, &SecretString::from(password), client_ip()?).await?;
    sign_in(signed_in).await?;
    form::redirect_with_notice(page::safe_redirect_path(&next), "");
    Ok(())
}

/// With a public URL that has TLS, the session's cookie is secure. Over plain HTTP, browsers drop it without a word.
fn would_drop_cookie(public_url: &str) -> bool {
    let origin = use_context::<Parts>().and_then(|parts| Uri::try_from(parts.headers.get(ORIGIN)?.as_bytes()).ok());
    let Some(origin) = origin.filter(|origin| origin.scheme() == Some(&Scheme::HTTP)) else { return false };
    // Most browsers keep it for their own machine.
    let host = origin.host().unwrap_or_default();
    let is_local = matches!(host, "localhost" | "127.0.0.1" | "[::1]") || host.ends_with(".localhost");
    public_url.starts_with("https://") && !is_local
}
