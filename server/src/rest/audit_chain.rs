//! REST endpoints for the audit log's public key and integrity checks (`/audit-events/key`,
//! `/audit-events/verification`).

use axum::extract::State;
use axum::http::header::{CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::IntoResponse;
use governance::wire::audit::{AuditKeyView, VerificationView};
use service::{System, audit};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::extract::{Authenticated, Json};
use super::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(key)).routes(routes!(pem)).routes(routes!(show, verify))
}

/// Show the audit log's public key
///
/// The key verifies the signatures in exports. Save it when you set up the server. Returns 409 with the reason if the
/// key is lost. Needs `audit.read`.
#[utoipa::path(get, path = "/audit-events/key", tag = "Audit",
    responses((status = 200, description = "The key", body = AuditKeyView)))]
async fn key(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
) -> Result<Json<AuditKeyView>, Problem> {
    Ok(Json(audit::public_key(&system, &caller).await?))
}

/// Download the audit log's public key
///
/// Returns a PEM file for `countersign audit verify --public-key` and `openssl`. Returns 409 with the reason if the key
/// is lost. Needs `audit.read`.
#[utoipa::path(get, path = "/audit-events/key.pem", tag = "Audit",
    responses((status = 200, description = "The file", content_type = "application/x-pem-file", body = String)))]
async fn pem(State(system): State<System>, Authenticated(caller): Authenticated) -> Result<impl IntoResponse, Problem> {
    let key = audit::public_key(&system, &caller).await?;
    let headers = [
        (CONTENT_TYPE, "application/x-pem-file"),
        (CONTENT_DISPOSITION, "attachment; filename=\"countersign-audit.pem\""),
        (CACHE_CONTROL, "no-store"),
    ];
    Ok((headers, key.public_key))
}

/// Show whether the audit log is intact
///
/// Returns the latest result of the verification that the server runs every minute. Store the response or its
/// `checkpoint` elsewhere, and pass it to `countersign audit verify --witness` later. If the signing key is lost,
/// `unsigned` gives the reason. Needs `audit.read`.
#[utoipa::path(get, path = "/audit-events/verification", tag = "Audit",
    responses((status = 200, description = "The result so far", body = VerificationView)))]
async fn show(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
) -> Result<Json<VerificationView>, Problem> {
    Ok(Json(audit::verification(&system, &caller).await?))
}

/// Verify the audit log now
///
/// Verifies a log of up to 100,000 events in one call. For a longer log, verifies all new events (up to `verified`) and
/// the next part of the full check (up to `swept`). Call it again to continue. When `swept` is 0, the full check is
/// complete, and `sweptAt` is the time when it finished. Needs `audit.read`.
#[utoipa::path(post, path = "/audit-events/verification", tag = "Audit",
    responses((status = 200, description = "The new result", body = VerificationView)))]
async fn verify(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
) -> Result<Json<VerificationView>, Problem> {
    Ok(Json(audit::verify(&system, &caller).await?))
}
