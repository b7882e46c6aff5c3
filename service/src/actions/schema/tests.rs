//! Tests for schema compilation, payload validation and their resource limits.

use super::check::check;
use super::*;
use serde_json::{Map, Value, json};
use std::io::ErrorKind;
use std::net::TcpListener;

fn block_on<T>(work: impl Future<Output = T>) -> T {
    tokio::runtime::Builder::new_current_thread().build().unwrap().block_on(work)
}

fn schema_error(schema: Value) -> Option<String> {
    let body = ActionBody { payload_schema: Some(schema), ..ActionBody::default() };
    let errors = block_on(SchemaChecker::default().check_schema("payloadSchema", &body)).unwrap();
    errors.message_for("payloadSchema").map(str::to_owned)
}

/// Returns the payload's first validation error, if any.
fn payload_error(schema: &Value, payload: &str) -> Option<String> {
    let checked = block_on(SchemaChecker::default().check_payload(schema.to_string(), Some(text_payload(payload))));
    checked.unwrap().err().map(|errors| errors.0[0].message.clone())
}

fn text_payload(text: &str) -> Payload {
    Payload::Text { media_type: "text/plain".to_owned(), text: text.to_owned(), before: None }
}

#[test]
fn payload_is_validated_against_its_schema() {
    let schema = json!({
        "type": "object",
        "required": ["plan"],
        "properties": {
            "plan": { "type": "string" },
            "workspace": { "enum": ["blue", "green"] },
            "targets": { "items": { "type": "string" } },
        },
    });
    assert_eq!(schema_error(schema.clone()), None);
    let schema = schema.to_string();
    let check = |payload: Option<Payload>| super::check::check(&schema, payload.as_ref());
    let sent = |json: Value| Some(Payload::Json { json: json.into(), before: None });
    assert_eq!(check(sent(json!({ "plan": "+ 3 resources" }))), Ok(()));
    assert_eq!(check(Some(text_payload(r#"{ "plan": "+ 3 resources" }"#))), Ok(()));
    let errors = check(sent(json!({ "workspace": "s3cret", "targets": ["a", 2] }))).unwrap_err();
    assert_eq!(errors.0.len(), 3, "{errors:?}");
    assert!(errors.message_for("payload.json").unwrap().contains("\"plan\""), "{errors:?}");
    assert!(errors.message_for("payload.json.targets[1]").unwrap().starts_with("this value is not"), "{errors:?}");
    let workspace = errors.message_for("payload.json.workspace").unwrap();
    assert!(workspace.contains("blue") && !workspace.contains("s3cret"), "{workspace}");
    assert!(
        check(Some(text_payload("plan: 3"))).unwrap_err().message_for("payload").unwrap().starts_with("must be JSON")
    );
    assert!(check(None).unwrap_err().message_for("payload").unwrap().starts_with("is required"));
    assert_eq!(super::check::check("{}", None), Ok(()));
}

#[test]
fn large_payload_reports_only_one_error() {
    let many = Payload::Json { json: json!(vec!["text"; 100_000]).into(), before: None };
    let errors = check(r#"{ "items": { "type": "number" } }"#, Some(&many)).unwrap_err();
    assert_eq!(errors.0.len(), 1);
}

#[test]
fn invalid_schema_is_rejected() {
    assert!(schema_error(json!({ "type": "planet" })).is_some());
    assert!(schema_error(json!({ "pattern": "(" })).is_some());
    let deep = (0..200).fold(json!({}), |within, _| json!({ "not": within }));
    assert!(schema_error(deep).is_some(), "it could be stored, and never be read again");
}

#[test]
fn broken_stored_schema_rejects_every_payload() {
    for (schema, payload) in
        [(r#"{ "type": "planet" }"#, Some(text_payload("{}"))), ("{", Some(text_payload("{}"))), ("{", None)]
    {
        let errors = check(schema, payload.as_ref()).unwrap_err();
        assert!(errors.message_for("payload").unwrap().starts_with("can't be checked"), "{schema}: {errors:?}");
    }
}

#[test]
fn patterns_share_one_memory_limit() {
    let several = |count| json!({ "allOf": vec![json!({ "pattern": "^(.{500}|x)y$" }); count] });
    assert_eq!(schema_error(several(1)), None);
    assert!(schema_error(several(1_000)).is_some());
}

#[test]
fn oversized_schema_reports_only_its_length() {
    let long = json!({ "pattern": "(".repeat(ActionBody::MAX_SCHEMA_CHARS) });
    assert_eq!(schema_error(long.clone()), None);
    let body = ActionBody { key: "a".into(), payload_schema: Some(long), ..ActionBody::default() };
    assert!(body.check().unwrap_err().message_for("payloadSchema").unwrap().starts_with("must be at most"));
}

#[test]
fn external_schemas_are_never_fetched() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    listener.set_nonblocking(true).unwrap();
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), "{}").unwrap();
    let address = format!("http://{}/schema.json", listener.local_addr().unwrap());
    for external_url in [address, format!("file://{}", file.path().display())] {
        assert!(schema_error(json!({ "$ref": external_url })).is_some(), "{external_url}");
    }
    assert_eq!(listener.accept().unwrap_err().kind(), ErrorKind::WouldBlock, "nothing was asked for");
}

fn nested_payload(depth: usize, leaf: &str) -> String {
    (0..depth).fold(format!(r#"{{"kind":"{leaf}"}}"#), |child, _| format!(r#"{{"child":{child},"kind":"b"}}"#))
}

#[test]
fn a_recursive_schema_accepts_deep_trees_and_refuses_wrong_ones() {
    let node = |kind: &str| json!({ "properties": { "child": { "$ref": "#" }, "kind": { "const": kind } } });
    let schema = json!({ "anyOf": [node("a"), node("b")] });
    assert_eq!(schema_error(schema.clone()), None);
    assert_eq!(payload_error(&schema, &nested_payload(60, "a")), None);
    assert!(payload_error(&schema, &nested_payload(2, "c")).unwrap().contains("anyOf"));
    for depth in [22, 60] {
        assert_eq!(payload_error(&schema, &nested_payload(depth, "c")).unwrap(), t!(actions.payload_mismatch));
    }
}

/// Builds a schema in which each definition references the next one twice, by pointer or by anchor.
fn exponential_schema(keyword: &str, levels: usize, prefix: &str) -> Value {
    let next = |level: usize| json!({ "$ref": format!("{prefix}d{level}") });
    let definition = |level: usize| {
        let mut schema = if level < levels {
            json!({ keyword: [next(level + 1), next(level + 1)] })
        } else {
            json!(
                { "type": "string" }
            )
        };
        schema["$anchor"] = format!("d{level}").into();
        (format!("d{level}"), schema)
    };
    json!({ "$defs": (0..=levels).map(definition).collect::<Map<_, _>>(), "$ref": next(0)["$ref"] })
}

#[test]
fn exponential_schema_is_rejected_when_saved_and_when_used() {
    for (keyword, levels) in [("allOf", 24), ("anyOf", 40), ("oneOf", 40)] {
        let schema = exponential_schema(keyword, levels, "#/$defs/");
        assert!(schema_error(schema.clone()).unwrap().contains("references"), "{keyword}");
        assert!(payload_error(&schema, "{}").unwrap().starts_with("can't be checked"), "{keyword}");
        assert!(payload_error(&exponential_schema(keyword, levels, "#"), "{}").is_some(), "{keyword} by anchors");
    }
}

#[test]
fn long_chains_of_references_do_not_overflow_the_stack() {
    let link =
        |level: usize| (level.to_string(), json!({ "items": { "$ref": format!("#/$defs/{}", (level + 1) % 1_200) } }));
    let schema = json!({ "$defs": (0..1_200).map(link).collect::<Map<_, _>>(), "$ref": "#/$defs/0" });
    assert_eq!(payload_error(&schema, &format!("{}{}", "[".repeat(100), "]".repeat(100))), None);
}

#[test]
fn expensive_validation_exceeds_the_budget() {
    let over_budget = Some(t!(actions.check_over_budget).to_owned());
    let long = json!("ab".repeat(500_000)).to_string();
    assert_eq!(payload_error(&json!({ "pattern": "[ab]*a[ab]{2000}c" }), &long), over_budget);
    assert_eq!(payload_error(&json!({ "pattern": "^[ab]+$" }), &long), None);
    let each =
        json!({ "items": { "allOf": (0..1_000).map(|n| json!({ "not": { "const": n + 1 } })).collect::<Vec<_>>() } });
    assert_eq!(payload_error(&each, &json!(vec![0; 5_000]).to_string()), over_budget);
}

#[test]
fn many_values_pass_an_ordinary_pattern_with_look_ahead() {
    let schema = json!({ "items": { "pattern": r"^(?=.{1,253}$)([a-z0-9-]{1,63}\.)+[a-z]{2,63}$" } });
    let hosts: Vec<_> = (0..2_000).map(|number| format!("node-{number}.eu-1.example.com")).collect();
    assert_eq!(payload_error(&schema, &json!(hosts).to_string()), None);
}

#[test]
fn unique_items_are_compared_as_json() {
    let schema = json!({ "uniqueItems": true });
    for twice in [r#"[1,1.0]"#, r#"[{"a":1,"b":[2]},{"b":[2.0],"a":1}]"#, r#"["\u0061","a"]"#, "[null,0,null]"] {
        assert!(payload_error(&schema, twice).is_some(), "{twice}");
    }
    let distinct = r#"[0,"0",false,null,"",[],{},[0,1],[1,0],{"a":1},{"a":2},0.5,9007199254740992,9007199254740993]"#;
    assert_eq!(payload_error(&schema, distinct), None);
}

#[test]
fn formats_are_checked_in_every_draft() {
    let formats = [("date-time", "2026-01-31T12:00:00Z"), ("email", "a@example.com"), ("ipv4", "10.0.0.1")];
    for (format, good) in formats.into_iter().chain([("uuid", "01a2b0f6-86a4-715e-bd80-e2d19b6ffc40")]) {
        let named = json!({ "$schema": "https://json-schema.org/draft/2020-12/schema", "format": format });
        for schema in [json!({ "format": format }), named] {
            assert_eq!(payload_error(&schema, &json!(good).to_string()), None);
            assert!(payload_error(&schema, "\"whenever\"").unwrap().contains(format));
        }
    }
}

#[test]
fn a_repeated_key_or_a_rounded_number_does_not_pass() {
    let limit = json!({ "properties": { "p": { "maximum": 10 } } });
    assert_eq!(payload_error(&limit, r#"{"p":100,"p":5}"#).unwrap(), "the key `p` appears twice");
    assert_eq!(payload_error(&limit, r#"{"p":10.00000000000000000001}"#).unwrap(), t!(actions.number_too_precise));
    assert_eq!(payload_error(&limit, r#"{"p":10.0,"id":12345678901234567890124}"#), None);
    let ids: Value = serde_json::from_str(r#"{"enum":[12345678901234567890123]}"#).unwrap();
    assert!(payload_error(&ids, "12345678901234567890124").is_some());
}

#[test]
fn schema_error_includes_its_path() {
    for (invalid, place, expected) in [
        (json!({ "type": "int" }), "type", "integer"),
        (json!({ "type": "Object" }), "type", "object"),
        (json!({ "type": ["string", null] }), "type[1]", "quotes"),
        (json!({ "required": true }), "required", "array"),
        (json!({ "exclusiveMaximum": true }), "exclusiveMaximum", "number"),
        (json!({ "items": [{ "type": "string" }] }), "items", "prefixItems"),
        (json!({ "pattern": "(" }), "pattern", "regular expression"),
        (json!({ "additionalProperties": "no" }), "additionalProperties", "boolean"),
    ] {
        let fault = schema_error(json!({ "properties": { "percent": invalid } })).unwrap();
        assert!(fault.contains(&format!("`properties.percent.{place}`")) && fault.contains(expected), "{fault}");
        assert!(!fault.contains("anyOf"), "{fault}");
    }
}
