//! Identifies the user of the current HTTP request, for server functions, pages and REST.
//!
//! The server creates one [`Visit`] per request and puts it in the Leptos context, where these functions find it, even
//! after an await. The session stores the login and the selected organization. Everything else is read on each request,
//! so a deactivated member loses access immediately.

mod command;
mod proof;
pub mod trail;
mod viewer;
mod visit;
mod zone;

use std::net::IpAddr;

use governance::ids::LoginId;
use leptos::prelude::use_context;
use service::accounts::{SignedIn, factors};
use service::revisions::Revision;
use service::{Caller, System};

pub use proof::{AvailableFactors, SecondFactorInput};
pub use viewer::Viewer;
pub use visit::{SessionUser, Visit};
pub use zone::ZoneCookies;

use crate::AppError;

/// A login of the demo organization, shown on its login page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DemoLogin {
    pub email: String,
    pub password: String,
    /// A short description of the person's role.
    pub role: String,
}

/// The logins that the login page offers. Present in the context only in demo mode.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DemoLogins(pub Vec<DemoLogin>);

/// Returns the current request's [`Visit`]. Fails with 500 outside a request.
pub fn visit() -> Result<Visit, AppError> {
    use_context::<Visit>().ok_or_else(|| {
        tracing::error!("failed to find the visit in the request context");
        AppError::internal()
    })
}

/// Returns the [`System`] that service operations take as their first argument.
pub fn system() -> Result<System, AppError> {
    Ok(visit()?.system().clone())
}

/// Returns whether this server allows password logins.
pub fn has_passwords() -> bool {
    system().is_ok_and(|system| system.has_passwords())
}

/// Returns the member that this request acts for, in their selected organization.
pub async fn caller() -> Result<Caller, AppError> {
    let revision = use_context::<Revision>();
    Ok(Caller { revision, ..visit()?.caller().await? })
}

/// Returns the current login, for data that belongs to a person rather than a membership.
pub async fn login() -> Result<LoginId, AppError> {
    Ok(visit()?.login().await?)
}

/// Returns the user's data for the navigation and banners around every page. Loaded once per request.
pub async fn viewer() -> Result<Viewer, AppError> {
    Ok(visit()?.viewer().await?)
}

/// Returns the caller, after verifying the second factor that the form submitted, if any.
pub async fn confirmed_caller(input: SecondFactorInput<'_>) -> Result<Caller, AppError> {
    Ok(visit()?.confirmed_caller(input).await?)
}

/// Returns the second factors that the viewer can use for step-up authentication. Returns `None` if it isn't
/// `required`, or if they confirmed recently.
pub async fn step_up_factors(required: bool) -> Result<Option<AvailableFactors>, AppError> {
    let visit = visit()?;
    if !required || visit.is_confirmed().await? {
        return Ok(None);
    }
    let own = factors::list(visit.system(), visit.login().await?).await?;
    Ok(Some(AvailableFactors::from(&own)))
}

/// Logs in with a new session id, which prevents session fixation.
pub async fn sign_in(signed_in: SignedIn) -> Result<(), AppError> {
    Ok(visit()?.sign_in(signed_in).await?)
}

/// Returns the current session's id, to distinguish it from the login's other sessions.
pub fn session_id() -> Result<Option<String>, AppError> {
    Ok(visit()?.session_id())
}

pub fn client_ip() -> Result<IpAddr, AppError> {
    Ok(visit()?.client_ip())
}
