//! Labels of environments and clusters, such as `tier: critical`, which policy conditions can match.
//!
//! Labels are stored as entered. Keys and values are compared like names, ignoring case.

use crate::support::fields::FieldErrors;
use crate::support::names;
use std::collections::{BTreeMap, BTreeSet};

/// Label values by key.
pub type Labels = BTreeMap<String, String>;

/// The maximum number of labels on an environment or a cluster.
pub const MAX_LABELS: usize = 20;

/// The maximum length of a key or a value.
const MAX_LABEL_CHARS: usize = 63;

/// The characters that a value can't contain, because they separate labels on a line.
const SEPARATORS: [char; 4] = [',', ';', ':', '='];

/// Trims and validates a label key.
pub fn key(text: &str) -> Result<String, String> {
    let key = text.trim();
    let allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.' | '/');
    if key.is_empty() || key.len() > MAX_LABEL_CHARS || !key.chars().all(allowed) {
        return Err(t!(resources.label_key_invalid, key, max = MAX_LABEL_CHARS));
    }
    Ok(key.to_owned())
}

/// Trims and validates the value for `key`.
pub fn value(key: &str, text: &str) -> Result<String, String> {
    let value = text.trim();
    if value.is_empty() {
        Err(t!(resources.label_needs_value, key))
    } else if value.chars().count() > MAX_LABEL_CHARS {
        Err(t!(resources.label_value_too_long, key, max = MAX_LABEL_CHARS))
    } else if value.chars().any(|c| c.is_control() || SEPARATORS.contains(&c)) {
        Err(t!(resources.label_value_invalid, key))
    } else {
        Ok(value.to_owned())
    }
}

/// Returns the labels normalized for storage, and adds an error for each invalid one.
pub fn validate(errors: &mut FieldErrors, field: &str, labels: &Labels) -> Labels {
    if labels.len() > MAX_LABELS {
        errors.add(field, t!(resources.too_many_labels, max = MAX_LABELS));
        return Labels::new();
    }
    let mut valid = Labels::new();
    for (key_text, value_text) in labels {
        let label = key(key_text).and_then(|key| value(&key, value_text).map(|value| (key, value)));
        match label {
            Ok((key, _)) if valid.keys().any(|other| names::same(other, &key)) => {
                errors.add(field, t!(resources.label_twice, key));
            }
            Ok((key, value)) => {
                valid.insert(key, value);
            }
            Err(message) => errors.add(field, message),
        }
    }
    valid
}

/// Parses `tier: critical` or `tier=critical` labels, separated by line breaks or commas, into the values of each key.
/// A key can have several comma-separated values. Text that isn't a label becomes a key without a value.
pub fn parse_multi_valued(text: &str) -> BTreeMap<String, BTreeSet<String>> {
    let mut all: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for line in text.lines() {
        let mut last = None;
        for part in line.split([',', ';']).map(str::trim).filter(|part| !part.is_empty()) {
            let (key, value) = match part.split_once([':', '=']) {
                Some((key, value)) => {
                    last = Some(key.trim());
                    (key.trim(), value.trim())
                }
                None => last.map_or((part, ""), |key| (key, part)),
            };
            let values = all.entry(key.to_owned()).or_default();
            if !value.is_empty() {
                values.insert(value.to_owned());
            }
        }
    }
    all
}

/// Parses the labels of an environment or a cluster with [`parse_multi_valued`]. Several values for one key are joined,
/// so that [`validate`] rejects them.
pub fn parse_labels(text: &str) -> Labels {
    let joined = |values: BTreeSet<String>| values.into_iter().collect::<Vec<_>>().join(", ");
    parse_multi_valued(text).into_iter().map(|(key, values)| (key, joined(values))).collect()
}

/// Formats each label, as in "tier: critical".
pub fn texts(labels: &Labels) -> Vec<String> {
    labels.iter().map(|(key, value)| format!("{key}: {value}")).collect()
}

