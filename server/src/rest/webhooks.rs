//! REST endpoints for webhooks and their deliveries, under `/webhooks` and `/webhook-deliveries`.

use axum::extract::State;
use axum::http::StatusCode;
use axum::response::Response;
use governance::ids::{DeliveryId, WebhookId};
use governance::wire::Page;
use messages::webhooks::{
    DeliveryDetail, DeliveryState, DeliveryView, Retried, RotateBody, SecretRotated, WebhookBody, WebhookCreated,
    WebhookView,
};
use serde::Deserialize;
use service::{System, webhooks};
use utoipa::IntoParams;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::common::{Paging, created, parse_enum_param, parse_pagination};
use super::extract::{Authenticated, Id, IdempotencyHeader, IdempotencyKey, Json, OptionalJson, Query};
use super::problem::{Details, Problem};
use crate::state::AppState;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::default()
        .routes(routes!(list, create))
        .routes(routes!(show, change, delete))
        .routes(routes!(rotate))
        .routes(routes!(test))
        .routes(routes!(list_deliveries))
        .routes(routes!(retry_dead))
        .routes(routes!(show_delivery))
        .routes(routes!(retry))
}

/// List webhooks
///
/// Sorted by name. Needs `organization.manage`.
#[utoipa::path(get, path = "/webhooks", tag = "Webhooks", params(Paging),
    responses((status = 200, description = "One page of webhooks", body = Page<WebhookView>)))]
async fn list(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Query(paging): Query<Paging>,
) -> Result<Json<Page<WebhookView>>, Problem> {
    let all = webhooks::list(&system, &caller).await?;
    paging.paginate(all, |webhook| webhook.id.0)
}

/// Create a webhook
///
/// Events are sent as CloudEvents, and signed according to Standard Webhooks. `cdevents` selects the CDEvents version
/// of approval events. The response includes the secret, which is shown only once. With the format `slack`, events are
/// unsigned messages for Slack, Mattermost or Rocket.Chat. In that case the URL is the secret, and only its host is
/// shown later. Private network addresses are rejected, unless the server's configuration allows them. Needs
/// `organization.manage`.
///
/// If you repeat the call with the same `Idempotency-Key`, no second webhook is created. The response is 409 with the
/// id of the first webhook, because its secret can't be shown again.
#[utoipa::path(post, path = "/webhooks", tag = "Webhooks", params(IdempotencyHeader), responses(
    (status = 201, description = "The webhook and its secret", body = WebhookCreated),
    (status = 409, description = "An earlier call with this Idempotency-Key created a webhook. Its id is in `detail`",
        body = Details, content_type = "application/problem+json")))]
async fn create(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    key: IdempotencyKey,
    Json(body): Json<WebhookBody>,
) -> Result<Response, Problem> {
    let key = key.for_body("webhooks", &body)?;
    let new = webhooks::create(&system, &caller, body, key.as_ref()).await?;
    Ok(created(&format!("/webhooks/{}", new.webhook.id), new))
}

/// Show a webhook
///
/// Needs `organization.manage`.
#[utoipa::path(get, path = "/webhooks/{id}", tag = "Webhooks",
    responses((status = 200, description = "The webhook", body = WebhookView)))]
async fn show(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<WebhookId>,
) -> Result<Json<WebhookView>, Problem> {
    Ok(Json(webhooks::show(&system, &caller, id).await?))
}

/// Change a webhook
///
/// You can't change the format. If you disable the webhook, waiting deliveries are cancelled. Needs
/// `organization.manage`.
#[utoipa::path(put, path = "/webhooks/{id}", tag = "Webhooks",
    responses((status = 200, description = "The changed webhook", body = WebhookView)))]
async fn change(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<WebhookId>,
    Json(body): Json<WebhookBody>,
) -> Result<Json<WebhookView>, Problem> {
    Ok(Json(webhooks::change(&system, &caller, id, &body).await?))
}

/// Delete a webhook
///
/// Also deletes the webhook's deliveries, including waiting ones. Needs `organization.manage`.
#[utoipa::path(delete, path = "/webhooks/{id}", tag = "Webhooks",
    responses((status = 204, description = "Deleted")))]
