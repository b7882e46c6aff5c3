//! Loads a page's data and handles its errors, redirects and URL parameters.
//!
//! Pages are rendered in one piece on the server, so a page simply awaits a service operation. It needs no Leptos
//! resource, no serialized data and no loading fallback.
//!
//! ```ignore
//! // in a page component
//! let project = async { load_project(page::param("id")?).await };
//! page::load_in_frame(project, |project| view! { <div class="page"><h1>{project.name}</h1></div> })
//! ```
//!
//! Use [`load_in_frame`] for pages that require a login, and [`load`] for others, such as login and setup.

use std::future::Future;
use std::pin::Pin;
use std::str::FromStr;

use axum::http::request::Parts;
use axum::http::{HeaderValue, Method, StatusCode, header};
use leptos::either::Either;
use leptos::prelude::*;
use leptos_axum::ResponseOptions;
use leptos_router::hooks::{use_params_map, use_query_map};

use crate::components::app_layout::AppLayout;
use crate::components::shell::BareFrame;
use crate::pages::problem::Problem;
use crate::{AppError, form, onboarding, session};

/// Awaits `data` and renders it with `view`.
///
/// An error renders the error page for its status (403, 404, 422, 500) and sets that status on the response. A 401
/// redirects to the login page, which returns here. `use_context` works inside `data`, even after an await.
pub fn load<T, E, V>(
    data: impl Future<Output = Result<T, E>> + Send + 'static,
    view: impl FnOnce(T) -> V + Send + 'static,
) -> AnyView
where
    T: Send + 'static,
    E: Into<AppError> + Send + 'static,
    V: IntoView + 'static,
{
    render(erase(data, view))
}

/// Like [`load`], for a logged-in member. Renders the page, or its error, inside the application frame.
///
/// `data` can call [`session::viewer`] at no extra cost, because the viewer is only loaded once.
pub fn load_in_frame<T, E, V>(
    data: impl Future<Output = Result<T, E>> + Send + 'static,
    view: impl FnOnce(T) -> V + Send + 'static,
) -> AnyView
where
    T: Send + 'static,
    E: Into<AppError> + Send + 'static,
    V: IntoView + 'static,
{
    render_in_frame(erase(data, view))
}

/// Loads a page's data, and returns the function that renders it. The types are erased, so that the code around pages
/// is compiled once.
type PageFuture = Pin<Box<dyn Future<Output = Result<Box<dyn FnOnce() -> AnyView + Send>, AppError>> + Send>>;

fn erase<T: Send + 'static, V: IntoView + 'static>(
    data: impl Future<Output = Result<T, impl Into<AppError>>> + Send + 'static,
    view: impl FnOnce(T) -> V + Send + 'static,
) -> PageFuture {
    Box::pin(async move {
        match data.await {
            Ok(data) => Ok(Box::new(move || view(data).into_any()) as _),
            Err(error) => Err(error.into()),
        }
    })
}

fn render(page: PageFuture) -> AnyView {
    Suspend::new(async move {
        match page.await {
            Ok(view) => Either::Left(view()),
            Err(error) => Either::Right(error_page(error)),
        }
    })
    .into_any()
}

fn render_in_frame(page: PageFuture) -> AnyView {
    Suspend::new(async move {
        // Load the viewer last. Loading the data can mark notifications as read, and the frame must reflect that.
        let page = page.await;
        let viewer = match session::viewer().await {
            Ok(viewer) => viewer,
            Err(refused) => return Either::Right(error_page(refused)),
        };
        let next_step = match form::notice() {
            Some(_) => onboarding::link_after_confirmation(&viewer, &current_url()).await,
            None => None,
        };
        provide_context(viewer.actions.clone());
        provide_context(viewer.organization_zone);
        let page = match page {
            Ok(view) => view(),
            Err(refused) if refused.status == 401 => return Either::Right(error_page(refused)),
            Err(refused) => {
                set_error_status(&refused);
                view! { <Problem refused/> }.into_any()
            }
        };
        Either::Left(view! { <AppLayout viewer next_step>{page}</AppLayout> })
    })
    .into_any()
}

/// Parses a path parameter, such as the ID in `/approvals/{id}`. Fails with 404 if it doesn't parse.
pub fn param<T: FromStr>(name: &str) -> Result<T, AppError> {
    use_params_map().read_untracked().get(name).and_then(|text| text.parse().ok()).ok_or_else(AppError::not_found)
}

