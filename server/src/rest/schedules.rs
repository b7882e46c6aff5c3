//! REST endpoints for schedules (`/schedules`) and calendars (`/calendar`).

use axum::Extension;
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use chrono::NaiveDate;
use governance::ids::ScheduleId;
use governance::wire::Page;
use governance::wire::policies::ChangeOutcome;
use governance::wire::requests::TargetBody;
use governance::wire::schedules::SaveScheduleBody;
use governance::wire::schedules::ScheduleView;
use governance::wire::schedules::{
    CalendarFileBody, CalendarView, ImportedWindows, SavedSchedule, ScheduleReplay, ScheduleVersionView,
};
use serde::Deserialize;
use service::{System, schedules};
use utoipa::IntoParams;
use utoipa_axum::router::{OpenApiRouter, UtoipaMethodRouterExt};
use utoipa_axum::routes;

use super::common::{Paging, created, outcome_response, parse_pagination};
use super::extract::{Authenticated, BodyLimit, Id, Json, Query};
use super::problem::Problem;
use super::reason::ReasonQuery;
use crate::state::AppState;

const DEFAULT_WEEKS: u32 = 6;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default()
        .routes(routes!(list, create))
        .routes(routes!(import).layer(Extension(BodyLimit::FILE)))
        .routes(routes!(replay))
        .routes(routes!(show, save, archive))
        .routes(routes!(versions))
        .routes(routes!(calendar))
}

/// List schedules
///
/// Lists the schedules that aren't archived, by name.
#[utoipa::path(get, path = "/schedules", tag = "Schedules", params(Paging),
    responses((status = 200, description = "One page of schedules", body = Page<ScheduleView>)))]
async fn list(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(paging): Query<Paging>,
) -> Result<Json<Page<ScheduleView>>, Problem> {
    paging.paginate(schedules::list(&system, &caller).await?, |schedule| schedule.id)
}

/// Create a schedule
///
/// Creates the schedule with its bindings. This is a change of policy, so it needs approval where a policy protects
/// `environment.policy_update`. Needs `policies.manage`.
#[utoipa::path(post, path = "/schedules", tag = "Schedules", responses(
    (status = 201, description = "The schedule exists", body = SavedSchedule),
    (status = 202, description = "The change waits for approval", body = SavedSchedule)))]
async fn create(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Json(body): Json<SaveScheduleBody>,
) -> Result<Response, Problem> {
    let saved = schedules::save(&system, &caller, None, &body).await?;
    Ok(match saved.change {
        ChangeOutcome::Done { .. } => created(&format!("/schedules/{}", saved.id), saved),
        ChangeOutcome::Pending { .. } => (StatusCode::ACCEPTED, Json(saved)).into_response(),
    })
}

/// Read a calendar file
///
/// Returns the coming events of an `.ics` file as windows that deny, and stores nothing. Save them in a schedule with
/// the same time zone. An event that can't be kept exactly is refused with the cause. Needs `policies.manage`.
#[utoipa::path(post, path = "/schedules/import", tag = "Schedules",
    responses((status = 200, description = "The windows", body = ImportedWindows)))]
async fn import(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Json(body): Json<CalendarFileBody>,
) -> Result<Json<ImportedWindows>, Problem> {
    Ok(Json(schedules::import(&system, &caller, body).await?))
}

/// Replay a schedule
///
/// Counts the requests of the last 30 days that the schedule would have refused, and stores nothing. Needs
/// `policies.manage`.
#[utoipa::path(post, path = "/schedules/replay", tag = "Schedules",
    responses((status = 200, description = "The counts", body = ScheduleReplay)))]
async fn replay(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Json(body): Json<SaveScheduleBody>,
) -> Result<Json<ScheduleReplay>, Problem> {
    Ok(Json(schedules::replay(&system, &caller, &body).await?))
}

/// Show a schedule
#[utoipa::path(get, path = "/schedules/{id}", tag = "Schedules",
    responses((status = 200, description = "The schedule", body = ScheduleView)))]
async fn show(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<ScheduleId>,
) -> Result<Json<ScheduleView>, Problem> {
    Ok(Json(schedules::show(&system, &caller, id).await?))
}

/// Save a schedule
///
/// Replaces the schedule and all its bindings with a new version. It needs approval like a new schedule. Needs
/// `policies.manage`.
#[utoipa::path(put, path = "/schedules/{id}", tag = "Schedules", responses(
    (status = 200, description = "The change took effect", body = ChangeOutcome),
    (status = 202, description = "The change waits for approval", body = ChangeOutcome)))]
async fn save(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<ScheduleId>,
    Json(body): Json<SaveScheduleBody>,
) -> Result<Response, Problem> {
    Ok(outcome_response(schedules::save(&system, &caller, Some(id), &body).await?.change))
}

/// Archive a schedule
///
/// Its bindings end. Fails while a policy applies during the schedule. Needs `policies.manage`.
#[utoipa::path(delete, path = "/schedules/{id}", tag = "Schedules", params(ReasonQuery), responses(
    (status = 200, description = "The change took effect", body = ChangeOutcome),
    (status = 202, description = "The change waits for approval", body = ChangeOutcome)))]
async fn archive(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<ScheduleId>,
    Query(ReasonQuery { reason }): Query<ReasonQuery>,
) -> Result<Response, Problem> {
    Ok(outcome_response(schedules::archive(&system, &caller, id, &reason).await?))
}

/// List a schedule's versions
///
/// The newest comes first. An archived schedule keeps its versions.
#[utoipa::path(get, path = "/schedules/{id}/versions", tag = "Schedules", params(Paging),
    responses((status = 200, description = "One page of versions", body = Page<ScheduleVersionView>)))]
async fn versions(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<ScheduleId>,
    Query(paging): Query<Paging>,
) -> Result<Json<Page<ScheduleVersionView>>, Problem> {
    Ok(Json(schedules::versions(&system, &caller, id, &parse_pagination(paging.after, paging.limit)?).await?))
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct CalendarQuery {
    /// The project's slug or id.
    project: Option<String>,
    /// The environment's name or id.
    environment: Option<String>,
    /// The first day, in the organization's time zone. Defaults to today.
    #[serde(default, deserialize_with = "governance::timing::written::deserialize_optional_day")]
    from: Option<NaiveDate>,
    /// The number of weeks, from 1 to 53. Defaults to 6.
    weeks: Option<u32>,
}

/// Show an environment's calendar
///
/// Has the periods in which the environment's schedules are closed, its freeze by hand, and the planned requests.
#[utoipa::path(get, path = "/calendar", tag = "Schedules", params(CalendarQuery),
    responses((status = 200, description = "The calendar", body = CalendarView)))]
async fn calendar(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(CalendarQuery { project, environment, from, weeks }): Query<CalendarQuery>,
) -> Result<Json<CalendarView>, Problem> {
    let target = TargetBody { project, environment, cluster: None };
    Ok(Json(schedules::calendar(&system, &caller, &target, from, weeks.unwrap_or(DEFAULT_WEEKS)).await?))
}
