//! The error for an invalid value in a YAML document, with a readable message and a location.

use super::path::{Path, Spot};
use serde::de::{Error, Expected, Unexpected};
use std::fmt;

/// A deserialization error for one value of a document.
#[derive(Debug)]
pub(super) struct Wrong {
    pub message: String,
    /// `None` until the error reaches the node that it belongs to.
    pub place: Option<Place>,
}

/// The location of a value: its effective path, and its path in the source. Merge keys make the two differ.
#[derive(Clone, Debug)]
pub(super) struct Place {
    pub field: Path,
    pub written: Path,
    pub spot: Spot,
}

impl Wrong {
    pub(super) fn new(message: impl Into<String>) -> Self {
        Self { message: message.into(), place: None }
    }

    /// Sets the location, unless a more specific one is already set.
    pub(super) fn at(mut self, place: impl FnOnce() -> Place) -> Self {
        self.place.get_or_insert_with(place);
        self
    }
}

impl fmt::Display for Wrong {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for Wrong {}

/// Pairs of serde's name for an expected type and the name to show to users.
const KINDS: [(&str, &str); 4] = [
    ("a string", t!(yaml.kind_text)),
    ("a sequence", t!(yaml.kind_list)),
    ("a boolean", t!(yaml.kind_boolean)),
    ("a map", t!(yaml.kind_mapping)),
];

impl Error for Wrong {
    fn custom<T: fmt::Display>(message: T) -> Self {
        Self::new(message.to_string())
    }

    fn invalid_type(found: Unexpected, expected: &dyn Expected) -> Self {
        let expected = expected.to_string();
        let wanted = KINDS.iter().find(|(theirs, _)| *theirs == expected).map_or(expected.as_str(), |(_, ours)| ours);
        let wanted = if wanted.starts_with("struct ") { t!(yaml.kind_mapping) } else { wanted };
        let found = match found {
            Unexpected::Str(text) if !text.is_empty() => t!(yaml.found_text, text),
            Unexpected::Seq => t!(yaml.found_list).to_owned(),
            Unexpected::Map => t!(yaml.found_mapping).to_owned(),
            _ => String::new(),
        };
        Self::new(t!(yaml.must_be, expected = wanted, found))
    }

    fn invalid_value(found: Unexpected, expected: &dyn Expected) -> Self {
        Self::invalid_type(found, expected)
    }

    fn unknown_variant(text: &str, known: &'static [&'static str]) -> Self {
        let known: Vec<String> = known.iter().map(|word| format!("`{word}`")).collect();
        Self::new(t!(yaml.must_be_one_of, choices = known.join(" or "), text))
    }
}
