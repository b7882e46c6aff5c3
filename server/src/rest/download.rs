//! Responses that stream an export as a file.

use axum::body::{Body, Bytes};
use axum::http::header::{CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::{IntoResponse, Response};
use futures::{Stream, StreamExt, TryStreamExt, stream};
use service::audit::export::Format;

/// Streams `chunks` as an attachment. An error aborts the response, so that no one mistakes a partial file for a
/// complete one.
pub fn file_response(
    file_name: &str,
    format: Format,
    has_byte_order_mark: bool,
    chunks: impl Stream<Item = Result<Vec<u8>, service::Error>> + Send + 'static,
) -> Response {
    let headers = [
        (CONTENT_TYPE, format.media_type().to_owned()),
        (CONTENT_DISPOSITION, format!("attachment; filename=\"{file_name}\"")),
        (CACHE_CONTROL, "no-store".to_owned()),
    ];
    let byte_order_mark = has_byte_order_mark.then(|| Ok(Bytes::from_static("\u{feff}".as_bytes())));
    let chunks = chunks.map_ok(Bytes::from).inspect_err(|error| tracing::error!(%error, "failed to stream an export"));
    (headers, Body::from_stream(stream::iter(byte_order_mark).chain(chunks))).into_response()
}
