//! Extracts the `Idempotency-Key` header.

use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use serde::Serialize;
use service::Idempotency;
use utoipa::IntoParams;

use crate::rest::problem::Problem;

const HEADER_NAME: &str = "Idempotency-Key";

/// Describes the header in the OpenAPI document.
#[derive(IntoParams)]
#[into_params(parameter_in = Header)]
#[allow(dead_code, reason = "only its description is used")]
pub struct IdempotencyHeader {
    /// A value of your choice, with at most 255 characters. Repeating a call with the same key and body returns the
    /// result of the first call. Reusing the key with a different body returns 409.
    #[param(rename = "Idempotency-Key")]
    idempotency_key: Option<String>,
}

/// The key that the caller sent, if any.
pub struct IdempotencyKey(Option<String>);

impl IdempotencyKey {
    /// Combines the key with the request body and the kind of resource that is created. Fails if the key is empty or
    /// too long.
    pub fn for_body(&self, resource_kind: &str, body: &impl Serialize) -> Result<Option<Idempotency>, Problem> {
        Ok(self.0.as_deref().map(|key| Idempotency::new(key, resource_kind, body)).transpose()?)
    }
}

impl<S: Send + Sync> FromRequestParts<S> for IdempotencyKey {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Problem> {
        let value = parts.headers.get(HEADER_NAME).map(|value| value.to_str());
        let key = value.transpose().map_err(|_| Problem::invalid_field(HEADER_NAME, t!(problems.not_ascii)))?;
        Ok(Self(key.map(str::to_owned)))
    }
}
