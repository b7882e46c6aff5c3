//! Server-side rendering of pages. Each response is a complete HTML document.

use std::any::Any;

use app::form::SessionFlash;
use app::kit::script::PREFETCH_WASM_SCRIPT;
use app::session::{DemoLogins, Visit};
use axum::body::{Body, to_bytes};
use axum::extract::State;
use axum::http::{HeaderName, HeaderValue, Request, StatusCode, Uri, header};
use axum::response::{IntoResponse, Redirect, Response};
use leptos::prelude::{IntoView, provide_context};
use tower_cookies::Cookies;
use tower_sessions::Session;

use super::{flash, shortcuts, theme, unsent};
use crate::site;
use crate::state::AppState;

/// The header that `public/live.js` sends when it refetches an open page.
const LIVE_REFRESH_HEADER: HeaderName = HeaderName::from_static("x-live");

/// Handles `GET` for every page, including the 404 page.
pub async fn serve_page(
    State(state): State<AppState>,
    visit: Visit,
    session: Session,
    cookies: Cookies,
    request: Request<Body>,
) -> Response {
    if let Some(url) = strip_empty_params(request.uri()) {
        return Redirect::to(&url).into_response();
    }
    if !request.headers().contains_key(LIVE_REFRESH_HEADER) {
        unsent::restore_forms(&visit, &session, request.uri().path()).await;
    }
    let visit = visit.for_one_page();
    unsent::remember_user(&visit, &cookies, &state.config).await;
    let options = state.options.clone();
    let has_wasm = site::has_wasm(&options);
    let provide = move || {
        provide_context(visit.clone());
        provide_context::<DemoLogins>((*state.demo).clone());
    };
    render(&session, &cookies, request, has_wasm, provide, move || app::shell::shell(options.clone())).await
}

/// The pages whose empty query parameters are stripped. On other pages, an empty parameter's position can matter.
const PAGES_WITH_FILTERS: [&str; 4] = ["/approvals", "/audit", "/break-glass", "/settings/members"];

/// Returns the URL of a filtered page without its empty parameters, or `None` if it has none. Filter forms submit their
/// empty fields too, which would clutter shared links.
fn strip_empty_params(uri: &Uri) -> Option<String> {
    let query = uri.query().filter(|_| PAGES_WITH_FILTERS.contains(&uri.path()))?;
    let remaining = query.split('&').filter(|part| part.split_once('=').is_none_or(|(_, value)| !value.is_empty()));
    let remaining = remaining.collect::<Vec<_>>().join("&");
    if remaining == query {
        return None;
    }
    let path = uri.path();
    Some(if remaining.is_empty() { path.to_owned() } else { format!("{path}?{remaining}") })
}

/// Renders a complete document, with the flash, the user's settings and the values from `provide` in its context.
pub async fn render<V: IntoView + 'static>(
    session: &Session,
    cookies: &Cookies,
    request: Request<Body>,
    has_wasm: bool,
    provide: impl Fn() + Clone + Send + Sync + 'static,
    document: impl Fn() -> V + Clone + Send + Sync + 'static,
) -> Response {
    // A live refresh doesn't show the flash, so leave it in the session for the next full page load.
    let flash = if request.headers().contains_key(LIVE_REFRESH_HEADER) {
        SessionFlash::default()
    } else {
        flash::take(session).await
    };
    let theme = theme::from_cookies(cookies);
    let shortcuts = shortcuts::from_cookies(cookies);
    let context = move || {
        provide_context::<SessionFlash>(flash.clone());
        provide_context(theme);
        provide_context(shortcuts);
        provide();
    };
    let render = leptos_axum::render_app_async_with_context(context, document);
    let mut response = remove_unneeded_scripts(render(request).await, has_wasm).await;
    response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static("private, no-cache"));
    response
}

/// Builds the response for a handler that panicked. The panic message is logged, never shown.
pub fn panic_response(panic: Box<dyn Any + Send>) -> Response {
    let said = panic
        .downcast_ref::<String>()
        .map(String::as_str)
        .or_else(|| panic.downcast_ref::<&str>().copied())
        .unwrap_or_default();
    tracing::error!(said, "a handler panicked");
    (StatusCode::INTERNAL_SERVER_ERROR, t!(pages.went_wrong)).into_response()
}

/// Removes the hydration scripts if the page has no islands or the build has no wasm. Such a page works without them.
async fn remove_unneeded_scripts(response: Response, has_wasm: bool) -> Response {
    let (mut parts, body) = response.into_parts();
    let Ok(bytes) = to_bytes(body, usize::MAX).await else {
        return StatusCode::INTERNAL_SERVER_ERROR.into_response();
    };
    let Ok(html) = str::from_utf8(&bytes) else { return StatusCode::INTERNAL_SERVER_ERROR.into_response() };
    let needs_hydration = has_wasm && html.contains("<leptos-island");
    let prefetches = has_wasm && html.contains(PREFETCH_WASM_SCRIPT);
    let html = if needs_hydration { with_hydration_timeout(html) } else { strip_scripts(html, prefetches) };
    parts.headers.remove(header::CONTENT_LENGTH);
    Response::from_parts(parts, Body::from(html))
}

/// Limits how long Leptos waits for an idle browser before hydrating. Chromium sometimes never reports idle.
fn with_hydration_timeout(html: &str) -> String {
    html.replacen("requestIdleCallback(c)", "requestIdleCallback(c, { timeout: 200 })", 1)
}

/// Removes the output of `HydrationScripts` (from its first preload link to the end of its script), and the resource
/// data that Leptos appends after the document.
///
/// With `keep_links`, the preload links stay in an inert `<template>`, for `public/prefetch-wasm.js` to read.
fn strip_scripts(html: &str, keep_links: bool) -> String {
    let document = html.find("</html>").map_or(html, |end| &html[..end + "</html>".len()]);
    let cut = document.find("<link rel=\"modulepreload\"").and_then(|start| {
        let module = start + document[start..].find("<script type=\"module\"")?;
        let end = module + document[module..].find("</script>")? + "</script>".len();
        Some((&document[..start], &document[start..module], &document[end..]))
    });
    match cut {
        Some((before, links, after)) if keep_links => {
            format!(r#"{before}<template id="wasm-files">{links}</template>{after}"#)
        }
        Some((before, _, after)) => format!("{before}{after}"),
        None => document.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn strip_scripts_keeps_wasm_links_only_for_prefetching() {
        let links = r#"<link rel="modulepreload" href="/pkg/a.js"><link rel="preload" href="/pkg/a.wasm">"#;
        let page = |head: &str| format!("<html><head>{head}</head></html>");
        let rendered = page(&format!(r#"{links}<script type="module">start()</script>"#));
        assert_eq!(strip_scripts(&rendered, false), page(""));
        assert_eq!(strip_scripts(&rendered, true), page(&format!(r#"<template id="wasm-files">{links}</template>"#)));
    }

    #[test]
    fn empty_filter_params_are_stripped_and_others_are_unchanged() {
        for (input, expected) in [
            ("/audit?q=&actor=&kind=request.opened&from=", Some("/audit?kind=request.opened")),
            ("/audit?q=&actor=", Some("/audit")),
            ("/audit?q=a%26b+c&x=1=", None),
            ("/audit?flag", None),
            ("/audit", None),
            ("/approvals?type=&q=x", Some("/approvals?q=x")),
            ("/simulator?by=&verdict=approve&by=Ben&verdict=reject", None),
            ("//evil.example/audit?q=", None),
        ] {
            assert_eq!(strip_empty_params(&input.parse().unwrap()).as_deref(), expected, "{input}");
        }
    }
}
