//! Tests for schema compilation, payload validation and their resource limits.

use super::check::check;
use super::*;
use serde_json::{Map, Value, json};
use std::io::ErrorKind;
use std::net::TcpListener;

fn block_on<T>(work: impl Future<Output = T>) -> T {
    tokio::runtime::Builder::new_current_thread().build().unwrap().block_on(work)
}

fn fault(schema: Value) -> Option<String> {
    let body = ActionBody { payload_schema: Some(schema), ..ActionBody::default() };
    let errors = block_on(SchemaChecker::default().check_schema("payloadSchema", &body)).unwrap();
    errors.of("payloadSchema").map(str::to_owned)
}

/// Returns the payload's first validation error, if any.
fn refusal(schema: &Value, payload: &str) -> Option<String> {
    let checked = block_on(SchemaChecker::default().check_payload(schema.to_string(), Some(text(payload))));
    checked.unwrap().err().map(|errors| errors.0[0].message.clone())
}

fn text(text: &str) -> Payload {
    Payload::Text { media_type: "text/plain".to_owned(), text: text.to_owned(), before: None }
}

#[test]
fn a_payload_is_held_against_its_schema() {
    let schema = json!({
        "type": "object",
        "required": ["plan"],
        "properties": {
            "plan": { "type": "string" },
            "workspace": { "enum": ["blue", "green"] },
            "targets": { "items": { "type": "string" } },
        },
    });
    assert_eq!(fault(schema.clone()), None);
    let schema = schema.to_string();
    let check = |payload: Option<Payload>| super::check::check(&schema, payload.as_ref());
    let sent = |json: Value| Some(Payload::Json { json: json.into(), before: None });
    assert_eq!(check(sent(json!({ "plan": "+ 3 resources" }))), Ok(()));
    assert_eq!(check(Some(text(r#"{ "plan": "+ 3 resources" }"#))), Ok(()));
    let errors = check(sent(json!({ "workspace": "s3cret", "targets": ["a", 2] }))).unwrap_err();
    assert_eq!(errors.0.len(), 3, "{errors:?}");
    assert!(errors.of("payload.json").unwrap().contains("\"plan\""), "{errors:?}");
    assert!(errors.of("payload.json.targets[1]").unwrap().starts_with("this value is not"), "{errors:?}");
    let workspace = errors.of("payload.json.workspace").unwrap();
    assert!(workspace.contains("blue") && !workspace.contains("s3cret"), "{workspace}");
    assert!(check(Some(text("plan: 3"))).unwrap_err().of("payload").unwrap().starts_with("must be JSON"));
    assert!(check(None).unwrap_err().of("payload").unwrap().starts_with("is required"));
    assert_eq!(super::check::check("{}", None), Ok(()));
}

#[test]
fn of_a_large_payload_one_fault_is_named() {
    let many = Payload::Json { json: json!(vec!["text"; 100_000]).into(), before: None };
    let errors = check(r#"{ "items": { "type": "number" } }"#, Some(&many)).unwrap_err();
    assert_eq!(errors.0.len(), 1);
}

#[test]
fn what_is_no_schema_is_told() {
    assert!(fault(json!({ "type": "planet" })).is_some());
    assert!(fault(json!({ "pattern": "(" })).is_some());
    let deep = (0..200).fold(json!({}), |within, _| json!({ "not": within }));
    assert!(fault(deep).is_some(), "it could be stored, and never be read again");
}

#[test]
fn nothing_passes_a_schema_that_can_not_be_used_any_more() {
    for (schema, payload) in [(r#"{ "type": "planet" }"#, Some(text("{}"))), ("{", Some(text("{}"))), ("{", None)] {
        let errors = check(schema, payload.as_ref()).unwrap_err();
        assert!(errors.of("payload").unwrap().starts_with("can't be checked"), "{schema}: {errors:?}");
    }
}

#[test]
fn patterns_share_the_memory_that_they_can_take() {
    let several = |count| json!({ "allOf": vec![json!({ "pattern": "^(.{500}|x)y$" }); count] });
    assert_eq!(fault(several(1)), None);
    assert!(fault(several(1_000)).is_some());
}

#[test]
fn a_schema_that_is_too_long_is_refused_for_that_alone() {
    let long = json!({ "pattern": "(".repeat(ActionBody::LONGEST_SCHEMA) });
    assert_eq!(fault(long.clone()), None);
    let body = ActionBody { key: "a".into(), payload_schema: Some(long), ..ActionBody::default() };
    assert!(body.check().unwrap_err().of("payloadSchema").unwrap().starts_with("must be at most"));
}

#[test]
fn no_schema_is_fetched_from_elsewhere() {
    let here = TcpListener::bind("127.0.0.1:0").unwrap();
    here.set_nonblocking(true).unwrap();
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), "{}").unwrap();
    let address = format!("http://{}/schema.json", here.local_addr().unwrap());
    for elsewhere in [address, format!("file://{}", file.path().display())] {
        assert!(fault(json!({ "$ref": elsewhere })).is_some(), "{elsewhere}");
    }
    assert_eq!(here.accept().unwrap_err().kind(), ErrorKind::WouldBlock, "nothing was asked for");
}

fn tree(depth: usize, leaf: &str) -> String {
    (0..depth).fold(format!(r#"{{"kind":"{leaf}"}}"#), |child, _| format!(r#"{{"child":{child},"kind":"b"}}"#))
}

#[test]
fn a_recursive_schema_accepts_deep_trees_and_refuses_wrong_ones() {
    let node = |kind: &str| json!({ "properties": { "child": { "$ref": "#" }, "kind": { "const": kind } } });
    let schema = json!({ "anyOf": [node("a"), node("b")] });
    assert_eq!(fault(schema.clone()), None);
    assert_eq!(refusal(&schema, &tree(60, "a")), None);
    assert!(refusal(&schema, &tree(2, "c")).unwrap().contains("anyOf"));
    for depth in [22, 60] {
        assert_eq!(refusal(&schema, &tree(depth, "c")).unwrap(), t!(actions.payload_mismatch));
    }
}

/// Builds a schema in which each definition references the next one twice, by pointer or by anchor.
fn doubling(keyword: &str, levels: usize, prefix: &str) -> Value {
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
fn a_schema_that_multiplies_its_work_is_refused_when_saved_and_when_stored() {
    for (keyword, levels) in [("allOf", 24), ("anyOf", 40), ("oneOf", 40)] {
        let schema = doubling(keyword, levels, "#/$defs/");
        assert!(fault(schema.clone()).unwrap().contains("references"), "{keyword}");
        assert!(refusal(&schema, "{}").unwrap().starts_with("can't be checked"), "{keyword}");
        assert!(refusal(&doubling(keyword, levels, "#"), "{}").is_some(), "{keyword} by anchors");
    }
}

#[test]
fn long_chains_of_references_do_not_overflow_the_stack() {
    let link =
        |level: usize| (level.to_string(), json!({ "items": { "$ref": format!("#/$defs/{}", (level + 1) % 1_200) } }));
    let schema = json!({ "$defs": (0..1_200).map(link).collect::<Map<_, _>>(), "$ref": "#/$defs/0" });
    assert_eq!(refusal(&schema, &format!("{}{}", "[".repeat(100), "]".repeat(100))), None);
}

#[test]
fn work_on_a_payload_is_limited() {
    let over_budget = Some(t!(actions.check_over_budget).to_owned());
    let long = json!("ab".repeat(500_000)).to_string();
    assert_eq!(refusal(&json!({ "pattern": "[ab]*a[ab]{2000}c" }), &long), over_budget);
    assert_eq!(refusal(&json!({ "pattern": "^[ab]+$" }), &long), None);
    let each =
        json!({ "items": { "allOf": (0..1_000).map(|n| json!({ "not": { "const": n + 1 } })).collect::<Vec<_>>() } });
    assert_eq!(refusal(&each, &json!(vec![0; 5_000]).to_string()), over_budget);
}

#[test]
fn many_values_pass_an_ordinary_pattern_with_look_ahead() {
    let schema = json!({ "items": { "pattern": r"^(?=.{1,253}$)([a-z0-9-]{1,63}\.)+[a-z]{2,63}$" } });
    let hosts: Vec<_> = (0..2_000).map(|number| format!("node-{number}.eu-1.example.com")).collect();
    assert_eq!(refusal(&schema, &json!(hosts).to_string()), None);
}

#[test]
fn unique_items_are_compared_as_json() {
    let schema = json!({ "uniqueItems": true });
    for twice in [r#"[1,1.0]"#, r#"[{"a":1,"b":[2]},{"b":[2.0],"a":1}]"#, r#"["\u0061","a"]"#, "[null,0,null]"] {
        assert!(refusal(&schema, twice).is_some(), "{twice}");
    }
    let distinct = r#"[0,"0",false,null,"",[],{},[0,1],[1,0],{"a":1},{"a":2},0.5,9007199254740992,9007199254740993]"#;
    assert_eq!(refusal(&schema, distinct), None);
}

#[test]
fn formats_are_checked_in_every_draft() {
    let formats = [("date-time", "2026-01-31T12:00:00Z"), ("email", "a@example.com"), ("ipv4", "10.0.0.1")];
    for (format, good) in formats.into_iter().chain([("uuid", "01a2b0f6-86a4-715e-bd80-e2d19b6ffc40")]) {
        let named = json!({ "$schema": "https://json-schema.org/draft/2020-12/schema", "format": format });
        for schema in [json!({ "format": format }), named] {
            assert_eq!(refusal(&schema, &json!(good).to_string()), None);
            assert!(refusal(&schema, "\"whenever\"").unwrap().contains(format));
        }
    }
}

#[test]
fn a_repeated_key_or_a_rounded_number_does_not_pass() {
    let limit = json!({ "properties": { "p": { "maximum": 10 } } });
    assert_eq!(refusal(&limit, r#"{"p":100,"p":5}"#).unwrap(), "the key `p` appears twice");
    assert_eq!(refusal(&limit, r#"{"p":10.00000000000000000001}"#).unwrap(), t!(actions.number_too_precise));
    assert_eq!(refusal(&limit, r#"{"p":10.0,"id":12345678901234567890124}"#), None);
    let ids: Value = serde_json::from_str(r#"{"enum":[12345678901234567890123]}"#).unwrap();
    assert!(refusal(&ids, "12345678901234567890124").is_some());
}

#[test]
fn a_mistake_in_a_schema_is_named_with_its_place() {
    for (wrong, place, says) in [
        (json!({ "type": "int" }), "type", "integer"),
        (json!({ "type": "Object" }), "type", "object"),
        (json!({ "type": ["string", null] }), "type[1]", "quotes"),
        (json!({ "required": true }), "required", "array"),
        (json!({ "exclusiveMaximum": true }), "exclusiveMaximum", "number"),
        (json!({ "items": [{ "type": "string" }] }), "items", "prefixItems"),
        (json!({ "pattern": "(" }), "pattern", "regular expression"),
        (json!({ "additionalProperties": "no" }), "additionalProperties", "boolean"),
    ] {
        let fault = fault(json!({ "properties": { "percent": wrong } })).unwrap();
        assert!(fault.contains(&format!("`properties.percent.{place}`")) && fault.contains(says), "{fault}");
        assert!(!fault.contains("anyOf"), "{fault}");
    }
}
