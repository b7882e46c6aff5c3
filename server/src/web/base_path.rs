//! Support for a public URL with a base path, such as `https://tools.example.com/countersign`.
//!
//! All URLs inside the server are relative to the root, and only this module handles the base path. It strips the base
//! path from requests, unless a reverse proxy already has, and adds it to the server's own URLs in responses. Pages,
//! forms and redirects can therefore ignore the base path.

use std::sync::Arc;

use axum::Router;
use axum::body::{Body, to_bytes};
use axum::extract::{Request, State};
use axum::http::header::{CONTENT_LENGTH, CONTENT_TYPE, Entry, LOCATION, REFERER, SET_COOKIE};
use axum::http::uri::PathAndQuery;
use axum::http::{HeaderMap, HeaderValue, StatusCode, Uri};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use tower::ServiceBuilder;

use crate::config::Config;

/// HTML attributes that contain a URL.
const URL_ATTRIBUTES: [&str; 4] = ["href", "src", "action", "formaction"];
/// HTML elements whose content is raw text, not markup.
const RAW_TEXT_ELEMENTS: [&str; 4] = ["script", "style", "textarea", "title"];

/// Serves `site` under the base path as well as at the root.
pub fn mount(path: &str, site: Router) -> Router {
    if path.is_empty() {
        return site;
    }
    let path = path.to_owned();
    let site = ServiceBuilder::new().map_request(move |request| strip_from_request(&path, request)).service(site);
    Router::new().fallback_service(site)
}

/// Strips the base path from the request's URI and `Referer` header.
fn strip_from_request(path: &str, mut request: Request) -> Request {
    if let Some(uri) = strip_base_path(path, request.uri()) {
        *request.uri_mut() = uri;
    }
    let referer = request.headers().get(REFERER).and_then(|referer| referer.to_str().ok()?.parse::<Uri>().ok());
    let referer = referer.and_then(|referer| HeaderValue::from_str(&strip_base_path(path, &referer)?.to_string()).ok());
    if let Some(referer) = referer {
        request.headers_mut().insert(REFERER, referer);
    }
    request
}

/// Strips the base path from `uri`. Returns `None` if `uri` doesn't start with the base path.
fn strip_base_path(path: &str, uri: &Uri) -> Option<Uri> {
    let rest = uri.path_and_query()?.as_str().strip_prefix(path)?;
    let rest = match rest.bytes().next() {
        Some(b'/') => rest.parse().ok()?,
        None | Some(b'?') => format!("/{rest}").parse().ok()?,
        // Match whole segments only: `/countersigned` isn't under `/countersign`.
        Some(_) => return None,
    };
    let mut parts = uri.clone().into_parts();
    parts.path_and_query = Some::<PathAndQuery>(rest);
    Uri::from_parts(parts).ok()
}

/// Middleware that adds the base path to the server's own URLs in a response.
pub async fn rewrite_response(State(config): State<Arc<Config>>, request: Request, next: Next) -> Response {
    let path = config.public_path();
    if path.is_empty() {
        return next.run(request).await;
    }
    let request_path = request.uri().path().to_owned();
    let mut response = next.run(request).await;
    rewrite_headers(path, response.headers_mut());
    let kind = response.headers().get(CONTENT_TYPE).and_then(|kind| kind.to_str().ok()).unwrap_or_default();
    let rewrite: fn(&str, &str) -> String = if request_path == "/api/docs" {
        rewrite_api_reference
    } else if kind.starts_with("text/html") {
        rewrite_html
    } else if kind.starts_with("application/problem+json") || request_path == "/api/openapi.json" {
        rewrite_api_json
    } else if request_path.starts_with("/forms/") && kind.starts_with("application/json") {
        rewrite_fragment
    } else {
        return response;
    };
    let (mut parts, body) = response.into_parts();
    let Ok(body) = to_bytes(body, usize::MAX).await else {
        return StatusCode::INTERNAL_SERVER_ERROR.into_response();
    };
    parts.headers.remove(CONTENT_LENGTH);
    Response::from_parts(parts, Body::from(rewrite(path, &String::from_utf8_lossy(&body))))
}

/// Adds the base path to the `Location` header and to cookie paths.
fn rewrite_headers(path: &str, headers: &mut HeaderMap) {
    let rewrite = |value: &mut HeaderValue, with: &dyn Fn(&str) -> String| {
        if let Some(new) = value.to_str().ok().and_then(|old| HeaderValue::from_str(&with(old)).ok()) {
            *value = new;
        }
    };
    if let Some(address) = headers.get_mut(LOCATION) {
        rewrite(address, &|old| if needs_base_path(path, old) { format!("{path}{old}") } else { old.to_owned() });
    }
    if let Entry::Occupied(mut cookies) = headers.entry(SET_COOKIE) {
        for cookie in cookies.iter_mut() {
            let part = |part: &str| if part == "Path=/" { format!("Path={path}") } else { String::from(part) };
            rewrite(cookie, &|old| old.split("; ").map(part).collect::<Vec<_>>().join("; "));
        }
    }
}

/// Returns whether `url` is a root-relative URL that lacks the base path.
fn needs_base_path(path: &str, url: &str) -> bool {
    let has_path = url.strip_prefix(path).is_some_and(|rest| rest.is_empty() || rest.starts_with(['/', '?', '#']));
    url.starts_with('/') && !url.starts_with("//") && !has_path
}

