//! Downloads a request's complete payload as a file.

use app::session::Visit;
use app::{AppError, page};
use axum::extract::{OriginalUri, Path, Query};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Redirect, Response};
use governance::Payload;
use governance::ids::RequestId;
use serde::Deserialize;
use service::{Error, requests};

#[derive(Deserialize)]
pub struct PayloadDownloadQuery {
    /// Set to `before` to download the previous version that the payload replaces.
    side: Option<String>,
}

/// Handles `GET /approvals/{id}/payload`. Returns the bytes that the digest covers (text as submitted, JSON in
/// canonical form), or the previous version with `?side=before`. The response is always a plain-text attachment, so
/// that browsers never render it as a page. Users who can't see the request get 404.
pub async fn download(
    visit: Visit,
    Path(id): Path<String>,
    Query(query): Query<PayloadDownloadQuery>,
    OriginalUri(uri): OriginalUri,
) -> Response {
    let before = query.side.as_deref() == Some("before");
    match load_file(&visit, &id, before).await {
        Ok((name, bytes)) => {
            let headers = [
                (header::CONTENT_TYPE, "text/plain; charset=utf-8".to_owned()),
                (header::CONTENT_DISPOSITION, format!("attachment; filename=\"{name}\"")),
                (header::X_CONTENT_TYPE_OPTIONS, "nosniff".to_owned()),
                (header::CACHE_CONTROL, "no-store".to_owned()),
            ];
            (headers, bytes).into_response()
        }
        Err(refused) => {
            if refused.status == 401 {
                let back = uri.path_and_query().map_or("/", |back| page::safe_redirect_path(back.as_str()));
                return Redirect::to(&page::login_url(back)).into_response();
            }
            let status = StatusCode::from_u16(refused.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
            (status, format!("{}\n", refused.message)).into_response()
        }
    }
}

/// Returns the download's file name and contents.
async fn load_file(visit: &Visit, id: &str, before: bool) -> Result<(String, Vec<u8>), AppError> {
    let caller = visit.caller().await?;
    let id: RequestId = id.parse().map_err(|_| Error::NotFound(t!(problems.request)))?;
    let memory = requests::reserve_for_payload(visit.system(), &caller, id).await?;
    let (number, payload) = requests::payload(visit.system(), &caller, id).await?;
    let payload = payload.ok_or(Error::NotFound(t!(problems.payload)))?;
    // Canonicalizing a large JSON payload is slow, so run it on another thread.
    let bytes = move || {
        let bytes = if before { payload.before_bytes() } else { Some(payload.bytes()) };
        bytes.map(|bytes| (file_extension(&payload), bytes.into_owned()))
    };
    let (ending, bytes) = memory.run(bytes).await?.ok_or(Error::NotFound(t!(problems.payload)))?;
    let suffix = if before { "-before" } else { "" };
    Ok((format!("request-{number}{suffix}.{ending}"), bytes))
}

fn file_extension(payload: &Payload) -> &'static str {
    let kind = payload.media_type().split(';').next().unwrap_or_default().trim().to_ascii_lowercase();
    match kind.rsplit(['/', '+', '-']).next().unwrap_or_default() {
        "json" => "json",
        "yaml" => "yaml",
        "diff" | "patch" => "diff",
        _ => "txt",
    }
}
