//! Paths to values in a YAML document, and their line and column.
//!
//! The YAML parser reports positions only in errors. So a path is located by parsing the document again and failing on
//! purpose at the path's end.

use super::read::{raw_documents, strip_bom};
use super::tree::{Tree, resolve_entries};
use serde::Deserialize;
use serde::de::{DeserializeSeed, Deserializer, Error, IgnoredAny, MapAccess, SeqAccess, Visitor};
use std::fmt;

#[derive(Clone, Debug, PartialEq, Eq)]
enum PathSegment {
    Key(String),
    Index(usize),
}

/// The path from a document's root to a value.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Path(Vec<PathSegment>);

impl Path {
    pub(crate) fn from_key(key: &str) -> Self {
        Self::default().key(key)
    }

    /// Appends a mapping key.
    pub(crate) fn key(&self, key: &str) -> Self {
        self.with_segment(PathSegment::Key(key.to_owned()))
    }

    /// Appends a list index.
    pub(crate) fn index(&self, index: usize) -> Self {
        self.with_segment(PathSegment::Index(index))
    }

    /// Appends a dotted field name, in the format of [`crate::FieldError`].
    pub(crate) fn field(&self, dotted: &str) -> Self {
        Self::parse(dotted).0.into_iter().fold(self.clone(), |path, step| path.with_segment(step))
    }

    /// Parses a path such as `policies[2].quorum.requiredTeamIds`. Stops at the first invalid part.
    pub(crate) fn parse(text: &str) -> Self {
        let mut path = Self::default();
        for part in text.split('.').filter(|part| !part.is_empty()) {
            let (key, indexes) = part.split_once('[').unwrap_or((part, ""));
            path = path.key(key);
            for index in indexes.split('[').map_while(|index| index.strip_suffix(']')) {
                let Ok(index) = index.parse() else { return path };
                path = path.index(index);
            }
        }
        path
    }

    /// Returns `("policies", 2)` for a path that starts with `policies[2]`.
    pub(crate) fn list_entry(&self) -> Option<(&str, usize)> {
        match self.0.as_slice() {
            [PathSegment::Key(list), PathSegment::Index(index), ..] => Some((list, *index)),
            _ => None,
        }
    }

    /// Replaces the index of [`Self::list_entry`].
    pub(crate) fn with_list_index(&self, index: usize) -> Self {
        let mut path = self.clone();
        if let Some(PathSegment::Index(own)) = path.0.get_mut(1) {
            *own = index;
        }
        path
    }

    /// Returns the last segment if it's a key.
    pub(super) fn last_key(&self) -> Option<&str> {
        match self.0.last() {
            Some(PathSegment::Key(key)) => Some(key),
            _ => None,
        }
    }

    /// Returns the path at which the value is written in the source, and the value if it exists. The source path
    /// differs if a merge key brings the value in from another mapping.
    fn resolve_in<'t>(&self, tree: &'t Tree) -> (Self, Option<&'t Tree>) {
        let (mut here, mut at) = (Some(tree), Self::default());
        for step in &self.0 {
            (here, at) = match (here, step) {
                (Some(Tree::Map(own)), PathSegment::Key(key)) => {
                    let entry = resolve_entries(own, &at).into_iter().find(|entry| entry.key == key);
                    entry.map_or_else(|| (None, at.key(key)), |entry| (Some(entry.value), entry.source_path))
                }
                (Some(Tree::List(items)), PathSegment::Index(index)) => (items.get(*index), at.index(*index)),
                (_, step) => (None, at.with_segment(step.clone())),
            };
        }
        (at, here)
    }

    fn with_segment(&self, step: PathSegment) -> Self {
        let mut steps = self.0.clone();
        steps.push(step);
        Self(steps)
    }
}

impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (number, step) in self.0.iter().enumerate() {
            match step {
                PathSegment::Key(key) if number == 0 => f.write_str(key)?,
                PathSegment::Key(key) => write!(f, ".{key}")?,
                PathSegment::Index(index) => write!(f, "[{index}]")?,
            }
        }
        Ok(())
    }
}

/// The part of a mapping entry to locate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum EntryPart {
    Value,
    /// The key, after skipping this many earlier keys of the same name.
    Key(usize),
}

/// Returns the line and column at which the value at `path` begins. Lines, columns and documents count from 1. For a
/// missing value, returns the position of its container.
pub(crate) fn locate(text: &str, document: usize, path: &Path) -> (usize, usize) {
    locate_item(text, document, path, None)
}

