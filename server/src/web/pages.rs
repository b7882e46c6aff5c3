//! Server-side rendering of pages. Each response is a complete HTML document.

use std::any::Any;

use app::form::SessionFlash;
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
    let wasm = site::wasm_files(&options);
    let provide = move || {
        provide_context(visit.clone());
        provide_context(state.downloads.clone());
        provide_context::<DemoLogins>((*state.demo).clone());
    };
    render(&session, &cookies, request, provide, move || app::shell::shell(options.clone(), wasm.clone())).await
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
    let mut response = remove_resource_data(render(request).await).await;
    // With `no-cache`, Back would show a stored page after a logout.
    response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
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

/// Removes the script with resource data that Leptos appends after the document. No island reads it.
async fn remove_resource_data(response: Response) -> Response {
    const END: &str = "</html>";
    let (mut parts, body) = response.into_parts();
    let Ok(bytes) = to_bytes(body, usize::MAX).await else {
        return StatusCode::INTERNAL_SERVER_ERROR.into_response();
    };
    let Ok(html) = str::from_utf8(&bytes) else { return StatusCode::INTERNAL_SERVER_ERROR.into_response() };
    let length = html.find(END).map_or(html.len(), |end| end + END.len());
    parts.headers.remove(header::CONTENT_LENGTH);
    Response::from_parts(parts, Body::from(bytes.slice(..length)))
}

#[cfg(test)]
mod tests {
    use super::*;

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
