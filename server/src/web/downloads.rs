//! Serves builds of the `countersign` command without a login, so that a job gets the one that fits its server.

use std::path::PathBuf;

use app::recipes::DownloadFolder;
use axum::extract::{Path, Request, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use tower::ServiceExt;
use tower_http::services::ServeFile;

use crate::config::Config;
use crate::site::find_next_to_executable;
use crate::state::AppState;

/// The folder of the Debian package and the image. The archive has its own beside the program.
const PACKAGED_FOLDER: &str = "/usr/lib/countersign/downloads";

pub(crate) fn folder(config: &Config) -> DownloadFolder {
    let found = config.downloads.clone().or_else(|| find_next_to_executable("downloads"));
    DownloadFolder(found.unwrap_or_else(|| PathBuf::from(PACKAGED_FOLDER)).into())
}

/// Handles `GET /download/{name}`.
pub(crate) async fn serve(State(state): State<AppState>, Path(name): Path<String>, request: Request) -> Response {
    let Some(file) = state.downloads.find(&name) else {
        let manual = format!("{}/docs/install#downloads-for-jobs", state.system.base_url());
        return (StatusCode::NOT_FOUND, t!(settings.no_download, manual)).into_response();
    };
    // A cache must not keep the command of an earlier release.
    ([(header::CACHE_CONTROL, "no-cache")], ServeFile::new(file).oneshot(request).await).into_response()
}
