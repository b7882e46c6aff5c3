//! Shows validation errors next to the policy editor's fields while the user types.
//!
//! The fields are server-rendered and outside any island, so this module edits the DOM directly. It uses the same IDs
//! and attributes as [`crate::kit::Field`] and the choice groups.

use std::collections::BTreeSet;

use governance::FieldErrors;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::Element;

use crate::components::studio::{LABELS, in_labels};
use crate::kit::error_summary::default_title;

/// The ID, without the `-error` suffix, of the hidden element that is cloned for each new error.
pub(super) const SAMPLE: &str = "field-error-sample";

/// Tracks which fields can show a validation error.
pub(super) struct Marks {
    /// The CSS selector of the error summary above the fields. It's the only notice there with the `alert` role.
    summary: String,
    /// Fields that the server rendered with an error.
    told: BTreeSet<&'static str>,
    /// Fields for which the validation that also runs in the browser failed initially. The other server errors can't be
    /// rechecked here.
    known: BTreeSet<String>,
    /// Fields that the user has edited since the page was rendered.
    touched: BTreeSet<String>,
}

impl Marks {
    /// Reads the server-rendered errors from the page. `initial` is the validation result for the rendered values.
    pub(super) fn new(form: &str, first: &FieldErrors) -> Self {
        let told = LABELS.map(|(field, _)| field).into_iter().filter(|field| line(field).is_some()).collect();
        let known = first.0.iter().map(|error| error.field.clone()).collect();
        Self { summary: format!("form#{form} > .notice[role=alert]"), told, known, touched: BTreeSet::new() }
    }

    /// Records that the user edited a control. To avoid errors for half-typed values, a field without a server error
    /// only counts once the change is `committed`, such as by leaving the field.
    pub(super) fn touch(&mut self, control: &str, left: bool) {
        let field = control.strip_suffix("[]").or_else(|| control.strip_suffix(".more")).unwrap_or(control);
        if left || self.told.contains(field) {
            self.touched.insert(field.to_owned());
        }
    }

    /// Shows the current errors on the fields that were edited or had a server error.
    pub(super) fn show(&self, problems: &FieldErrors) {
        for (field, label) in LABELS {
            let (told, touched) = (self.told.contains(field), self.touched.contains(field));
            let wrong = problems.of(field).filter(|_| told || touched).map(in_labels);
            // An error that only the server can detect stays until the user edits the field.
            if wrong.is_none() && told && !touched && !self.known.contains(field) {
                continue;
            }
            mark(field, wrong.as_deref());
            if told {
                self.list(field, wrong.map(|wrong| format!("{label}: {wrong}")).as_deref());
            }
        }
        self.count();
    }

    /// Updates a field's entry in the error summary, or hides the entry if the field is now valid.
    fn list(&self, field: &str, wrong: Option<&str>) {
        let Some(link) = found(&format!("{} [href='#{field}']", self.summary)) else { return };
        if wrong.is_some() {
            link.set_text_content(wrong);
        }
        if let Some(item) = link.closest("li").ok().flatten() {
            attribute(&item, "hidden", wrong.is_none().then_some(""));
        }
    }

    /// Updates the error count in the summary's title, and hides the summary if it has no visible entries.
    fn count(&self) {
        let (Some(summary), Some(list)) = (found(&self.summary), found(&format!("{} ul", self.summary))) else {
            return;
        };
        let lines = list.children();
        let left =
            (0..lines.length()).filter_map(|place| lines.item(place)).filter(|line| !line.has_attribute("hidden"));
        let left: Vec<Element> = left.collect();
        let fields = left.iter().filter(|line| matches!(line.query_selector("a"), Ok(Some(_)))).count();
        let left = left.len();
        attribute(&summary, "hidden", (left == 0).then_some(""));
        let title = found(&format!("{} .notice-title", self.summary)).filter(|_| left > 0);
        if let Some(title) = title.filter(|title| title.text_content() != Some(default_title(fields))) {
            title.set_text_content(Some(&default_title(fields)));
        }
    }
}

/// Adds, updates or removes the error message next to a field.
fn mark(field: &str, wrong: Option<&str>) {
    let Some(control) = document().get_element_by_id(field) else { return };
    let around = |selector: &str| control.closest(selector).ok().flatten();
    let group = around("fieldset.choices");
    // For checkboxes and radio buttons, the error describes the group. For text inputs, it describes the control.
    let described = group.clone().filter(|group| !group.class_list().contains("picker"));
    match &described {
        Some(group) => {
            let _ = group.class_list().toggle_with_force("choices-invalid", wrong.is_some());
        }
        None => attribute(&control, "aria-invalid", wrong.map(|_| "true")),
    }
    let Some(place) = group.or_else(|| around(".field")) else { return };
    match (line(field), wrong) {
        (Some(line), Some(wrong)) => write(&line, wrong),
        (Some(line), None) => line.remove(),
        (None, Some(wrong)) => {
            let Some(line) = copy() else { return };
            line.set_id(&format!("{field}-error"));
            write(&line, wrong);
            let _ = place.append_child(&line);
        }
        (None, None) => {}
    }
    let ids = [format!("{field}-hint"), format!("{field}-error")];
    let ids: Vec<String> = ids.into_iter().filter(|id| document().get_element_by_id(id).is_some()).collect();
    attribute(
        &described.unwrap_or(control),
        "aria-describedby",
        Some(ids.join(" ").as_str()).filter(|ids| !ids.is_empty()),
    );
}

fn line(field: &str) -> Option<Element> {
    document().get_element_by_id(&format!("{field}-error"))
}

fn copy() -> Option<Element> {
    line(SAMPLE)?.clone_node_with_deep(true).ok()?.dyn_into().ok()
}

fn write(line: &Element, wrong: &str) {
    if let Ok(Some(text)) = line.query_selector("span") {
        text.set_text_content(Some(wrong));
    }
}

fn found(selector: &str) -> Option<Element> {
    document().query_selector(selector).ok().flatten()
}

fn attribute(of: &Element, name: &str, value: Option<&str>) {
    // These calls only fail for invalid attribute names, and all names here are constants.
    let _ = match value {
        Some(value) => of.set_attribute(name, value),
        None => of.remove_attribute(name),
    };
}
