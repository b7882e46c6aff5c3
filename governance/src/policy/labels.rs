//! The labels that a target must have for a policy to apply (docs/reference/rules.md, section 4).

use crate::authoring::finding::{Finding, Rule};
use crate::organization::labels::{self, EffectiveLabels};
use crate::support::fields::FieldErrors;
use crate::support::names;
use serde::de::{SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// A label condition. A target must have every key, with one of that key's accepted values.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct RequiredLabels(BTreeMap<String, BTreeSet<String>>);

impl RequiredLabels {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns each key with its accepted values.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &BTreeSet<String>)> {
        self.0.iter().map(|(key, values)| (key.as_str(), values))
    }

    /// Whether a target with these labels meets the condition.
    pub fn matches(&self, labels: &EffectiveLabels<'_>) -> bool {
        self.0.iter().all(|(key, values)| has_accepted_value(labels, key, values))
    }

    /// Whether every target that meets this condition also meets `others`.
    pub fn implies(&self, others: &Self) -> bool {
        others.0.iter().all(|(key, accepted)| {
            let own = self.0.iter().find(|(own, _)| names::same(own, key));
            own.is_some_and(|(_, values)| values.iter().all(|value| accepts(accepted, value)))
        })
    }

    /// Returns a finding for each required label. `target_name` describes the target: "this environment".
    pub fn check(&self, labels: &EffectiveLabels<'_>, target_name: &str) -> Vec<Finding> {
        let finding = |(key, values): (&String, &BTreeSet<String>)| {
            let required = format_label(key, values);
            let holds = has_accepted_value(labels, key, values);
            let message = match labels.value(key) {
                Some(value) if holds => t!(evaluation.label_matches, key, value),
                Some(value) => t!(evaluation.label_differs, required, target = target_name, key, value),
                None => t!(evaluation.label_missing, required, target = target_name, key),
            };
            Finding::new(Rule::Labels, holds, message)
        };
        self.0.iter().map(finding).collect()
    }

    /// Formats each required label, as in "tier: critical or high".
    pub fn texts(&self) -> Vec<String> {
        self.0.iter().map(|(key, values)| format_label(key, values)).collect()
    }

    /// Returns the condition as a clause: "where tier is critical and team is payments". `None` if it's empty.
    pub fn sentence(&self) -> Option<String> {
        let each: Vec<String> =
            self.0.iter().map(|(key, values)| t!(policy.label_is, key, values = join_with_or(values))).collect();
        (!each.is_empty()).then(|| t!(policy.where_labels, labels = each.join(t!(policy.spaced_and))))
    }

    /// Validates user input, and adds an error for each invalid label.
    pub(super) fn from_input(errors: &mut FieldErrors, field: &str, input: &BTreeMap<String, LabelValues>) -> Self {
        let mut required = Self::default();
        if input.len() > labels::MAX_LABELS {
            errors.add(field, t!(policy_errors.too_many_labels, most = labels::MAX_LABELS));
            return required;
        }
        for (text, LabelValues(values)) in input {
            match validate_label(text, values) {
                Ok((key, _)) if required.0.keys().any(|other| names::same(other, &key)) => {
                    errors.add(field, t!(policy_errors.label_twice, key));
                }
                Ok((key, values)) => {
                    required.0.insert(key, values);
                }
                Err(message) => errors.add(field, message),
            }
        }
        required
    }

    /// Converts the condition to the input format.
    pub(super) fn to_input(&self) -> BTreeMap<String, LabelValues> {
        let written = |values: &BTreeSet<String>| LabelValues(values.iter().cloned().collect());
        self.0.iter().map(|(key, values)| (key.clone(), written(values))).collect()
    }
}

fn validate_label(key: &str, values: &[String]) -> Result<(String, BTreeSet<String>), String> {
    let key = labels::key(key)?;
    if values.is_empty() {
        // A key without values gets the same error as an empty value.
        labels::value(&key, "")?;
    }
    if values.len() > labels::MAX_LABELS {
        return Err(t!(policy_errors.too_many_values, key, most = labels::MAX_LABELS));
    }
    let values = values.iter().map(|value| labels::value(&key, value)).collect::<Result<_, _>>()?;
    Ok((key, values))
}

fn has_accepted_value(labels: &EffectiveLabels<'_>, key: &str, values: &BTreeSet<String>) -> bool {
    labels.value(key).is_some_and(|value| accepts(values, value))
}

