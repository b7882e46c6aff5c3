//! Checks that the REST API is backward compatible with each release's OpenAPI document.

use serde_json::Value;
use server::rest::openapi::DOCUMENT;
use std::collections::BTreeSet;

const RELEASED: [&str; 2] = [include_str!("1/openapi.json"), include_str!("2/openapi.json")];

/// The direction in which a value travels between a client and the server.
#[derive(Clone, Copy, PartialEq)]
enum Way {
    /// Request data: everything that clients could send must still be accepted.
    Sent,
    /// Response data: everything that clients could read must still be present.
    Read,
}

/// Compares a released OpenAPI document with the current one.
struct Comparison<'a> {
    released: &'a Value,
    /// Schema pairs that were already visited. Needed because schemas can be recursive.
    known: BTreeSet<(String, String, bool)>,
    lost: Vec<String>,
}

impl<'a> Comparison<'a> {
    fn with(released: &'a Value) -> Self {
        Self { released, known: BTreeSet::new(), lost: Vec::new() }
    }

    fn says(&mut self, at: &str, what: &str) {
        self.lost.push(format!("{at}: {what}"));
    }

    fn schema(&mut self, way: Way, at: &str, old: &Value, new: &Value) {
        if let (Some(one), Some(other)) = (old["$ref"].as_str(), new["$ref"].as_str())
            && !self.known.insert((one.to_owned(), other.to_owned(), way == Way::Sent))
        {
            return;
        }
        let (old, new) = (resolved(self.released, old), resolved(&DOCUMENT, new));
        self.types(way, at, old, new);
        self.members(way, at, old, new);
        if old["items"].is_object() {
            self.schema(way, &format!("{at}[]"), &old["items"], &new["items"]);
        }
        for variant in old["oneOf"].as_array().into_iter().flatten() {
            self.variant(way, at, variant, new);
        }
    }

    fn types(&mut self, way: Way, at: &str, old: &Value, new: &Value) {
        let (before, now) = (words(&old["type"]), words(&new["type"]));
        // A schema without a type accepts any value.
        let fits = if way == Way::Sent { now.is_empty() || before.is_subset(&now) } else { now.is_subset(&before) };
        if !fits && !before.is_empty() {
            self.says(at, &format!("was {before:?}, is {now:?}"));
        }
        let (before, now) = (words(&old["enum"]), words(&new["enum"]));
        if way == Way::Sent && !now.is_empty() && !before.is_subset(&now) {
            self.says(at, &format!("takes no {:?} any more", before.difference(&now).collect::<Vec<_>>()));
        }
    }

    fn members(&mut self, way: Way, at: &str, old: &Value, new: &Value) {
        let (needed, needs) = (words(&old["required"]), words(&new["required"]));
        if way == Way::Sent {
            for name in needs.difference(&needed) {
                self.says(at, &format!("{name} is required now"));
            }
        }
        for (name, member) in old["properties"].as_object().into_iter().flatten() {
            let here = format!("{at}.{name}");
            match new["properties"].get(name) {
                Some(now) => self.schema(way, &here, member, now),
                None => self.says(&here, "is gone"),
            }
            if way == Way::Read && needed.contains(name) && !needs.contains(name) {
                self.says(&here, "is not always there any more");
            }
        }
    }

    /// Checks that a released `oneOf` variant still matches one of the current variants.
    fn variant(&mut self, way: Way, at: &str, variant: &Value, new: &Value) {
        let alone = [new.clone()];
        let candidates = new["oneOf"].as_array().map_or(&alone[..], Vec::as_slice);
        let mut best: Option<Vec<String>> = None;
        for candidate in candidates {
            let mut trial = Self { known: self.known.clone(), ..Self::with(self.released) };
            trial.schema(way, at, variant, candidate);
            if best.as_ref().is_none_or(|best| trial.lost.len() < best.len()) {
                best = Some(trial.lost);
            }
        }
        self.lost.extend(best.unwrap_or_default());
    }

