//! Checks that the REST API is backward compatible with the last release's OpenAPI document.

use serde_json::Value;
use server::rest::openapi::DOCUMENT;
use std::collections::BTreeSet;

/// The differences that the changelog names.
const ANNOUNCED: &[&str] = &[
    "POST /members/{id}/password-link: is gone",
    "POST /approval-policies 201.warnings: is gone",
    "POST /approval-policies/{id}/archival 200.warnings: is gone",
    r#"GET /policy-set/file: the parameter "query":"limits" is gone"#,
    "GET /policy-set/file: no longer answers 422 with application/problem+json",
];

#[derive(Clone, Copy, PartialEq)]
enum DataDirection {
    /// Request data: everything that clients could send must still be accepted.
    Request,
    /// Response data: everything that clients could read must still be present.
    Response,
}

/// Compares a released OpenAPI document with the current one.
struct ApiComparison<'a> {
    released: &'a Value,
    /// Schema pairs that were already visited. Needed because schemas can be recursive.
    visited: BTreeSet<(String, String, bool)>,
    breaking_changes: Vec<String>,
}

impl<'a> ApiComparison<'a> {
    fn new(released: &'a Value) -> Self {
        Self { released, visited: BTreeSet::new(), breaking_changes: Vec::new() }
    }

    fn report(&mut self, location: &str, message: &str) {
        self.breaking_changes.push(format!("{location}: {message}"));
    }

    fn compare_schemas(&mut self, direction: DataDirection, location: &str, old: &Value, new: &Value) {
        if let (Some(one), Some(other)) = (old["$ref"].as_str(), new["$ref"].as_str())
            && !self.visited.insert((one.to_owned(), other.to_owned(), direction == DataDirection::Request))
        {
            return;
        }
        let (old, new) = (resolve_ref(self.released, old), resolve_ref(&DOCUMENT, new));
        self.compare_types(direction, location, old, new);
        self.compare_properties(direction, location, old, new);
        if old["items"].is_object() {
            self.compare_schemas(direction, &format!("{location}[]"), &old["items"], &new["items"]);
        }
        for variant in old["oneOf"].as_array().into_iter().flatten() {
            self.compare_variant(direction, location, variant, new);
        }
    }

    fn compare_types(&mut self, direction: DataDirection, location: &str, old: &Value, new: &Value) {
        let (before, now) = (string_set(&old["type"]), string_set(&new["type"]));
        // A schema without a type accepts any value.
        let fits = if direction == DataDirection::Request {
            now.is_empty() || before.is_subset(&now)
        } else {
            now.is_subset(&before)
        };
        if !fits && !before.is_empty() {
            self.report(location, &format!("was {before:?}, is {now:?}"));
        }
        let (before, now) = (string_set(&old["enum"]), string_set(&new["enum"]));
        if direction == DataDirection::Request && !now.is_empty() && !before.is_subset(&now) {
            self.report(location, &format!("takes no {:?} any more", before.difference(&now).collect::<Vec<_>>()));
        }
    }

    fn compare_properties(&mut self, direction: DataDirection, location: &str, old: &Value, new: &Value) {
        let (needed, needs) = (string_set(&old["required"]), string_set(&new["required"]));
        if direction == DataDirection::Request {
            for name in needs.difference(&needed) {
                self.report(location, &format!("{name} is required now"));
            }
        }
        for (name, member) in old["properties"].as_object().into_iter().flatten() {
            let here = format!("{location}.{name}");
            match new["properties"].get(name) {
                Some(now) => self.compare_schemas(direction, &here, member, now),
                None => self.report(&here, "is gone"),
            }
            if direction == DataDirection::Response && needed.contains(name) && !needs.contains(name) {
                self.report(&here, "is not always there any more");
            }
        }
    }

    /// Checks that a released `oneOf` variant still matches one of the current variants.
    fn compare_variant(&mut self, direction: DataDirection, location: &str, variant: &Value, new: &Value) {
        let alone = [new.clone()];
        let candidates = new["oneOf"].as_array().map_or(&alone[..], Vec::as_slice);
        let mut best: Option<Vec<String>> = None;
        for candidate in candidates {
            let mut trial = Self { visited: self.visited.clone(), ..Self::new(self.released) };
            trial.compare_schemas(direction, location, variant, candidate);
            if best.as_ref().is_none_or(|best| trial.breaking_changes.len() < best.len()) {
                best = Some(trial.breaking_changes);
            }
        }
        self.breaking_changes.extend(best.unwrap_or_default());
    }

