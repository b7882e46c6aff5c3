//! REST endpoints for break-glass sessions (`/break-glass-sessions`), their follow-ups, and the organization's limits.

use axum::extract::State;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use chrono::{DateTime, Utc};
use futures::stream;
use governance::FieldErrors;
use governance::ids::{BreakGlassSessionId, FollowUpId};
use governance::wire::Page;
use governance::wire::break_glass::{
    AdditionBody, LimitsBody, RecordBody, ReviewBody, RevokeBody, SessionView, StartBody, Started,
};
use serde::Deserialize;
use service::System;
use service::audit::export::Format;
use service::break_glass::export::{self, Export};
use service::break_glass::{self, SessionFilter};
use utoipa::IntoParams;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::{BASE_PATH, created, parse_enum_param, parse_pagination};
use super::download::file_response;
use super::extract::{Authenticated, Id, IdempotencyHeader, IdempotencyKey, Json, OptionalJson, Query};
use super::problem::Problem;
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default()
        .routes(routes!(list, start))
        .routes(routes!(download))
        .routes(routes!(show))
        .routes(routes!(add))
        .routes(routes!(record))
        .routes(routes!(revoke))
        .routes(routes!(review))
        .routes(routes!(finish))
        .routes(routes!(limits, set_limits))
}

/// Defines a query struct with the session filters and some extra fields. A shared struct can't be flattened in,
/// because serde doesn't support that with `deny_unknown_fields`.
macro_rules! filtered {
    ($(#[$about:meta])* $name:ident { $($(#[$doc:meta])* $field:ident : $type:ty),+ $(,)? }) => {
        $(#[$about])*
        #[derive(Debug, Deserialize, IntoParams)]
        #[into_params(parameter_in = Query)]
        #[serde(deny_unknown_fields)]
        struct $name {
            /// Filter by status: `active`, `over` (ended), `owing` (ended and not reviewed, sorted oldest first),
            /// `overdue` (not reviewed by the due date), `reviewed`, or the review's result, `justified` or
            /// `unjustified`. Defaults to all sessions.
            #[param(pattern = "^(active|over|owing|overdue|reviewed|justified|unjustified)$")]
            status: Option<String>,
            /// Filter by the session's holder: a member's id, email address or name, or `me`.
            holder: Option<String>,
            /// Filter by project slug or id. Matches sessions that covered anything in the project.
            project: Option<String>,
            /// Filter by an environment that the session covered: `project/name`, a name within `project`, or an id.
            environment: Option<String>,
            /// Filter by cluster slug or id. Matches sessions that covered the cluster or an environment that it hosts.
            cluster: Option<String>,
            /// Return only sessions that started at or after this time.
            #[serde(default, deserialize_with = "governance::timing::written::deserialize_optional_time")]
            from: Option<DateTime<Utc>>,
            /// Return only sessions that started before this time.
            #[serde(default, deserialize_with = "governance::timing::written::deserialize_optional_time")]
            until: Option<DateTime<Utc>>,
            /// Search the reason, the holder's name, the targets, and the skipped policies and freezes for this text,
            /// ignoring case.
            q: Option<String>,
            $($(#[$doc])* $field: $type),+
        }

        impl $name {
            fn filter(&self) -> Result<break_glass::BreakGlassFilter, FieldErrors> {
                let sessions = parse_enum_param("status", self.status.as_deref(), &SessionFilter::NAMED.map(SessionFilter::key))?;
                Ok(break_glass::BreakGlassFilter {
                    sessions: sessions.unwrap_or_default(),
                    holder: self.holder.clone(),
                    project: self.project.clone(),
                    environment: self.environment.clone(),
                    cluster: self.cluster.clone(),
                    from: self.from,
                    until: self.until,
                    text: self.q.clone(),
                })
            }
        }
    };
}

filtered! {
    /// Query parameters for listing sessions.
    SessionListQuery {
        /// The `next` cursor from the previous page.
        after: Option<String>,
        /// Items per page: 1 to 200. Defaults to 50.
        limit: Option<u64>,
    }
}

filtered! {
    /// Query parameters for exporting sessions. All filters are optional.
    SessionExportQuery {
        /// Start with a byte order mark, which Excel needs to read UTF-8.
        #[serde(default)]
        #[param(required = false)]
        bom: bool,
    }
}

/// List break-glass sessions
///
/// Sorted newest first. Every member can see all sessions. With `q`, `project`, `environment` or `cluster`, each page
/// searches up to 2,000 sessions, so it can have fewer items than `limit`, or none, and still have a `next`. An unknown
/// name in a filter matches nothing.
#[utoipa::path(get, path = "/break-glass-sessions", tag = "Break-glass", params(SessionListQuery),
    responses((status = 200, description = "One page of sessions", body = Page<SessionView>)))]
async fn list(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(query): Query<SessionListQuery>,
) -> Result<Json<Page<SessionView>>, Problem> {
    let filter = query.filter()?;
    let seek = parse_pagination(query.after, query.limit)?;
    Ok(Json(break_glass::list(&system, &caller, &filter, &seek).await?))
}

/// Export break-glass sessions
///
/// Returns all matching sessions as a CSV file (RFC 4180, UTF-8, with a header), in the same order as the list. Cells
/// that a spreadsheet would read as a formula start with an apostrophe. Every member can export sessions.
#[utoipa::path(get, path = "/break-glass-sessions/export", tag = "Break-glass", params(SessionExportQuery),
    responses((status = 200, description = "The file", content_type = "text/csv", body = String)))]
