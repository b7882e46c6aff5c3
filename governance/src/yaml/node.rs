//! A lenient serde deserializer for YAML trees. It converts a value if its meaning is unambiguous. Otherwise, the error
//! says what to write.

use super::path::{Path, Spot};
use super::tree::{Entry, Kind, Scalar, Tree, entries};
use super::wrong::{Place, Wrong};
use crate::policy::labels::LabelValues;
use serde::de::{DeserializeSeed, Deserializer, Error, IntoDeserializer, MapAccess, SeqAccess, Unexpected, Visitor};
use serde::forward_to_deserialize_any;
use std::collections::BTreeSet;

/// A value and its path in the document.
pub(super) struct Node<'t> {
    pub tree: &'t Tree,
    pub field: Path,
    pub written: Path,
}

impl<'t> Node<'t> {
    /// Returns the root node of a document.
    pub(super) fn document(tree: &'t Tree) -> Self {
        Self { tree, field: Path::default(), written: Path::default() }
    }

    fn place(&self) -> Place {
        Place { field: self.field.clone(), written: self.written.clone(), spot: Spot::Value }
    }

    /// Runs `read` on the node, and attaches the node's location to any error.
    fn read<T>(self, read: impl FnOnce(Self) -> Result<T, Wrong>) -> Result<T, Wrong> {
        let place = self.place();
        read(self).map_err(|wrong| wrong.at(|| place))
    }

    /// Deserializes the value. Errors from validation after parsing get the node's location, too.
    fn read_as<'de, S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value, Wrong> {
        self.read(|node| seed.deserialize(node))
    }

    fn map<'de, V: Visitor<'de>>(self, entries: Vec<Entry<'t>>, visitor: V) -> Result<V::Value, Wrong> {
        visitor.visit_map(Entries {
            entries: entries.into_iter(),
            keys: BTreeSet::new(),
            value: None,
            field: self.field,
        })
    }

    /// Builds the error for a value of the wrong type.
    fn unfit<'de, V: Visitor<'de>>(&self, visitor: &V) -> Wrong {
        let found = match self.tree {
            Tree::Scalar(scalar) => Unexpected::Str(&scalar.text),
            Tree::List(_) => Unexpected::Seq,
            Tree::Map(_) => Unexpected::Map,
        };
        Wrong::invalid_type(found, visitor)
    }
}

