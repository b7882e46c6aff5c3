//! The REST endpoint that exports requests as CSV.

use axum::extract::State;
use axum::response::Response;
use chrono::{DateTime, Utc};
use futures::stream;
use governance::organization::action::ActionType;
use serde::Deserialize;
use service::System;
use service::audit::export::Format;
use service::requests::export::{self, RequestExport};
use service::requests::{OpenedIn, RequestQuery, StatusFilter};
use utoipa::IntoParams;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::list::{parse_query, parse_status};
use crate::rest::common::parse_enum_param;
use crate::rest::download::file_response;
use crate::rest::extract::{Authenticated, Query};
use crate::rest::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default().routes(routes!(export_requests))
}

/// Query parameters for exporting requests. All filters are optional.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct RequestExportQuery {
    /// `pending`, `decided` (everything else) or one state. Defaults to `decided`.
    #[param(pattern = "^(pending|decided|approved|executing|succeeded|failed|rejected|cancelled|expired)$")]
    status: Option<String>,
    /// `cluster`, `project`, `release`, `promotion`, `rollback` or `security`.
    #[serde(rename = "type")]
    #[param(pattern = "^(cluster|project|release|promotion|rollback|security)$")]
    kind: Option<String>,
    /// With the type `rollback`, also export `cluster.rollback`, as the inbox lists it.
    #[serde(default, rename = "clusterRollbacks")]
    #[param(required = false)]
    cluster_rollbacks: bool,
    /// A member by id, email address or name, or a service account by id or name. `me` is you.
    requester: Option<String>,
    /// A project's slug or id. A former slug works unless another project has it now.
    project: Option<String>,
    /// A cluster's slug or id. A former slug works unless another cluster has it now.
    cluster: Option<String>,
    /// An environment's name or id. With `project`, only environments of that project match. As in a policy's
    /// condition, a name also matches the clusters that count as it.
    environment: Option<String>,
    /// A policy's id or name.
    policy: Option<String>,
    /// Only requests that were opened at or after this time.
    #[serde(default, deserialize_with = "governance::timing::written::deserialize_optional_time")]
    from: Option<DateTime<Utc>>,
    /// Only requests that were opened before this time.
    #[serde(default, deserialize_with = "governance::timing::written::deserialize_optional_time")]
    until: Option<DateTime<Utc>>,
    /// With `ran`, only requests that ran, and `from` and `until` apply to the start of the run. Defaults to `opened`.
    #[param(pattern = "^(opened|ran)$")]
    date: Option<String>,
    /// Only requests with this basis: `approved` by others, `self_approved`, `no_policy` or `break_glass`.
    #[param(pattern = "^(approved|self[_-]approved|no[_-]policy|break[_-]glass)$")]
    basis: Option<String>,
    /// Search text: a request number, or words in any order. Searches the reason, tickets, artifact, commit, versions,
    /// action, target and requester's name.
    q: Option<String>,
    /// Start with a byte order mark, which Excel needs to read UTF-8.
    #[serde(default)]
    #[param(required = false)]
    bom: bool,
}

/// Export requests
///
/// Returns all matching requests as a CSV file (RFC 4180, UTF-8, with a header), oldest first. Each row has the target,
/// requester, approvers, policies, skipped policies, result, digest and basis. Cells that a spreadsheet would read as a
/// formula start with an apostrophe. An unknown name in a filter matches nothing.
#[utoipa::path(get, path = "/requests/export", tag = "Requests", params(RequestExportQuery),
    responses((status = 200, description = "The file", content_type = "text/csv", body = String)))]
async fn export_requests(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(query): Query<RequestExportQuery>,
) -> Result<Response, Problem> {
    let filter = RequestQuery {
        status: parse_status(query.status.as_deref())?.or(Some(StatusFilter::Decided)),
        kind: parse_enum_param("type", query.kind.as_deref(), &ActionType::ALL.map(<&str>::from))?,
        requester: query.requester,
        project: query.project,
        cluster: query.cluster,
        environment: query.environment,
        policy: query.policy,
        text: query.q,
        ..RequestQuery::default()
    };
    let period = OpenedIn { from: query.from, until: query.until };
    let mut selected = parse_query(filter, period, query.date.as_deref(), query.basis.as_deref())?;
    selected.finds_cluster_rollbacks = query.cluster_rollbacks;
    let export = export::begin(&system, &caller, selected).await?;
    let file_name = export.file_name.clone();
    let chunks = stream::try_unfold(export, async |mut export: RequestExport| {
        Ok(export.next().await?.map(|bytes| (bytes, export)))
    });
    Ok(file_response(&file_name, Format::Csv.media_type(), query.bom, chunks))
}
