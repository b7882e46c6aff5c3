//! Shows validation errors next to the policy editor's fields while the user types.
//!
//! The fields are server-rendered and outside any island, so this module edits the DOM directly. It uses the same IDs
//! and attributes as [`crate::kit::Field`] and the choice groups.

use std::collections::BTreeSet;

use governance::FieldErrors;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::Element;

use super::dom::find;
use crate::components::editor::{EDITOR_FIELD_LABELS, message_with_labels};
use crate::form::form_state::{field_message, summary_message};
use crate::kit::error_summary::default_title;

/// The ID, without the `-error` suffix, of the hidden element that is cloned for each new error.
pub(super) const ERROR_TEMPLATE_ID: &str = "field-error-sample";

/// Tracks which fields can show a validation error.
pub(super) struct InlineErrors {
    /// The CSS selector of the error summary above the fields. It's the only notice there with the `alert` role.
    summary_selector: String,
    /// Fields that the server rendered with an error.
    server_errors: BTreeSet<&'static str>,
    /// Fields whose rendered values also fail validation in the browser. The browser can't recheck a server error on
    /// any other field.
    initial_errors: BTreeSet<String>,
    /// Fields that the user has edited since the page was rendered.
    touched: BTreeSet<String>,
}

impl InlineErrors {
    /// Reads the server-rendered errors from the page. `initial` is the validation result for the rendered values.
    pub(super) fn new(form: &str, initial: &FieldErrors) -> Self {
        let told = EDITOR_FIELD_LABELS
            .map(|(field, _)| field)
            .into_iter()
            .filter(|field| error_element(field).is_some())
            .collect();
        let known = initial.0.iter().map(|error| error.field.clone()).collect();
        Self {
            summary_selector: format!("form#{form} > .notice[role=alert]"),
            server_errors: told,
            initial_errors: known,
            touched: BTreeSet::new(),
        }
    }

    /// Records that the user edited a control. To avoid errors for half-typed values, a field without a server error
    /// only counts once the change is `committed`, such as by leaving the field.
    pub(super) fn touch(&mut self, control: &str, committed: bool) {
        let field = control.strip_suffix("[]").or_else(|| control.strip_suffix(".more")).unwrap_or(control);
        if committed || self.server_errors.contains(field) {
            self.touched.insert(field.to_owned());
        }
    }

    /// Shows the current errors on the fields that were edited or had a server error.
    pub(super) fn show(&self, problems: &FieldErrors) {
        for (field, label) in EDITOR_FIELD_LABELS {
            let (has_server_error, touched) = (self.server_errors.contains(field), self.touched.contains(field));
            let error = problems.message_for(field).filter(|_| has_server_error || touched).map(message_with_labels);
            // An error that only the server can detect stays until the user edits the field.
            if error.is_none() && has_server_error && !touched && !self.initial_errors.contains(field) {
                continue;
            }
            set_field_error(field, error.as_deref().map(|error| field_message(field, error)).as_deref());
            if has_server_error {
                self.update_summary_entry(field, error.map(|error| summary_message(field, label, &error)).as_deref());
            }
        }
        self.update_summary_count();
    }

    /// Updates a field's entry in the error summary, or hides the entry if the field is now valid.
    fn update_summary_entry(&self, field: &str, error: Option<&str>) {
        let Some(link) = find::<Element>(&format!("{} [href='#{field}']", self.summary_selector)) else { return };
        if error.is_some() {
            link.set_text_content(error);
        }
        if let Some(item) = link.closest("li").ok().flatten() {
            set_or_remove_attribute(&item, "hidden", error.is_none().then_some(""));
        }
    }

    /// Updates the error count in the summary's title, and hides the summary if it has no visible entries.
    fn update_summary_count(&self) {
        let (Some(summary), Some(list)) =
            (find::<Element>(&self.summary_selector), find::<Element>(&format!("{} ul", self.summary_selector)))
        else {
            return;
        };
        let lines = list.children();
        let visible =
            (0..lines.length()).filter_map(|index| lines.item(index)).filter(|line| !line.has_attribute("hidden"));
        let visible: Vec<Element> = visible.collect();
        let fields = visible.iter().filter(|line| matches!(line.query_selector("a"), Ok(Some(_)))).count();
        let visible = visible.len();
        set_or_remove_attribute(&summary, "hidden", (visible == 0).then_some(""));
        let title = find::<Element>(&format!("{} .notice-title", self.summary_selector)).filter(|_| visible > 0);
        if let Some(title) = title.filter(|title| title.text_content() != Some(default_title(fields))) {
            title.set_text_content(Some(&default_title(fields)));
        }
    }
}

/// Adds, updates or removes the error message next to a field.
fn set_field_error(field: &str, error: Option<&str>) {
    let Some(control) = document().get_element_by_id(field) else { return };
    let ancestor = |selector: &str| control.closest(selector).ok().flatten();
    let group = ancestor("fieldset.choices");
    // For checkboxes and radio buttons, the error describes the group. For text inputs, it describes the control.
    let described = group.clone().filter(|group| !group.class_list().contains("picker"));
    match &described {
        Some(group) => {
            let _ = group.class_list().toggle_with_force("choices-invalid", error.is_some());
        }
        None => set_or_remove_attribute(&control, "aria-invalid", error.map(|_| "true")),
    }
    let Some(container) = group.or_else(|| ancestor(".field")) else { return };
    match (error_element(field), error) {
        (Some(line), Some(error)) => set_error_text(&line, error),
        (Some(line), None) => line.remove(),
        (None, Some(error)) => {
            let Some(line) = clone_error_template() else { return };
            line.set_id(&format!("{field}-error"));
            set_error_text(&line, error);
            let _ = container.append_child(&line);
        }
        (None, None) => {}
    }
    let ids = [format!("{field}-hint"), format!("{field}-error")];
    let ids: Vec<String> = ids.into_iter().filter(|id| document().get_element_by_id(id).is_some()).collect();
    set_or_remove_attribute(
        &described.unwrap_or(control),
        "aria-describedby",
        Some(ids.join(" ").as_str()).filter(|ids| !ids.is_empty()),
    );
}

fn error_element(field: &str) -> Option<Element> {
    document().get_element_by_id(&format!("{field}-error"))
}

fn clone_error_template() -> Option<Element> {
    error_element(ERROR_TEMPLATE_ID)?.clone_node_with_deep(true).ok()?.dyn_into().ok()
}

fn set_error_text(element: &Element, message: &str) {
    if let Ok(Some(text)) = element.query_selector("span") {
        text.set_text_content(Some(message));
    }
}

fn set_or_remove_attribute(element: &Element, name: &str, value: Option<&str>) {
    // These calls only fail for invalid attribute names, and all names here are constants.
    let _ = match value {
        Some(value) => element.set_attribute(name, value),
        None => element.remove_attribute(name),
    };
}
