//! A YAML document as a tree that keeps the exact source text of every scalar.
//!
//! The YAML library converts scalars and loses their spelling (`1.10` becomes 1.1). So a document is parsed twice:
//! first for its structure, then for the scalars' text.

use super::path::Path;
use serde::de::{
    Deserialize, DeserializeSeed, Deserializer, EnumAccess, Error, IgnoredAny, MapAccess, SeqAccess, VariantAccess,
    Visitor,
};
use serde_json::Value;
use std::cell::Cell;
use std::collections::BTreeSet;
use std::fmt;

/// A YAML value.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Tree {
    Scalar(Scalar),
    List(Vec<Tree>),
    /// The entries in file order. Keys can repeat, and merge keys (`<<`) aren't resolved.
    Map(Vec<(String, Tree)>),
}

/// A scalar's source text and type.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Scalar {
    /// The text, without its quotes.
    pub text: String,
    pub kind: ScalarKind,
}

/// The type of a scalar according to YAML 1.2.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) enum ScalarKind {
    /// An empty value, `~` or `null`.
    #[default]
    Null,
    Bool(bool),
    Integer(i64),
    Float(f64),
    Text,
}

/// An entry of a mapping, which can come from a merge key.
pub(super) struct MappingEntry<'t> {
    pub key: &'t str,
    pub value: &'t Tree,
    /// The path at which the entry is written in the file. A merged entry is written in another mapping.
    pub source_path: Path,
}

/// The key that merges in the entries of other mappings.
pub(super) const MERGE_KEY: &str = "<<";

impl Tree {
    pub(crate) fn is_null(&self) -> bool {
        matches!(self, Self::Scalar(Scalar { kind: ScalarKind::Null, .. }))
    }

    /// Returns the value for `key`, if this is a mapping that contains it.
    pub(crate) fn get(&self, key: &str) -> Option<&Self> {
        let Self::Map(own) = self else { return None };
        resolve_entries(own, &Path::default()).into_iter().find(|entry| entry.key == key).map(|entry| entry.value)
    }

    /// Reads a document's structure, and takes the memory that it needs as JSON from `budget`.
    pub(super) fn read_within<'de, D: Deserializer<'de>>(document: D, budget: &Cell<usize>) -> Result<Self, D::Error> {
        StructureReader { budget, map_bytes: JSON_OBJECT_BYTES }.deserialize(document)
    }

    /// Converts the tree, with its merge keys resolved. A number that JSON can't hold becomes a text such as "inf".
    pub(super) fn to_json(&self) -> Value {
        match self {
            Self::List(items) => items.iter().map(Self::to_json).collect(),
            Self::Map(own) => {
                resolve_entries(own, &Path::default()).iter().map(|entry| (entry.key, entry.value.to_json())).collect()
            }
            Self::Scalar(Scalar { text, kind }) => match *kind {
                ScalarKind::Null => Value::Null,
                ScalarKind::Bool(value) => value.into(),
                ScalarKind::Integer(number) => number.into(),
                ScalarKind::Float(number) if number.is_finite() => number.into(),
                ScalarKind::Float(number) => number.to_string().into(),
                ScalarKind::Text => text.as_str().into(),
            },
        }
    }

    /// Fills in the scalars' source text from the document that this tree was parsed from.
    pub(super) fn read_texts<'de, D: Deserializer<'de>>(&mut self, document: D) -> Result<(), D::Error> {
        SourceTextReader(self).deserialize(document)
    }
}

/// Returns the entries of the mapping at path `at`, with merge keys resolved. The mapping's own entries come first.
/// Among merged entries with the same key, the first one wins.
pub(super) fn resolve_entries<'t>(own: &'t [(String, Tree)], at: &Path) -> Vec<MappingEntry<'t>> {
    let (merge_entries, plain): (Vec<_>, Vec<_>) =
        own.iter().partition(|(key, value)| key == MERGE_KEY && is_mergeable(value));
    let entry = |(key, value): &'t (String, Tree)| MappingEntry { key, value, source_path: at.key(key) };
    let mut all: Vec<MappingEntry> = plain.into_iter().map(entry).collect();
    let mut keys: BTreeSet<&str> = all.iter().map(|entry| entry.key).collect();
    let at = at.key(MERGE_KEY);
    for (_, merged) in merge_entries {
        let sources: Vec<(&Tree, Path)> = match merged {
            Tree::List(items) => items.iter().enumerate().map(|(index, item)| (item, at.index(index))).collect(),
            one => vec![(one, at.clone())],
        };
        for (source, at) in sources {
            let Tree::Map(source_entries) = source else { continue };
            all.extend(resolve_entries(source_entries, &at).into_iter().filter(|entry| keys.insert(entry.key)));
        }
    }
    all
}

/// Returns whether a merge key can merge this value. For any other value, `<<` is reported as an unknown key.
fn is_mergeable(value: &Tree) -> bool {
    match value {
        Tree::Map(_) => true,
        Tree::List(items) => items.iter().all(|item| matches!(item, Tree::Map(_))),
        Tree::Scalar(_) => false,
    }
}

