//! Extracts ids from the URL path.

use axum::extract::{FromRequestParts, Path};
use axum::http::request::Parts;
use std::str::FromStr;

use crate::rest::problem::{Problem, kinds};

/// An id from the path. A malformed id returns 404, like an unknown id.
pub struct Id<T>(pub T);

impl<S: Send + Sync, T: FromStr> FromRequestParts<S> for Id<T> {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let not_found = || Problem::new(&kinds::NOT_FOUND, t!(problems.unknown_id));
        let Path(text) = Path::<String>::from_request_parts(parts, state).await.map_err(|_| not_found())?;
        text.parse().map(Self).map_err(|_| not_found())
    }
}

/// An id from the path and the number after it, such as a version number. Returns 404 if either is malformed.
pub struct IdAndNumber<T>(pub T, pub u32);

impl<S: Send + Sync, T: FromStr> FromRequestParts<S> for IdAndNumber<T> {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let not_found = || Problem::new(&kinds::NOT_FOUND, t!(problems.unknown_id));
        let segments = Path::<(String, String)>::from_request_parts(parts, state).await;
        let Path((id, number)) = segments.map_err(|_| not_found())?;
        match (id.parse(), number.parse()) {
            (Ok(id), Ok(number)) => Ok(Self(id, number)),
            _ => Err(not_found()),
        }
    }
}