/// Describes the differences: "changed the label tier from standard to critical; removed the label team: payments".
/// Returns `None` if nothing changed.
pub fn changes(before: &Labels, after: &Labels) -> Option<String> {
    let set = after.iter().filter_map(|(key, value)| match before.get(key) {
        Some(old) if old == value => None,
        Some(old) => Some(t!(events.label_changed, key, old, new = value)),
        None => Some(t!(events.label_added, key, value)),
    });
    let removed = before.iter().filter(|(key, _)| !after.contains_key(*key));
    let removed = removed.map(|(key, value)| t!(events.label_removed, key, value));
    let changes: Vec<String> = set.chain(removed).collect();
    (!changes.is_empty()).then(|| changes.join("; "))
}

/// The effective labels of a target, against which conditions are matched.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct EffectiveLabels<'a>(BTreeMap<String, &'a str>);

impl<'a> EffectiveLabels<'a> {
    /// Merges several sets of labels. For a duplicate key, the later set wins.
    pub fn merged(labels: impl IntoIterator<Item = &'a Labels>) -> Self {
        let all = labels.into_iter().flatten();
        Self(all.map(|(key, value)| (names::key(key), value.as_str())).collect())
    }

    /// Returns the value for `key`, ignoring case.
    pub fn value(&self, key: &str) -> Option<&'a str> {
        if self.0.is_empty() { None } else { self.0.get(&names::key(key)).copied() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn labels(pairs: &[(&str, &str)]) -> Labels {
        pairs.iter().map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect()
    }

    #[test]
    fn labels_are_parsed_in_every_supported_syntax() {
        let both = labels(&[("team", "payments"), ("tier", "critical")]);
        for text in [
            "tier: critical\nteam: payments",
            "  tier=critical \n\n team =payments\n",
            "tier:critical, team:payments",
            "team = payments; tier = critical",
        ] {
            assert_eq!(parse_labels(text), both, "{text:?}");
        }
        let several = parse_multi_valued("tier: critical, high\nregion: eu\nregion: us");
        let several: Vec<_> = several.iter().map(|(key, values)| (key.as_str(), values.len())).collect();
        assert_eq!(several, [("region", 2), ("tier", 2)]);
    }

    #[test]
    fn invalid_labels_are_rejected_with_an_explanation() {
        let error_for = |input: &str| {
            let mut errors = FieldErrors::default();
            validate(&mut errors, "labels", &parse_labels(input));
            errors.message_for("labels").unwrap_or_default().to_owned()
        };
        let long = "x".repeat(64);
        let (long_key, long_value) = (format!("{long}: a"), format!("tier: {long}"));
        for (input, expected) in [
            ("critical", "`critical` needs a value, such as `critical: yes`"),
            ("my tier: critical", "the key `my tier` must have 1 to 63 letters"),
            (long_key.as_str(), "the key `xxx"),
            (long_value.as_str(), "the value of `tier` must be at most 63 characters"),
            ("tier: critical, high", "`tier` must have one value"),
            ("tier: critical\nTier: high", "`tier` appears twice"),
        ] {
            assert!(error_for(input).starts_with(expected), "{input}: {}", error_for(input));
        }
        assert_eq!(error_for("example.com/Tier_1-a: Größe 2"), "");
        let many = (0..21).map(|number| format!("key-{number}: a\n")).collect::<String>();
        assert_eq!(error_for(&many), "must be at most 20 labels");
    }

    #[test]
    fn label_changes_are_described() {
        let before = labels(&[("env", "eu"), ("team", "payments"), ("tier", "standard")]);
        let after = labels(&[("env", "eu"), ("owner", "ana"), ("tier", "critical")]);
        assert_eq!(
            changes(&before, &after).unwrap(),
            "added the label owner: ana; changed the label tier from standard to critical; \
             removed the label team: payments"
        );
        assert_eq!(changes(&after, &after), None);
    }

    #[test]
    fn later_labels_win_and_keys_ignore_case() {
        let (cluster, own) = (labels(&[("tier", "critical"), ("region", "eu")]), labels(&[("Tier", "standard")]));
        let at = EffectiveLabels::merged([&cluster, &own]);
        assert_eq!((at.value("TIER"), at.value("region"), at.value("team")), (Some("standard"), Some("eu"), None));
    }
}
