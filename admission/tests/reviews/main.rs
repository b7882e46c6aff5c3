//! Replays the reviews of a real API server (../captures).
#![allow(clippy::unwrap_used, reason = "a test may fail by panicking, in helpers as well")]

mod actions;
mod argocd;
mod digests;
mod helm;
mod live;
mod manifests;
mod memory;
mod proposals;
mod protocol;
mod secrets;
mod tolerances;

use admission::{Allowance, ArgoCdAccounts, Change, Classified, Context, Review, SecretKey};
use governance::organization::resources::ClusterGateSettings;
use serde_json::Value;
use std::fs;
use std::path::PathBuf;

const KEY: SecretKey = SecretKey::new([7; 32]);
const MAX_BYTES: usize = 256 << 20;

fn folder() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("tests/captures")
}

/// Returns the sorted names of the captures that start with `prefix`.
fn names(prefix: &str) -> Vec<String> {
    let files = fs::read_dir(folder()).unwrap().map(|file| file.unwrap().file_name().into_string().unwrap());
    let mut names: Vec<String> = files.filter_map(|file| Some(file.strip_suffix(".json")?.to_owned())).collect();
    names.retain(|name| name.starts_with(prefix));
    names.sort();
    assert!(!names.is_empty(), "{prefix}");
    names
}

fn capture(name: &str) -> Value {
    serde_json::from_slice(&fs::read(folder().join(format!("{name}.json"))).unwrap()).unwrap()
}

/// Returns a capture after changing its request.
fn edited(name: &str, edit: impl FnOnce(&mut Value)) -> Value {
    let mut review = capture(name);
    edit(&mut review["request"]);
    review
}

fn now() -> governance::Timestamp {
    "2027-01-01T12:00:00Z".parse().unwrap()
}

fn classify(review: &Value) -> Classified {
    classify_with(review, true)
}

fn classify_with(review: &Value, has_tolerances: bool) -> Classified {
    let review = Review::parse(review.to_string().as_bytes()).unwrap();
    admission::classify(
        &review,
        Context {
            secret_key: &KEY,
            argocd: &ArgoCdAccounts::for_gate(&ClusterGateSettings::default()),
            allowance: &Allowance::new(MAX_BYTES),
            has_tolerances,
            has_release_tolerances: has_tolerances,
            has_sync_tolerances: has_tolerances,
            now: now(),
        },
    )
}

#[track_caller]
fn change(review: &Value) -> Change {
    match classify(review) {
        Classified::Change(change) => *change,
        other => panic!("not a change: {other:?}"),
    }
}

/// Returns the keys of the review's actions, or why it has none.
fn actions(review: &Value) -> String {
    match classify(review) {
        Classified::Change(change) => change.actions.iter().map(ToString::to_string).collect::<Vec<_>>().join(" "),
        Classified::Exempt => "exempt".to_owned(),
        Classified::Finished { succeeded, .. } => if succeeded { "succeeded" } else { "failed" }.to_owned(),
    }
}

/// Returns the JSON pointer of every scalar, empty list and empty object in `value`.
fn leaves(value: &Value, pointer: &str) -> Vec<String> {
    let children: Vec<(String, &Value)> = match value {
        Value::Object(fields) => fields.iter().map(|(key, child)| (key.replace('/', "~1"), child)).collect(),
        Value::Array(items) => items.iter().enumerate().map(|(index, child)| (index.to_string(), child)).collect(),
        _ => Vec::new(),
    };
    if children.is_empty() {
        return vec![pointer.to_owned()];
    }
    children.into_iter().flat_map(|(key, child)| leaves(child, &format!("{pointer}/{key}"))).collect()
}

/// Returns a value of the same type that differs from `value`.
fn another(value: &Value) -> Value {
    match value {
        Value::Bool(value) => (!value).into(),
        Value::Number(number) => (number.as_i64().unwrap() + 1234).into(),
        Value::String(_) => "b3RoZXI=".into(),
        Value::Array(_) => serde_json::json!(["other"]),
        Value::Object(_) | Value::Null => serde_json::json!({ "other": true }),
    }
}
