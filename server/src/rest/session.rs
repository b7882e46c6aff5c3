//! REST endpoints under `/session`: login, logout, identity confirmation, job tokens and the current user.

use app::session::{SecondFactorInput, Visit};
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::Response;
use governance::wire::Ref;
use governance::wire::accounts::OrganizationRef;
use governance::wire::directory::TokenScope;
use governance::wire::service_accounts::{PipelineSession, PipelineSessionBody};
use governance::{Confirmation, Permission, Refusal, Timestamp};
use serde::{Deserialize, Serialize};
use service::accounts::{SignedIn, login};
use service::service_accounts::job::{self, RequestedServiceAccount};
use service::{Caller, Error, System, access, directory};
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::created;
use super::extract::{Authenticated, Json};
use super::problem::{Problem, kinds};
use crate::id_tokens::JobTokenVerifier;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default()
        .routes(routes!(sign_in, show, sign_out))
        .routes(routes!(confirm))
        .routes(routes!(sign_in_command))
        .routes(routes!(sign_in_job))
}

/// The credentials for logging in.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct Credentials {
    email: String,
    #[schema(format = Password)]
    password: String,
    /// The organization, by slug or id. Defaults to the first of your organizations, sorted by name.
    organization: Option<String>,
    /// A code from your authenticator app, or a recovery code. Required if you have a second factor.
    code: Option<String>,
}

/// The proof that a browser has logged the command in.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct CommandCode {
    /// The code from the page `/login/command`.
    code: String,
    /// The text whose SHA-256 that page got as `challenge`, in base64url.
    verifier: String,
}

/// The second-factor code that confirms your identity.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct ConfirmationBody {
    /// The current code from your authenticator app.
    code: String,
}

/// The time until which your confirmation is valid.
#[derive(Serialize, ToSchema)]
struct ConfirmationView {
    #[schema(value_type = String, format = DateTime)]
    until: Timestamp,
}

/// Your user, organization and permissions.
#[derive(Debug, Serialize, ToSchema)]
pub(super) struct Session {
    member: Ref,
    organization: OrganizationRef,
    /// The permissions of your org roles.
    permissions: Vec<Permission>,
    /// The scopes of the API token. Absent if you use a session cookie.
    #[serde(skip_serializing_if = "Option::is_none")]
    scopes: Option<Vec<TokenScope>>,
    /// Whether `member` is a service account. Absent for a person.
    #[serde(rename = "serviceAccount", skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    service_account: bool,
}

impl Session {
    pub(super) async fn for_caller(system: &System, caller: &Caller) -> Result<Self, Error> {
        // Any member can see the organization's name, even with a token that has no read scope.
        let without_token = Caller { token: None, ..caller.clone() };
        let organization = directory::organization::show(system, &without_token).await?;
        Ok(Self {
            member: Ref::new(caller.member.0, &caller.name),
            organization: OrganizationRef {
                id: organization.id.into(),
                slug: organization.slug,
                name: organization.name,
            },
            permissions: access::permissions(system, caller).await?.into_iter().collect(),
            scopes: caller.token.as_ref().map(|token| token.scopes.clone()),
            service_account: access::is_service_account(system, caller).await?,
        })
    }
}

/// Log in
///
/// Sets the session cookie. Attempts are limited per account and per IP address. If you have a second factor, the
/// response is 403 until you also send a `code`.
#[utoipa::path(post, path = "/session", tag = "Session", security(()),
    responses((status = 201, description = "Your user", body = Session)))]
async fn sign_in(
    State(system): State<System>,
    visit: Visit,
    Json(body): Json<Credentials>,
) -> Result<Response, Problem> {
    app::session::trail::note_email(&body.email);
    let mut signed_in = login::login(&system, &body.email, &body.password.into(), visit.client_ip()).await?;
    if let Some(slug_or_id) = body.organization {
        let candidate =
            login::memberships(&system, signed_in.login).await?.into_iter().map(|candidate| candidate.organization);
        let chosen = candidate.into_iter().find(|candidate| {
            governance::support::names::same(&candidate.slug, &slug_or_id) || candidate.id.to_string() == slug_or_id
        });
        let not_a_member = || Error::field("organization", t!(problems.not_a_member));
        signed_in = SignedIn { organization: chosen.ok_or_else(not_a_member)?.id, ..signed_in };
    }
    visit.sign_in(signed_in).await?;
    verify_second_factor(&visit, body.code.as_deref()).await?;
    Ok(created("/session", Session::for_caller(&system, &visit.caller().await?).await?))
}