/// Returns a query parameter. An empty value counts as absent.
pub fn query(name: &str) -> Option<String> {
    use_query_map().read_untracked().get(name).filter(|value| !value.is_empty())
}

/// Returns all values of a repeated query parameter.
pub fn query_all(name: &str) -> Vec<String> {
    use_query_map().read_untracked().get_all(name).unwrap_or_default()
}

/// Returns the path and query of the page that is being rendered.
pub fn current_url() -> String {
    use_context::<Parts>()
        .and_then(|parts| parts.uri.path_and_query().map(ToString::to_string))
        .unwrap_or_else(|| "/".to_owned())
}

/// Returns whether a user will see this response. False for `HEAD` requests and browser prefetches.
pub fn is_user_visit() -> bool {
    use_context::<Parts>().is_some_and(|parts| {
        let purpose = |name| parts.headers.get(name).and_then(|purpose| purpose.to_str().ok()).unwrap_or_default();
        let is_prefetch =
            ["sec-purpose", "purpose", "x-moz"].into_iter().any(|name| purpose(name).contains("prefetch"));
        parts.method == Method::GET && !is_prefetch
    })
}

/// Returns whether an open page is fetching itself again, to update its live parts.
pub fn is_live_refresh() -> bool {
    use_context::<Parts>().is_some_and(|parts| parts.headers.contains_key("x-live"))
}

/// Renders an error page without the application frame, and sets the response status.
pub fn error_page(refused: AppError) -> impl IntoView {
    set_error_status(&refused);
    view! { <BareFrame><Problem refused/></BareFrame> }
}

/// Sets the response status to the error's, or redirects to the login page for a 401.
pub fn set_error_status(refused: &AppError) {
    if refused.status == 401 {
        redirect(&login_url(&current_url()));
    } else if let Some(response) = use_context::<ResponseOptions>() {
        response.set_status(StatusCode::from_u16(refused.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR));
    }
}

/// Returns `address` if it's a path on this site, and `/` otherwise. This prevents open redirects.
pub fn safe_redirect_path(address: &str) -> &str {
    // Browsers drop control characters and treat a backslash as a slash. Headers only allow ASCII.
    let plain = address.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'\\');
    let is_local = plain && address.starts_with('/') && !address.starts_with("//");
    if is_local { address } else { "/" }
}

/// Redirects with a 302, regardless of the request's `Accept` header.
pub fn redirect(path: &str) {
    if let (Some(response), Ok(path)) = (use_context::<ResponseOptions>(), HeaderValue::from_str(path)) {
        response.insert_header(header::LOCATION, path);
        response.set_status(StatusCode::FOUND);
    }
}

/// Makes the browser load the page again after some seconds, even without JavaScript.
pub fn reload_after(seconds: u16) {
    if let Some(response) = use_context::<ResponseOptions>() {
        response.insert_header(header::REFRESH, seconds.into());
    }
}

/// Makes the browser go on to `url` once it has the page, even without JavaScript.
pub fn continue_to(url: &str) {
    if let (Some(response), Ok(value)) =
        (use_context::<ResponseOptions>(), HeaderValue::from_str(&format!("0; url={url}")))
    {
        response.insert_header(header::REFRESH, value);
    }
}

/// Returns the URL of the login page that redirects to `next` after logging in.
pub fn login_url(next: &str) -> String {
    let next: String = form_urlencoded::byte_serialize(next.as_bytes()).collect();
    format!("/login?next={next}")
}

#[cfg(test)]
mod tests {
    use super::safe_redirect_path;

    #[test]
    fn local_redirect_path_is_unchanged() {
        for address in
            ["/", "/approvals?status=decided&after=7", "/approvals/1#review", "/a//b", "/?next=//evil.example"]
        {
            assert_eq!(safe_redirect_path(address), address);
        }
    }

    #[test]
    fn external_or_malformed_redirect_path_becomes_root() {
        let elsewhere = [
            "",
            "approvals",
            "https://evil.example",
            "//evil.example",
            "/\\evil.example",
            "\\evil.example",
            "/\t/evil.example",
            "\t//evil.example",
            "/\r\nLocation: https://evil.example",
            " /approvals",
            "/caf\u{e9}",
            "javascript:alert(1)",
        ];
        for address in elsewhere {
            assert_eq!(safe_redirect_path(address), "/", "{address:?}");
        }
    }
}
