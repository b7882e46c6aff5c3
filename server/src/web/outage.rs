//! Middleware that returns clear errors while a database outage prevents loading or saving sessions.

use app::AppError;
use app::session::SessionUser;
use axum::extract::Request;
use axum::http::{HeaderValue, StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use service::Error;
use service::store::wait_until_durable;
use tower_sessions::Session;

use super::forms;
use crate::rest::problem::Problem;
use crate::sessions;

/// Fails the request if an outage prevents loading its session, so later queries don't each wait for the database.
pub async fn fail_fast(session: Session, request: Request, next: Next) -> Response {
    if session.get_value(SessionUser::KEY).await.is_err() && sessions::current_outage().is_some() {
        return StatusCode::INTERNAL_SERVER_ERROR.into_response();
    }
    next.run(request).await
}

/// Replaces a 500 response caused by a database outage with an error that explains the outage. The session layer only
/// returns an empty 500 if it can't save a session.
pub async fn explain_errors(request: Request, next: Next) -> Response {
    let is_rest = request.uri().path().starts_with("/api/");
    let wants_html = forms::accepts_html(request.headers());
    let ((response, outage), commit_result) = wait_until_durable(sessions::track_outage(next.run(request))).await;
    let outage = outage.filter(|_| response.status() == StatusCode::INTERNAL_SERVER_ERROR);
    let error = match (commit_result, outage) {
        // The response was based on writes that failed to commit, so discard it.
        (Err(commit_error), _) => commit_error,
        (Ok(()), Some(outage)) => Error::Unavailable(outage),
        (Ok(()), None) => return response,
    };
    if is_rest {
        return Problem::from(error).into_response();
    }
    let (status, retry_after) = match &error {
        Error::Unavailable(outage) => (StatusCode::SERVICE_UNAVAILABLE, Some(outage.retry_after())),
        _ => (StatusCode::INTERNAL_SERVER_ERROR, None),
    };
    let refused = AppError::from(error);
    let mut response = if wants_html {
        (status, format!("{}\n", refused.message)).into_response()
    } else {
        forms::json_error_response(&refused)
    };
    if let Some(retry_after) = retry_after {
        response.headers_mut().insert(header::RETRY_AFTER, HeaderValue::from(retry_after));
    }
    response
}
