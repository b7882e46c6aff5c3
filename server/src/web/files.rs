//! Serves built assets and public files, using precompressed versions if the build created them.

use std::collections::HashSet;
use std::fs;
use std::sync::Arc;

use app::kit::script::versioned;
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
use crate::site::inside::{FILES, Inside};

/// The `Cache-Control` value for files whose URL changes with their content.
const FOR_EVER: &str = "public, max-age=31536000, immutable";
/// The `Cache-Control` value for files with a fixed URL.
const A_DAY: &str = "public, max-age=86400";

/// Serves the styles and wasm. Their file names include a content hash, so browsers can cache them forever.
pub fn built(options: &LeptosOptions) -> MethodRouter {
    let folder: &str = &options.site_pkg_dir;
    if site::is_inside(options) {
        return cached(ServeDir::with_backend(folder, Inside(FILES)), true);
    }
    cached(ServeDir::new(format!("{}/{folder}", options.site_root)), options.hash_files)
}

fn cached<B: Backend>(files: ServeDir<DefaultServeDirFallback, B>, for_ever: bool) -> MethodRouter {
    let keep = move |answer: &Response<ServeFileSystemResponseBody>| {
        // Don't cache a 404. During a rolling update, another server might have the file.
        let keep = if for_ever && is_there(answer.status()) { FOR_EVER } else { "no-cache" };
        Some(HeaderValue::from_static(keep))
    };
    let files = ServiceBuilder::new()
        .layer(SetResponseHeaderLayer::if_not_present(header::CACHE_CONTROL, keep))
        .service(files.precompressed_br().precompressed_gzip());
    any_service(files)
}

fn is_there(status: StatusCode) -> bool {
    status.is_success() || status == StatusCode::NOT_MODIFIED
}

/// The Content Security Policy for public scripts that run as workers, which don't inherit a page's policy. Workers can
/// only connect to this server.
const WORKER_POLICY: &str = "default-src 'none'; connect-src 'self'; frame-ancestors 'none'";

/// Serves fonts, icons and other public files at the root. `fallback` handles all other paths.
pub fn public(options: &LeptosOptions, missing: MethodRouter) -> MethodRouter {
    if site::is_inside(options) {
        let links = FILES.iter().filter_map(|(name, _, text)| Some(versioned(name, str::from_utf8(text).ok()?)));
        return guarded(ServeDir::with_backend("", Inside(FILES)), links.collect(), missing);
    }
    let root: &str = &options.site_root;
    let files = fs::read_dir(root).into_iter().flatten().flatten();
    let links = files.filter_map(|file| {
        let text = fs::read_to_string(file.path()).ok()?;
        Some(versioned(file.file_name().to_str()?, &text))
    });
    guarded(ServeDir::new(root), links.collect(), missing)
}

/// Adds cache and CSP headers to public files. `versioned_urls` are the URLs that this server's pages link to.
fn guarded<B: Backend>(
    files: ServeDir<DefaultServeDirFallback, B>,
    links: HashSet<String>,
    missing: MethodRouter,
) -> MethodRouter {
    let links = Arc::new(links);
    let keep = move |request: Request, next: Next| {
        let link = request.uri().path_and_query().map_or("", PathAndQuery::as_str).trim_start_matches('/');
        let keep = match request.uri().query() {
            Some(_) if links.contains(link) => FOR_EVER,
            // During a rolling update, the page can come from a server with another version of this file. Don't cache
            // ours under that URL.
            Some(query) if query.starts_with("v=") => "no-store",
            _ => A_DAY,
        };
        async move {
            let mut answer = next.run(request).await;
            let keep = if is_there(answer.status()) { keep } else { "no-cache" };
            answer.headers_mut().entry(header::CACHE_CONTROL).or_insert(HeaderValue::from_static(keep));
            answer
        }
    };
    let files = ServiceBuilder::new()
        .layer(SetResponseHeaderLayer::if_not_present(
            header::CONTENT_SECURITY_POLICY,
            HeaderValue::from_static(WORKER_POLICY),
        ))
        .service(
            files.precompressed_br().precompressed_gzip().append_index_html_on_directories(false).fallback(missing),
        );
    any_service(files).layer(from_fn(keep))
}

#[cfg(test)]
mod tests {
    use axum::body::{Body, to_bytes};
    use axum::http::Request;
    use tower::ServiceExt;

    use super::*;
    use crate::site::inside::Files;

    const SITE: Files = &[("pkg/a.css", 60, b"a { color: red }"), ("pkg/a.css.br", 60, b"compressed")];

    #[tokio::test]
    async fn a_site_in_the_program_is_served_like_a_folder() {
        let files = cached(ServeDir::with_backend("pkg", Inside(SITE)), true);
        for (encoding, sent) in [("identity", SITE[0].2), ("gzip, br", SITE[1].2)] {
            let request = Request::get("/a.css").header(header::ACCEPT_ENCODING, encoding).body(Body::empty()).unwrap();
            let answer = files.clone().oneshot(request).await.unwrap();
            let headers = answer.headers();
            assert_eq!(headers[header::CONTENT_TYPE], "text/css");
            assert_eq!(headers[header::LAST_MODIFIED], "Thu, 01 Jan 1970 00:01:00 GMT");
            assert_eq!(headers.contains_key(header::CONTENT_ENCODING), encoding != "identity");
            assert!(headers.contains_key(header::ETAG));
            assert_eq!(headers[header::CACHE_CONTROL], "public, max-age=31536000, immutable");
            assert_eq!(to_bytes(answer.into_body(), 100).await.unwrap(), sent);
        }
        let missing = Request::get("/b.css").body(Body::empty()).unwrap();
        let answer = files.oneshot(missing).await.unwrap();
        assert_eq!(answer.status(), 404);
        assert_eq!(answer.headers()[header::CACHE_CONTROL], "no-cache", "another server may have it");
    }
}