    fn operation(&mut self, at: &str, old: &Value, new: &Value) {
        let named = |operation: &Value| {
            let parameters = operation["parameters"].as_array().cloned().unwrap_or_default();
            parameters.into_iter().map(|one| (format!("{}:{}", one["in"], one["name"]), one)).collect::<Vec<_>>()
        };
        let (before, now) = (named(old), named(new));
        for (name, parameter) in &before {
            match now.iter().find(|(other, _)| other == name) {
                Some((_, other)) => {
                    self.schema(Way::Sent, &format!("{at} {name}"), &parameter["schema"], &other["schema"]);
                }
                None => self.says(at, &format!("the parameter {name} is gone")),
            }
        }
        for (name, parameter) in &now {
            let was = before.iter().any(|(other, parameter)| other == name && parameter["required"] == true);
            if parameter["required"] == true && !was {
                self.says(at, &format!("the parameter {name} is required now"));
            }
        }
        if new["requestBody"]["required"] == true && old["requestBody"]["required"] != true {
            self.says(at, "a body is required now");
        }
        for (kind, content) in old["requestBody"]["content"].as_object().into_iter().flatten() {
            self.schema(Way::Sent, at, &content["schema"], &new["requestBody"]["content"][kind]["schema"]);
        }
        for (status, response) in old["responses"].as_object().into_iter().flatten() {
            for (kind, content) in response["content"].as_object().into_iter().flatten() {
                let now = &new["responses"][status]["content"][kind]["schema"];
                if now.is_null() {
                    self.says(at, &format!("no longer answers {status} with {kind}"));
                } else {
                    self.schema(Way::Read, &format!("{at} {status}"), &content["schema"], now);
                }
            }
        }
    }
}

/// Follows a schema's `$ref`, if it has one.
fn resolved<'a>(document: &'a Value, schema: &'a Value) -> &'a Value {
    match schema["$ref"].as_str() {
        Some(reference) => document.pointer(reference.trim_start_matches('#')).unwrap(),
        None => schema,
    }
}

/// Converts a JSON string or array to a set of strings.
fn words(value: &Value) -> BTreeSet<String> {
    match value {
        Value::String(word) => BTreeSet::from([word.clone()]),
        Value::Array(words) => words.iter().map(|word| word.as_str().map_or(word.to_string(), str::to_owned)).collect(),
        _ => BTreeSet::new(),
    }
}

#[test]
fn every_route_and_field_of_each_release_is_still_there() {
    for released in RELEASED {
        is_still_there(&serde_json::from_str(released).unwrap());
    }
}

fn is_still_there(released: &Value) {
    let mut comparison = Comparison::with(released);
    for (path, item) in released["paths"].as_object().unwrap() {
        for (method, operation) in item.as_object().unwrap() {
            let at = format!("{} {path}", method.to_uppercase());
            match DOCUMENT["paths"][path].get(method) {
                Some(now) => comparison.operation(&at, operation, now),
                None => comparison.says(&at, "is gone"),
            }
        }
    }
    assert!(comparison.known.len() > 100, "it compares what there is");
    assert!(comparison.lost.is_empty(), "{}", comparison.lost.join("\n"));
}

#[test]
fn a_comparison_finds_what_is_lost_and_what_is_newly_required() {
    let old = serde_json::json!({ "type": "object", "properties": { "a": { "type": "string" } }, "required": ["a"] });
    let new = serde_json::json!({ "type": "object", "properties": { "b": { "type": "string" } }, "required": ["b"] });
    let lost = |way| {
        let mut comparison = Comparison::with(&Value::Null);
        comparison.schema(way, "x", &old, &new);
        comparison.lost
    };
    assert_eq!(lost(Way::Sent), ["x: b is required now", "x.a: is gone"]);
    assert_eq!(lost(Way::Read), ["x.a: is gone", "x.a: is not always there any more"]);
}
