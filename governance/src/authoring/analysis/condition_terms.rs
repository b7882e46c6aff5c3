//! The environment names and labels that policy conditions mention. Apart from their bindings, policies can only
//! distinguish targets by these terms.

use crate::organization::labels::{EffectiveLabels, Labels};
use crate::policy::Conditions;
use crate::support::names::key;
use std::collections::{BTreeMap, BTreeSet};

/// The normalized environment names and labels that a set of conditions mentions.
#[derive(Clone, Debug, Default)]
pub(super) struct ConditionTerms {
    /// The mentioned environment names.
    pub(super) names: BTreeSet<String>,
    /// The mentioned values of each label.
    labels: BTreeMap<String, BTreeSet<String>>,
}

/// An environment's name and labels. `None` stands for any name that isn't mentioned.
pub(super) type EnvironmentClass = (Option<String>, Labels);

impl ConditionTerms {
    pub(super) fn from_conditions<'t>(all: impl IntoIterator<Item = &'t Conditions>) -> Self {
        let mut mentioned = Self::default();
        for conditions in all {
            let Conditions {
                environments: _,
                labels,
                weekdays: _,
                hours: _,
                timezone: _,
                time_match: _,
                changes: _,
                require_reason: _,
                unknown_trigger: _,
                during: _,
                require_ticket: _,
            } = conditions;
            mentioned.names.extend(conditions.environment_keys());
            for (label, values) in labels.iter() {
                mentioned.labels.entry(key(label)).or_default().extend(values.iter().map(|value| key(value)));
            }
        }
        mentioned
    }

    /// Returns the normalized name if the conditions mention it.
    pub(super) fn mentioned_name(&self, name: Option<&str>) -> Option<String> {
        name.map(key).filter(|name| self.names.contains(name))
    }

    /// Returns the target's value for each mentioned label: `None` if the target lacks the label, and an empty string
    /// if the value isn't mentioned.
    pub(super) fn label_values(&self, labels: &EffectiveLabels<'_>) -> Vec<Option<String>> {
        let value_of = |(label, values): (&String, &BTreeSet<String>)| {
            let value = key(labels.value(label)?);
            Some(if values.contains(&value) { value } else { String::new() })
        };
        self.labels.iter().map(value_of).collect()
    }

    /// Returns enough environment classes to show every way in which two conditions can agree or differ. The result is
    /// empty if neither mentions labels.
    ///
    /// Conditions are joined with AND. So it's enough to start from a class that meets one or both of them, and to vary
    /// one name or label at a time.
    pub(super) fn distinguishing_classes(conditions: &Conditions, other: &Conditions) -> BTreeSet<EnvironmentClass> {
        let all = Self::from_conditions([conditions, other]);
        let mut classes = BTreeSet::new();
        if all.labels.is_empty() {
            return classes;
        }
        let (conditions, other) = (Self::from_conditions([conditions]), Self::from_conditions([other]));
        for (name, labels) in
            [conditions.first_class(), other.first_class(), conditions.intersection(&other).first_class()]
        {
            let names = all.names.iter().cloned().map(Some).chain([None]);
            classes.extend(names.map(|name| (name, labels.clone())));
            for (label, values) in &all.labels {
                let mut changed = labels.clone();
                changed.remove(label);
                classes.insert((name.clone(), changed.clone()));
                for value in values {
                    changed.insert(label.clone(), value.clone());
                    classes.insert((name.clone(), changed.clone()));
                }
            }
        }
        classes
    }

    /// Returns the class with the first mentioned name and the first mentioned value of each label.
    fn first_class(&self) -> EnvironmentClass {
        let first = |(label, values): (&String, &BTreeSet<String>)| Some((label.clone(), values.first()?.clone()));
        (self.names.first().cloned(), self.labels.iter().filter_map(first).collect())
    }

    /// Returns the terms that meet both sides. A name or label that only one side constrains keeps that side's values.
    fn intersection(&self, other: &Self) -> Self {
        let both = |one: &BTreeSet<String>, other: &BTreeSet<String>| match (one.is_empty(), other.is_empty()) {
            (true, _) => other.clone(),
            (_, true) => one.clone(),
            _ => one & other,
        };
        let mut labels = other.labels.clone();
        for (label, values) in &self.labels {
            let others = labels.entry(label.clone()).or_default();
            *others = both(values, others);
        }
        Self { names: both(&self.names, &other.names), labels }
    }
}
