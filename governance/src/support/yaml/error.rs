//! The error for an invalid value in a YAML document, with a readable message and a location.

use super::path::Path;
use super::positions::EntryPart;
use serde::de::{Error, Expected, Unexpected};
use std::fmt;

/// A deserialization error for one value of a document.
#[derive(Debug)]
pub(super) struct YamlValueError {
    pub message: String,
    /// `None` until the deserializer of the invalid value attaches its location.
    pub location: Option<YamlLocation>,
}

/// The location of an invalid value. The two paths differ only if a merge key (`<<`) copied the value.
#[derive(Clone, Debug)]
pub(super) struct YamlLocation {
    /// The path that the error message names, with merge keys resolved.
    pub field: Path,
    /// The path at which the value is written in the file, which gives the line and column.
    pub source_path: Path,
    pub part: EntryPart,
}

impl YamlValueError {
    pub(super) fn new(message: impl Into<String>) -> Self {
        Self { message: message.into(), location: None }
    }

    /// Sets the location, unless a more specific one is already set.
    pub(super) fn at(mut self, place: impl FnOnce() -> YamlLocation) -> Self {
        self.location.get_or_insert_with(place);
        self
    }
}

impl fmt::Display for YamlValueError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for YamlValueError {}

/// Pairs of serde's name for an expected type and the name to show to users.
const TYPE_NAMES: [(&str, &str); 4] = [
    ("a string", t!(yaml.kind_text)),
    ("a sequence", t!(yaml.kind_list)),
    ("a boolean", t!(yaml.kind_boolean)),
    ("a map", t!(yaml.kind_mapping)),
];

impl Error for YamlValueError {
    fn custom<T: fmt::Display>(message: T) -> Self {
        Self::new(message.to_string())
    }

    fn invalid_type(found: Unexpected, expected: &dyn Expected) -> Self {
        let expected = expected.to_string();
        let type_name = TYPE_NAMES
            .iter()
            .find(|(serde_name, _)| *serde_name == expected)
            .map_or(expected.as_str(), |(_, display_name)| display_name);
        let type_name = if type_name.starts_with("struct ") { t!(yaml.kind_mapping) } else { type_name };
        let found = match found {
            Unexpected::Str(text) if !text.is_empty() => t!(yaml.found_text, text),
            Unexpected::Seq => t!(yaml.found_list).to_owned(),
            Unexpected::Map => t!(yaml.found_mapping).to_owned(),
            _ => String::new(),
        };
        Self::new(t!(yaml.must_be, expected = type_name, found))
    }

    fn invalid_value(found: Unexpected, expected: &dyn Expected) -> Self {
        Self::invalid_type(found, expected)
    }

    fn unknown_variant(text: &str, known: &'static [&'static str]) -> Self {
        let known: Vec<String> = known.iter().map(|word| format!("`{word}`")).collect();
        Self::new(t!(yaml.must_be_one_of, choices = known.join(" or "), text))
    }
}
