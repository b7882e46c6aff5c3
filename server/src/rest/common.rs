//! Responses and query parameters that several REST endpoints share.

use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use governance::FieldErrors;
use governance::payloads::payload::Digest;
use governance::wire::Page;
use governance::wire::policies::ChangeOutcome;
use serde::{Deserialize, Serialize};
use service::directory::Saved;
use service::page::{MAX_PAGE_SIZE, PageRequest};
use std::str::FromStr;
use utoipa::IntoParams;

use super::extract::Json;
use super::problem::Problem;

/// The path prefix of all REST endpoints.
pub const BASE_PATH: &str = "/api/v1";

/// Builds a 201 response with a `Location` header. `path` is relative to [`BASE_PATH`].
pub fn created(path: &str, body: impl Serialize) -> Response {
    (StatusCode::CREATED, [(header::LOCATION, format!("{BASE_PATH}{path}"))], Json(body)).into_response()
}

/// Builds the response to a change that can require approval: 200 if it took effect, or 202 with the `Location` of the
/// pending request.
pub fn outcome_response(outcome: ChangeOutcome) -> Response {
    match outcome {
        ChangeOutcome::Done { .. } => Json(outcome).into_response(),
        ChangeOutcome::Pending { request, .. } => {
            let location = format!("{BASE_PATH}/requests/{request}");
            (StatusCode::ACCEPTED, [(header::LOCATION, location)], Json(outcome)).into_response()
        }
    }
}

/// Like [`outcome_response`], but a change that took effect answers with the changed resource.
pub(super) fn saved_response(Saved { view, outcome }: Saved<impl Serialize>) -> Response {
    match outcome {
        ChangeOutcome::Done { .. } => Json(view).into_response(),
        ChangeOutcome::Pending { .. } => outcome_response(outcome),
    }
}

/// The query parameter that confirms a change that would leave policies or requests without approvers.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct Confirm {
    /// Confirms a change after which no one could approve some policies or pending requests. Without this parameter,
    /// such a change returns 409 with an `impact` and a `confirm` value. Repeat the call with that value. If the impact
    /// has changed by then, the call returns 409 again.
    #[param(value_type = Option<String>)]
    pub confirm: Option<Digest>,
}

/// Pagination parameters for a list without filters.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct Paging {
    /// The `next` cursor from the previous page.
    pub after: Option<String>,
    /// Items per page: 1 to 200. Defaults to 50.
    pub limit: Option<u64>,
}

impl Paging {
    /// Returns the requested page of a list that is fully loaded in memory.
    pub fn paginate<T, I: FromStr + PartialEq + ToString>(
        self,
        mut items: Vec<T>,
        id: impl Fn(&T) -> I,
    ) -> Result<Json<Page<T>>, Problem> {
        let seek = parse_pagination(self.after, self.limit)?;
        if let Some(after) = seek.parse_cursor::<I>()? {
            let skip_count = items.iter().position(|item| id(item) == after).map_or(0, |index| index + 1);
            items.drain(..skip_count);
        }
        let next = seek.truncate_to_page(&mut items, |item| id(item).to_string());
        Ok(Json(Page { items, next }))
    }
}

/// Validates the page size, and combines it with the cursor.
pub fn parse_pagination(after: Option<String>, limit: Option<u64>) -> Result<PageRequest, Problem> {
    match limit {
        Some(limit) if !(1..=MAX_PAGE_SIZE).contains(&limit) => {
            Err(Problem::invalid_field("limit", t!(problems.limit_range, most = MAX_PAGE_SIZE)))
        }
        _ => Ok(PageRequest { after, limit }),
    }
}

/// Parses an optional enum parameter. The error for an invalid value lists the `allowed` values.
pub fn parse_enum_param<T: FromStr>(
    field: &str,
    text: Option<&str>,
    allowed: &[&str],
) -> Result<Option<T>, FieldErrors> {
    let unknown = |_| FieldErrors::one(field, t!(problems.one_of, values = allowed.join(", ")));
    text.map(|text| text.parse().map_err(unknown)).transpose()
}