async fn download(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(query): Query<SessionExportQuery>,
) -> Result<Response, Problem> {
    let export = export::begin(&system, &caller, query.filter()?).await?;
    let file_name = export.file_name.clone();
    let chunks =
        stream::try_unfold(export, async |mut export: Export| Ok(export.next().await?.map(|bytes| (bytes, export))));
    Ok(file_response(&file_name, Format::Csv.media_type(), query.bom, chunks))
}

/// Start a break-glass session
///
/// Until it ends, the session skips approvals and freezes for the actions and targets that you choose. API tokens can't
/// start a session, but a session can cover the requests of your API tokens. If a policy requires approval for
/// `break_glass.initiate`, returns 202 with the request, and the session starts once the request is approved. Needs
/// `break_glass.initiate`.
#[utoipa::path(post, path = "/break-glass-sessions", tag = "Break-glass", params(IdempotencyHeader), responses(
    (status = 201, description = "The session is active", body = Started),
    (status = 202, description = "A request for this is waiting for approval", body = Started)))]
async fn start(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    key: IdempotencyKey,
    Json(body): Json<StartBody>,
) -> Result<Response, Problem> {
    let key = key.for_body("break-glass-sessions", &body)?;
    let started = break_glass::start(&system, &caller, &body, key.as_ref()).await?;
    Ok(started_response(started))
}

fn started_response(started: Started) -> Response {
    match &started {
        Started::Active { session } => created(&format!("/break-glass-sessions/{}", session.id), &started),
        Started::Pending { request, .. } => {
            let location = format!("{BASE_PATH}/requests/{request}");
            (StatusCode::ACCEPTED, [(header::LOCATION, location)], Json(started)).into_response()
        }
    }
}

/// Add to your break-glass session
///
/// Adds actions and targets to your active session, which keeps its end. Each of its actions then covers all its
/// targets. The checks and alerts are those of a start, so a policy can require approval. API tokens can't do this.
/// Needs `break_glass.initiate`.
#[utoipa::path(post, path = "/break-glass-sessions/{id}/additions", tag = "Break-glass", params(IdempotencyHeader), responses(
    (status = 201, description = "The wider session", body = Started),
    (status = 202, description = "A request for this is waiting for approval", body = Started)))]
