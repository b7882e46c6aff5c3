//! What people write while their session ends: kept in their browser's session until they log in again.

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

/// The cookie that says who read the last page.
const READER: &str = "reader";
/// The largest form that is kept, in bytes.
pub const MOST: usize = 1024 * 1024;
/// How many forms are kept; older ones make way.
const FORMS: usize = 4;
/// How long they are kept.
const LASTS: TimeDelta = ANONYMOUS;

/// Notes who reads pages in this browser: once their session is over, nothing else says who is writing.
pub async fn note_reader(visit: &Visit, cookies: &Cookies, config: &Config) {
    let (Ok(login), Ok(caller)) = (visit.login().await, visit.caller().await) else { return };
    let reader = format!("{login}.{}", caller.organization);
    if cookies.get(READER).is_none_or(|cookie| cookie.value() != reader) {
        let cookie = Cookie::build((READER, reader)).path("/").same_site(SameSite::Lax).http_only(true);
        cookies.add(cookie.secure(config.is_https()).into());
    }
}

/// Keeps what was typed into the form at the address `form` on `page`, in a browser in which a member has read pages:
/// strangers could fill the database.
pub async fn keep(
    visit: &Visit,
    session: &Session,
    cookies: &Cookies,
    page: &str,
    form: &str,
    mut values: Vec<(String, String)>,
) {
    let Some((login, organization)) = reader(visit, cookies).await.filter(|_| !values.is_empty()) else { return };
    // The address of a webhook for chat is its secret.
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

/// Gives the page at `address` what its reader typed there, if they are back in time.
pub async fn give_back(visit: &Visit, session: &Session, address: &str) {
    let kept = list(session).await;
    if kept.is_empty() {
        return;
    }
    // Whoever is not logged in yet gets nothing.
    let Ok(login) = visit.login().await else { return };
    let now = visit.system().now();
    let theirs = kept.into_iter().filter(|unsent| unsent.login == login && now - unsent.at < LASTS);
    let (here, elsewhere): (Vec<_>, Vec<_>) = theirs.partition(|unsent| unsent.page == path(address));
    store(session, elsewhere).await;
    let Some(organization) = here.last().map(|unsent| unsent.organization) else { return };
    // The page belongs to the organization that was open, and logging in may have opened another one.
    if visit.caller().await.is_ok_and(|caller| caller.organization == organization)
        || visit.switch_organization(organization).await.is_ok()
    {
        let here = here.into_iter().filter(|unsent| unsent.organization == organization);
        flash::add_unsent(session, here.map(|unsent| unsent.refusal).collect()).await;
    }
}

/// Who read the last page in this browser, if they are still a member.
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
        tracing::error!(%error, "an unsent form couldn't be saved");
    }
}
