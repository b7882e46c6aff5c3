//! A copyable handle to a form's state, shared by all of its fields.

use governance::impact::Impact;
use leptos::prelude::*;

use super::Filled;

/// A `Copy` handle to a [`FormState`], which can be passed to any part of a view.
#[derive(Clone, Copy, Debug)]
pub struct Typed(StoredValue<Filled>);

impl Typed {
    /// Stores the state for as long as the page is being rendered.
    pub fn new(form: Filled) -> Self {
        Self(StoredValue::new(form))
    }

    /// See [`FormState::value`].
    pub fn value(self, name: &str, stored: &str) -> String {
        self.0.with_value(|form| form.value(name, stored))
    }

    /// See [`FormState::values`].
    pub fn values(self, name: &str, stored: &[String]) -> Vec<String> {
        self.0.with_value(|form| form.values(name, stored))
    }

    /// See [`FormState::is_selected`].
    pub fn chosen(self, name: &str, value: &str, stored: bool) -> bool {
        self.0.with_value(|form| form.chosen(name, value, stored))
    }

    /// See [`FormState::error`].
    pub fn error(self, name: &str) -> Option<String> {
        self.0.with_value(|form| form.error(name))
    }

    /// See [`FormState::problems`].
    pub fn problems(self, labels: &[(&str, &str)]) -> Vec<(String, String)> {
        self.0.with_value(|form| form.problems(labels))
    }

    /// See [`FormState::impact`].
    pub fn impact(self) -> Option<Impact> {
        self.0.with_value(Filled::impact)
    }

    pub fn is_refused(self) -> bool {
        self.0.with_value(|form| form.refused.is_some())
    }
}
