//! Extracts JSON bodies strictly. Unknown fields are rejected, so that a typo can't weaken a policy.

use axum::body::Bytes;
use axum::extract::{FromRequest, Request};
use axum::http::{HeaderMap, header};
use axum::response::{IntoResponse, Response};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::error::Category;

use super::serde_errors::field_error;
use crate::body::{BodyReadError, read_with_limit};
use crate::rest::problem::{Problem, kinds};

/// The maximum body size in bytes. Add it to a route as an extension to override the default.
#[derive(Clone, Copy, Debug)]
pub struct BodyLimit(pub usize);

impl BodyLimit {
    /// The limit for bodies that contain log output, which is truncated during parsing.
    pub const LOG: Self = Self(16 * 1024 * 1024);
    /// The limit for bodies that contain a file of up to 1 MiB, whose size JSON can triple.
    pub const FILE: Self = Self(4 * 1024 * 1024);
}

/// The limit for endpoints that don't accept a payload.
impl Default for BodyLimit {
    fn default() -> Self {
        Self(1024 * 1024)
    }
}

/// A JSON request or response body.
pub struct Json<T>(pub T);

impl<S: Send + Sync, T: DeserializeOwned> FromRequest<S> for Json<T> {
    type Rejection = Problem;

    async fn from_request(request: Request, _: &S) -> Result<Self, Problem> {
        if !has_json_content_type(request.headers()) {
            return Err(unsupported_media_type());
        }
        parse_json(&read_body(request).await?).map(Self)
    }
}

impl<T: Serialize> IntoResponse for Json<T> {
    fn into_response(self) -> Response {
        axum::Json(self.0).into_response()
    }
}

/// A JSON body that can be omitted, for endpoints whose fields are all optional.
pub struct OptionalJson<T>(pub T);

impl<S: Send + Sync, T: DeserializeOwned + Default> FromRequest<S> for OptionalJson<T> {
    type Rejection = Problem;

    async fn from_request(request: Request, _: &S) -> Result<Self, Problem> {
        let json = has_json_content_type(request.headers());
        let bytes = read_body(request).await?;
        match (bytes.is_empty(), json) {
            (true, _) => Ok(Self(T::default())),
            (false, true) => parse_json(&bytes).map(Self),
            (false, false) => Err(unsupported_media_type()),
        }
    }
}

/// A JSON body that contains log output. Invalid UTF-8 is replaced with U+FFFD, so that the report isn't lost.
pub struct JsonWithLog<T>(pub T);

impl<S: Send + Sync, T: DeserializeOwned> FromRequest<S> for JsonWithLog<T> {
    type Rejection = Problem;

    async fn from_request(request: Request, _: &S) -> Result<Self, Problem> {
        if !has_json_content_type(request.headers()) {
            return Err(unsupported_media_type());
        }
        parse_json(String::from_utf8_lossy(&read_body(request).await?).as_bytes()).map(Self)
    }
}

async fn read_body(request: Request) -> Result<Bytes, Problem> {
    let BodyLimit(max_bytes) = request.extensions().get::<BodyLimit>().copied().unwrap_or_default();
    read_with_limit(request.into_body(), max_bytes).await.map_err(|error| match error {
        BodyReadError::TooLarge => Problem::new(&kinds::TOO_LARGE, t!(problems.body_too_large, max = max_bytes >> 20)),
        BodyReadError::Interrupted => Problem::new(&kinds::MALFORMED, t!(problems.body_incomplete)),
        BodyReadError::Busy => service::Error::Busy.into(),
    })
}

fn parse_json<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, Problem> {
    // Some Windows editors start files with a byte order mark.
    let bytes = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes);
    // Reject arrays, because serde would accept one as a struct with its fields in order.
    if bytes.trim_ascii_start().starts_with(b"[") {
        return Err(Problem::invalid_field("body", t!(problems.not_an_object)));
    }
    let mut json = serde_json::Deserializer::from_slice(bytes);
    let value = serde_path_to_error::deserialize(&mut json).map_err(|error| match error.inner().classify() {
        Category::Data => Problem::from(field_error(&error.path().to_string(), error.inner())),
        Category::Io | Category::Syntax | Category::Eof => malformed_json(error.inner()),
    })?;
    json.end().map_err(|error| malformed_json(&error))?;
    Ok(value)
}

fn unsupported_media_type() -> Problem {
    Problem::new(&kinds::UNSUPPORTED, t!(problems.body_not_sent_as_json))
}

fn malformed_json(error: &serde_json::Error) -> Problem {
    Problem::new(&kinds::MALFORMED, t!(problems.body_not_json, error))
}

fn has_json_content_type(headers: &HeaderMap) -> bool {
    let kind = headers.get(header::CONTENT_TYPE).and_then(|kind| kind.to_str().ok()).unwrap_or_default();
    let kind = kind.split(';').next().unwrap_or_default().trim().to_ascii_lowercase();
    kind == "application/json" || (kind.starts_with("application/") && kind.ends_with("+json"))
}
