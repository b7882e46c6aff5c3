//! Middleware that returns clear errors while a database outage prevents loading or saving sessions.

use app::Refused;
use app::session::Who;
use axum::extract::Request;
use axum::http::{HeaderValue, StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use service::Error;
use service::store::answering;
use tower_sessions::Session;

use super::forms;
use crate::rest::problem::Problem;
use crate::sessions;

/// Fails the request if an outage prevents loading its session, so later queries don't each wait for the database.
pub async fn look_first(session: Session, request: Request, next: Next) -> Response {
    if session.get_value(Who::KEY).await.is_err() && sessions::outage().is_some() {
        return StatusCode::INTERNAL_SERVER_ERROR.into_response();
    }
    next.run(request).await
}

/// Replaces a 500 response caused by a database outage with an error that explains the outage. The session layer only
/// returns an empty 500 if it can't save a session.
pub async fn tell(request: Request, next: Next) -> Response {
    let is_rest = request.uri().path().starts_with("/api/");
    let plain = forms::accepts_html(request.headers());
    let ((response, outage), kept) = answering(sessions::watched(next.run(request))).await;
    let outage = outage.filter(|_| response.status() == StatusCode::INTERNAL_SERVER_ERROR);
    let error = match (kept, outage) {
        // The response was based on writes that failed to commit, so discard it.
        (Err(lost), _) => lost,
        (Ok(()), Some(outage)) => Error::Unavailable(outage),
        (Ok(()), None) => return response,
    };
    if is_rest {
        return Problem::from(error).into_response();
    }
    let (status, later) = match &error {
        Error::Unavailable(outage) => (StatusCode::SERVICE_UNAVAILABLE, Some(outage.retry_after())),
        _ => (StatusCode::INTERNAL_SERVER_ERROR, None),
    };
    let refused = Refused::from(error);
    let mut response =
        if plain { (status, format!("{}\n", refused.message)).into_response() } else { forms::refuse(&refused) };
    if let Some(later) = later {
        response.headers_mut().insert(header::RETRY_AFTER, HeaderValue::from(later));
    }
    response
}
