//! The server's top-level routes and the middleware that wraps them.

use std::sync::Arc;

use axum::Router;
use axum::extract::{DefaultBodyLimit, MatchedPath};
use axum::http::{HeaderName, Request};
use axum::middleware::{from_fn, from_fn_with_state, map_response_with_state};
use axum::response::Response;
use axum::routing::{get, post};
use governance::wire::requests::MAX_PAYLOAD_BYTES;
use leptos_axum::{LeptosRoutes, generate_route_list};
use tower::ServiceBuilder;
use tower_http::ServiceBuilderExt;
use tower_http::catch_panic::CatchPanicLayer;
use tower_http::compression::{CompressionLayer, CompressionLevel};
use tower_http::csrf::{CsrfLayer, ProtectionError};
use tower_http::request_id::{MakeRequestUuid, RequestId};
use tower_http::trace::TraceLayer;

use crate::config::Config;
use crate::security_log::{self, SecurityLog};
use crate::state::AppState;
use crate::web::{
    account, base_path, downloads, files, forms, headers, health, issuer, live, manual, outage, pages, payload,
    shortcuts, single_sign_on, theme,
};
use crate::{admission, auth, body, metrics, rest, scim, sessions, slack};

/// The size limit for HTTP bodies that carry a payload. Fits a maximum-size payload and its previous version
/// (`before`), plus 1 MiB for other fields. Form and JSON encoding can each triple the size of a character.
pub const MAX_PAYLOAD_BODY_BYTES: usize = 2 * 3 * MAX_PAYLOAD_BYTES + 1024 * 1024;

pub fn router(state: AppState) -> Router {
    let site = {
        let options = state.options.clone();
        generate_route_list(move || app::shell::shell(options.clone(), None))
    };
    let id = HeaderName::from_static("x-request-id");

    let site = Router::new()
        .route("/live", get(live::live_updates))
        .route("/login/with/{provider}", get(single_sign_on::begin_login))
        .route("/login/callback", get(single_sign_on::handle_callback))
        .route("/logout", post(account::log_out))
        .route("/organization", post(account::switch_organization))
        .route("/theme", post(theme::save_setting))
        .route("/shortcuts", post(shortcuts::save_setting))
        .route("/forms/{*form}", post(forms::submit).layer(DefaultBodyLimit::max(MAX_PAYLOAD_BODY_BYTES)))
        .route("/approvals/{id}/payload", get(payload::download))
        .nest("/api", rest::router())
        .leptos_routes_with_handler(site, get(pages::serve_page))
        .route_layer(from_fn(outage::fail_fast))
        // The routes below need no session.
        .route("/download/{name}", get(downloads::serve))
        .route("/issuers/{id}/.well-known/openid-configuration", get(issuer::discovery))
        .route("/issuers/{id}/jwks.json", get(issuer::keys))
        .route("/healthz", get(health::liveness))
        .route("/readyz", get(health::readiness))
        .route(&admission::route(), post(admission::review))
        .route(&slack::http::route(), post(slack::http::receive))
        .nest(scim::PATH, scim::router())
        .merge(manual::file_routes())
        .nest_service("/pkg", files::serve_built_assets(&state.options))
        .fallback_service(files::serve_public_files(&state.options, get(pages::serve_page).with_state(state.clone())))
        .layer(
            // Each layer clones those below it for every call, so their states are single pointers.
            ServiceBuilder::new()
                .set_request_id(id.clone(), MakeRequestUuid)
                .layer(TraceLayer::new_for_http().make_span_with(request_span))
                .layer(from_fn_with_state(Arc::new(state.metrics.clone()), metrics::track_request))
                .layer(from_fn_with_state(SecurityLog::new(state.config.clone()), security_log::record))
                .propagate_request_id(id)
                .layer(map_response_with_state(state.config.clone(), headers::add_security_headers))
                .layer(CompressionLayer::new().quality(CompressionLevel::Precise(3)))
                .layer(from_fn_with_state(state.config.clone(), base_path::rewrite_response))
                .layer(CatchPanicLayer::custom(pages::panic_response))
                .map_request(auth::strip_browser_headers_if_token)
                .layer(csrf_layer(&state.config))
                .layer(from_fn_with_state(Arc::new(state.system.clone()), body::hold_memory))
                .layer(from_fn(outage::explain_errors))
                .layer(sessions::layer(&state.config, &state.system)),
        )
        .with_state(state.clone());
    base_path::mount(state.config.public_path(), site)
}

/// Builds the CSRF layer, which rejects cross-site requests by `Sec-Fetch-Site`, or else by comparing `Origin` with
/// `Host`. The public origin is also trusted, in case a proxy rewrites `Host`.
fn csrf_layer(config: &Config) -> CsrfLayer<fn(ProtectionError) -> Response> {
    let layer = CsrfLayer::new().add_trusted_origin(config.public_origin()).unwrap_or_default();
    layer.with_rejection_response(rest::problem::cross_site_response)
}

fn request_span<B>(request: &Request<B>) -> tracing::Span {
    let id = request.extensions().get::<RequestId>().and_then(|id| id.header_value().to_str().ok()).unwrap_or_default();
    // Log the route pattern instead of the path, because the paths of one-time links contain secrets.
    let route = request.extensions().get::<MatchedPath>().map(MatchedPath::as_str).unwrap_or_default();
    // Use the error level, so that logged errors carry the request id regardless of `RUST_LOG`.
    tracing::error_span!("request", method = %request.method(), route, id)
}
