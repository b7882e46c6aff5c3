//! Where the reader is logged in: ending sessions, and being mailed about new ones.

use leptos::prelude::*;
use service::accounts::{browsers, sessions};

use crate::session::{login, session_id, system};
use crate::{Refused, form};

/// Where the sessions stand.
const PAGE: &str = "/account#sessions";

/// Ends one of the reader's other sessions.
///
/// # Errors
/// 401; 404 where it has ended already.
#[server(endpoint = "accounts/end-session")]
pub async fn end_session(session: String) -> Result<(), Refused> {
    sessions::end(&system()?, login().await?, &session).await?;
    form::done(PAGE, t!(account.browser_logged_out));
    Ok(())
}

/// Ends every session of the reader but this one.
///
/// # Errors
/// 401 when nobody is signed in.
#[server(endpoint = "accounts/end-other-sessions")]
pub async fn end_other_sessions() -> Result<(), Refused> {
    sessions::delete_of_login(&system()?, login().await?, session_id()?.as_deref()).await?;
    form::done(PAGE, t!(account.others_logged_out));
    Ok(())
}

/// Chooses whether the reader is mailed when someone logs in with a new browser.
///
/// # Errors
/// 401 when nobody is signed in.
#[server(endpoint = "accounts/mail-new-logins")]
pub async fn mail_new_logins(wanted: bool) -> Result<(), Refused> {
    browsers::mail_new_logins(&system()?, login().await?, wanted).await?;
    let notice = if wanted { t!(account.new_logins_turned_on) } else { t!(account.new_logins_turned_off) };
    form::done("/account#new-logins", notice);
    Ok(())
}
