//! A map from names to entries that preserves the order in the file.

use serde::de::{Deserialize, DeserializeSeed, Deserializer, Error, MapAccess, Visitor};
use std::fmt;
use std::marker::PhantomData;

#[derive(Debug)]
pub(super) struct OrderedEntries<T>(Vec<(String, T)>);

impl<T> OrderedEntries<T> {
    pub(super) fn iter(&self) -> impl Iterator<Item = (&str, &T)> {
        self.0.iter().map(|(name, entry)| (name.as_str(), entry))
    }
}

impl<T: Default> OrderedEntries<T> {
    /// Returns the entry with this name, and adds an empty one if there is none.
    pub(super) fn declare(&mut self, name: &str) -> &mut T {
        let name = name.trim();
        let found = self.0.iter().position(|(known, _)| crate::support::names::same(known, name));
        let position = found.unwrap_or(self.0.len());
        if found.is_none() {
            self.0.push((name.to_owned(), T::default()));
        }
        &mut self.0[position].1
    }
}

impl<T> Default for OrderedEntries<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for OrderedEntries<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(EntriesVisitor(PhantomData))
    }
}

struct EntriesVisitor<T>(PhantomData<T>);

impl<'de, T: Deserialize<'de>> Visitor<'de> for EntriesVisitor<T> {
    type Value = OrderedEntries<T>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(t!(policy_tests.expected_entries))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        let mut entries = Vec::new();
        while let Some(name) = map.next_key_seed(EntryNameVisitor)? {
            entries.push((name, map.next_value()?));
        }
        Ok(OrderedEntries(entries))
    }
}

/// Validates a name during deserialization, so that the error points to the name's line.
struct EntryNameVisitor;

impl<'de> DeserializeSeed<'de> for EntryNameVisitor {
    type Value = String;
    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<String, D::Error> {
        deserializer.deserialize_str(self)
    }
}

impl Visitor<'_> for EntryNameVisitor {
    type Value = String;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(t!(policy_tests.expected_name))
    }

    fn visit_str<E: Error>(self, name: &str) -> Result<String, E> {
        if name.is_empty() || name.trim() != name {
            return Err(E::custom(t!(policy_tests.name_invalid)));
        }
        Ok(name.to_owned())
    }
}
