//! The REST API at `/api/v1`, and its documentation.
//!
//! Each file holds one group of endpoints. A handler extracts the caller and the body, calls one `service` operation,
//! and responds with the wire types that the pages and the CLI share. Every error is a [`problem`]. The [`openapi`]
//! document is generated from the handlers.

mod actions;
mod alerts;
mod audit;
mod audit_chain;
mod audit_report;
mod bindings;
mod break_glass;
mod cluster_gates;
mod clusters;
mod code_host_tokens;
mod common;
mod confirmations;
mod coverage;
mod delegations;
mod docs;
mod download;
mod environments;
mod executors;
mod extract;
mod insights;
mod invitations;
mod issuer;
mod members;
mod notifications;
pub mod openapi;
mod org_roles;
mod organization;
mod policies;
mod policy_set;
pub mod problem;
mod projects;
mod reason;
mod replays;
mod requests;
mod resource_access;
mod retention;
mod schedules;
mod service_accounts;
mod session;
mod simulations;
mod single_sign_on;
mod teams;
mod tokens;
mod versions;
mod webhooks;

use std::sync::LazyLock;

use axum::Router;
use axum::http::Method;
use axum::middleware::from_fn;
use axum::routing::get;
use tower_http::catch_panic::CatchPanicLayer;
use utoipa_axum::router::OpenApiRouter;

use crate::state::AppState;
use problem::{Problem, kinds};

/// Collects all endpoints, for both the router and the OpenAPI document.
fn operations() -> OpenApiRouter<AppState> {
    OpenApiRouter::with_openapi(openapi::base_document())
        .merge(requests::routes())
        .merge(policies::routes())
        .merge(versions::routes())
        .merge(bindings::routes())
        .merge(schedules::routes())
        .merge(policy_set::routes())
        .merge(simulations::routes())
        .merge(coverage::routes())
        .merge(replays::routes())
        .merge(break_glass::routes())
        .merge(audit::routes())
        .merge(audit_chain::routes())
        .merge(audit_report::routes())
        .merge(insights::routes())
        .merge(notifications::routes())
        .merge(alerts::routes())
        .merge(actions::routes())
        .merge(projects::routes())
        .merge(environments::routes())
        .merge(clusters::routes())
        .merge(resource_access::routes())
        .merge(cluster_gates::routes())
        .merge(executors::routes())
        .merge(members::routes())
        .merge(confirmations::routes())
        .merge(delegations::routes())
        .merge(teams::routes())
        .merge(org_roles::routes())
        .merge(organization::routes())
        .merge(single_sign_on::routes())
        .merge(retention::routes())
        .merge(tokens::routes())
        .merge(service_accounts::routes())
        .merge(code_host_tokens::routes())
        .merge(issuer::routes())
        .merge(webhooks::routes())
        .merge(invitations::routes())
        .merge(session::routes())
}

/// Returns the router to mount at `/api`. It's built once, because its schemas take longer to build than most tests run.
pub fn router() -> Router<AppState> {
    static ROUTER: LazyLock<Router<AppState>> = LazyLock::new(build_router);
    ROUTER.clone()
}

fn build_router() -> Router<AppState> {
    Router::new()
        .nest("/v1", operations().into())
        .route("/openapi.json", get(openapi::serve))
        .route("/docs", get(docs::page))
        .route("/docs.css", get(docs::style))
        .route("/docs.js", get(docs::script))
        .fallback(no_such_route)
        .method_not_allowed_fallback(method_not_allowed)
        .layer(CatchPanicLayer::custom(problem::panic_response))
        .layer(from_fn(problem::with_request_id))
}

async fn no_such_route() -> Problem {
    Problem::new(&kinds::NO_SUCH_ROUTE, t!(problems.no_operation))
}

async fn method_not_allowed(method: Method) -> Problem {
    Problem::new(&kinds::METHOD_NOT_ALLOWED, t!(problems.method_unsupported, method))
}
