//! Errors as RFC 9457 problem details (`application/problem+json`).

pub mod kinds;

use axum::Json;
use axum::extract::Request;
use axum::http::{HeaderValue, StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use chrono::TimeDelta;
use governance::authoring::impact::Impact;
use governance::payloads::payload::Digest;
use governance::refusal::Violation;
use governance::wire::requests::RequestRef;
use governance::{FieldError, FieldErrors, Refusal};
use kinds::ProblemKind;
use serde::Serialize;
use service::Error;
use service::store::Outage;
use std::any::Any;
use tower_http::csrf::ProtectionError;
use tower_http::request_id::RequestId;
use utoipa::ToSchema;

/// The error response of a REST handler.
#[derive(Clone, Debug, PartialEq)]
pub struct Problem {
    pub details: Box<Details>,
    /// The value of the `Retry-After` header, in seconds.
    retry_after: Option<u64>,
}

/// The JSON body of an error response.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(as = Problem)]
pub struct Details {
    /// The kind of problem, as a link to its explanation.
    #[serde(rename = "type")]
    pub kind: String,
    /// A short summary of the kind of problem.
    pub title: &'static str,
    /// The HTTP status.
    pub status: u16,
    /// An explanation of this occurrence of the problem.
    pub detail: String,
    /// All governance checks that failed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    pub violations: Vec<Violation>,
    /// All invalid fields.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    pub errors: Vec<FieldError>,
    /// The policies, requests and members that the change would block or affect. Present if you can confirm the change.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub impact: Option<Impact>,
    /// The value to send as `confirm` to make the change with exactly this `impact`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub confirm: Option<Digest>,
    /// The newer request that supersedes this one. To approve the older one anyway, send its number as `supersededBy`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub superseded_by: Option<RequestRef>,
    /// The ID of the request that the Idempotency-Key has opened with another body.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key_used_for: Option<uuid::Uuid>,
    /// The id of an internal error in the server's log.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub request_id: Option<String>,
}

impl Problem {
    pub fn new(kind: &'static ProblemKind, detail: impl Into<String>) -> Self {
        let details = Details {
            kind: format!("/api/docs#problem-{}", kind.code),
            title: kind.title,
            status: kind.status.as_u16(),
            detail: detail.into(),
            violations: Vec::new(),
            errors: Vec::new(),
            impact: None,
            confirm: None,
            superseded_by: None,
            key_used_for: None,
            request_id: None,
        };
        Self { details: Box::new(details), retry_after: None }
    }

    #[must_use]
    pub fn with_key_used_for(mut self, id: Option<uuid::Uuid>) -> Self {
        self.details.key_used_for = id;
        self
    }

    /// Creates a validation problem for a single field.
    pub fn invalid_field(field: &str, message: impl Into<String>) -> Self {
        FieldErrors::one(field, message).into()
    }
}

impl From<FieldErrors> for Problem {
    fn from(errors: FieldErrors) -> Self {
        let mut problem = Self::new(&kinds::INVALID, t!(problems.some_fields_invalid));
        problem.details.errors = errors.0;
        problem
    }
}

impl From<Error> for Problem {
    fn from(error: Error) -> Self {
        app::session::trail::note_error(&error);
        let kind = kind_for_error(&error);
        let mut problem = match &error {
            Error::Internal(_) => {
                error.log("failed to serve a REST call");
                Self::new(kind, t!(problems.went_wrong))
            }
            Error::Refused(Refusal::Violations(all)) if all.contains(&Violation::hidden_values()) => {
                Self::new(kind, t!(problems.payload_has_secrets))
            }
            _ if *kind == kinds::NO_ACCESS => Self::new(kind, t!(problems.target_restricted)),
            other => Self::new(kind, other.to_string()),
        };
        problem.details.status = app::status::status(&error);
        match error {
            Error::Refused(Refusal::Violations(violations)) => problem.details.violations = violations,
            Error::Refused(Refusal::Superseded { by, id }) => {
                problem.details.superseded_by = Some(RequestRef { id, number: by });
            }
            Error::Refused(Refusal::TooSoon(wait) | Refusal::SessionPause(wait)) => {
                problem.retry_after = Some(retry_after_seconds(wait))
            }
            Error::Invalid(errors) => problem.details.errors = errors.0,
            Error::Unconfirmed(impact) => {
                problem.details.detail.push_str(t!(problems.send_confirm));
                problem.details.confirm = Some(impact.digest());
                problem.details.impact = Some(impact);
            }
            Error::TooMany(seconds) | Error::RateLimited(seconds) => problem.retry_after = Some(seconds),
            Error::Busy => problem.retry_after = Some(BUSY_RETRY_SECONDS),
            Error::Unavailable(outage) => problem.retry_after = Some(outage.retry_after()),
            _ => {}
        }
        problem
    }
}

/// Enough for a few of the largest payloads to finish.
const BUSY_RETRY_SECONDS: u64 = 5;

/// Rounds a wait up to whole seconds, with a minimum of 1.
fn retry_after_seconds(wait: TimeDelta) -> u64 {
    let whole = u64::try_from(wait.num_milliseconds().max(0)).unwrap_or_default().div_ceil(1000);
    whole.max(1)
}

fn kind_for_error(error: &Error) -> &'static ProblemKind {
    match error {
        Error::Refused(Refusal::Violations(all)) if all.iter().any(|one| one.is_no_access()) => &kinds::NO_ACCESS,
        Error::Refused(refusal) => kinds::find_by_code(refusal.code()).unwrap_or(&kinds::CONFLICTING),
        Error::Invalid(_) => &kinds::INVALID,
        Error::NotFound(_) => &kinds::NOT_FOUND,
        Error::Unauthenticated => &kinds::UNAUTHENTICATED,
        Error::BadCredentials => &kinds::BAD_CREDENTIALS,
        Error::SecondFactorMissing => &kinds::SECOND_FACTOR_MISSING,
        Error::IdToken(_) => &kinds::ID_TOKEN,
        Error::Forbidden(_) => &kinds::MISSING_PERMISSION,
        Error::TokenForbidden(_) => &kinds::TOKEN_FORBIDDEN,
        Error::OwnersOnly => &kinds::OWNERS_ONLY,
        Error::NotYourToken => &kinds::NOT_YOUR_TOKEN,
        Error::Conflict(_) | Error::Outdated => &kinds::CONFLICTING,
        Error::Busy => &kinds::BUSY,
        Error::Unconfirmed(_) => &kinds::NEEDS_CONFIRMATION,
        Error::TooMany(_) => &kinds::TOO_MANY,
        Error::RateLimited(_) => &kinds::RATE_LIMITED,
        Error::Unavailable(Outage::Full) => &kinds::STORAGE_FULL,
        Error::Unavailable(Outage::Unreachable | Outage::Busy) => &kinds::DATABASE_UNAVAILABLE,
        Error::Internal(_) => &kinds::INTERNAL,
    }
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let status = StatusCode::from_u16(self.details.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
        let mut response = (status, Json(&self.details)).into_response();
        let headers = response.headers_mut();
        headers.insert(header::CONTENT_TYPE, HeaderValue::from_static("application/problem+json"));
        if status == StatusCode::UNAUTHORIZED {
            headers.insert(header::WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
        }
        if let Some(seconds) = self.retry_after {
            headers.insert(header::RETRY_AFTER, HeaderValue::from(seconds));
        }
        if status == StatusCode::INTERNAL_SERVER_ERROR {
            response.extensions_mut().insert(self);
        }
        response
    }
}

/// Middleware that adds the HTTP request's id to internal error responses, so they can be matched with the log.
pub async fn with_request_id(request: Request, next: Next) -> Response {
    let id = request.extensions().get::<RequestId>().and_then(|id| id.header_value().to_str().ok()).map(str::to_owned);
    let mut response = next.run(request).await;
    match response.extensions_mut().remove::<Problem>() {
        Some(mut problem) => {
            problem.details.request_id = id;
            problem.into_response()
        }
        None => response,
    }
}

/// Builds the response to a cross-site request with a session cookie. Requests from our own pages can also end up here
/// if a proxy rewrites `Host`.
pub fn cross_site_response(_: ProtectionError) -> Response {
    let detail = t!(problems.cookie_from_other_site);
    Problem::new(&kinds::CROSS_SITE, detail).into_response()
}

/// Builds the response for a handler that panicked. The panic message is logged, never sent.
pub fn panic_response(panic: Box<dyn Any + Send>) -> Response {
    let message = panic.downcast_ref::<String>().map(String::as_str);
    let message = message.or_else(|| panic.downcast_ref::<&str>().copied()).unwrap_or_default();
    Problem::from(Error::internal(format!("a handler panicked: {message}"))).into_response()
}

#[cfg(test)]
mod tests {
    use super::*;
    use governance::StateName;
    use governance::organization::people::Permission;

    #[test]
    fn every_error_maps_to_a_kind_with_the_same_status() {
        let refusals = [
            Refusal::RequestNotFound,
            Refusal::NotEligible,
            Refusal::AlreadyReviewed,
            Refusal::NotYourTurn(1),
            Refusal::SamePerson(String::new()),
            Refusal::Closed(StateName::Expired),
            Refusal::Superseded { by: 45, id: governance::ids::RequestId(uuid::Uuid::nil()) },
            Refusal::NotStale(TimeDelta::hours(3)),
            Refusal::TooSoon(TimeDelta::hours(3)),
            Refusal::NobodyToNudge(String::new()),
            Refusal::NotApproved(StateName::Pending),
            Refusal::AlreadyClaimed,
            Refusal::ExecutorInCharge(String::new()),
            Refusal::CallbackSpent,
            Refusal::ClaimNotFound,
            Refusal::NothingToRetract,
            Refusal::NothingNewer,
            Refusal::SessionActive(TimeDelta::hours(1)),
            Refusal::SessionPause(TimeDelta::hours(1)),
            Refusal::ReviewsOwed(Vec::new()),
            Refusal::SessionOver,
            Refusal::SessionRuns,
            Refusal::OwnSession,
            Refusal::FollowUpDone,
            Refusal::MayNot(Permission::RequestsOpen),
            Refusal::Violations(Vec::new()),
        ];
        for refusal in refusals {
            assert!(kinds::find_by_code(refusal.code()).is_some(), "{}", refusal.code());
            assert_status_matches_kind(Error::from(refusal));
        }
        assert_status_matches_kind(Error::field("name", "is required"));
        assert_status_matches_kind(Error::NotFound("team"));
        assert_status_matches_kind(Error::Unauthenticated);
        assert_status_matches_kind(Error::BadCredentials);
        assert_status_matches_kind(Error::IdToken(String::new()));
        assert_status_matches_kind(Error::Forbidden(Permission::AuditRead));
        assert_status_matches_kind(Error::TokenForbidden(String::new()));
        assert_status_matches_kind(Error::OwnersOnly);
        assert_status_matches_kind(Error::NotYourToken);
        assert_status_matches_kind(Error::Conflict(String::new()));
        assert_status_matches_kind(Error::Busy);
        assert_status_matches_kind(Error::Unconfirmed(Impact::default()));
        assert_status_matches_kind(Error::TooMany(3));
        assert_status_matches_kind(Error::RateLimited(3));
        for outage in [Outage::Unreachable, Outage::Busy, Outage::Full] {
            assert_status_matches_kind(Error::Unavailable(outage));
        }
        assert_status_matches_kind(Error::internal("the disk is full"));
    }

    fn assert_status_matches_kind(error: Error) {
        let kind = kind_for_error(&error);
        assert_eq!(Problem::from(error).details.status, kind.status.as_u16(), "{}", kind.code);
    }

    #[test]
    fn internal_error_does_not_leak_its_cause() {
        assert!(!Problem::from(Error::internal("the disk is full")).details.detail.contains("disk"));
    }
}
