//! REST endpoints for approval statistics (`/insights`), their CSV export, and the requests behind each statistic.

use axum::body::Bytes;
use axum::extract::State;
use axum::http::header::{CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::{IntoResponse, Response};
use chrono::NaiveDate;
use governance::reporting::insights::Period;
use governance::wire::Page;
use governance::wire::insights::{DecidedView, InsightsView};
use serde::Deserialize;
use service::System;
use service::audit::export::Format;
use service::insights::{self, RequestFilter, RequestSegment};
use utoipa::IntoParams;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;
use uuid::Uuid;

use super::common::{parse_enum_param, parse_pagination};
use super::extract::{Authenticated, Json, Query};
use super::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(show)).routes(routes!(download)).routes(routes!(list))
}

/// Query parameters that select the reporting period.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct InsightsQuery {
    /// `week` (7 days), `month` (4 weeks) or `quarter` (13 weeks). Defaults to `month`.
    #[param(pattern = "^(week|month|quarter)$")]
    period: Option<String>,
    /// The last day, such as `2026-01-31`. Defaults to today.
    #[param(value_type = Option<String>, format = Date)]
    #[serde(default, deserialize_with = "governance::timing::written::deserialize_optional_day")]
    until: Option<NaiveDate>,
}

/// Query parameters for the CSV export: the reporting period and the byte order mark.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct InsightsExportQuery {
    /// `week` (7 days), `month` (4 weeks) or `quarter` (13 weeks). Defaults to `month`.
    #[param(pattern = "^(week|month|quarter)$")]
    period: Option<String>,
    /// The last day, such as `2026-01-31`. Defaults to today.
    #[param(value_type = Option<String>, format = Date)]
    #[serde(default, deserialize_with = "governance::timing::written::deserialize_optional_day")]
    until: Option<NaiveDate>,
    /// Start with a byte order mark, which Excel needs to read UTF-8.
    #[serde(default)]
    #[param(required = false)]
    bom: bool,
}

/// Query parameters for listing the requests behind a statistic. Use at most one of `policy`, `team`, `project`,
/// `quickApprover`, `expired`, or `requester` together with `approver`.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Filter {
    /// The first day. Defaults to 4 weeks before `until`.
    #[param(value_type = Option<String>, format = Date)]
    #[serde(default, deserialize_with = "governance::timing::written::deserialize_optional_day")]
    from: Option<NaiveDate>,
    /// The last day. Defaults to today.
    #[param(value_type = Option<String>, format = Date)]
    #[serde(default, deserialize_with = "governance::timing::written::deserialize_optional_day")]
    until: Option<NaiveDate>,
    /// Return only requests that required approval under the policy with this id.
    policy: Option<Uuid>,
    /// Return only requests that were reviewed by members of the team with this id.
    team: Option<Uuid>,
    /// Return only requests in the project with this id.
    project: Option<Uuid>,
    /// Return only requests that the member with this id approved within 10 seconds of their creation.
    quick_approver: Option<Uuid>,
    /// Return only approved requests that the member with this id opened. Requires `approver`.
    requester: Option<Uuid>,
    /// Return only approved requests that the member with this id approved. Requires `requester`.
    approver: Option<Uuid>,
    /// List requests that expired without a decision, instead of decided requests.
    #[serde(default)]
    #[param(required = false)]
    expired: bool,
    /// Return only requests that waited at least this many seconds for a decision.
    at_least: Option<u64>,
    /// The `next` cursor from the previous page.
    after: Option<String>,
    /// Items per page: 1 to 200. Defaults to 50.
    limit: Option<u64>,
}

fn parse_period(text: Option<&str>) -> Result<Period, Problem> {
    Ok(parse_enum_param("period", text, &Period::ALL.map(<&str>::from))?.unwrap_or_default())
}

/// Show insights
///
/// Returns wait times for reviews (median and 90th percentile, accurate to 3%), pending requests, patterns that deserve
/// attention, and break-glass usage. Days are in the organization's time zone. New decisions are included within
/// seconds. Needs `audit.read`.
#[utoipa::path(get, path = "/insights", tag = "Insights", params(InsightsQuery),
    responses((status = 200, description = "The insights", body = InsightsView)))]
async fn show(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(query): Query<InsightsQuery>,
) -> Result<Json<InsightsView>, Problem> {
    let period = parse_period(query.period.as_deref())?;
    Ok(Json(insights::show(&system, &caller, period, query.until).await?))
}

/// Export insights
///
/// Returns wait times by day or week, policy, team and project, as a CSV file (RFC 4180, UTF-8, with a header). Cells
/// that a spreadsheet would read as a formula start with an apostrophe. Needs `audit.read`.
#[utoipa::path(get, path = "/insights/export", tag = "Insights", params(InsightsExportQuery),
    responses((status = 200, description = "The file", content_type = "text/csv", body = String)))]
async fn download(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(query): Query<InsightsExportQuery>,
) -> Result<Response, Problem> {
    let period = parse_period(query.period.as_deref())?;
    let table = insights::export_csv(&system, &caller, period, query.until).await?;
    let headers = [
        (CONTENT_TYPE, Format::Csv.media_type().to_owned()),
        (CONTENT_DISPOSITION, format!("attachment; filename=\"{}\"", table.file_name)),
        (CACHE_CONTROL, "no-store".to_owned()),
    ];
    let mut bytes = if query.bom { "\u{feff}".as_bytes().to_vec() } else { Vec::new() };
    bytes.extend(table.bytes);
    Ok((headers, Bytes::from(bytes)).into_response())
}

/// List decided requests
///
/// Lists the requests behind a statistic, latest decision first. Only the first decision on each request counts. Needs
/// `audit.read`.
#[utoipa::path(get, path = "/insights/requests", tag = "Insights", params(Filter),
    responses((status = 200, description = "One page of requests", body = Page<DecidedView>)))]
async fn list(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(filter): Query<Filter>,
) -> Result<Json<Page<DecidedView>>, Problem> {
    let pair = match (filter.requester, filter.approver) {
        (Some(requester), Some(approver)) => {
            Some(RequestSegment::Pair { requester: requester.into(), approver: approver.into() })
        }
        (Some(_), None) => {
            return Err(Problem::invalid_field("approver", t!(problems.required_with, other = "requester")));
        }
        (None, Some(_)) => {
            return Err(Problem::invalid_field("requester", t!(problems.required_with, other = "approver")));
        }
        (None, None) => None,
    };
    let parts = [
        ("policy", filter.policy.map(|id| RequestSegment::Policy(id.into()))),
        ("team", filter.team.map(|id| RequestSegment::Team(id.into()))),
        ("project", filter.project.map(|id| RequestSegment::Project(id.into()))),
        ("quickApprover", filter.quick_approver.map(|id| RequestSegment::QuickApprover(id.into()))),
        ("requester", pair),
        ("expired", filter.expired.then_some(RequestSegment::Expired)),
    ];
    let mut selected = parts.into_iter().filter_map(|(field, part)| Some((field, part?)));
    let part = match (selected.next(), selected.next()) {
        (Some((field, _)), Some((other, _))) => {
            return Err(Problem::invalid_field(field, t!(problems.not_combined, other)));
        }
        (first, _) => first.map(|(_, part)| part),
    };
    let criteria = RequestFilter { from: filter.from, until: filter.until, part, at_least: filter.at_least };
    let seek = parse_pagination(filter.after, filter.limit)?;
    Ok(Json(insights::requests(&system, &caller, &criteria, &seek).await?))
}
