//! Saves forms that are submitted after a session expires, and restores them when the user logs in again.

use app::Refused;
use app::form::{Refusal, Unsent};
use app::session::Visit;
use chrono::TimeDelta;
use governance::ids::{LoginId, OrganizationId};
use service::accounts::login;
use tower_cookies::cookie::SameSite;
use tower_cookies::{Cookie, Cookies};
use tower_sessions::Session;

use super::flash;
use crate::config::Config;
use crate::sessions::ANONYMOUS;

/// The cookie that holds the login and organization of the last user who loaded a page.
const READER: &str = "reader";
pub const MOST: usize = 1024 * 1024;
/// The maximum number of saved forms. The oldest are dropped first.
const FORMS: usize = 4;
const LASTS: TimeDelta = ANONYMOUS;

/// Records the current user in a cookie. After the session expires, only this cookie identifies the author of a form.
pub async fn note_reader(visit: &Visit, cookies: &Cookies, config: &Config) {
    let (Ok(login), Ok(caller)) = (visit.login().await, visit.caller().await) else { return };
    let reader = format!("{login}.{}", caller.organization);
    if cookies.get(READER).is_none_or(|cookie| cookie.value() != reader) {
        let cookie = Cookie::build((READER, reader)).path("/").same_site(SameSite::Lax).http_only(true);
        cookies.add(cookie.secure(config.is_https()).into());
    }
}

/// Saves the values that were submitted from `page` to the path `form`. Does nothing unless a member has used this
/// browser, so that anonymous users can't fill the database.
pub async fn keep(
    visit: &Visit,
    session: &Session,
    cookies: &Cookies,
    page: &str,
    form: &str,
    mut values: Vec<(String, String)>,
) {
    let Some((login, organization)) = reader(visit, cookies).await.filter(|_| !values.is_empty()) else { return };
    // Don't store a webhook's URL, because a chat webhook's URL is its secret.
    values.retain(|(name, _)| !(form.starts_with("/forms/webhooks/") && name == "url"));
    let refused = Refused::new(422, t!(pages.logged_out_before_submit));
    let refusal = Refusal { form: form.to_owned(), values, refused };
    let page = path(page).to_owned();
    let mut kept = list(session).await;
    kept.retain(|unsent| unsent.login == login && (&unsent.page, &unsent.refusal.form) != (&page, &refusal.form));
    kept.drain(..kept.len().saturating_sub(FORMS - 1));
    kept.push(Unsent { login, organization, page, at: visit.system().now(), refusal });
    store(session, kept).await;
}

/// Restores the forms that the user submitted from the page at `url`, unless they have expired.
pub async fn give_back(visit: &Visit, session: &Session, address: &str) {
    let kept = list(session).await;
    if kept.is_empty() {
        return;
    }
    // Restore nothing until the user is logged in.
    let Ok(login) = visit.login().await else { return };
    let now = visit.system().now();
    let theirs = kept.into_iter().filter(|unsent| unsent.login == login && now - unsent.at < LASTS);
    let (here, elsewhere): (Vec<_>, Vec<_>) = theirs.partition(|unsent| unsent.page == path(address));
    store(session, elsewhere).await;
    let Some(organization) = here.last().map(|unsent| unsent.organization) else { return };
    // The form belongs to the organization that was active at the time, and the login might have selected another one.
    if visit.caller().await.is_ok_and(|caller| caller.organization == organization)
        || visit.switch_organization(organization).await.is_ok()
    {
        let here = here.into_iter().filter(|unsent| unsent.organization == organization);
        flash::add_unsent(session, here.map(|unsent| unsent.refusal).collect()).await;
    }
}

/// Returns the last user who loaded a page in this browser, if they are still a member.
async fn reader(visit: &Visit, cookies: &Cookies) -> Option<(LoginId, OrganizationId)> {
    let cookie = cookies.get(READER)?;
    let (login, organization) = cookie.value().split_once('.')?;
    let (login, organization) = (login.parse().ok()?, organization.parse().ok()?);
    let caller = login::caller(visit.system(), login, Some(organization)).await.ok()?;
    (caller.organization == organization).then_some((login, organization))
}

fn path(address: &str) -> &str {
    address.split('?').next().unwrap_or_default()
}

async fn list(session: &Session) -> Vec<Unsent> {
    session.get(Unsent::KEY).await.ok().flatten().unwrap_or_default()
}

async fn store(session: &Session, kept: Vec<Unsent>) {
    let stored = if kept.is_empty() {
        session.remove_value(Unsent::KEY).await.map(|_| ())
    } else {
        session.insert(Unsent::KEY, kept).await
    };
    if let Err(error) = stored {
        tracing::error!(%error, "failed to save an unsent form");
    }
}
