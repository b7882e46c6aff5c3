//! JSON Schemas for payloads.

use governance::FieldErrors;
use governance::action::ActionBody;
use governance::payload::Payload;
use governance::visible::one_line;
use jsonschema::paths::LocationSegment;
use jsonschema::{PatternOptions, ValidationError, Validator};
use serde_json::Value;

/// How many faults of a payload are named.
const NAMED: usize = 5;

/// Of larger payloads, in bytes, one fault is named: there could be one for each of their values.
const LARGE: usize = 100_000;

/// How long a fault can be, in characters.
const LONGEST: usize = 300;

/// How many steps back a pattern can take on one text. Others wait meanwhile.
const STEPS_BACK: usize = 10_000;

/// How much memory the patterns of a schema can take together, in bytes. A few characters can ask for megabytes.
const PATTERNS_MOST: usize = 20_000_000;

/// What is wrong with the schemas of actions, each told of at its field. They can't refer to other schemas.
pub fn faults<'a>(actions: impl IntoIterator<Item = (String, &'a ActionBody)>) -> FieldErrors {
    let mut errors = FieldErrors::default();
    for (field, body) in actions {
        let schema = body.payload_schema.as_ref().filter(|schema| schema.is_object()).map(ToString::to_string);
        // One that is too long is refused for that, and costs nothing more.
        let schema = schema.filter(|schema| schema.chars().count() <= ActionBody::LONGEST_SCHEMA);
        if let Some(Err(fault)) = schema.as_deref().map(read) {
            errors.add(field, t!(actions.schema_invalid, fault));
        }
    }
    errors
}

/// What was found, or all that is wrong: that, and these faults.
pub fn with_faults<T>(found: Result<T, FieldErrors>, faults: FieldErrors) -> Result<T, FieldErrors> {
    match found {
        Ok(value) => faults.or(value),
        Err(mut errors) => {
            errors.0.extend(faults.0);
            Err(errors)
        }
    }
}

/// Whether a payload is what the schema of its action asks for.
///
/// # Errors
/// The fields of the payload that are not.
pub fn check(schema: &str, payload: Option<&Payload>) -> Result<(), FieldErrors> {
    // It was checked when the action was defined, perhaps by a release that could read more.
    let validator = read(schema).map_err(|fault| FieldErrors::one("payload", t!(actions.schema_broken, fault)))?;
    let (field, value): (_, Option<Value>) = match payload {
        None if validator.is_valid(&Value::Null) => return Ok(()),
        None => return Err(FieldErrors::one("payload", t!(actions.payload_required))),
        Some(Payload::Json { json, .. }) => ("payload.json", json.read().ok()),
        Some(text) => ("payload.text", serde_json::from_str(&text.text()).ok()),
    };
    let Some(value) = value else {
        return Err(FieldErrors::one("payload", t!(actions.payload_not_json)));
    };
    let large = payload.is_some_and(|payload| payload.sizes().0 > LARGE);
    let faults: Vec<ValidationError> = if large {
        validator.validate(&value).err().into_iter().collect()
    } else {
        validator.iter_errors(&value).take(NAMED).collect()
    };
    let mut errors = FieldErrors::default();
    for fault in &faults {
        // What is wrong can be a secret, and pipelines keep what they are told.
        errors.add(format!("{field}{}", path(fault)), in_short(&fault.masked_with(t!(actions.masked_value))));
    }
    errors.or(())
}

/// The validator of a schema as it is stored, or what is wrong with that. Nothing is fetched: the crate is built without
/// that.
fn read(schema: &str) -> Result<Validator, String> {
    let schema: Value = serde_json::from_str(schema).map_err(|fault| in_short(&fault))?;
    let each = PATTERNS_MOST / patterns(&schema).max(1);
    let options = PatternOptions::fancy_regex().backtrack_limit(STEPS_BACK).size_limit(each);
    jsonschema::options().with_pattern_options(options).build(&schema).map_err(|fault| in_short(&fault.masked()))
}

/// How many patterns a schema has.
fn patterns(schema: &Value) -> usize {
    match schema {
        Value::Array(items) => items.iter().map(patterns).sum(),
        Value::Object(fields) => {
            let within = |(key, value): (&String, &Value)| match (key.as_str(), value) {
                ("pattern", _) => 1 + patterns(value),
                ("patternProperties", Value::Object(properties)) => properties.len() + patterns(value),
                _ => patterns(value),
            };
            fields.iter().map(within).sum()
        }
        _ => 0,
    }
}

/// Where a fault is, behind the payload's field: ".replicas[2].name".
fn path(fault: &ValidationError) -> String {
    let step = |step: LocationSegment| match step {
        LocationSegment::Property(name) => format!(".{name}"),
        LocationSegment::Index(index) => format!("[{index}]"),
    };
    fault.instance_path().segments().map(step).collect()
}

fn in_short(fault: &dyn std::fmt::Display) -> String {
    one_line(&fault.to_string(), LONGEST)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use std::io::ErrorKind;
    use std::net::TcpListener;

    fn fault(schema: Value) -> Option<String> {
        let body = ActionBody { payload_schema: Some(schema), ..ActionBody::default() };
        faults([("payloadSchema".to_owned(), &body)]).of("payloadSchema").map(str::to_owned)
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
        let check = |payload: Option<Payload>| super::check(&schema, payload.as_ref());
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
        assert_eq!(super::check("{}", None), Ok(()));
    }

    #[test]
    fn of_a_large_payload_one_fault_is_named() {
        let many = Payload::Json { json: json!(vec!["text"; LARGE]).into(), before: None };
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
}
