//! Handlers for single sign-on: the redirect to a provider, and its callback. For a logged-in user, the same flow links
//! a provider account or confirms their identity. Errors are shown on the page that started the flow.

use app::form::{Farewell, Flash, Refusal, action};
use app::server_functions::accounts::LogIn;
use app::server_functions::factors::Confirm;
use app::server_functions::invitations::AcceptInvitation;
use app::session::Visit;
use app::{Refused, page};
use axum::extract::{Path, Query, State};
use axum::response::Redirect;
use chrono::TimeDelta;
use governance::Timestamp;
use governance::ids::LoginId;
use serde::{Deserialize, Serialize};
use service::Error;
use service::accounts::{factors, providers};
use tower_sessions::Session;

use super::flash;
use crate::config::Config;
use crate::single_sign_on::{Answer, Failure, Prompt, Provider, Question};
use crate::state::AppState;

/// The time that a user has to complete a login at the provider.
const LASTS: TimeDelta = TimeDelta::minutes(15);
/// The maximum number of pending logins per browser. The oldest are dropped first.
const MOST: usize = 5;
/// The session key that marks the last provider account as refused, so that the next login prompts for another account.
const ACCOUNT_REFUSED: &str = "provider-account-refused";
/// The length at which a provider's error is truncated in the log.
const MAX_ERROR_CHARS: usize = 500;

/// The reason for redirecting a user to a provider.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
enum Purpose {
    #[default]
    LogIn,
    /// A logged-in user links their account at the provider for the first time.
    Link,
    /// A logged-in user confirms their identity.
    Confirm,
}

/// The query parameters that say how to continue after the login.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Aim {
    /// The page to open afterwards.
    next: String,
    /// The secret of the invitation to accept.
    invitation: Option<String>,
}

/// A pending login, as stored in the session.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Attempt {
    issuer: String,
    /// The values that are needed to verify the callback.
    question: Question,
    /// The page to open, and any invitation to accept, after the login.
    aim: Aim,
    #[serde(default)]
    purpose: Purpose,
    /// The time at which the login started.
    at: Timestamp,
}

impl Attempt {
    const KEY: &str = "provider-logins";
}

/// A completed single sign-on, as stored in the session.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Entered {
    issuer: String,
    /// The ID token, which is sent to the provider as a hint on logout.
    token: String,
    /// The time of the login. The session expires a configured number of hours later.
    at: Option<Timestamp>,
}

impl Entered {
    const KEY: &str = Visit::PROVIDER;
}

/// The query parameters of the provider's redirect to the callback URL.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub struct Back {
    state: String,
    code: Option<String>,
    error: Option<String>,
    error_description: Option<String>,
    /// The provider's issuer, if the provider sends it (RFC 9207).
    iss: Option<String>,
}

/// Handles `GET /login/with/{provider}` by redirecting the user to the provider.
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
        let purpose = purpose(&visit, &key, &aim).await?;
        let was_refused = session.get(ACCOUNT_REFUSED).await.map_err(internal)? == Some(true);
        let prompt = match purpose {
            Purpose::Link | Purpose::Confirm => Prompt::FreshLogin,
            Purpose::LogIn if was_refused => Prompt::OtherAccount,
            Purpose::LogIn => Prompt::Nothing,
        };
        let asked = provider.ask(&address(&state.config), prompt, now).await;
        let (url, question) = asked.map_err(|failure| told(provider, &failure))?;
        let attempt = Attempt { issuer: provider.described().issuer, question, aim: aim.clone(), purpose, at: now };
        keep(&session, attempt).await?;
        Ok::<_, Refused>(url)
    };
    match asked.await {
        Ok(url) => Redirect::to(&url),
        Err(refused) => refuse(&visit, &session, aim, refused).await,
    }
}

async fn purpose(visit: &Visit, provider: &str, aim: &Aim) -> Result<Purpose, Error> {
    let Some(login) = holder(visit).await.filter(|_| aim.invitation.is_none()) else { return Ok(Purpose::LogIn) };
    let accounts = providers::linked(visit.system(), login).await?;
    let is_linked = accounts.iter().any(|linked| linked.key == provider && linked.account.is_some());
    Ok(if is_linked { Purpose::Confirm } else { Purpose::Link })
}

/// Returns the current login, unless the user has since been deactivated in every organization.
async fn holder(visit: &Visit) -> Option<LoginId> {
    match visit.caller().await {
        Ok(_) | Err(Error::SecondFactorMissing) => visit.login().await.ok(),
        Err(_) => None,
    }
}

/// Handles `GET /login/callback` by completing the login that the provider redirected back from.
pub async fn finish(
    State(state): State<AppState>,
    visit: Visit,
    session: Session,
    Query(back): Query<Back>,
) -> Redirect {
    let Some(attempt) = take(&session, &back.state, state.system.now()).await else {
        let says = t!(single_sign_on.login_used);
        return refuse(&visit, &session, Aim::default(), Refused::new(422, says)).await;
    };
    match entered(&state, &visit, &session, &attempt, back).await {
        Ok(()) => Redirect::to(page::local(&attempt.aim.next)),
        Err(refused) => refuse(&visit, &session, attempt.aim, refused).await,
    }
}