/// Adds the base path to `/api/` URLs in problem details and in the OpenAPI document.
fn rewrite_api_json(path: &str, json: &str) -> String {
    ["type", "url"].into_iter().fold(json.to_owned(), |json, field| {
        json.replace(&format!(r#""{field}":"/api/"#), &format!(r#""{field}":"{path}/api/"#))
    })
}

/// Rewrites an HTML fragment that a server function returns as a JSON string. Any other response is left unchanged.
fn rewrite_fragment(path: &str, json: &str) -> String {
    let html = serde_json::from_str::<String>(json).map(|html| rewrite_html(path, &html));
    html.and_then(|html| serde_json::to_string(&html)).unwrap_or_else(|_| json.to_owned())
}

/// Adds the base path to a page's links, and passes it to the wasm, which calls server functions itself.
fn rewrite_html(path: &str, html: &str) -> String {
    let mut page = String::with_capacity(html.len() + html.len() / 16);
    let mut rest = html;
    while let Some(start) = rest.find('<') {
        page.push_str(&rest[..start]);
        let (tag, after) = rest[start..].split_at(end_of_tag(&rest[start..]));
        let name = tag[1..].split(|char: char| !char.is_ascii_alphanumeric()).next().unwrap_or_default();
        page.push_str(&rewrite_tag(path, tag));
        rest = after;
        if name == "html" {
            page.truncate(page.len() - 1);
            page.push_str(&format!(r#" data-base="{path}">"#));
        } else if RAW_TEXT_ELEMENTS.contains(&name) {
            let (text, after) = rest.split_at(rest.find(&format!("</{name}")).unwrap_or(rest.len()));
            page.push_str(text);
            rest = after;
        }
    }
    page.push_str(rest);
    page
}

/// Rewrites the API reference page, which also shows the API's base URL in its text.
fn rewrite_api_reference(path: &str, html: &str) -> String {
    rewrite_html(path, html).replace("<code>/api/v1</code>", &format!("<code>{path}/api/v1</code>"))
}

/// Returns the byte length of the tag at the start of `text`, or 1 if the `<` doesn't start an opening tag.
fn end_of_tag(text: &str) -> usize {
    if !text[1..].starts_with(|char: char| char.is_ascii_alphabetic()) {
        return 1;
    }
    let mut quoted = false;
    let end = text.bytes().position(|byte| {
        quoted ^= byte == b'"';
        byte == b'>' && !quoted
    });
    end.map_or(text.len(), |end| end + 1)
}

/// Adds the base path to the URLs in a tag's attributes.
fn rewrite_tag(path: &str, tag: &str) -> String {
    URL_ATTRIBUTES.into_iter().fold(tag.to_owned(), |tag, name| {
        let start = format!(r#" {name}=""#);
        match tag.split_once(&start) {
            Some((before, value)) if needs_base_path(path, value.split('"').next().unwrap_or_default()) => {
                format!("{before}{start}{path}{value}")
            }
            _ => tag,
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const BASE_PATH: &str = "/sign";

    #[test]
    fn base_path_is_stripped_only_from_uris_that_start_with_it() {
        for (input, expected) in [
            ("/sign/approvals?q=/sign/", Some("/approvals?q=/sign/")),
            ("/sign", Some("/")),
            ("/sign?x=1", Some("/?x=1")),
            ("https://a.example/sign/approvals", Some("https://a.example/approvals")),
            ("/approvals", None),
            ("/signed", None),
        ] {
            assert_eq!(
                strip_base_path(BASE_PATH, &input.parse().unwrap()).map(|uri| uri.to_string()).as_deref(),
                expected,
                "{input}"
            );
        }
    }

    #[test]
    fn base_path_is_added_only_to_internal_links_in_html() {
        for (input, expected) in [
            (r#"<a class="x" href="/approvals">"#, r#"<a class="x" href="/sign/approvals">"#),
            (r#"<a href="/">"#, r#"<a href="/sign/">"#),
            (r#"<button formaction="/forms/a" name="b">"#, r#"<button formaction="/sign/forms/a" name="b">"#),
            (r##"<a href="#x"><a href="//b.example/"><a href="https://b.example/">"##, ""),
            (r#"<a href="/sign/approvals"><link href="/sign">"#, ""),
            (r#"<input value="/approvals" title="> href=">"#, ""),
            (r#"<p>1 < 2 href="/x"</p><!-- href="/x" --><textarea name="a"><a href="/x"></textarea>"#, ""),
            (r#"<html lang="en"><head>"#, r#"<html lang="en" data-base="/sign"><head>"#),
        ] {
            assert_eq!(rewrite_html(BASE_PATH, input), if expected.is_empty() { input } else { expected });
        }
    }

    #[test]
    fn html_fragments_are_rewritten_and_other_form_responses_are_not() {
        assert_eq!(
            rewrite_fragment(BASE_PATH, r#""<a href=\"/approvals\">\u00e9</a>""#),
            r#""<a href=\"/sign/approvals\">é</a>""#
        );
        for other in ["null", r#"{"message":"<a href=\"/x\">"}"#, ""] {
            assert_eq!(rewrite_fragment(BASE_PATH, other), other);
        }
    }

    #[test]
    fn base_path_is_added_to_redirects_and_cookies() {
        let mut response_headers = HeaderMap::new();
        response_headers.insert(LOCATION, HeaderValue::from_static("/login?next=%2F"));
        response_headers.append(SET_COOKIE, HeaderValue::from_static("a=/; HttpOnly; Path=/; Max-Age=60"));
        response_headers.append(SET_COOKIE, HeaderValue::from_static("b=1; Path=/"));
        rewrite_headers(BASE_PATH, &mut response_headers);
        assert_eq!(response_headers[LOCATION], "/sign/login?next=%2F");
        let cookies: Vec<_> = response_headers.get_all(SET_COOKIE).iter().collect();
        assert_eq!(cookies, ["a=/; HttpOnly; Path=/sign; Max-Age=60", "b=1; Path=/sign"]);
    }
}
