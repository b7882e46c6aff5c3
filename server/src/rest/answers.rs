//! Answers that several groups of operations give.

use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use governance::FieldErrors;
use governance::payload::Digest;
use governance::wire::Page;
use governance::wire::policies::Gated;
use serde::{Deserialize, Serialize};
use service::page::{MOST, Seek};
use std::str::FromStr;
use utoipa::IntoParams;

use super::extract::Json;
use super::problem::Problem;

/// Where the operations are mounted.
pub const BASE: &str = "/api/v1";

/// 201 with the address of what was created; `path` is below [`BASE`].
pub fn created(path: &str, body: impl Serialize) -> Response {
    (StatusCode::CREATED, [(header::LOCATION, format!("{BASE}{path}"))], Json(body)).into_response()
}

/// What came of a change that passes the gate: 200 where it took effect, otherwise 202 with the
/// address of the request that waits for approval.
pub fn gated(gated: Gated) -> Response {
    match &gated {
        Gated::Done { .. } => Json(gated).into_response(),
        Gated::Pending { request, .. } => {
            let location = format!("{BASE}/requests/{request}");
            (StatusCode::ACCEPTED, [(header::LOCATION, location)], Json(gated)).into_response()
        }
    }
}

/// The parameter of a change that can make policies or requests impossible.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct Confirm {
    /// Confirms a change after which no one could approve some policies or pending requests. Without it, the answer is
    /// 409 with the `impact`. Then send the `confirm` of that answer. If the impact is different by then, the answer is
    /// 409 again.
    #[param(value_type = Option<String>)]
    pub confirm: Option<Digest>,
}

/// The parameters of a list without filters.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub struct Paging {
    /// The `next` of the previous page.
    pub after: Option<String>,
    /// Items per page: 1 to 200. Defaults to 50.
    pub limit: Option<u64>,
}

impl Paging {
    /// One page of a list that was read as a whole.
    ///
    /// # Errors
    /// A limit or cursor that can't be accepted.
    pub fn cut<T, I: FromStr + PartialEq + ToString>(
        self,
        mut items: Vec<T>,
        id: impl Fn(&T) -> I,
    ) -> Result<Json<Page<T>>, Problem> {
        let seek = seek(self.after, self.limit)?;
        if let Some(after) = seek.place::<I>()? {
            let seen = items.iter().position(|item| id(item) == after).map_or(0, |at| at + 1);
            items.drain(..seen);
        }
        let next = seek.cut(&mut items, |item| id(item).to_string());
        Ok(Json(Page { items, next }))
    }
}

/// Which part of a list is wanted.
///
/// # Errors
/// A limit that is out of bounds.
pub fn seek(after: Option<String>, limit: Option<u64>) -> Result<Seek, Problem> {
    match limit {
        Some(limit) if !(1..=MOST).contains(&limit) => {
            Err(Problem::field("limit", t!(problems.limit_range, most = MOST)))
        }
        _ => Ok(Seek { after, limit }),
    }
}

/// A filter of which only some words are known.
///
/// # Errors
/// Another word.
pub fn word<T: FromStr>(field: &str, text: Option<&str>, known: &[&str]) -> Result<Option<T>, FieldErrors> {
    let unknown = |_| FieldErrors::one(field, t!(problems.one_of, values = known.join(", ")));
    text.map(|text| text.parse().map_err(unknown)).transpose()
}