/// The maximum memory for a document after its aliases are expanded.
const MAX_EXPANDED_BYTES: usize = 128 * 1024 * 1024;

/// The least that a JSON object with an entry takes: one node of a `BTreeMap`.
const JSON_OBJECT_BYTES: usize = 640;

impl<'de> Deserialize<'de> for Tree {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        StructureReader { budget: &Cell::new(MAX_EXPANDED_BYTES), map_bytes: 0 }.deserialize(deserializer)
    }
}

/// Reads a document's structure, and leaves the text of scalars other than [`ScalarKind::Text`] empty.
#[derive(Clone, Copy)]
struct StructureReader<'a> {
    /// The remaining memory in bytes. Aliases can repeat a large value many times.
    budget: &'a Cell<usize>,
    /// The memory that a mapping takes besides its entries.
    map_bytes: usize,
}

impl StructureReader<'_> {
    fn consume_budget<E: Error>(self, bytes: usize) -> Result<(), E> {
        let left = self.budget.replace(self.budget.get().saturating_sub(bytes));
        if bytes <= left { Ok(()) } else { Err(E::custom(t!(yaml.too_large))) }
    }
}

impl<'de> DeserializeSeed<'de> for StructureReader<'_> {
    type Value = Tree;
    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Tree, D::Error> {
        self.consume_budget(size_of::<Tree>())?;
        deserializer.deserialize_any(self)
    }
}

fn scalar(kind: ScalarKind) -> Tree {
    Tree::Scalar(Scalar { text: String::new(), kind })
}

impl<'de> Visitor<'de> for StructureReader<'_> {
    type Value = Tree;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a value")
    }

    fn visit_unit<E: Error>(self) -> Result<Tree, E> {
        Ok(scalar(ScalarKind::Null))
    }

    fn visit_none<E: Error>(self) -> Result<Tree, E> {
        self.visit_unit()
    }

    fn visit_bool<E: Error>(self, value: bool) -> Result<Tree, E> {
        Ok(scalar(ScalarKind::Bool(value)))
    }

    fn visit_i64<E: Error>(self, value: i64) -> Result<Tree, E> {
        Ok(scalar(ScalarKind::Integer(value)))
    }

    fn visit_u64<E: Error>(self, value: u64) -> Result<Tree, E> {
        Ok(scalar(i64::try_from(value).map_or(ScalarKind::Float(f64::INFINITY), ScalarKind::Integer)))
    }

    fn visit_i128<E: Error>(self, _: i128) -> Result<Tree, E> {
        Ok(scalar(ScalarKind::Float(f64::NEG_INFINITY)))
    }

    fn visit_u128<E: Error>(self, _: u128) -> Result<Tree, E> {
        Ok(scalar(ScalarKind::Float(f64::INFINITY)))
    }

    fn visit_f64<E: Error>(self, value: f64) -> Result<Tree, E> {
        Ok(scalar(ScalarKind::Float(value)))
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<Tree, E> {
        self.consume_budget(text.len())?;
        Ok(Tree::Scalar(Scalar { text: text.to_owned(), kind: ScalarKind::Text }))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Tree, A::Error> {
        let mut items = Vec::new();
        while let Some(item) = list.next_element_seed(self)? {
            items.push(item);
        }
        Ok(Tree::List(items))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Tree, A::Error> {
        let mut entries = Vec::new();
        while let Some(key) = map.next_key::<String>()? {
            self.consume_budget(key.len() + if entries.is_empty() { self.map_bytes } else { 0 })?;
            entries.push((key, map.next_value_seed(self)?));
        }
        Ok(Tree::Map(entries))
    }

    /// Ignores custom tags.
    fn visit_enum<A: EnumAccess<'de>>(self, tagged: A) -> Result<Tree, A::Error> {
        let (IgnoredAny, value) = tagged.variant()?;
        value.newtype_variant_seed(self)
    }
}

/// Reads the scalars' source text into a tree of the same structure.
struct SourceTextReader<'t>(&'t mut Tree);

impl<'de> DeserializeSeed<'de> for SourceTextReader<'_> {
    type Value = ();
    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        match self.0 {
            Tree::Scalar(Scalar { kind: ScalarKind::Text, .. }) => IgnoredAny::deserialize(deserializer).map(drop),
            Tree::Scalar(scalar) => String::deserialize(deserializer).map(|text| scalar.text = text),
            Tree::List(_) => deserializer.deserialize_seq(self),
            Tree::Map(_) => deserializer.deserialize_map(self),
        }
    }
}

impl<'de> Visitor<'de> for SourceTextReader<'_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the same document")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<(), A::Error> {
        if let Tree::List(items) = self.0 {
            for item in items {
                list.next_element_seed(SourceTextReader(item))?;
            }
        }
        Ok(())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<(), A::Error> {
        if let Tree::Map(entries) = self.0 {
            for (_, value) in entries {
                map.next_key::<IgnoredAny>()?;
                map.next_value_seed(SourceTextReader(value))?;
            }
        }
        Ok(())
    }
}
