//! The endpoint that Kubernetes API servers send their admission reviews to (docs/guides/kubernetes.md).
//!
//! It has no rate limit, because a 429 would fail the change. Any status but 200 makes the cluster apply its
//! `failurePolicy`, which denies if the gate enforces.

use axum::Json;
use axum::body::Body;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use serde_json::Value;
use service::cluster_gates::{self, MAX_REVIEW_BYTES};
use service::{Error, System};

use crate::auth::bearer_token;
use crate::body::{BodyReadError, read_review};
use crate::rest::problem::Problem;

pub fn route() -> String {
    format!("{}/{{key}}/{{revision}}", cluster_gates::PATH)
}

pub async fn review(
    State(system): State<System>,
    Path((key, revision)): Path<(String, String)>,
    headers: HeaderMap,
    body: Body,
) -> Result<Json<Value>, Problem> {
    let gate = cluster_gates::authenticate(&system, &key, bearer_token(&headers), &revision).await?;
    let body = read_review(body).await.map_err(|error| match error {
        BodyReadError::Busy => Error::Busy,
        _ => Error::field("request", t!(problems.review_unread, max = MAX_REVIEW_BYTES >> 20)),
    })?;
    Ok(Json(cluster_gates::review(&system, &gate, body.into()).await?))
}
