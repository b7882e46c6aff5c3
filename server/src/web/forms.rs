//! Handles posts to server functions, from scripts and from plain HTML forms.
//!
//! A script gets the server function's response. A plain form gets a 303 redirect: on success to the location that the
//! function chose, and on failure back to its page, with the submitted values stored in the session.

use app::form::{FlashSlot, REVISION_FIELD, RefusedForm, SessionFlash};
use app::session::Visit;
use app::{AppError, page};
use axum::body::{Body, Bytes, to_bytes};
use axum::http::request::Parts;
use axum::http::uri::PathAndQuery;
use axum::http::{HeaderMap, HeaderValue, Method, Request, StatusCode, Uri, header};
use axum::response::{IntoResponse, Redirect, Response};
use governance::wire::requests::MAX_PAYLOAD_BYTES;
use leptos::prelude::provide_context;
use server_fn::axum::get_server_fn_service;
use server_fn::error::{FromServerFnError, SERVER_FN_ERROR_HEADER};
use service::revisions::Revision;
use tower_cookies::Cookies;
use tower_sessions::Session;

use super::{flash, unsent};
use crate::body::{BodyReadError, read_with_limit};
use crate::router::MAX_PAYLOAD_BODY_BYTES;

/// Handles `POST /forms/…` by running the server function registered at that path.
pub async fn submit(visit: Visit, session: Session, cookies: Cookies, request: Request<Body>) -> Response {
    let (mut parts, body) = request.into_parts();
    if get_server_fn_service(parts.uri.path(), Method::POST).is_none() {
        return StatusCode::NOT_FOUND.into_response();
    }
    let form = parts.uri.path().to_owned();
    let page = referer_path(&parts);
    let is_anonymous = visit.login().await.is_err();
    let is_plain_form = accepts_html(&parts.headers);
    let body = read_with_limit(body, if is_anonymous { unsent::MAX_FORM_BYTES } else { MAX_PAYLOAD_BODY_BYTES }).await;
    if body == Err(BodyReadError::Busy) {
        return busy_response(is_plain_form);
    }
    let Ok(body) = body else {
        return match (is_anonymous, is_plain_form) {
            // A form this large was probably written before the user's session expired, so redirect to the login page.
            (true, true) => Redirect::to(&page::login_url(&page)).into_response(),
            (true, false) => json_error_response(&logged_out_error()),
            (false, _) => too_large_response(&session, is_plain_form, form, &page).await,
        };
    };
    if is_plain_form {
        // Request JSON, so that Leptos responds as it would to a script and leaves the redirect to this handler.
        parts.headers.insert(header::ACCEPT, HeaderValue::from_static("application/json"));
    }

    let flash_slot = FlashSlot::default();
    let revision = posted_revision(&body);
    let context = {
        let (flash_slot, visit) = (flash_slot.clone(), visit.clone());
        move || {
            provide_context(flash_slot.clone());
            provide_context(visit.clone());
            if let Some(revision) = revision {
                provide_context(revision);
            }
        }
    };
    let request = Request::from_parts(parts, Body::from(body.clone()));
    let response = leptos_axum::handle_server_fns_with_context(context, request).await.into_response();

    let (response, refused) = extract_error(response).await;
    if let Some(pending_flash) = flash_slot.take() {
        flash::put(&session, &pending_flash).await;
    }
    match (is_plain_form, refused) {
        // Don't save a script's post for restoring after login. It's only a preview, and could overwrite the real form.
        (false, Some(refused)) if refused.status == 401 => json_error_response(&logged_out_error()),
        (false, _) => response,
        (true, None) => success_redirect(response, &page),
        (true, Some(refused)) if refused.status == 401 => {
            unsent::save_form(&visit, &session, &cookies, &page, &form, storable_fields(&body, unsent::MAX_FORM_BYTES))
                .await;
            Redirect::to(&page::login_url(&page)).into_response()
        }
        (true, Some(refused)) => {
            let max_bytes = if is_anonymous { MAX_ANONYMOUS_FORM_BYTES } else { MAX_PAYLOAD_BODY_BYTES };
            let refusal = RefusedForm { form, values: storable_fields(&body, max_bytes), refused };
            flash::put(&session, &SessionFlash { refusal: Some(refusal), ..SessionFlash::default() }).await;
            Redirect::to(&page).into_response()
        }
    }
}