/// Log in with a code from the browser
///
/// Sets the session cookie for `countersign login --browser`. A code works once, for 2 minutes. The session ends with
/// the browser's at the latest, and starts without a confirmation of your identity.
#[utoipa::path(post, path = "/session/command", tag = "Session", security(()),
    responses((status = 201, description = "Your user", body = Session)))]
async fn sign_in_command(
    State(system): State<System>,
    visit: Visit,
    Json(body): Json<CommandCode>,
) -> Result<Response, Problem> {
    visit.log_in_command(&body.code, &body.verifier).await.map_err(|error| match error {
        Error::Invalid(_) => Problem::new(&kinds::BAD_CREDENTIALS, t!(problems.bad_command_code)),
        other => other.into(),
    })?;
    Ok(created("/session", Session::for_caller(&system, &visit.caller().await?).await?))
}

/// Verifies the second-factor `code` if the login that just started requires one.
pub(super) async fn verify_second_factor(visit: &Visit, code: Option<&str>) -> Result<(), Error> {
    if visit.pending_login().await?.is_none() {
        return Ok(());
    }
    let code = code.ok_or(Refusal::StepUpRequired)?;
    visit.finish_second_step(SecondFactorInput { code, passkey: "" }).await
}

/// Confirm your identity
///
/// Some policies require approvers to confirm their identity, and your organization can require it to start
/// break-glass. A confirmation is valid for 5 minutes. API tokens can't use this endpoint.
#[utoipa::path(post, path = "/session/confirmation", tag = "Session",
    responses((status = 200, description = "Confirmed", body = ConfirmationView)))]
async fn confirm(
    visit: Visit,
    Authenticated(caller): Authenticated,
    Json(body): Json<ConfirmationBody>,
) -> Result<Json<ConfirmationView>, Problem> {
    caller.require_in_person(t!(problems.confirm_approvals))?;
    let confirmation = visit.confirm(SecondFactorInput { code: &body.code, passkey: "" }).await?;
    Ok(Json(ConfirmationView { until: confirmation.at + Confirmation::TTL }))
}

/// Get an API token for a job
///
/// Exchanges the ID token of a GitHub Actions or GitLab job for an API token. A service account must trust the job's
/// repository, branch and environment. The ID token must have this server's URL as its audience, and works once. The
/// API token lasts an hour, or as long as the ID token if that's longer. The member who started the job counts as the
/// requester of its requests. After many failures from one IP address, further failures return 429.
#[utoipa::path(post, path = "/session/pipeline", tag = "Session", security(()),
    responses((status = 201, description = "The API token", body = PipelineSession)))]
async fn sign_in_job(
    State(system): State<System>,
    State(id_tokens): State<JobTokenVerifier>,
    visit: Visit,
    Json(body): Json<PipelineSessionBody>,
) -> Result<Response, Problem> {
    let exchanged = async {
        let (mut claims, run, until) = id_tokens.verify(&system, &body.id_token).await?;
        claims.triggered_by = body.triggered_by;
        let selector = RequestedServiceAccount {
            organization: body.organization.as_deref(),
            service_account: body.service_account.as_deref(),
        };
        Ok::<_, Problem>(job::sign_in(&system, &claims, &run, until, selector).await?)
    };
    // Rate-limit only failures, because valid jobs can share an IP address with a job that keeps failing.
    match exchanged.await {
        Ok(session) => Ok(created("/session", session)),
        Err(problem) => {
            Err(job::count_failed_attempt(&system, visit.client_ip()).map_or_else(Problem::from, |()| problem))
        }
    }
}

/// Show who you are
#[utoipa::path(get, path = "/session", tag = "Session",
    responses((status = 200, description = "Your user", body = Session)))]
async fn show(State(system): State<System>, Authenticated(caller): Authenticated) -> Result<Json<Session>, Problem> {
    Ok(Json(Session::for_caller(&system, &caller).await?))
}

/// Log out
///
/// Ends your session.
#[utoipa::path(delete, path = "/session", tag = "Session", responses((status = 204, description = "Logged out")))]
async fn sign_out(visit: Visit) -> Result<StatusCode, Problem> {
    visit.login().await?;
    visit.sign_out().await?;
    Ok(StatusCode::NO_CONTENT)
}
