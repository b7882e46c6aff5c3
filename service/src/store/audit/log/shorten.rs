//! Leaves the long list of changes out of an event, for a page. A baseline of 2,000 members has over 8,000.

use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// An ordinary event has under 2 KB.
const MAX_WHOLE_BYTES: usize = 32 * 1024;

#[derive(Deserialize, Serialize)]
struct Stored {
    detail: Detail,
    #[serde(flatten)]
    others: Map<String, Value>,
}

#[derive(Deserialize, Serialize)]
struct Detail {
    evidence: Evidence,
    #[serde(flatten)]
    others: Map<String, Value>,
}

#[derive(Deserialize, Serialize)]
struct Evidence {
    /// Skipped without being built, which is where the time goes.
    #[serde(rename = "changes", skip_serializing)]
    _changes: IgnoredAny,
    #[serde(flatten)]
    others: Map<String, Value>,
}

/// Returns a long event with a note in place of its changes. `None` if it's short, or has none.
pub(super) fn without_changes(happening: &str) -> Option<String> {
    if happening.len() <= MAX_WHOLE_BYTES {
        return None;
    }
    let mut stored: Stored = serde_json::from_str(happening).ok()?;
    stored.detail.evidence.others.insert("changes".to_owned(), t!(audit.changes_left_out).into());
    serde_json::to_string(&stored).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn only_the_changes_of_a_long_event_are_left_out() {
        let event = |changes: Value| json!({ "kind": "organization.changed", "detail": { "change": "x", "evidence": { "changes": changes, "loss": {} } } });
        let with_changes = |count| event(json!(vec![json!({ "type": "baseline" }); count])).to_string();
        assert_eq!(without_changes(&with_changes(100)), None);
        let shorter: Value = serde_json::from_str(&without_changes(&with_changes(5_000)).unwrap()).unwrap();
        assert_eq!(shorter, event(json!("Too many to show here. An export has them all.")));
    }
}
