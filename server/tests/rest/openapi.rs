//! The OpenAPI document and the API reference page generated from it.

use std::collections::BTreeSet;

use axum::http::header;
use serde_json::Value;
use server::rest::openapi::DOCUMENT;

use crate::rest::api::{TestAuth, api};

/// Returns the method, path and OpenAPI object of every operation.
pub fn operations() -> Vec<(String, String, &'static Value)> {
    let paths = DOCUMENT["paths"].as_object().unwrap().iter();
    let all = paths.flat_map(|(path, item)| {
        item.as_object()
            .unwrap()
            .iter()
            .map(move |(method, operation)| (method.to_uppercase(), path.clone(), operation))
    });
    all.collect()
}

#[test]
fn every_operation_is_described_in_full() {
    let mut names = BTreeSet::new();
    for (method, path, operation) in operations() {
        let name = format!("{method} {path}");
        assert!(names.insert(operation["operationId"].as_str().unwrap()), "{name} has an ID of its own");
        assert!(!operation["summary"].as_str().unwrap_or_default().is_empty(), "{name} has a summary");
        assert!(operation["security"].is_array(), "{name} says how to authenticate");
        let problem = &operation["responses"]["default"]["content"]["application/problem+json"]["schema"]["$ref"];
        assert_eq!(problem, "#/components/schemas/Problem", "{name}");
        if ["PUT", "PATCH"].contains(&method.as_str()) {
            assert!(operation["requestBody"]["content"]["application/json"]["schema"].is_object(), "{name} has a body");
        }
        let parameters: Vec<&str> =
            operation["parameters"].as_array().into_iter().flatten().filter_map(|one| one["name"].as_str()).collect();
        assert_eq!(path.contains("{id}"), parameters.contains(&"id"), "{name} names the id");
        let pages = operation["responses"]["200"]["content"]["application/json"]["schema"]["$ref"].as_str();
        let pages = pages.is_some_and(|schema| schema.contains("/Page_"));
        assert_eq!(
            pages,
            parameters.contains(&"limit") && parameters.contains(&"after"),
            "{name} is read page by page"
        );
    }
    assert!(names.len() > 50, "{}", names.len());
}

#[test]
fn every_schema_is_valid_and_accepts_its_default() {
    fn check(value: &Value) {
        if let Some(default) = value.get("default").filter(|_| value.get("type").is_some()) {
            let mut schema = value.clone();
            schema["components"] = DOCUMENT["components"].clone();
            assert!(!default.is_null() && jsonschema::draft202012::is_valid(&schema, default), "{value}");
        }
        value.as_object().into_iter().flat_map(|fields| fields.values()).for_each(check);
        value.as_array().into_iter().flatten().for_each(check);
    }
    for (name, schema) in DOCUMENT["components"]["schemas"].as_object().unwrap() {
        assert!(name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte)), "{name}");
        assert!(jsonschema::draft202012::meta::is_valid(schema), "{name}");
    }
    check(&DOCUMENT);
}

#[test]
fn every_part_of_a_path_is_declared_once() {
    for (method, path, operation) in operations() {
        let parameters = operation["parameters"].as_array().into_iter().flatten().filter(|one| one["in"] == "path");
        let declared = Vec::from_iter(parameters.map(|one| format!("{{{}}}", one["name"].as_str().unwrap())));
        assert_eq!(declared, Vec::from_iter(path.split('/').filter(|part| part.starts_with('{'))), "{method} {path}");
    }
}

#[test]
fn every_schema_reference_resolves() {
    fn check(value: &Value) {
        match value {
            Value::Object(fields) => {
                if let Some(Value::String(reference)) = fields.get("$ref") {
                    let at = reference.strip_prefix('#').unwrap();
                    assert!(DOCUMENT.pointer(at).is_some(), "{reference} leads nowhere");
                }
                fields.values().for_each(check);
            }
            Value::Array(items) => items.iter().for_each(check),
            _ => {}
        }
    }
    check(&DOCUMENT);
}

#[test]
fn request_schemas_forbid_additional_properties() {
    for (method, path, operation) in operations() {
        let Some(reference) = operation["requestBody"]["content"]["application/json"]["schema"]["$ref"].as_str() else {
            continue;
        };
        let schema = DOCUMENT.pointer(reference.trim_start_matches('#')).unwrap();
        assert_eq!(schema["additionalProperties"], false, "{method} {path}: {reference}");
    }
}

#[tokio::test]
async fn the_document_is_served_to_everyone() {
    let api = api().await;
    let document: Value = api.server.get("/api/openapi.json").await.json();
    assert!(document["openapi"].as_str().unwrap().starts_with("3.1"), "{}", document["openapi"]);
    assert_eq!(document["info"]["version"], env!("CARGO_PKG_VERSION"));
    assert_eq!(document["servers"][0]["url"], "/api/v1");
    assert_eq!(api.get(&TestAuth::Anonymous, "/nothing").await.status, 404);
}

#[tokio::test]
async fn reference_page_is_complete_and_self_contained() {
    let api = api().await;
    let page = api.server.get("/api/docs").await;
    let policy = page.header(header::CONTENT_SECURITY_POLICY);
    assert!(policy.to_str().unwrap().starts_with("default-src 'none'; style-src 'self'"));
    let html = page.text();
    for (_, path, operation) in operations() {
        assert!(html.contains(&path), "{path}");
        assert!(html.contains(operation["summary"].as_str().unwrap()), "{path}");
    }
    for kind in server::rest::problem::kinds::ALL {
        assert!(html.contains(&format!("id=\"problem-{}\"", kind.code)), "{}", kind.code);
    }
    for link in html.split("href=\"#").skip(1).map(|rest| rest.split('"').next().unwrap()) {
        assert!(html.contains(&format!("id=\"{link}\"")), "#{link} leads nowhere");
    }
    // Example URLs are plain text, so no attribute points to another host.
    for attribute in ["src=\"http", "href=\"http", "url(http", " style="] {
        assert!(!html.contains(attribute), "{attribute}");
    }
    assert!(html.contains(concat!("Version ", env!("CARGO_PKG_VERSION"), ".")), "{html}");
    assert!(html.contains("An API token can send 600 requests a minute"), "{html}");
    // The search box stays hidden until the page's only script, served from this host, reveals it.
    let scripts: Vec<_> = html.split("<script").skip(1).collect();
    assert!(scripts.len() == 1 && scripts[0].starts_with(r#" type="module" src="/api/docs.js"></script>"#), "{html}");
    assert!(html.contains(r#"role="search" hidden"#), "{html}");
    for (path, kind) in [("/api/docs.css", "text/css"), ("/api/docs.js", "text/javascript")] {
        let file = api.server.get(path).await;
        assert_eq!(file.header(header::CONTENT_TYPE), format!("{kind}; charset=utf-8"));
    }
}
