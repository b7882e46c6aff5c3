//! Serves the files that the manual's pages link to, which are images and recipes. Redirects the pages that are gone.

use app::manual::{FILES, ManualAsset};
use axum::Router;
use axum::http::header;
use axum::routing::get;

use crate::state::AppState;

/// A diagram has its own styles, for the light and the dark theme.
const FILE_CSP: &str = "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'";

/// Builds a router with a route for each file.
pub fn file_routes() -> Router<AppState> {
    FILES.iter().fold(Router::new(), |router, file| {
        // Use `no-cache`, so that no one copies an outdated recipe after an upgrade.
        let headers = [
            (header::CONTENT_TYPE, content_type(file)),
            (header::CACHE_CONTROL, "no-cache"),
            (header::CONTENT_SECURITY_POLICY, FILE_CSP),
        ];
        router.route(&file.address(), get(move || async move { (headers, (file.read)()) }))
    })
}

/// Recipes are served as plain text regardless of their extension, so that browsers display them.
fn content_type(file: &ManualAsset) -> &'static str {
    match file.path.rsplit('.').next() {
        Some("png") => "image/png",
        Some("svg") => "image/svg+xml",
        _ => "text/plain; charset=utf-8",
    }
}
