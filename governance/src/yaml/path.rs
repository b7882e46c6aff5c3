//! Paths to values in a YAML document, and their line and column.
//!
//! The YAML parser reports positions only in errors. So a path is located by parsing the document again and failing on
//! purpose at the path's end.

use super::read::{documents_of, unmarked};
use super::tree::{Tree, entries};
use serde::Deserialize;
use serde::de::{DeserializeSeed, Deserializer, Error, IgnoredAny, MapAccess, SeqAccess, Visitor};
use std::fmt;

#[derive(Clone, Debug, PartialEq, Eq)]
enum Step {
    Key(String),
    Index(usize),
}

/// The path from a document's root to a value.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Path(Vec<Step>);

impl Path {
    /// Returns the path of a top-level key.
    pub(crate) fn of(key: &str) -> Self {
        Self::default().key(key)
    }

    /// Appends a mapping key.
    pub(crate) fn key(&self, key: &str) -> Self {
        self.step(Step::Key(key.to_owned()))
    }

    /// Appends a list index.
    pub(crate) fn index(&self, index: usize) -> Self {
        self.step(Step::Index(index))
    }

    /// Appends a dotted field name, in the format of [`crate::FieldError`].
    pub(crate) fn field(&self, dotted: &str) -> Self {
        Self::parse(dotted).0.into_iter().fold(self.clone(), |path, step| path.step(step))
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

    /// Returns the last segment if it's a key.
    pub(super) fn last_key(&self) -> Option<&str> {
        match self.0.last() {
            Some(Step::Key(key)) => Some(key),
            _ => None,
        }
    }

    /// Returns the path at which the value is written in the source, and the value if it exists. The source path
    /// differs if a merge key brings the value in from another mapping.
    fn written<'t>(&self, tree: &'t Tree) -> (Self, Option<&'t Tree>) {
        let (mut here, mut at) = (Some(tree), Self::default());
        for step in &self.0 {
            (here, at) = match (here, step) {
                (Some(Tree::Map(own)), Step::Key(key)) => {
                    let entry = entries(own, &at).into_iter().find(|entry| entry.key == key);
                    entry.map_or_else(|| (None, at.key(key)), |entry| (Some(entry.value), entry.written))
                }
                (Some(Tree::List(items)), Step::Index(index)) => (items.get(*index), at.index(*index)),
                (_, step) => (None, at.step(step.clone())),
            };
        }
        (at, here)
    }

    fn step(&self, step: Step) -> Self {
        let mut steps = self.0.clone();
        steps.push(step);
        Self(steps)
    }
}

impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (number, step) in self.0.iter().enumerate() {
            match step {
                Step::Key(key) if number == 0 => f.write_str(key)?,
                Step::Key(key) => write!(f, ".{key}")?,
                Step::Index(index) => write!(f, "[{index}]")?,
            }
        }
        Ok(())
    }
}

/// The part of a mapping entry to locate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Spot {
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
    let text = unmarked(text);
    // Without an item or merge keys, the path is already the source path, so the tree isn't needed.
    let winding = item.is_some() || text.contains("<<");
    let tree = winding.then(|| documents_of(text).nth(document.saturating_sub(1))).flatten();
    let written = tree.and_then(|document| Tree::deserialize(document).ok()).map(|tree| {
        let (written, value) = path.written(&tree);
        match value.zip(item).and_then(|(value, item)| value.position(item)) {
            Some(index) => written.index(index),
            None => written,
        }
    });
    find(text, document, written.as_ref().unwrap_or(path), Spot::Value)
}

/// Like [`locate`], for a source path in a text without a byte order mark.
pub(super) fn find(text: &str, document: usize, written: &Path, spot: Spot) -> (usize, usize) {
    documents_of(text)
        .nth(document.saturating_sub(1))
        .and_then(|document| Seek { steps: &written.0, spot }.deserialize(document).err())
        .and_then(|error| error.location())
        .map_or((1, 1), |location| (location.line(), location.column()))
}

/// A deserializer seed that follows a path and always fails, either at the path's end or at a missing segment.
struct Seek<'a> {
    steps: &'a [Step],
    spot: Spot,
}

impl<'de> DeserializeSeed<'de> for Seek<'_> {
    type Value = ();
    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        match self.steps.first() {
            Some(Step::Key(_)) => deserializer.deserialize_map(self),
            Some(Step::Index(_)) => deserializer.deserialize_seq(self),
            // Fails for every value, because the visitor accepts none.
            None => deserializer.deserialize_any(Here),
        }
    }
}

impl<'de> Visitor<'de> for Seek<'_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the next step")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<(), A::Error> {
        if let Some((Step::Key(wanted), steps)) = self.steps.split_first() {
            let mut before = match self.spot {
                Spot::Key(before) if steps.is_empty() => Some(before),
                Spot::Key(_) | Spot::Value => None,
            };
            while let Some(found) = map.next_key_seed(Named { wanted, before: &mut before })? {
                if found && before.is_none() {
                    return map.next_value_seed(Seek { steps, spot: self.spot });
                }
                map.next_value::<IgnoredAny>()?;
            }
        }
        Err(A::Error::custom("absent"))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<(), A::Error> {
        if let Some((Step::Index(wanted), steps)) = self.steps.split_first() {
            for _ in 0..*wanted {
                list.next_element::<IgnoredAny>()?;
            }
            if list.next_element_seed(Seek { steps, spot: self.spot })?.is_some() {
                return Ok(());
            }
        }
        Err(A::Error::custom("absent"))
    }
}

/// Reads a key and returns whether it matches. If the key itself is being located, fails at that key.
struct Named<'a> {
    wanted: &'a str,
    /// The number of keys of the same name to skip before failing. `None` when locating a value.
    before: &'a mut Option<usize>,
}

impl<'de> DeserializeSeed<'de> for Named<'_> {
    type Value = bool;
    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<bool, D::Error> {
        deserializer.deserialize_str(self)
    }
}

impl Visitor<'_> for Named<'_> {
    type Value = bool;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a key")
    }

    fn visit_str<E: Error>(self, key: &str) -> Result<bool, E> {
        if key != self.wanted {
            return Ok(false);
        }
        match self.before {
            Some(0) => return Err(E::custom("here")),
            Some(before) => *before -= 1,
            None => {}
        }
        Ok(true)
    }
}

/// A visitor that rejects every value, so that the parser reports the value's position.
struct Here;

impl<'de> Visitor<'de> for Here {
    type Value = ();
    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("nothing")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_written_path_reads_back() {
        for text in ["", "policies", "policies[2].quorum.requiredTeamIds", "a[0][1].b"] {
            assert_eq!(Path::parse(text).to_string(), text);
        }
        assert_eq!(Path::parse("policies[x].name").to_string(), "policies");
    }
}
