//! The endpoint at which Slack posts clicks, for an app without Socket Mode.

use axum::Json;
use axum::body::Body;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Response};
use messages::slack_app::{SlackTransport, verify_signature};
use secrecy::ExposeSecret;
use service::System;

use super::SlackApp;
use crate::body::read_with_limit;

pub(super) const MAX_PAYLOAD_BYTES: usize = 256 * 1024;

pub fn route() -> String {
    format!("{}/{{organization}}", service::slack::PATH)
}

/// Answers 401 for a wrong signature and for an unknown organization alike.
pub async fn receive(
    State(app): State<SlackApp>,
    State(system): State<System>,
    Path(organization): Path<String>,
    headers: HeaderMap,
    body: Body,
) -> Response {
    let Ok(body) = read_with_limit(body, MAX_PAYLOAD_BYTES).await else {
        return StatusCode::PAYLOAD_TOO_LARGE.into_response();
    };
    let header = |name: &str| headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let (timestamp, signature) = (header("x-slack-request-timestamp"), header("x-slack-signature"));
    let connection = organization.parse().ok().and_then(|id| app.connections().get(&id).cloned());
    let Some(connection) = connection.filter(|connection| {
        connection.transport == SlackTransport::Http
            && verify_signature(connection.secret.expose_secret(), timestamp, signature, &body, system.now())
    }) else {
        return StatusCode::UNAUTHORIZED.into_response();
    };
    let payload = form_urlencoded::parse(&body).find(|(name, _)| name == "payload");
    let payload = payload.and_then(|(_, json)| serde_json::from_str(&json).ok()).unwrap_or_default();
    match app.acknowledge(&system, &connection, &payload).await {
        Some(answer) => Json(answer).into_response(),
        None => StatusCode::OK.into_response(),
    }
}