/// Verifies the provider's response, then logs the user in or links the provider account.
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
        let [error, description] = [back.error, back.error_description]
            .map(|text| String::from_iter(text.unwrap_or_default().chars().take(MAX_ERROR_CHARS)));
        tracing::warn!(provider = name, error, description, "a provider returned no authorization code");
        if error == "access_denied" {
            session.insert(ACCOUNT_REFUSED, true).await.map_err(internal)?;
        }
        return Err(Refused::new(422, t!(single_sign_on.not_logged_in, provider = name)));
    };
    let answer = Answer { code, address: address(&state.config), issuer: back.iss };
    let identified = provider.identify(answer, &attempt.question, state.system.now()).await;
    let identified = identified.map_err(|failure| told(provider, &failure))?;
    let holder = holder(visit).await;
    if attempt.purpose == Purpose::Link {
        let login = holder.ok_or_else(|| Refused::new(422, t!(single_sign_on.login_used)))?;
        let proof = visit.proof().await?;
        providers::link(&state.system, login, &identified.identity, identified.authenticated_at, proof).await?;
        let notice = t!(single_sign_on.linked, provider = name);
        flash::put(session, &Flash { notice: Some(notice), ..Flash::default() }).await;
        return Ok(());
    }
    let invitation = attempt.aim.invitation.as_deref();
    let signed_in = providers::sign_in(&state.system, identified.identity, invitation, holder).await;
    if matches!(signed_in, Err(Error::Conflict(_))) {
        session.insert(ACCOUNT_REFUSED, true).await.map_err(internal)?;
    }
    let signed_in = signed_in?;
    visit.sign_in_with_provider(signed_in, identified.authenticated_at).await?;
    let now = state.system.now();
    let entered = Entered { issuer: attempt.issuer.clone(), token: identified.token, at: Some(now) };
    session.insert(Entered::KEY, entered).await.map_err(internal)?;

    let is_proved = visit.proof().await?.is_some_and(|proof| proof.counts(now));
    if attempt.purpose == Purpose::Confirm && !is_proved && !factors::any(&state.system, signed_in.login).await? {
        tracing::warn!(provider = name, auth_time = ?identified.authenticated_at, "a provider sent no recent auth_time");
        show(session, action::<Confirm>(), Refused::new(422, t!(single_sign_on.not_fresh, provider = name))).await;
    }
    Ok(())
}

/// Returns a link to log out at the provider too, if the session began with single sign-on.
pub async fn farewell(state: &AppState, session: &Session) -> Option<Farewell> {
    let entered: Entered = session.get(Entered::KEY).await.ok()??;
    let provider = state.sign_on.with_issuer(&entered.issuer)?;
    let address = provider.farewell(&entered.token, state.system.now()).await?;
    Some(Farewell { provider: provider.described().name, address })
}

fn address(config: &Config) -> String {
    format!("{}/login/callback", config.public_url())
}

/// Logs the details of a provider error, and converts it to an error for the user.
fn told(provider: &Provider, failure: &Failure) -> Refused {
    let name = provider.described().name;
    tracing::warn!(provider = name, %failure, "a login with a provider failed");
    Refused::new(422, failure.says(&name))
}

/// Redirects to the page that started the flow, and shows the error there.
async fn refuse(visit: &Visit, session: &Session, aim: Aim, refused: Refused) -> Redirect {
    let (form, page) = match &aim.invitation {
        Some(secret) => (action::<AcceptInvitation>(), format!("/invitations/{secret}")),
        // The login page would redirect a logged-in user and lose the error, so use the account page.
        None if visit.caller().await.is_ok() => (action::<LogIn>(), "/account#single-sign-on".to_owned()),
        None => (action::<LogIn>(), page::login_address(page::local(&aim.next))),
    };
    show(session, form, refused).await;
    Redirect::to(page::local(&page))
}

/// Shows an error on the next page, as if submitting `form` had failed.
async fn show(session: &Session, form: &str, refused: Refused) {
    let refusal = Refusal { form: form.to_owned(), values: Vec::new(), refused };
    flash::put(session, &Flash { refusal: Some(refusal), ..Flash::default() }).await;
}

async fn keep(session: &Session, attempt: Attempt) -> Result<(), Refused> {
    let mut attempts: Vec<Attempt> = session.get(Attempt::KEY).await.map_err(internal)?.unwrap_or_default();
    attempts.drain(..attempts.len().saturating_sub(MOST - 1));
    attempts.push(attempt);
    session.insert(Attempt::KEY, attempts).await.map_err(internal)
}

/// Removes the pending login for `state`, so that it works only once, and returns it unless it has expired.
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
    Error::internal(error).into()
}