fn posted_revision(body: &Bytes) -> Option<Revision> {
    let (_, text) = form_urlencoded::parse(body).find(|(name, _)| name == REVISION_FIELD)?;
    serde_json::from_str(&text).ok()
}

/// Turns a successful server function response into a redirect, and keeps the cookies that the function set.
fn success_redirect(response: Response, return_path: &str) -> Response {
    let (parts, _) = response.into_parts();
    let to = parts.headers.get(header::LOCATION).and_then(|to| to.to_str().ok()).unwrap_or(return_path).to_owned();
    let mut redirect = Redirect::to(&to).into_response();
    for cookie in parts.headers.get_all(header::SET_COOKIE) {
        redirect.headers_mut().append(header::SET_COOKIE, cookie.clone());
    }
    redirect
}

/// Extracts the server function's error, if any, and sets the response's status to the error's status.
async fn extract_error(response: Response) -> (Response, Option<AppError>) {
    if !response.headers().contains_key(SERVER_FN_ERROR_HEADER) {
        return (response, None);
    }
    let (mut parts, body) = response.into_parts();
    let body = to_bytes(body, MAX_PAYLOAD_BODY_BYTES).await.unwrap_or_default();
    let refused = AppError::de(body.clone());
    parts.status = StatusCode::from_u16(refused.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    (Response::from_parts(parts, Body::from(body)), Some(refused))
}

/// Builds the response to a form that got no memory. It's no redirect, so that a reload sends the form again.
fn busy_response(is_plain_form: bool) -> Response {
    if is_plain_form {
        (StatusCode::SERVICE_UNAVAILABLE, t!(pages.busy_form)).into_response()
    } else {
        json_error_response(&service::Error::Busy.into())
    }
}

/// Builds the response to a form that exceeds the body size limit.
async fn too_large_response(session: &Session, is_plain_form: bool, form: String, return_path: &str) -> Response {
    let message = t!(pages.too_large, most = MAX_PAYLOAD_BYTES / 1024 / 1024);
    let refused = AppError::new(413, message);
    if !is_plain_form {
        return json_error_response(&refused);
    }
    let refusal = RefusedForm { form, values: Vec::new(), refused };
    flash::put(session, &SessionFlash { refusal: Some(refusal), ..SessionFlash::default() }).await;
    Redirect::to(return_path).into_response()
}

/// Returns the 401 error that a script gets if the user is logged out.
fn logged_out_error() -> AppError {
    AppError::new(401, t!(pages.logged_out))
}

/// Serializes an error as the JSON response that scripts expect.
pub(super) fn json_error_response(refused: &AppError) -> Response {
    let status = StatusCode::from_u16(refused.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    (status, [(header::CONTENT_TYPE, "application/json")], refused.ser()).into_response()
}

/// Returns the path and query of the form's page, from `Referer`. The host is ignored, because cross-site posts were
/// already rejected and a proxy can rewrite `Host`.
fn referer_path(parts: &Parts) -> String {
    let page = parts.headers.get(header::REFERER).and_then(|page| page.to_str().ok());
    let page = page.and_then(|page| page.parse::<Uri>().ok());
    let path = page.as_ref().and_then(Uri::path_and_query).map_or("/", PathAndQuery::as_str);
    page::safe_redirect_path(path).to_owned()
}

/// The size limit for a form that is stored for an anonymous user, so that anonymous users can't fill the database.
const MAX_ANONYMOUS_FORM_BYTES: usize = 16 * 1024;

/// Returns the submitted fields that are safe to store, which excludes passwords, codes, passkeys and the secrets of
/// one-time links. Returns no fields if the body exceeds `max_bytes`.
fn storable_fields(body: &Bytes, max_bytes: usize) -> Vec<(String, String)> {
    if body.len() > max_bytes {
        return Vec::new();
    }
    let secret =
        |name: &str| ["password", "secret", "code", "passkey"].iter().any(|word| name.to_lowercase().contains(word));
    form_urlencoded::parse(body).into_owned().filter(|(name, _)| !secret(name)).collect()
}

/// Returns whether the client accepts HTML, which distinguishes a browser navigation from a script.
pub(super) fn accepts_html(headers: &HeaderMap) -> bool {
    headers
        .get(header::ACCEPT)
        .and_then(|accept| accept.to_str().ok())
        .is_some_and(|accept| accept.contains("text/html"))
}