async fn add(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<BreakGlassSessionId>,
    key: IdempotencyKey,
    Json(body): Json<AdditionBody>,
) -> Result<Response, Problem> {
    let key = key.for_body(&format!("break-glass-sessions/{id}/additions"), &body)?;
    Ok(started_response(break_glass::add_to_session(&system, &caller, id, &body, key.as_ref()).await?))
}

/// Record what ran during an outage
///
/// Stores changes that ran while Countersign was unavailable, as a break-glass session that has already ended. It raises
/// the usual alerts, and someone else reviews it. API tokens can't do this. Needs `break_glass.initiate`.
#[utoipa::path(post, path = "/break-glass-records", tag = "Break-glass", params(IdempotencyHeader),
    responses((status = 201, description = "The session", body = SessionView)))]
async fn record(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    key: IdempotencyKey,
    Json(body): Json<RecordBody>,
) -> Result<Response, Problem> {
    let key = key.for_body("break-glass-records", &body)?;
    let session = break_glass::record_later(&system, &caller, &body, key.as_ref()).await?;
    Ok(created(&format!("/break-glass-sessions/{}", session.id), session))
}

/// Show a break-glass session
#[utoipa::path(get, path = "/break-glass-sessions/{id}", tag = "Break-glass",
    responses((status = 200, description = "The session, with its review", body = SessionView)))]
async fn show(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<BreakGlassSessionId>,
) -> Result<Json<SessionView>, Problem> {
    let session = break_glass::show(&system, &caller, id).await?;
    Ok(Json(session))
}

/// End a break-glass session
///
/// API tokens can't end sessions. Ending someone else's session needs `break_glass.revoke`. Unclaimed requests that the
/// session approved lose their approval. The body is optional.
#[utoipa::path(post, path = "/break-glass-sessions/{id}/revocation", tag = "Break-glass", request_body = RevokeBody,
    responses((status = 200, description = "The ended session", body = SessionView)))]
async fn revoke(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<BreakGlassSessionId>,
    OptionalJson(body): OptionalJson<RevokeBody>,
) -> Result<Json<SessionView>, Problem> {
    Ok(Json(break_glass::revoke(&system, &caller, id, &body).await?))
}

/// Review a break-glass session
///
/// You can review a session after it has ended. The session's holder and API tokens can't review it. Needs
/// `break_glass.review`.
#[utoipa::path(post, path = "/break-glass-sessions/{id}/review", tag = "Break-glass",
    responses((status = 201, description = "The session with its review", body = SessionView)))]
async fn review(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<BreakGlassSessionId>,
    Json(body): Json<ReviewBody>,
) -> Result<Response, Problem> {
    let session = break_glass::review(&system, &caller, id, &body).await?;
    Ok(created(&format!("/break-glass-sessions/{id}"), session))
}

/// Mark a follow-up as done
///
/// API tokens can't complete follow-ups. Completing someone else's follow-up needs `break_glass.review`.
#[utoipa::path(post, path = "/break-glass-follow-ups/{id}/completion", tag = "Break-glass",
    responses((status = 200, description = "The session with its review", body = SessionView)))]
async fn finish(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<FollowUpId>,
) -> Result<Json<SessionView>, Problem> {
    let session = break_glass::finish_follow_up(&system, &caller, id).await?;
    Ok(Json(session))
}

/// Show the break-glass limits
#[utoipa::path(get, path = "/break-glass-limits", tag = "Break-glass",
    responses((status = 200, description = "The limits", body = LimitsBody)))]
async fn limits(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
) -> Result<Json<LimitsBody>, Problem> {
    Ok(Json(break_glass::limits(&system, &caller).await?))
}

/// Set the break-glass limits
///
/// Needs `organization.manage`.
#[utoipa::path(put, path = "/break-glass-limits", tag = "Break-glass",
    responses((status = 200, description = "The limits", body = LimitsBody)))]
async fn set_limits(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Json(body): Json<LimitsBody>,
) -> Result<Json<LimitsBody>, Problem> {
    Ok(Json(break_glass::set_limits(&system, &caller, &body).await?))
}
