//! Saves forms that are submitted after a session expires, and restores them when the user logs in again.

use app::AppError;
use app::form::{RefusedForm, UnsentForm};
use app::session::Visit;
use chrono::TimeDelta;
use governance::ids::{LoginId, OrganizationId};
use service::accounts::login;
use tower_cookies::cookie::SameSite;
use tower_cookies::{Cookie, Cookies};
use tower_sessions::Session;

use super::flash;
use crate::config::Config;
use crate::sessions::ANONYMOUS_IDLE_TIMEOUT;

/// The cookie that holds the login and organization of the last user who loaded a page.
const LAST_USER_COOKIE: &str = "reader";
pub const MAX_FORM_BYTES: usize = 1024 * 1024;
/// The maximum number of saved forms. The oldest are dropped first.
const MAX_SAVED_FORMS: usize = 4;
const SAVED_FORM_TTL: TimeDelta = ANONYMOUS_IDLE_TIMEOUT;

/// Records the current user in a cookie. After the session expires, only this cookie identifies the author of a form.
pub async fn remember_user(visit: &Visit, cookies: &Cookies, config: &Config) {
    let (Ok(login), Ok(caller)) = (visit.login().await, visit.caller().await) else { return };
    let reader = format!("{login}.{}", caller.organization);
    if cookies.get(LAST_USER_COOKIE).is_none_or(|cookie| cookie.value() != reader) {
        let cookie = Cookie::build((LAST_USER_COOKIE, reader)).path("/").same_site(SameSite::Lax).http_only(true);
        cookies.add(cookie.secure(config.is_https()).into());
    }
}

/// Saves the values that were submitted from `page` to the path `form`. Does nothing unless a member has used this
/// browser, so that anonymous users can't fill the database.
pub async fn save_form(
    visit: &Visit,
    session: &Session,
    cookies: &Cookies,
    page: &str,
    form: &str,
    mut values: Vec<(String, String)>,
) {
    let Some((login, organization)) = last_user(visit, cookies).await.filter(|_| !values.is_empty()) else { return };
    // Don't store a webhook's URL, because a chat webhook's URL is its secret.
    values.retain(|(name, _)| !(form.starts_with("/forms/webhooks/") && name == "url"));
    let refused = AppError::new(422, t!(pages.logged_out_before_submit));
    let refusal = RefusedForm { form: form.to_owned(), values, refused };
    let page = strip_query(page).to_owned();
    let mut saved = load_forms(session).await;
    saved.retain(|unsent| unsent.login == login && (&unsent.page, &unsent.refusal.form) != (&page, &refusal.form));
    saved.drain(..saved.len().saturating_sub(MAX_SAVED_FORMS - 1));
    saved.push(UnsentForm { login, organization, page, at: visit.system().now(), refusal });
    store_forms(session, saved).await;
}

/// Restores the forms that the user submitted from the page at `url`, unless they have expired.
pub async fn restore_forms(visit: &Visit, session: &Session, url: &str) {
    let saved = load_forms(session).await;
    if saved.is_empty() {
        return;
    }
    // Restore nothing until the user is logged in.
    let Ok(login) = visit.login().await else { return };
    let now = visit.system().now();
    let own_forms = saved.into_iter().filter(|unsent| unsent.login == login && now - unsent.at < SAVED_FORM_TTL);
    let (on_this_page, on_other_pages): (Vec<_>, Vec<_>) =
        own_forms.partition(|unsent| unsent.page == strip_query(url));
    store_forms(session, on_other_pages).await;
    let Some(organization) = on_this_page.last().map(|unsent| unsent.organization) else { return };
    // The form belongs to the organization that was active at the time, and the login might have selected another one.
    if visit.caller().await.is_ok_and(|caller| caller.organization == organization)
        || visit.switch_organization(organization).await.is_ok()
    {
        let on_this_page = on_this_page.into_iter().filter(|unsent| unsent.organization == organization);
        flash::add_unsent(session, on_this_page.map(|unsent| unsent.refusal).collect()).await;
    }
}

/// Returns the last user who loaded a page in this browser, if they are still a member.
async fn last_user(visit: &Visit, cookies: &Cookies) -> Option<(LoginId, OrganizationId)> {
    let cookie = cookies.get(LAST_USER_COOKIE)?;
    let (login, organization) = cookie.value().split_once('.')?;
    let (login, organization) = (login.parse().ok()?, organization.parse().ok()?);
    let caller = login::caller(visit.system(), login, Some(organization)).await.ok()?;
    (caller.organization == organization).then_some((login, organization))
}

fn strip_query(url: &str) -> &str {
    url.split('?').next().unwrap_or_default()
}

async fn load_forms(session: &Session) -> Vec<UnsentForm> {
    session.get(UnsentForm::SESSION_KEY).await.ok().flatten().unwrap_or_default()
}

async fn store_forms(session: &Session, forms: Vec<UnsentForm>) {
    let stored = if forms.is_empty() {
        session.remove_value(UnsentForm::SESSION_KEY).await.map(|_| ())
    } else {
        session.insert(UnsentForm::SESSION_KEY, forms).await
    };
    if let Err(error) = stored {
        tracing::error!(%error, "failed to save an unsent form");
    }
}
