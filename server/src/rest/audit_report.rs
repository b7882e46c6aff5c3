//! The REST endpoint that returns the audit report as a file.

use axum::extract::State;
use axum::response::Response;
use chrono::{DateTime, Utc};
use governance::reporting::report::{ReportFormat, Selection};
use governance::timing::zone::Tz;
use serde::Deserialize;
use service::{System, audit};
use utoipa::IntoParams;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::parse_enum_param;
use super::download::{file_response, stream_output};
use super::extract::{Authenticated, Query};
use super::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(download_report))
}

/// Query parameters for the audit report. All are optional.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct ReportQuery {
    /// The file format: `json`, `csv` or `html`. Defaults to `json`.
    #[param(pattern = "^(json|csv|html)$")]
    format: Option<String>,
    /// Only requests that ran at or after this time. For those that didn't run, their approval counts.
    #[serde(default, deserialize_with = "governance::timing::written::deserialize_optional_time")]
    from: Option<DateTime<Utc>>,
    /// Only requests that ran before this time.
    #[serde(default, deserialize_with = "governance::timing::written::deserialize_optional_time")]
    until: Option<DateTime<Utc>>,
    /// The time zone of the times that people read, such as `Europe/London`. Defaults to the organization's.
    timezone: Option<String>,
    /// A project's slug or id. A slug selects every project that ever had it, as do the two names below.
    project: Option<String>,
    /// An environment's name or id. A name also matches the clusters that counted as it.
    environment: Option<String>,
    /// A cluster's slug or id.
    cluster: Option<String>,
    /// Start a `csv` file with a byte order mark, which Excel needs to read UTF-8.
    #[serde(default)]
    #[param(required = false)]
    bom: bool,
}

/// Get the audit report
///
/// Verifies the whole log, and checks each approval again from its recorded evidence, as `countersign audit report` does
/// offline. The status is 200 even if a check fails: read `ok`. The call is logged as an export. Returns 409 if the log
/// can't be signed, or if the server is busy with other reports. Needs `audit.read`.
#[utoipa::path(get, path = "/audit-events/report", tag = "Audit", params(ReportQuery),
    responses((status = 200, description = "The file", content((Object = "application/json"), (String = "text/csv"), (String = "text/html")))))]
async fn download_report(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(query): Query<ReportQuery>,
) -> Result<Response, Problem> {
    let formats = Vec::from_iter(ReportFormat::ALL.iter().map(|format| format.into_str()));
    let format = parse_enum_param("format", query.format.as_deref(), &formats)?.unwrap_or(ReportFormat::Json);
    if query.bom && format != ReportFormat::Csv {
        return Err(Problem::invalid_field("bom", t!(problems.only_for_csv)));
    }
    let selection = Selection {
        from: query.from,
        until: query.until,
        project: query.project,
        environment: query.environment,
        cluster: query.cluster,
        ..Selection::default()
    };
    let zone = query.timezone.map(|name| name.parse::<Tz>()).transpose();
    let zone = zone.map_err(|_| Problem::invalid_field("timezone", t!(problems.unknown_zone)))?;
    let mut built = audit::report(&system, &caller, selection).await?;
    if let Some(zone) = zone {
        built.report = built.report.in_zone(zone);
    }
    let file_name = format!("{}.{}", built.file_stem, format.into_str());
    let chunks = stream_output(move |out| built.report.write(format, out));
    Ok(file_response(&file_name, format.media_type(), query.bom, chunks))
}
