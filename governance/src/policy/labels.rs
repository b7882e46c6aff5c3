//! The labels that a target must have for a policy to apply (docs/rules.md, section 4).

use crate::fields::FieldErrors;
use crate::finding::{Finding, Rule};
use crate::labels::{self, LabelsAt};
use crate::names;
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
    pub fn hold(&self, labels: &LabelsAt<'_>) -> bool {
        self.0.iter().all(|(key, values)| has(labels, key, values))
    }

    /// Whether every target that meets this condition also meets `others`.
    pub fn include(&self, others: &Self) -> bool {
        others.0.iter().all(|(key, accepted)| {
            let own = self.0.iter().find(|(own, _)| names::same(own, key));
            own.is_some_and(|(_, values)| values.iter().all(|value| accepts(accepted, value)))
        })
    }

    /// Returns a finding for each required label. `target_name` describes the target: "this environment".
    pub fn check(&self, labels: &LabelsAt<'_>, whose: &str) -> Vec<Finding> {
        let finding = |(key, values): (&String, &BTreeSet<String>)| {
            let required = one_of(key, values);
            let holds = has(labels, key, values);
            let says = match labels.value(key) {
                Some(value) if holds => t!(evaluation.label_matches, key, value),
                Some(value) => t!(evaluation.label_differs, required, target = whose, key, value),
                None => t!(evaluation.label_missing, required, target = whose, key),
            };
            Finding::new(Rule::Labels, holds, says)
        };
        self.0.iter().map(finding).collect()
    }

    /// Formats each required label as "tier: critical or high".
    pub fn texts(&self) -> Vec<String> {
        self.0.iter().map(|(key, values)| one_of(key, values)).collect()
    }

    /// Returns the condition as a clause: "where tier is critical and team is payments". `None` if it's empty.
    pub fn sentence(&self) -> Option<String> {
        let each: Vec<String> =
            self.0.iter().map(|(key, values)| t!(policy.label_is, key, values = any_of(values))).collect();
        (!each.is_empty()).then(|| t!(policy.where_labels, labels = each.join(t!(policy.spaced_and))))
    }

    /// Validates user input, and adds an error for each invalid label.
    pub(super) fn read(errors: &mut FieldErrors, field: &str, written: &BTreeMap<String, LabelValues>) -> Self {
        let mut required = Self::default();
        if written.len() > labels::MOST {
            errors.add(field, t!(policy_errors.too_many_labels, most = labels::MOST));
            return required;
        }
        for (text, LabelValues(values)) in written {
            match read_one(text, values) {
                Ok((key, _)) if required.0.keys().any(|other| names::same(other, &key)) => {
                    errors.add(field, t!(policy_errors.label_twice, key));
                }
                Ok((key, values)) => {
                    required.0.insert(key, values);
                }
                Err(says) => errors.add(field, says),
            }
        }
        required
    }

    /// Converts the condition to the input format.
    pub(super) fn written(&self) -> BTreeMap<String, LabelValues> {
        let written = |values: &BTreeSet<String>| LabelValues(values.iter().cloned().collect());
        self.0.iter().map(|(key, values)| (key.clone(), written(values))).collect()
    }
}

fn read_one(key: &str, values: &[String]) -> Result<(String, BTreeSet<String>), String> {
    let key = labels::key(key)?;
    if values.is_empty() {
        // Report the same error as for an empty value.
        labels::value(&key, "")?;
    }
    if values.len() > labels::MOST {
        return Err(t!(policy_errors.too_many_values, key, most = labels::MOST));
    }
    let values = values.iter().map(|value| labels::value(&key, value)).collect::<Result<_, _>>()?;
    Ok((key, values))
}

fn has(labels: &LabelsAt<'_>, key: &str, values: &BTreeSet<String>) -> bool {
    labels.value(key).is_some_and(|value| accepts(values, value))
}

fn accepts(values: &BTreeSet<String>, value: &str) -> bool {
    values.iter().any(|accepted| names::same(accepted, value))
}

/// Formats a required label: "tier: critical or high".
fn one_of(key: &str, values: &BTreeSet<String>) -> String {
    format!("{key}: {}", any_of(values))
}

fn any_of(values: &BTreeSet<String>) -> String {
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

    fn required(json: &str) -> RequiredLabels {
        let mut errors = FieldErrors::default();
        let read = RequiredLabels::read(&mut errors, "labels", &serde_json::from_str(json).unwrap());
        assert!(errors.is_empty(), "{errors:?}");
        read
    }

    fn at(labels: &[(&str, &str)]) -> labels::Labels {
        labels.iter().map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect()
    }

    #[test]
    fn every_label_must_have_one_of_its_values() {
        let both = required(r#"{"tier": ["critical", "high"], "team": "payments"}"#);
        for (labels, holds) in [
            (at(&[("tier", "critical"), ("team", "payments")]), true),
            (at(&[("Tier", "HIGH"), ("TEAM", "Payments"), ("region", "eu")]), true),
            (at(&[("tier", "standard"), ("team", "payments")]), false),
            (at(&[("tier", "critical")]), false),
            (at(&[]), false),
        ] {
            let seen = LabelsAt::of([&labels]);
            assert_eq!(both.hold(&seen), holds, "{labels:?}");
            assert_eq!(both.check(&seen, "it").iter().all(|finding| finding.holds), holds, "{labels:?}");
        }
        assert!(RequiredLabels::default().hold(&LabelsAt::default()));
    }

    #[test]
    fn a_finding_says_what_is_needed_and_what_is_there() {
        let critical = required(r#"{"tier": "critical"}"#);
        let says = |labels: &[(&str, &str)]| {
            let labels = at(labels);
            critical.check(&LabelsAt::of([&labels]), "this environment")[0].says.clone()
        };
        assert_eq!(says(&[("tier", "critical")]), "has the label tier: critical");
        assert_eq!(says(&[("tier", "standard")]), "needs label tier: critical; this environment has tier: standard");
        assert_eq!(says(&[]), "needs label tier: critical; this environment has no label tier");
    }

    #[test]
    fn stricter_labels_include_the_looser_ones() {
        let (one, other) = (r#"{"tier": "critical", "team": "payments"}"#, r#"{"Tier": ["Critical", "high"]}"#);
        assert!(required(one).include(&required(other)) && required(other).include(&required("{}")));
        assert!(!required(other).include(&required(one)) && !required("{}").include(&required(other)));
    }

    #[test]
    fn one_value_is_written_as_a_text_and_several_as_a_list() {
        for json in [r#"{"team":["data","payments"],"tier":"critical"}"#, "{}"] {
            assert_eq!(serde_json::to_string(&required(json).written()).unwrap(), json);
        }
    }
}
