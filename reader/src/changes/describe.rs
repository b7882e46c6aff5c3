//! Describes one changed field: "replicas 2 → 3". Values are named only if they're harmless, or if the summary is for
//! the request's page.

use super::harmless::{is_always_safe, is_image_key};
use super::model::{FieldChange, FieldRank, FieldValue, PrivateValues};
use governance::support::visible::one_line;

const MAX_VALUE_CHARS: usize = 60;
/// The number of characters shown before the first difference between two long values.
const CONTEXT_CHARS: usize = 8;

impl FieldChange {
    /// Returns the text of one of the field's values, if a summary can name it.
    pub(super) fn shown<'v>(&self, value: &'v FieldValue) -> Option<&'v str> {
        match value {
            FieldValue::Harmless(text) => Some(text),
            FieldValue::Private(text) if self.private_values == PrivateValues::Shown => Some(text),
            _ => None,
        }
    }

    /// Whether the description has the field's values, uncut.
    pub(super) fn is_shown_in_full(&self) -> bool {
        let is_shown = |value: &FieldValue| self.shown(value).is_some_and(|text| text.len() <= MAX_VALUE_CHARS);
        self.name.is_some() && self.old.iter().chain(&self.new).all(is_shown)
    }

    /// Returns `None` if the field can't be named. `is_new` says whether its whole object is new.
    pub(super) fn describe(&self, is_new: bool) -> Option<String> {
        if self.rank == FieldRank::Computed {
            return None;
        }
        let name = self.name.as_deref()?;
        let is_image = self.key.as_deref().is_some_and(is_image_key);
        Some(match (&self.old, &self.new) {
            _ if self.rank == FieldRank::Reordered => t!(fields.reordered, name),
            (Some(old), Some(new)) => match (self.shown(old), self.shown(new)) {
                (Some(from), Some(to)) if is_image => format!("{name} {}", format_image_change(from, to)),
                (Some(from), Some(to)) => format!("{name} {}", format_value_change((from, to))),
                (_, Some(value)) if is_always_safe(value) || !self.dangers.is_empty() => {
                    t!(fields.changed_to, name, value = format_value(value))
                }
                _ => t!(fields.changed, name),
            },
            (old, new) => {
                let value = self.shown(old.as_ref().or(new.as_ref())?).map(format_value);
                let item = || value.clone().unwrap_or_else(|| t!(fields.an_item).to_owned());
                let setting = value.as_ref().map_or_else(|| name.to_owned(), |value| format!("{name}: {value}"));
                match (self.is_item, new.is_some()) {
                    _ if is_new => setting,
                    (true, true) => t!(fields.added_to, item = item(), name),
                    (true, false) => t!(fields.removed_from, item = item(), name),
                    (false, true) => t!(fields.added, setting),
                    (false, false) => t!(fields.removed, setting),
                }
            }
        })
    }
}

/// Names a new registry or path on its own if the references are too long, because cutting them would lose the tags.
fn format_image_change(from: &str, to: &str) -> String {
    let (from, to) = shorten_to_tags(from, to);
    match (from.rsplit_once('/'), to.rsplit_once('/')) {
        (Some((old_path, old)), Some((new_path, new)))
            if old_path != new_path && from.len().max(to.len()) > MAX_VALUE_CHARS =>
        {
            let tags = format_value_change(shorten_to_tags(old, new));
            t!(fields.image_moved, tags, paths = format_value_change((old_path, new_path)))
        }
        _ => format_value_change((from, to)),
    }
}

/// Returns only the tags if both images have the same name. Otherwise returns the full references.
pub(super) fn shorten_to_tags<'a>(from: &'a str, to: &'a str) -> (&'a str, &'a str) {
    let parts = |image: &'a str| image.rsplit_once(':').filter(|(_, tag)| !tag.contains('/'));
    match (parts(from), parts(to)) {
        (Some((name, from)), Some((same, to))) if name == same => (from, to),
        _ => (from, to),
    }
}

/// Formats "1.5.0 → 1.5.1". Truncates long values but keeps their first difference visible. Slicing by bytes is safe
/// because the values that are shown are ASCII.
fn format_value_change((from, to): (&str, &str)) -> String {
    let common = from.bytes().zip(to.bytes()).take_while(|(from, to)| from == to).count();
    let is_long = from.len().max(to.len()) > MAX_VALUE_CHARS;
    let cut = |value: &str| match common.saturating_sub(CONTEXT_CHARS) {
        skipped @ 1.. if is_long => format_value(&format!("…{}", &value[skipped..])),
        _ => format_value(value),
    };
    format!("{} → {}", cut(from), cut(to))
}

fn format_value(value: &str) -> String {
    if value.is_empty() { t!(fields.empty_value).to_owned() } else { one_line(value, MAX_VALUE_CHARS) }
}
