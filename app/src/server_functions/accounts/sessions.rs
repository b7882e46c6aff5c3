//! Ends the viewer's login sessions, and turns emails about new logins on or off.

use leptos::prelude::*;
use service::accounts::{browsers, sessions};

use crate::session::{login, session_id, system};
use crate::{AppError, form};

const SESSIONS_URL: &str = "/account#sessions";

/// Ends one of the viewer's other sessions.
#[server(endpoint = "accounts/end-session")]
pub async fn end_session(session: String) -> Result<(), AppError> {
    sessions::end(&system()?, login().await?, &session).await?;
    form::redirect_with_notice(SESSIONS_URL, t!(account.browser_logged_out));
    Ok(())
}

/// Ends all of the viewer's sessions except the current one.
#[server(endpoint = "accounts/end-other-sessions")]
pub async fn end_other_sessions() -> Result<(), AppError> {
    sessions::delete_of_login(&system()?, login().await?, session_id()?.as_deref()).await?;
    form::redirect_with_notice(SESSIONS_URL, t!(account.others_logged_out));
    Ok(())
}

/// Sets whether the viewer gets an email when someone logs in to their account from a new browser.
#[server(endpoint = "accounts/mail-new-logins")]
pub async fn mail_new_logins(wanted: bool) -> Result<(), AppError> {
    browsers::mail_new_logins(&system()?, login().await?, wanted).await?;
    let notice = if wanted { t!(account.new_logins_turned_on) } else { t!(account.new_logins_turned_off) };
    form::redirect_with_notice("/account#new-logins", notice);
    Ok(())
}