    fn compare_operations(&mut self, location: &str, old: &Value, new: &Value) {
        let named = |operation: &Value| {
            let parameters = operation["parameters"].as_array().cloned().unwrap_or_default();
            parameters.into_iter().map(|one| (format!("{}:{}", one["in"], one["name"]), one)).collect::<Vec<_>>()
        };
        let (before, now) = (named(old), named(new));
        for (name, parameter) in &before {
            match now.iter().find(|(other, _)| other == name) {
                Some((_, other)) => {
                    self.compare_schemas(
                        DataDirection::Request,
                        &format!("{location} {name}"),
                        &parameter["schema"],
                        &other["schema"],
                    );
                }
                None => self.report(location, &format!("the parameter {name} is gone")),
            }
        }
        for (name, parameter) in &now {
            let was = before.iter().any(|(other, parameter)| other == name && parameter["required"] == true);
            if parameter["required"] == true && !was {
                self.report(location, &format!("the parameter {name} is required now"));
            }
        }
        if new["requestBody"]["required"] == true && old["requestBody"]["required"] != true {
            self.report(location, "a body is required now");
        }
        for (kind, content) in old["requestBody"]["content"].as_object().into_iter().flatten() {
            self.compare_schemas(
                DataDirection::Request,
                location,
                &content["schema"],
                &new["requestBody"]["content"][kind]["schema"],
            );
        }
        for (status, response) in old["responses"].as_object().into_iter().flatten() {
            for (kind, content) in response["content"].as_object().into_iter().flatten() {
                let now = &new["responses"][status]["content"][kind]["schema"];
                if now.is_null() {
                    self.report(location, &format!("no longer answers {status} with {kind}"));
                } else {
                    self.compare_schemas(
                        DataDirection::Response,
                        &format!("{location} {status}"),
                        &content["schema"],
                        now,
                    );
                }
            }
        }
    }
}

/// Follows a schema's `$ref`, if it has one.
fn resolve_ref<'a>(document: &'a Value, schema: &'a Value) -> &'a Value {
    match schema["$ref"].as_str() {
        Some(reference) => document.pointer(reference.trim_start_matches('#')).unwrap(),
        None => schema,
    }
}

/// Converts a JSON string or array to a set of strings.
fn string_set(value: &Value) -> BTreeSet<String> {
    match value {
        Value::String(word) => BTreeSet::from([word.clone()]),
        Value::Array(words) => words.iter().map(|word| word.as_str().map_or(word.to_string(), str::to_owned)).collect(),
        _ => BTreeSet::new(),
    }
}

#[test]
fn every_route_and_field_of_the_last_release_is_still_there() {
    let released: &Value = &serde_json::from_str(include_str!("latest/openapi.json")).unwrap();
    let mut comparison = ApiComparison::new(released);
    for (path, item) in released["paths"].as_object().unwrap() {
        for (method, operation) in item.as_object().unwrap() {
            let at = format!("{} {path}", method.to_uppercase());
            match DOCUMENT["paths"][path].get(method) {
                Some(now) => comparison.compare_operations(&at, operation, now),
                None => comparison.report(&at, "is gone"),
            }
        }
    }
    comparison.breaking_changes.retain(|change| !ANNOUNCED.contains(&change.as_str()));
    assert!(comparison.visited.len() > 100, "it compares what there is");
    assert!(comparison.breaking_changes.is_empty(), "{}", comparison.breaking_changes.join("\n"));
}

#[test]
fn comparison_reports_removed_and_newly_required_fields() {
    let old = serde_json::json!({ "type": "object", "properties": { "a": { "type": "string" } }, "required": ["a"] });
    let new = serde_json::json!({ "type": "object", "properties": { "b": { "type": "string" } }, "required": ["b"] });
    let lost = |way| {
        let mut comparison = ApiComparison::new(&Value::Null);
        comparison.compare_schemas(way, "x", &old, &new);
        comparison.breaking_changes
    };
    assert_eq!(lost(DataDirection::Request), ["x: b is required now", "x.a: is gone"]);
    assert_eq!(lost(DataDirection::Response), ["x.a: is gone", "x.a: is not always there any more"]);
}