impl<'de> Deserializer<'de> for Node<'_> {
    type Error = Wrong;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Wrong> {
        self.read(|node| match node.tree {
            Tree::Scalar(Scalar { text, kind }) => match *kind {
                Kind::Nothing => visitor.visit_unit(),
                Kind::Truth(value) => visitor.visit_bool(value),
                Kind::Whole(value) => visitor.visit_i64(value),
                Kind::Real(value) => visitor.visit_f64(value),
                Kind::Text => visitor.visit_str(text),
            },
            Tree::List(_) => node.deserialize_seq(visitor),
            Tree::Map(_) => node.deserialize_map(visitor),
        })
    }

    fn deserialize_str<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Wrong> {
        self.read(|node| match node.tree {
            Tree::Scalar(scalar) => visitor.visit_str(&scalar.text),
            Tree::List(_) | Tree::Map(_) => Err(node.unfit(&visitor)),
        })
    }

    fn deserialize_string<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Wrong> {
        self.deserialize_str(visitor)
    }

    fn deserialize_identifier<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Wrong> {
        self.deserialize_str(visitor)
    }

    fn deserialize_bool<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Wrong> {
        self.read(|node| match node.tree {
            Tree::Scalar(scalar) => visitor.visit_bool(scalar.truth().map_err(Wrong::new)?),
            Tree::List(_) | Tree::Map(_) => Err(node.unfit(&visitor)),
        })
    }

    fn deserialize_i64<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Wrong> {
        self.read(|node| match node.tree {
            Tree::Scalar(scalar) => {
                let field = node.field.last_key().unwrap_or_default();
                visitor.visit_i64(scalar.whole(field).map_err(Wrong::new)?)
            }
            Tree::List(_) | Tree::Map(_) => Err(node.unfit(&visitor)),
        })
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Wrong> {
        if self.tree.is_nothing() { visitor.visit_none() } else { visitor.visit_some(self) }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, name: &'static str, visitor: V) -> Result<V::Value, Wrong> {
        // `deserialize_any` would turn the label value `1.10` into a number.
        match self.tree {
            _ if name != LabelValues::NAME => visitor.visit_newtype_struct(self),
            Tree::Map(_) => Err(Wrong::new(t!(yaml.label_is_mapping)).at(|| self.place())),
            Tree::Scalar(_) | Tree::List(_) => self.deserialize_seq(visitor),
        }
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Wrong> {
        self.read(|node| {
            let items = match node.tree {
                Tree::List(items) => return visitor.visit_seq(Items { items: items.iter().enumerate(), node: &node }),
                Tree::Scalar(_) if node.tree.is_nothing() => Vec::new(),
                Tree::Scalar(scalar) => scalar.several().map_err(Wrong::new)?,
                Tree::Map(_) => return Err(Wrong::new(t!(yaml.must_be_list))),
            };
            let text = |text: String| Tree::Scalar(Scalar { text, kind: Kind::Text });
            let items: Vec<Tree> = items.into_iter().map(text).collect();
            visitor.visit_seq(Items { items: items.iter().enumerate(), node: &node })
        })
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Wrong> {
        self.read(|node| match node.tree {
            Tree::Map(own) => {
                let entries = entries(own, &node.written);
                node.map(entries, visitor)
            }
            Tree::Scalar(_) if node.tree.is_nothing() => node.map(Vec::new(), visitor),
            Tree::Scalar(_) | Tree::List(_) => Err(node.unfit(&visitor)),
        })
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Wrong> {
        if matches!(self.tree, Tree::Map(_)) || self.tree.is_nothing() {
            return self.deserialize_map(visitor);
        }
        let known: Vec<String> = fields.iter().map(|field| format!("`{field}`")).collect();
        let says = t!(yaml.must_be_mapping, keys = known[..known.len().min(3)].join(", "));
        Err(Wrong::new(says).at(|| self.place()))
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Wrong> {
        self.read(|node| {
            let Tree::Scalar(Scalar { text, .. }) = node.tree else { return Err(node.unfit(&visitor)) };
            let text = text.trim();
            let known = variants.iter().find(|variant| variant.eq_ignore_ascii_case(text));
            visitor.visit_enum(known.copied().unwrap_or(text).into_deserializer())
        })
    }

    fn deserialize_ignored_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Wrong> {
        visitor.visit_unit()
    }

    forward_to_deserialize_any! {
        i8 i16 i32 i128 u8 u16 u32 u64 u128 f32 f64 char bytes byte_buf unit unit_struct tuple tuple_struct
    }
}

/// Iterates over the items of a list for serde.
struct Items<'a, 't> {
    items: std::iter::Enumerate<std::slice::Iter<'a, Tree>>,
    /// The list's own node.
    node: &'a Node<'t>,
}

impl<'de> SeqAccess<'de> for Items<'_, '_> {
    type Error = Wrong;

    fn next_element_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<Option<T::Value>, Wrong> {
        let Some((index, tree)) = self.items.next() else { return Ok(None) };
        let node = Node { tree, field: self.node.field.index(index), written: self.node.written.index(index) };
        if matches!(tree, Tree::Scalar(Scalar { text, kind: Kind::Nothing }) if text.is_empty()) {
            return Err(Wrong::new(t!(yaml.empty_item)).at(|| node.place()));
        }
        node.read_as(seed).map(Some)
    }
}

/// Iterates over the entries of a mapping for serde.
struct Entries<'t> {
    entries: std::vec::IntoIter<Entry<'t>>,
    /// The keys read so far, to detect duplicates.
    keys: BTreeSet<&'t str>,
    /// The entry whose key was just read and whose value comes next.
    value: Option<Entry<'t>>,
    field: Path,
}

impl<'de> MapAccess<'de> for Entries<'_> {
    type Error = Wrong;

    fn next_key_seed<K: DeserializeSeed<'de>>(&mut self, seed: K) -> Result<Option<K::Value>, Wrong> {
        let Some(entry) = self.entries.next() else { return Ok(None) };
        let key = entry.key;
        let before = usize::from(!self.keys.insert(key));
        let place = Place { field: self.field.key(key), written: entry.written.clone(), spot: Spot::Key(before) };
        self.value = Some(entry);
        let read: Result<K::Value, Wrong> = if before == 0 {
            seed.deserialize(key.into_deserializer())
        } else {
            Err(Wrong::new(t!(yaml.key_twice, key)))
        };
        read.map(Some).map_err(|wrong| wrong.at(|| place))
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, Wrong> {
        let entry = self.value.take().ok_or_else(|| Wrong::new("a value without its key"))?;
        Node { tree: entry.value, field: self.field.key(entry.key), written: entry.written }.read_as(seed)
    }
}