pub(crate) fn accepts(values: &BTreeSet<String>, value: &str) -> bool {
    values.iter().any(|accepted| names::same(accepted, value))
}

/// Formats a required label: "tier: critical or high".
fn format_label(key: &str, values: &BTreeSet<String>) -> String {
    format!("{key}: {}", join_with_or(values))
}

fn join_with_or(values: &BTreeSet<String>) -> String {
    values.iter().map(String::as_str).collect::<Vec<_>>().join(t!(policy.spaced_or))
}

/// The accepted values of a label in user input: one string, or a list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LabelValues(pub Vec<String>);

impl LabelValues {
    /// The newtype name by which the policy file format recognizes this type, so it can keep scalars as written and
    /// accept one in place of a list.
    pub(crate) const NAME: &'static str = "LabelValues";
}

impl Serialize for LabelValues {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0.as_slice() {
            [one] => serializer.serialize_str(one),
            several => serializer.collect_seq(several),
        }
    }
}

impl<'de> Deserialize<'de> for LabelValues {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_newtype_struct(Self::NAME, ValuesVisitor)
    }
}

struct ValuesVisitor;

impl<'de> Visitor<'de> for ValuesVisitor {
    type Value = LabelValues;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(t!(policy_errors.label_values))
    }

    fn visit_newtype_struct<D: Deserializer<'de>>(self, deserializer: D) -> Result<LabelValues, D::Error> {
        deserializer.deserialize_any(self)
    }

    fn visit_str<E>(self, text: &str) -> Result<LabelValues, E> {
        Ok(LabelValues(vec![text.to_owned()]))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<LabelValues, A::Error> {
        let mut values = Vec::new();
        while let Some(value) = items.next_element()? {
            values.push(value);
        }
        Ok(LabelValues(values))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn required_labels(json: &str) -> RequiredLabels {
        let mut errors = FieldErrors::default();
        let read = RequiredLabels::from_input(&mut errors, "labels", &serde_json::from_str(json).unwrap());
        assert!(errors.is_empty(), "{errors:?}");
        read
    }

    fn target_labels(labels: &[(&str, &str)]) -> labels::Labels {
        labels.iter().map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect()
    }

    #[test]
    fn every_label_must_have_one_of_its_values() {
        let both = required_labels(r#"{"tier": ["critical", "high"], "team": "payments"}"#);
        for (labels, holds) in [
            (target_labels(&[("tier", "critical"), ("team", "payments")]), true),
            (target_labels(&[("Tier", "HIGH"), ("TEAM", "Payments"), ("region", "eu")]), true),
            (target_labels(&[("tier", "standard"), ("team", "payments")]), false),
            (target_labels(&[("tier", "critical")]), false),
            (target_labels(&[]), false),
        ] {
            let effective = EffectiveLabels::merged([&labels]);
            assert_eq!(both.matches(&effective), holds, "{labels:?}");
            assert_eq!(both.check(&effective, "it").iter().all(|finding| finding.holds), holds, "{labels:?}");
        }
        assert!(RequiredLabels::default().matches(&EffectiveLabels::default()));
    }

    #[test]
    fn finding_names_the_required_and_the_actual_label() {
        let critical = required_labels(r#"{"tier": "critical"}"#);
        let says = |labels: &[(&str, &str)]| {
            let labels = target_labels(labels);
            critical.check(&EffectiveLabels::merged([&labels]), "this environment")[0].description.clone()
        };
        assert_eq!(says(&[("tier", "critical")]), "has the label tier: critical");
        assert_eq!(says(&[("tier", "standard")]), "needs label tier: critical; this environment has tier: standard");
        assert_eq!(says(&[]), "needs label tier: critical; this environment has no label tier");
    }

    #[test]
    fn stricter_labels_imply_looser_ones() {
        let (one, other) = (r#"{"tier": "critical", "team": "payments"}"#, r#"{"Tier": ["Critical", "high"]}"#);
        assert!(
            required_labels(one).implies(&required_labels(other))
                && required_labels(other).implies(&required_labels("{}"))
        );
        assert!(
            !required_labels(other).implies(&required_labels(one))
                && !required_labels("{}").implies(&required_labels(other))
        );
    }

    #[test]
    fn one_value_serializes_as_a_string_and_several_as_a_list() {
        for json in [r#"{"team":["data","payments"],"tier":"critical"}"#, "{}"] {
            assert_eq!(serde_json::to_string(&required_labels(json).to_input()).unwrap(), json);
        }
    }
}