async fn delete(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<WebhookId>,
) -> Result<StatusCode, Problem> {
    webhooks::delete(&system, &caller, id).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Rotate a webhook's secret
///
/// During a grace period, deliveries are signed with both the new and the previous secret, so you can update the
/// receiver. The body is optional. Needs `organization.manage`.
#[utoipa::path(post, path = "/webhooks/{id}/secret", tag = "Webhooks", request_body = RotateBody,
    responses((status = 200, description = "The new secret, shown only now", body = SecretRotated),
    (status = 409, description = "A Slack webhook has no secret", body = Details, content_type = "application/problem+json")))]
async fn rotate(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<WebhookId>,
    OptionalJson(body): OptionalJson<RotateBody>,
) -> Result<Json<SecretRotated>, Problem> {
    Ok(Json(webhooks::rotate(&system, &caller, id, &body).await?))
}

/// Send a test event
///
/// Check the returned delivery for the result. Needs `organization.manage`.
#[utoipa::path(post, path = "/webhooks/{id}/test", tag = "Webhooks", responses(
    (status = 202, description = "The delivery", body = DeliveryView),
    (status = 409, description = "The webhook is disabled", body = Details, content_type = "application/problem+json")))]
async fn test(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<WebhookId>,
) -> Result<(StatusCode, Json<DeliveryView>), Problem> {
    Ok((StatusCode::ACCEPTED, Json(webhooks::test(&system, &caller, id).await?)))
}

/// Query parameters for listing a webhook's deliveries.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
struct Filter {
    /// `waiting`, `delivered`, `dead` or `cancelled`. Leave out for all.
    #[param(pattern = "^(waiting|delivered|dead|cancelled)$")]
    state: Option<String>,
    /// The `next` of the previous page.
    after: Option<String>,
    /// Items per page: 1 to 200. Defaults to 50.
    limit: Option<u64>,
}

/// List a webhook's deliveries
///
/// Newest first. Successful deliveries are kept for 30 days. Needs `organization.manage`.
#[utoipa::path(get, path = "/webhooks/{id}/deliveries", tag = "Webhooks", params(Filter),
    responses((status = 200, description = "One page of deliveries", body = Page<DeliveryView>)))]
async fn list_deliveries(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<WebhookId>,
    Query(filter): Query<Filter>,
) -> Result<Json<Page<DeliveryView>>, Problem> {
    let state = parse_enum_param("state", filter.state.as_deref(), &DeliveryState::ALL.map(<&str>::from))?;
    let seek = parse_pagination(filter.after, filter.limit)?;
    Ok(Json(webhooks::deliveries(&system, &caller, id, state, &seek).await?))
}

/// Retry all failed deliveries of a webhook
///
/// Needs `organization.manage`.
#[utoipa::path(post, path = "/webhooks/{id}/retry", tag = "Webhooks", responses(
    (status = 200, description = "The number of deliveries that are sent again", body = Retried),
    (status = 409, description = "The webhook is disabled", body = Details, content_type = "application/problem+json")))]
async fn retry_dead(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<WebhookId>,
) -> Result<Json<Retried>, Problem> {
    Ok(Json(Retried { retried: webhooks::retry_dead(&system, &caller, id).await? }))
}

/// Show a delivery
///
/// Includes the delivery's content and every attempt. Needs `organization.manage`.
#[utoipa::path(get, path = "/webhook-deliveries/{id}", tag = "Webhooks",
    responses((status = 200, description = "The delivery", body = DeliveryDetail)))]
async fn show_delivery(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<DeliveryId>,
) -> Result<Json<DeliveryDetail>, Problem> {
    Ok(Json(webhooks::delivery(&system, &caller, id).await?))
}

/// Retry a delivery
///
/// Sends the delivery again with the same `webhook-id` and body. A delivery that is already waiting is unchanged. Needs
/// `organization.manage`.
#[utoipa::path(post, path = "/webhook-deliveries/{id}/retry", tag = "Webhooks", responses(
    (status = 202, description = "The delivery", body = DeliveryView),
    (status = 409, description = "The webhook is disabled", body = Details, content_type = "application/problem+json")))]
async fn retry(
    State(system): State<System>,
    Authenticated(caller): Authenticated,
    Id(id): Id<DeliveryId>,
) -> Result<(StatusCode, Json<DeliveryView>), Problem> {
    Ok((StatusCode::ACCEPTED, Json(webhooks::retry(&system, &caller, id).await?)))
}
