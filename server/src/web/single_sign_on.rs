//! Logging in with a provider: there and back again. Whatever goes wrong is told on the page where the way began, where
//! people can still log in with their password.

use app::form::{Farewell, Flash, Refusal, action};
use app::server_functions::accounts::LogIn;
use app::server_functions::invitations::AcceptInvitation;
use app::session::Visit;
use app::{Refused, page};
use axum::extract::{Path, Query, State};
use axum::response::Redirect;
use chrono::TimeDelta;
use governance::Timestamp;
use serde::{Deserialize, Serialize};
use service::accounts::providers;
use tower_sessions::Session;

use super::flash;
use crate::config::Config;
use crate::single_sign_on::{Answer, Failure, Provider, Question};
use crate::state::AppState;

/// How long a login at a provider can take.
const LASTS: TimeDelta = TimeDelta::minutes(15);
/// How many logins can be on their way in one browser; older ones make way.
const MOST: usize = 5;

/// Where a login begins, and what it is for.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Aim {
    /// The page to open afterwards.
    next: String,
    /// The secret of the invitation to accept.
    invitation: Option<String>,
}

/// A login on its way, as the session keeps it.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Attempt {
    issuer: String,
    question: Question,
    aim: Aim,
    at: Timestamp,
}

impl Attempt {
    const KEY: &str = "provider-logins";
}

/// With which account somebody logged in, as the session keeps it.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Entered {
    issuer: String,
    token: String,
    /// The session ends some hours after this.
    at: Option<Timestamp>,
}

impl Entered {
    const KEY: &str = Visit::PROVIDER;
}

/// What a provider adds to the address to which it sends people back.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub struct Back {
    state: String,
    code: Option<String>,
    error: Option<String>,
    /// The provider, where it says who it is (RFC 9207).
    iss: Option<String>,
}

/// `GET /login/with/{provider}`: sends people to a provider.
pub async fn begin(
    State(state): State<AppState>,
    visit: Visit,
    session: Session,
    Path(key): Path<String>,
    Query(aim): Query<Aim>,
) -> Redirect {
    let aim = Aim { next: page::local(&aim.next).to_owned(), ..aim };
    let asked = async {
        let provider = state.sign_on.named(&key).ok_or_else(gone)?;
        providers::attempt(&state.system, visit.address())?;
        let now = state.system.now();
        let asked = provider.ask(&address(&state.config), now).await;
        let (url, question) = asked.map_err(|failure| told(provider, &failure))?;
        let attempt = Attempt { issuer: provider.described().issuer, question, aim: aim.clone(), at: now };
        keep(&session, attempt).await?;
        Ok::<_, Refused>(url)
    };
    match asked.await {
        Ok(url) => Redirect::to(&url),
        Err(refused) => refuse(&session, aim, refused).await,
    }
}

/// `GET /login/callback`: logs in whom a provider sends back.
pub async fn finish(
    State(state): State<AppState>,
    visit: Visit,
    session: Session,
    Query(back): Query<Back>,
) -> Redirect {
    let Some(attempt) = take(&session, &back.state, state.system.now()).await else {
        let says = t!(single_sign_on.login_used);
        return refuse(&session, Aim::default(), Refused::new(422, says)).await;
    };
    match entered(&state, &visit, &session, &attempt, back).await {
        Ok(()) => Redirect::to(page::local(&attempt.aim.next)),
        Err(refused) => refuse(&session, attempt.aim, refused).await,
    }
}

async fn entered(
    state: &AppState,
    visit: &Visit,
    session: &Session,
    attempt: &Attempt,
    back: Back,
) -> Result<(), Refused> {
    let provider = state.sign_on.with_issuer(&attempt.issuer).ok_or_else(gone)?;
    let name = provider.described().name;
    let Some(code) = back.code else {
        let error = back.error.unwrap_or_default();
        tracing::warn!(provider = name, error, "a provider didn't log someone in");
        return Err(Refused::new(422, t!(single_sign_on.not_logged_in, provider = name)));
    };
    let answer = Answer { code, address: address(&state.config), issuer: back.iss };
    let identified = provider.identify(answer, &attempt.question, state.system.now()).await;
    let identified = identified.map_err(|failure| told(provider, &failure))?;
    let invitation = attempt.aim.invitation.as_deref();
    let holder = visit.login().await.ok();
    let signed_in = providers::sign_in(&state.system, identified.identity, invitation, holder).await?;
    visit.sign_in_with_provider(signed_in).await?;
    let entered = Entered { issuer: attempt.issuer.clone(), token: identified.token, at: Some(state.system.now()) };
    session.insert(Entered::KEY, entered).await.map_err(internal)
}

/// Where somebody who logged in with a provider can end their session there, too.
pub async fn farewell(state: &AppState, session: &Session) -> Option<Farewell> {
    let entered: Entered = session.get(Entered::KEY).await.ok()??;
    let provider = state.sign_on.with_issuer(&entered.issuer)?;
    let address = provider.farewell(&entered.token, state.system.now()).await?;
    Some(Farewell { provider: provider.described().name, address })
}

/// The address to which providers send people back.
fn address(config: &Config) -> String {
    format!("{}/login/callback", config.public_url())
}

/// What went wrong at a provider, for the person who wants to log in. The log has the details.
fn told(provider: &Provider, failure: &Failure) -> Refused {
    let name = provider.described().name;
    tracing::warn!(provider = name, %failure, "a login with a provider failed");
    Refused::new(422, failure.says(&name))
}

/// Leads back to where the way began, which says why it ended.
async fn refuse(session: &Session, aim: Aim, refused: Refused) -> Redirect {
    let (form, page) = match &aim.invitation {
        Some(secret) => (action::<AcceptInvitation>(), format!("/invitations/{secret}")),
        None => (action::<LogIn>(), page::login_address(page::local(&aim.next))),
    };
    let refusal = Refusal { form: form.to_owned(), values: Vec::new(), refused };
    flash::put(session, &Flash { refusal: Some(refusal), ..Flash::default() }).await;
    Redirect::to(page::local(&page))
}

async fn keep(session: &Session, attempt: Attempt) -> Result<(), Refused> {
    let mut attempts: Vec<Attempt> = session.get(Attempt::KEY).await.map_err(internal)?.unwrap_or_default();
    attempts.drain(..attempts.len().saturating_sub(MOST - 1));
    attempts.push(attempt);
    session.insert(Attempt::KEY, attempts).await.map_err(internal)
}

/// The login that an answer belongs to, once: it is kept no longer, whatever becomes of it.
async fn take(session: &Session, state: &str, now: Timestamp) -> Option<Attempt> {
    let mut attempts: Vec<Attempt> = session.get(Attempt::KEY).await.ok()??;
    let place = attempts.iter().position(|attempt| attempt.question.state == state)?;
    let attempt = attempts.remove(place);
    session.insert(Attempt::KEY, attempts).await.ok()?;
    session.save().await.ok()?;
    (now - attempt.at < LASTS).then_some(attempt)
}

fn gone() -> Refused {
    Refused::new(404, t!(single_sign_on.provider_gone))
}

fn internal(error: tower_sessions::session::Error) -> Refused {
    service::Error::internal(error).into()
}
