//! A copyable handle to a form's state, shared by all of its fields.

use governance::authoring::impact::Impact;
use leptos::prelude::*;

use super::FormState;

/// A `Copy` handle to a [`FormState`], which can be passed to any part of a view. Its methods forward to the state's.
#[derive(Clone, Copy, Debug)]
pub struct FormHandle(StoredValue<FormState>);

impl FormHandle {
    /// Stores the state for as long as the page is being rendered.
    pub fn new(form: FormState) -> Self {
        Self(StoredValue::new(form))
    }

    pub fn value(self, name: &str, stored: &str) -> String {
        self.0.with_value(|form| form.value(name, stored))
    }

    pub fn values(self, name: &str, stored: &[String]) -> Vec<String> {
        self.0.with_value(|form| form.values(name, stored))
    }

    pub fn is_selected(self, name: &str, value: &str, stored: bool) -> bool {
        self.0.with_value(|form| form.is_selected(name, value, stored))
    }

    pub fn error(self, name: &str) -> Option<String> {
        self.0.with_value(|form| form.error(name))
    }

    pub fn problems(self, labels: &[(&str, &str)]) -> Vec<(String, String)> {
        self.0.with_value(|form| form.problems(labels))
    }

    pub fn impact(self) -> Option<Impact> {
        self.0.with_value(FormState::impact)
    }

    pub fn is_outdated(self) -> bool {
        self.0.with_value(FormState::is_outdated)
    }

    pub fn is_refused(self) -> bool {
        self.0.with_value(|form| form.refused.is_some())
    }
}
