//! Handles posts to server functions, from scripts and from plain HTML forms.
//!
//! A script gets the server function's response. A plain form gets a 303 redirect: on success to the location that the
//! function chose, and on failure back to its page, with the submitted values stored in the session.

use app::form::{Done, Flash, Refusal};
use app::session::Visit;
use app::{Refused, page};
use axum::body::{Body, Bytes, to_bytes};
use axum::http::request::Parts;
use axum::http::uri::PathAndQuery;
use axum::http::{HeaderMap, HeaderValue, Method, Request, StatusCode, Uri, header};
use axum::response::{IntoResponse, Redirect, Response};
use governance::wire::requests::PAYLOAD_MOST;
use leptos::prelude::provide_context;
use server_fn::axum::get_server_fn_service;
use server_fn::error::{FromServerFnError, SERVER_FN_ERROR_HEADER};
use tower_cookies::Cookies;
use tower_sessions::Session;

use super::{flash, unsent};
use crate::body::whole;
use crate::router::MAX_BODY;

/// Handles `POST /forms/…` by running the server function registered at that path.
pub async fn submit(visit: Visit, session: Session, cookies: Cookies, request: Request<Body>) -> Response {
    let (mut parts, body) = request.into_parts();
    if get_server_fn_service(parts.uri.path(), Method::POST).is_none() {
        return StatusCode::NOT_FOUND.into_response();
    }
    let form = parts.uri.path().to_owned();
    let back = back(&parts);
    let stranger = visit.login().await.is_err();
    let plain = accepts_html(&parts.headers);
    let Ok(body) = whole(body, if stranger { unsent::MOST } else { MAX_BODY }).await else {
        return match (stranger, plain) {
            // A form this large was probably written before the user's session expired, so redirect to the login page.
            (true, true) => Redirect::to(&page::login_address(&back)).into_response(),
            (true, false) => refuse(&logged_out()),
            (false, _) => too_large(&session, plain, form, &back).await,
        };
    };
    if plain {
        // Request JSON, so that Leptos responds as it would to a script and leaves the redirect to this handler.
        parts.headers.insert(header::ACCEPT, HeaderValue::from_static("application/json"));
    }

    let done = Done::default();
    let context = {
        let (done, visit) = (done.clone(), visit.clone());
        move || {
            provide_context(done.clone());
            provide_context(visit.clone());
        }
    };
    let request = Request::from_parts(parts, Body::from(body.clone()));
    let response = leptos_axum::handle_server_fns_with_context(context, request).await.into_response();

    let (response, refused) = refusal(response).await;
    if let Some(left) = done.take() {
        flash::put(&session, &left).await;
    }
    match (plain, refused) {
        // Don't save a script's post as an unsent form. Scripts only post previews, which could overwrite the real
        // form.
        (false, Some(refused)) if refused.status == 401 => refuse(&logged_out()),
        (false, _) => response,
        (true, None) => finished(response, &back),
        (true, Some(refused)) if refused.status == 401 => {
            unsent::keep(&visit, &session, &cookies, &back, &form, typed(&body, unsent::MOST)).await;
            Redirect::to(&page::login_address(&back)).into_response()
        }
        (true, Some(refused)) => {
            let most = if stranger { MOST_FROM_STRANGERS } else { MAX_BODY };
            let refusal = Refusal { form, values: typed(&body, most), refused };
            flash::put(&session, &Flash { refusal: Some(refusal), ..Flash::default() }).await;
            Redirect::to(&back).into_response()
        }
    }
}

/// Turns a successful server function response into a redirect, and keeps the cookies that the function set.
fn finished(response: Response, back: &str) -> Response {
    let (parts, _) = response.into_parts();
    let to = parts.headers.get(header::LOCATION).and_then(|to| to.to_str().ok()).unwrap_or(back).to_owned();
    let mut redirect = Redirect::to(&to).into_response();
    for cookie in parts.headers.get_all(header::SET_COOKIE) {
        redirect.headers_mut().append(header::SET_COOKIE, cookie.clone());
    }
    redirect
}

/// Extracts the server function's error, if any, and sets the response's status to the error's status.
async fn refusal(response: Response) -> (Response, Option<Refused>) {
    if !response.headers().contains_key(SERVER_FN_ERROR_HEADER) {
        return (response, None);
    }
    let (mut parts, body) = response.into_parts();
    let body = to_bytes(body, MAX_BODY).await.unwrap_or_default();
    let refused = Refused::de(body.clone());
    parts.status = StatusCode::from_u16(refused.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    (Response::from_parts(parts, Body::from(body)), Some(refused))
}

/// Builds the response to a form that exceeds the body size limit.
async fn too_large(session: &Session, plain: bool, form: String, back: &str) -> Response {
    let says = t!(pages.too_large, most = PAYLOAD_MOST / 1024 / 1024);
    let refused = Refused::new(413, says);
    if !plain {
        return refuse(&refused);
    }
    let refusal = Refusal { form, values: Vec::new(), refused };
    flash::put(session, &Flash { refusal: Some(refusal), ..Flash::default() }).await;
    Redirect::to(back).into_response()
}

/// Returns the 401 error that a script gets if the user is logged out.
fn logged_out() -> Refused {
    Refused::new(401, t!(pages.logged_out))
}

/// Serializes an error as the JSON response that scripts expect.
pub(super) fn refuse(refused: &Refused) -> Response {
    let status = StatusCode::from_u16(refused.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    (status, [(header::CONTENT_TYPE, "application/json")], refused.ser()).into_response()
}

/// Returns the path and query of the form's page, from `Referer`. The host is ignored, because cross-site posts were
/// already rejected and a proxy can rewrite `Host`.
fn back(parts: &Parts) -> String {
    let page = parts.headers.get(header::REFERER).and_then(|page| page.to_str().ok());
    let page = page.and_then(|page| page.parse::<Uri>().ok());
    let path = page.as_ref().and_then(Uri::path_and_query).map_or("/", PathAndQuery::as_str);
    page::local(path).to_owned()
}

/// The size limit for a form that is stored for an anonymous user, so that anonymous users can't fill the database.
const MOST_FROM_STRANGERS: usize = 16 * 1024;

/// Returns the submitted fields that are safe to store, which excludes passwords, codes, passkeys and the secrets of
/// one-time links. Returns no fields if the body exceeds `max_bytes`.
fn typed(body: &Bytes, most: usize) -> Vec<(String, String)> {
    if body.len() > most {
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
