//! Field-level validation errors, and validators for common kinds of input.

use serde::{Deserialize, Serialize};

/// An invalid field. `field` is its JSON path (`quorum.minApprovals`), and `message` says what is allowed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct FieldError {
    pub field: String,
    pub message: String,
}

/// All invalid fields, in the order in which they were found.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct FieldErrors(pub Vec<FieldError>);

impl FieldErrors {
    pub fn one(field: impl Into<String>, message: impl Into<String>) -> Self {
        let mut errors = Self::default();
        errors.add(field, message);
        errors
    }

    pub fn add(&mut self, field: impl Into<String>, message: impl Into<String>) {
        self.0.push(FieldError { field: field.into(), message: message.into() });
    }

    /// Adds the errors of a nested value, whose own path is `path`.
    pub fn add_under(&mut self, path: &str, nested: Self) {
        nested.0.into_iter().for_each(|error| self.add(format!("{path}.{}", error.field), error.message));
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the first error message for `field`, if any.
    pub fn message_for(&self, field: &str) -> Option<&str> {
        self.0.iter().find(|error| error.field == field).map(|error| error.message.as_str())
    }

    /// Returns `Ok(value)` if there are no errors, and the errors otherwise.
    pub fn or<T>(self, value: T) -> Result<T, Self> {
        if self.is_empty() { Ok(value) } else { Err(self) }
    }
}

/// Trims and validates a required single line: at most `max` characters, and no control characters.
pub fn required_line(errors: &mut FieldErrors, field: &str, text: &str, max: usize) -> String {
    let text = text.trim();
    if text.is_empty() {
        errors.add(field, t!(fields.required));
    } else if text.chars().count() > max {
        errors.add(field, t!(fields.too_long, max));
    } else if text.chars().any(char::is_control) {
        errors.add(field, t!(fields.not_one_line));
    }
    text.to_owned()
}

/// Trims and validates optional multi-line text: at most `max` characters, and no NUL, which PostgreSQL can't store.
pub fn optional_text(errors: &mut FieldErrors, field: &str, text: &str, max: usize) -> String {
    let text = text.trim();
    if text.chars().count() > max {
        errors.add(field, t!(fields.too_long, max));
    } else if text.contains('\0') {
        errors.add(field, t!(fields.has_nul));
    }
    text.to_owned()
}

/// Trims and validates a slug, as used in URLs and pipelines. A slug has at most 63 lowercase letters, digits, `-`, `_`
/// and `.`, and starts with a letter or a digit.
pub fn slug(errors: &mut FieldErrors, field: &str, text: &str) -> String {
    let text = text.trim();
    let allowed = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || matches!(c, '-' | '_' | '.');
    let has_valid_start = text.starts_with(|c: char| c.is_ascii_lowercase() || c.is_ascii_digit());
    if text.is_empty() {
        errors.add(field, t!(fields.required));
    } else if text.len() > 63 || !has_valid_start || !text.chars().all(allowed) {
        errors.add(field, t!(fields.slug_invalid));
    }
    text.to_owned()
}

/// Validates the hours for which a rotated secret stays valid next to its replacement: 0 to 168, default 24.
pub fn check_hours(errors: &mut FieldErrors, field: &str, hours: Option<u32>) -> u32 {
    let hours = hours.unwrap_or(24);
    if hours > 168 {
        errors.add(field, t!(fields.hours_out_of_range));
    }
    hours
}