/// Like [`locate`], but if the value is a list that contains `item`, returns the position of that item.
pub(super) fn locate_item(text: &str, document: usize, path: &Path, item: Option<&str>) -> (usize, usize) {
    let text = strip_bom(text);
    // Without an item or merge keys, the path is already the source path, so the tree isn't needed.
    let needs_tree = item.is_some() || text.contains("<<");
    let tree = needs_tree.then(|| raw_documents(text).nth(document.saturating_sub(1))).flatten();
    let written = tree.and_then(|document| Tree::deserialize(document).ok()).map(|tree| {
        let (written, value) = path.resolve_in(&tree);
        match value.zip(item).and_then(|(value, item)| value.position(item)) {
            Some(index) => written.index(index),
            None => written,
        }
    });
    locate_source_path(text, document, written.as_ref().unwrap_or(path), EntryPart::Value)
}

/// Like [`locate`], but `source_path` is where the value is written, and `text` has no byte order mark.
pub(super) fn locate_source_path(text: &str, document: usize, source_path: &Path, part: EntryPart) -> (usize, usize) {
    raw_documents(text)
        .nth(document.saturating_sub(1))
        .and_then(|document| PathSeeker { steps: &source_path.0, part }.deserialize(document).err())
        .and_then(|error| error.location())
        .map_or((1, 1), |location| (location.line(), location.column()))
}

/// A deserializer seed that follows a path and always fails, either at the path's end or at a missing segment.
struct PathSeeker<'a> {
    steps: &'a [PathSegment],
    part: EntryPart,
}

impl<'de> DeserializeSeed<'de> for PathSeeker<'_> {
    type Value = ();
    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        match self.steps.first() {
            Some(PathSegment::Key(_)) => deserializer.deserialize_map(self),
            Some(PathSegment::Index(_)) => deserializer.deserialize_seq(self),
            // Fails for every value, because the visitor accepts none.
            None => deserializer.deserialize_any(FailingVisitor),
        }
    }
}

impl<'de> Visitor<'de> for PathSeeker<'_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the next step")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<(), A::Error> {
        if let Some((PathSegment::Key(wanted), steps)) = self.steps.split_first() {
            let mut before = match self.part {
                EntryPart::Key(before) if steps.is_empty() => Some(before),
                EntryPart::Key(_) | EntryPart::Value => None,
            };
            while let Some(is_match) = map.next_key_seed(KeyMatcher { name: wanted, skip: &mut before })? {
                if is_match && before.is_none() {
                    return map.next_value_seed(PathSeeker { steps, part: self.part });
                }
                map.next_value::<IgnoredAny>()?;
            }
        }
        Err(A::Error::custom("absent"))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<(), A::Error> {
        if let Some((PathSegment::Index(wanted), steps)) = self.steps.split_first() {
            for _ in 0..*wanted {
                list.next_element::<IgnoredAny>()?;
            }
            if list.next_element_seed(PathSeeker { steps, part: self.part })?.is_some() {
                return Ok(());
            }
        }
        Err(A::Error::custom("absent"))
    }
}

/// Reads a key and returns whether it matches. If the key itself is being located, fails at that key.
struct KeyMatcher<'a> {
    name: &'a str,
    /// The number of keys of the same name to skip before failing. `None` when locating a value.
    skip: &'a mut Option<usize>,
}

impl<'de> DeserializeSeed<'de> for KeyMatcher<'_> {
    type Value = bool;
    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<bool, D::Error> {
        deserializer.deserialize_str(self)
    }
}

impl Visitor<'_> for KeyMatcher<'_> {
    type Value = bool;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a key")
    }

    fn visit_str<E: Error>(self, key: &str) -> Result<bool, E> {
        if key != self.name {
            return Ok(false);
        }
        match self.skip {
            Some(0) => return Err(E::custom("here")),
            Some(before) => *before -= 1,
            None => {}
        }
        Ok(true)
    }
}

/// A visitor that rejects every value, so that the parser reports the value's position.
struct FailingVisitor;

impl<'de> Visitor<'de> for FailingVisitor {
    type Value = ();
    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("nothing")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn path_round_trips_through_parse_and_display() {
        for text in ["", "policies", "policies[2].quorum.requiredTeamIds", "a[0][1].b"] {
            assert_eq!(Path::parse(text).to_string(), text);
        }
        assert_eq!(Path::parse("policies[x].name").to_string(), "policies");
    }
}
