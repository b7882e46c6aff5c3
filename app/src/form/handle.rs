//! A copyable handle to a form's state, shared by all of its fields.

use governance::impact::Impact;
use leptos::prelude::*;

use super::FormState;

/// A `Copy` handle to a [`FormState`], which can be passed to any part of a view.
#[derive(Clone, Copy, Debug)]
pub struct FormHandle(StoredValue<FormState>);

impl FormHandle {
    /// Stores the state for as long as the page is being rendered.
    pub fn new(form: FormState) -> Self {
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
    pub fn is_selected(self, name: &str, value: &str, stored: bool) -> bool {
        self.0.with_value(|form| form.is_selected(name, value, stored))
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
        self.0.with_value(FormState::impact)
    }

    pub fn is_refused(self) -> bool {
        self.0.with_value(|form| form.refused.is_some())
    }
}
