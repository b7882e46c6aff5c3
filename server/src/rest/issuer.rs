//! The REST endpoint that names the issuer of the tokens that claims return.

use axum::extract::State;
use governance::wire::credentials::IssuerView;
use service::{System, credentials};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::extract::{Authenticated, Json};
use super::problem::{Details, Problem};
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(show_issuer))
}

/// Show the issuer of tokens
///
/// Other systems trust this issuer to give a job access once its request is approved. Any API token can call this.
/// Call it before you open a request whose claim asks for tokens. `GET /session` says if you're a service account.
#[utoipa::path(get, path = "/issuer", tag = "Organization", responses(
    (status = 200, description = "The issuer", body = IssuerView),
    (status = 404, description = "The server issues no tokens", body = Details, content_type = "application/problem+json")))]
async fn show_issuer(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
) -> Result<Json<IssuerView>, Problem> {
    Ok(Json(credentials::show(&system, &caller).await?))
}
