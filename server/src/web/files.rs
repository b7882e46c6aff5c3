//! Serves built assets and public files, using precompressed versions if the build created them.

use std::collections::HashSet;
use std::fs;
use std::sync::Arc;

use app::kit::script::versioned_file_name;
use axum::extract::Request;
use axum::http::uri::PathAndQuery;
use axum::http::{HeaderValue, Response, StatusCode, header};
use axum::middleware::{Next, from_fn};
use axum::routing::{MethodRouter, any_service};
use leptos::config::LeptosOptions;
use tower::ServiceBuilder;
use tower_http::services::ServeDir;
use tower_http::services::fs::{Backend, DefaultServeDirFallback, ServeFileSystemResponseBody};
use tower_http::set_header::SetResponseHeaderLayer;

use crate::site;
use crate::site::embedded::{EmbeddedSite, FILES};

/// The `Cache-Control` value for files whose URL changes with their content.
const CACHE_IMMUTABLE: &str = "public, max-age=31536000, immutable";
/// The `Cache-Control` value for files with a fixed URL.
const CACHE_ONE_DAY: &str = "public, max-age=86400";

/// Serves the styles and wasm. Their file names include a content hash, so browsers can cache them forever.
pub fn serve_built_assets(options: &LeptosOptions) -> MethodRouter {
    let folder: &str = &options.site_pkg_dir;
    if site::is_embedded(options) {
        return with_cache_control(ServeDir::with_backend(folder, EmbeddedSite(FILES)), true);
    }
    with_cache_control(ServeDir::new(format!("{}/{folder}", options.site_root)), options.hash_files)
}

fn with_cache_control<B: Backend>(files: ServeDir<DefaultServeDirFallback, B>, is_immutable: bool) -> MethodRouter {
    let cache_control = move |response: &Response<ServeFileSystemResponseBody>| {
        // Don't cache a 404. During a rolling update, another server might have the file.
        let cache_control = if is_immutable && is_found(response.status()) { CACHE_IMMUTABLE } else { "no-cache" };
        Some(HeaderValue::from_static(cache_control))
    };
    let files = ServiceBuilder::new()
        .layer(SetResponseHeaderLayer::if_not_present(header::CACHE_CONTROL, cache_control))
        .service(files.precompressed_br().precompressed_gzip());
    any_service(files)
}

fn is_found(status: StatusCode) -> bool {
    status.is_success() || status == StatusCode::NOT_MODIFIED
}

/// The Content Security Policy for public scripts that run as workers, which don't inherit a page's policy. Workers can
/// only connect to this server.
const WORKER_CSP: &str = "default-src 'none'; connect-src 'self'; frame-ancestors 'none'";

/// Serves fonts, icons and other public files at the root. `fallback` handles all other paths.
pub fn serve_public_files(options: &LeptosOptions, fallback: MethodRouter) -> MethodRouter {
    if site::is_embedded(options) {
        let versioned_urls =
            FILES.iter().filter_map(|(name, _, text)| Some(versioned_file_name(name, str::from_utf8(text).ok()?)));
        return with_public_file_headers(
            ServeDir::with_backend("", EmbeddedSite(FILES)),
            versioned_urls.collect(),
            fallback,
        );
    }
    let root: &str = &options.site_root;
    let files = fs::read_dir(root).into_iter().flatten().flatten();
    let versioned_urls = files.filter_map(|file| {
        let text = fs::read_to_string(file.path()).ok()?;
        Some(versioned_file_name(file.file_name().to_str()?, &text))
    });
    with_public_file_headers(ServeDir::new(root), versioned_urls.collect(), fallback)
}

/// Adds cache and CSP headers to public files. `versioned_urls` are the URLs that this server's pages link to.
fn with_public_file_headers<B: Backend>(
    files: ServeDir<DefaultServeDirFallback, B>,
    versioned_urls: HashSet<String>,
    fallback: MethodRouter,
) -> MethodRouter {
    let versioned_urls = Arc::new(versioned_urls);
    let cache_control = move |request: Request, next: Next| {
        let link = request.uri().path_and_query().map_or("", PathAndQuery::as_str).trim_start_matches('/');
        let cache_control = match request.uri().query() {
            Some(_) if versioned_urls.contains(link) => CACHE_IMMUTABLE,
            // During a rolling update, the page can come from a server with another version of this file. Don't cache
            // ours under that URL.
            Some(query) if query.starts_with("v=") => "no-store",
            _ => CACHE_ONE_DAY,
        };
        async move {
            let mut response = next.run(request).await;
            let cache_control = if is_found(response.status()) { cache_control } else { "no-cache" };
            response.headers_mut().entry(header::CACHE_CONTROL).or_insert(HeaderValue::from_static(cache_control));
            response
        }
    };
    let files = ServiceBuilder::new()
        .layer(SetResponseHeaderLayer::if_not_present(
            header::CONTENT_SECURITY_POLICY,
            HeaderValue::from_static(WORKER_CSP),
        ))
        .service(
            files.precompressed_br().precompressed_gzip().append_index_html_on_directories(false).fallback(fallback),
        );
    any_service(files).layer(from_fn(cache_control))
}

#[cfg(test)]
mod tests {
    use axum::body::{Body, to_bytes};
    use axum::http::Request;
    use tower::ServiceExt;

    use super::*;
    use crate::site::embedded::Files;

    const SITE: Files = &[("pkg/a.css", 60, b"a { color: red }"), ("pkg/a.css.br", 60, b"compressed")];

    #[tokio::test]
    async fn embedded_site_is_served_like_a_folder() {
        let files = with_cache_control(ServeDir::with_backend("pkg", EmbeddedSite(SITE)), true);
        for (encoding, expected_body) in [("identity", SITE[0].2), ("gzip, br", SITE[1].2)] {
            let request = Request::get("/a.css").header(header::ACCEPT_ENCODING, encoding).body(Body::empty()).unwrap();
            let response = files.clone().oneshot(request).await.unwrap();
            let headers = response.headers();
            assert_eq!(headers[header::CONTENT_TYPE], "text/css");
            assert_eq!(headers[header::LAST_MODIFIED], "Thu, 01 Jan 1970 00:01:00 GMT");
            assert_eq!(headers.contains_key(header::CONTENT_ENCODING), encoding != "identity");
            assert!(headers.contains_key(header::ETAG));
            assert_eq!(headers[header::CACHE_CONTROL], "public, max-age=31536000, immutable");
            assert_eq!(to_bytes(response.into_body(), 100).await.unwrap(), expected_body);
        }
        let missing = Request::get("/b.css").body(Body::empty()).unwrap();
        let response = files.oneshot(missing).await.unwrap();
        assert_eq!(response.status(), 404);
        assert_eq!(response.headers()[header::CACHE_CONTROL], "no-cache", "another server may have it");
    }
}
