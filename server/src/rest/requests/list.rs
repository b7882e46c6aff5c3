//! The REST endpoint that lists requests.

use axum::extract::State;
use axum::http::header::CONTENT_TYPE;
use axum::response::{IntoResponse, Response};
use chrono::{DateTime, Utc};
use governance::FieldErrors;
use governance::organization::action::ActionType;
use governance::reporting::evidence::ApprovalBasis;
use governance::request::StateName;
use governance::wire::Page;
use governance::wire::requests::RequestView;
use serde::Deserialize;
use service::requests::{OpenedIn, RequestQuery, StatusFilter};
use service::{System, requests};
use utoipa::IntoParams;

use crate::rest::common::{parse_enum_param, parse_pagination};
use crate::rest::extract::{Authenticated, Query};
use crate::rest::problem::Problem;

/// Query parameters for listing requests.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(super) struct Filter {
    /// `pending`, `decided` (everything else) or one state.
    #[param(pattern = "^(pending|decided|approved|executing|succeeded|failed|rejected|cancelled|expired)$")]
    status: Option<String>,
    /// `cluster`, `project`, `release`, `promotion`, `rollback` or `security`.
    #[serde(rename = "type")]
    #[param(pattern = "^(cluster|project|release|promotion|rollback|security)$")]
    kind: Option<String>,
    /// With `true`, only requests that you can approve now. With `false`, only requests that you can't.
    can_approve: Option<bool>,
    /// With `true`, only requests that need your approval. With `false`, only requests that don't. A request doesn't
    /// need you if your approval would change nothing.
    needs_me: Option<bool>,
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
    /// Only requests that have been pending for more than a day.
    #[serde(default)]
    #[param(required = false)]
    stale: bool,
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
    /// The request with this number.
    #[param(minimum = 1)]
    number: Option<i64>,
    /// Search text: a request number, or words in any order. Searches the reason, tickets, artifact, commit, versions,
    /// action, target and requester's name.
    q: Option<String>,
    /// `newest`, `oldest` or `risk` (highest risk first, then oldest). Defaults to `newest`.
    #[param(pattern = "^(newest|oldest|risk)$")]
    order: Option<String>,
    /// The `next` of the previous page. Use the same `order` as for that page.
    after: Option<String>,
    /// Items per page: 1 to 200. Defaults to 50.
    limit: Option<u64>,
    /// With `false`, each policy's `eligible` list is empty, and `eligibleCount` has the number of eligible members.
    /// That's much faster in a large organization. Defaults to `true`.
    eligible: Option<bool>,
    /// Refuse an unknown name in a filter. By default, it matches nothing.
    #[serde(default)]
    #[param(required = false)]
    strict: bool,
}

/// List requests
///
/// The `project`, `cluster` and `environment` filters match requests that target or affect that resource. Pages never
/// skip or repeat a request, even if the list changes between calls.
#[utoipa::path(get, path = "/requests", tag = "Requests", params(Filter),
    responses((status = 200, description = "One page of requests", body = Page<RequestView>)))]
pub(super) async fn list(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(filter): Query<Filter>,
) -> Result<Response, Problem> {
    let request_filter = RequestQuery {
        status: parse_status(filter.status.as_deref())?,
        kind: parse_enum_param("type", filter.kind.as_deref(), &ActionType::ALL.map(<&str>::from))?,
        can_approve: filter.can_approve,
        needs_me: filter.needs_me,
        requester: filter.requester,
        project: filter.project,
        cluster: filter.cluster,
        environment: filter.environment,
        policy: filter.policy,
        stale: filter.stale,
        number: filter.number.map(validate_request_number).transpose()?,
        text: filter.q,
        order: parse_enum_param("order", filter.order.as_deref(), &requests::Order::ALL.map(<&str>::from))?
            .unwrap_or_default(),
        ..RequestQuery::default()
    };
    let seek = parse_pagination(filter.after, filter.limit)?;
    let period = OpenedIn { from: filter.from, until: filter.until };
    let mut query = parse_query(request_filter, period, filter.date.as_deref(), filter.basis.as_deref())?;
    query.counts_approvers = filter.eligible == Some(false);
    if filter.strict {
        requests::unknown_names(&system, &caller, &query).await?.or(())?;
    }
    let json = requests::list_as_json(&system, &caller, &query, &seek).await?;
    Ok(([(CONTENT_TYPE, "application/json")], json).into_response())
}

pub(super) fn parse_query(
    filter: RequestQuery,
    period: OpenedIn,
    date: Option<&str>,
    basis: Option<&str>,
) -> Result<RequestQuery, FieldErrors> {
    let date = parse_enum_param("date", date, &["opened", "ran"])?.unwrap_or_default();
    let basis =
        parse_enum_param("basis", basis, &Vec::from_iter(ApprovalBasis::ALL.iter().map(|basis| basis.into_str())))?;
    Ok(RequestQuery { period, date, basis, ..filter })
}

pub(super) fn parse_status(text: Option<&str>) -> Result<Option<StatusFilter>, FieldErrors> {
    let states = ["pending", "decided"].into_iter().chain(StateName::ALL.into_iter().skip(1).map(<&str>::from));
    parse_enum_param("status", text, &states.collect::<Vec<_>>())
}

fn validate_request_number(value: i64) -> Result<u64, Problem> {
    let number = u64::try_from(value).ok().filter(|number| *number > 0);
    number.ok_or_else(|| Problem::invalid_field("number", t!(problems.number_range)))
}
