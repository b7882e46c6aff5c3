//! A lenient serde deserializer for YAML trees. It converts a value if its meaning is unambiguous. Otherwise, the error
//! says what to write.

use super::error::{YamlLocation, YamlValueError};
use super::path::Path;
use super::positions::EntryPart;
use super::tree::{MappingEntry, Scalar, ScalarKind, Tree, resolve_entries};
use crate::policy::labels::LabelValues;
use serde::de::{DeserializeSeed, Deserializer, Error, IntoDeserializer, MapAccess, SeqAccess, Unexpected, Visitor};
use serde::forward_to_deserialize_any;
use std::collections::BTreeSet;

/// A value to deserialize. Its two paths differ only if a merge key (`<<`) copied the value from elsewhere.
pub(super) struct Node<'t> {
    pub tree: &'t Tree,
    /// The path that error messages name, with merge keys resolved.
    pub field: Path,
    /// The path at which the value is written in the file, which gives an error's line and column.
    pub source_path: Path,
}

impl<'t> Node<'t> {
    pub(super) fn root(tree: &'t Tree) -> Self {
        Self { tree, field: Path::default(), source_path: Path::default() }
    }

    fn location(&self) -> YamlLocation {
        YamlLocation { field: self.field.clone(), source_path: self.source_path.clone(), part: EntryPart::Value }
    }

    /// Runs `read` on the node, and attaches the node's location to any error.
    fn with_location<T>(self, read: impl FnOnce(Self) -> Result<T, YamlValueError>) -> Result<T, YamlValueError> {
        let location = self.location();
        read(self).map_err(|error| error.at(|| location))
    }

    /// Deserializes the value. Errors from validation after parsing get the node's location, too.
    fn deserialize_with_seed<'de, S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value, YamlValueError> {
        self.with_location(|node| seed.deserialize(node))
    }

    fn visit_entries<'de, V: Visitor<'de>>(
        self,
        entries: Vec<MappingEntry<'t>>,
        visitor: V,
    ) -> Result<V::Value, YamlValueError> {
        visitor.visit_map(MappingAccess {
            entries: entries.into_iter(),
            keys: BTreeSet::new(),
            current: None,
            field: self.field,
        })
    }

    fn type_mismatch<'de, V: Visitor<'de>>(&self, visitor: &V) -> YamlValueError {
        let found = match self.tree {
            Tree::Scalar(scalar) => Unexpected::Str(&scalar.text),
            Tree::List(_) => Unexpected::Seq,
            Tree::Map(_) => Unexpected::Map,
        };
        YamlValueError::invalid_type(found, visitor)
    }
}

impl<'de> Deserializer<'de> for Node<'_> {
    type Error = YamlValueError;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, YamlValueError> {
        self.with_location(|node| match node.tree {
            Tree::Scalar(Scalar { text, kind }) => match *kind {
                ScalarKind::Null => visitor.visit_unit(),
                ScalarKind::Bool(value) => visitor.visit_bool(value),
                ScalarKind::Integer(value) => visitor.visit_i64(value),
                ScalarKind::Float(value) => visitor.visit_f64(value),
                ScalarKind::Text => visitor.visit_str(text),
            },
            Tree::List(_) => node.deserialize_seq(visitor),
            Tree::Map(_) => node.deserialize_map(visitor),
        })
    }

    fn deserialize_str<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, YamlValueError> {
        self.with_location(|node| match node.tree {
            Tree::Scalar(scalar) => visitor.visit_str(&scalar.text),
            Tree::List(_) | Tree::Map(_) => Err(node.type_mismatch(&visitor)),
        })
    }

    fn deserialize_string<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, YamlValueError> {
        self.deserialize_str(visitor)
    }

    fn deserialize_identifier<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, YamlValueError> {
        self.deserialize_str(visitor)
    }

    fn deserialize_bool<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, YamlValueError> {
        self.with_location(|node| match node.tree {
            Tree::Scalar(scalar) => visitor.visit_bool(scalar.to_bool().map_err(YamlValueError::new)?),
            Tree::List(_) | Tree::Map(_) => Err(node.type_mismatch(&visitor)),
        })
    }

    fn deserialize_i64<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, YamlValueError> {
        self.with_location(|node| match node.tree {
            Tree::Scalar(scalar) => {
                let field = node.field.last_key().unwrap_or_default();
                visitor.visit_i64(scalar.to_integer(field).map_err(YamlValueError::new)?)
            }
            Tree::List(_) | Tree::Map(_) => Err(node.type_mismatch(&visitor)),
        })
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, YamlValueError> {
        if self.tree.is_null() { visitor.visit_none() } else { visitor.visit_some(self) }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        visitor: V,
    ) -> Result<V::Value, YamlValueError> {
        // `deserialize_any` would turn the label value `1.10` into a number.
        match self.tree {
            _ if name != LabelValues::NAME => visitor.visit_newtype_struct(self),
            Tree::Map(_) => Err(YamlValueError::new(t!(yaml.label_is_mapping)).at(|| self.location())),
            Tree::Scalar(_) | Tree::List(_) => self.deserialize_seq(visitor),
        }
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, YamlValueError> {
        self.with_location(|node| {
            let items = match node.tree {
                Tree::List(items) => {
                    return visitor.visit_seq(ListAccess { items: items.iter().enumerate(), node: &node });
                }
                Tree::Scalar(_) if node.tree.is_null() => Vec::new(),
                Tree::Scalar(scalar) => scalar.to_list().map_err(YamlValueError::new)?,
                Tree::Map(_) => return Err(YamlValueError::new(t!(yaml.must_be_list))),
            };
            let text = |text: String| Tree::Scalar(Scalar { text, kind: ScalarKind::Text });
            let items: Vec<Tree> = items.into_iter().map(text).collect();
            visitor.visit_seq(ListAccess { items: items.iter().enumerate(), node: &node })
        })
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, YamlValueError> {
        self.with_location(|node| match node.tree {
            Tree::Map(own) => {
                let entries = resolve_entries(own, &node.source_path);
                node.visit_entries(entries, visitor)
            }
            Tree::Scalar(_) if node.tree.is_null() => node.visit_entries(Vec::new(), visitor),
            Tree::Scalar(_) | Tree::List(_) => Err(node.type_mismatch(&visitor)),
        })
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, YamlValueError> {
        if matches!(self.tree, Tree::Map(_)) || self.tree.is_null() {
            return self.deserialize_map(visitor);
        }
        let keys: Vec<String> = fields.iter().map(|field| format!("`{field}`")).collect();
        let message = t!(yaml.must_be_mapping, keys = keys[..keys.len().min(3)].join(", "));
        Err(YamlValueError::new(message).at(|| self.location()))
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, YamlValueError> {
        self.with_location(|node| {
            let Tree::Scalar(Scalar { text, .. }) = node.tree else { return Err(node.type_mismatch(&visitor)) };
            let text = text.trim();
            let known = variants.iter().find(|variant| variant.eq_ignore_ascii_case(text));
            visitor.visit_enum(known.copied().unwrap_or(text).into_deserializer())
        })
    }

    fn deserialize_ignored_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, YamlValueError> {
        visitor.visit_unit()
    }

    forward_to_deserialize_any! {
        i8 i16 i32 i128 u8 u16 u32 u64 u128 f32 f64 char bytes byte_buf unit unit_struct tuple tuple_struct
    }
}

struct ListAccess<'a, 't> {
    items: std::iter::Enumerate<std::slice::Iter<'a, Tree>>,
    /// The list's own node.
    node: &'a Node<'t>,
}

impl<'de> SeqAccess<'de> for ListAccess<'_, '_> {
    type Error = YamlValueError;

    fn next_element_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<Option<T::Value>, YamlValueError> {
        let Some((index, tree)) = self.items.next() else { return Ok(None) };
        let node = Node { tree, field: self.node.field.index(index), source_path: self.node.source_path.index(index) };
        if matches!(tree, Tree::Scalar(Scalar { text, kind: ScalarKind::Null }) if text.is_empty()) {
            return Err(YamlValueError::new(t!(yaml.empty_item)).at(|| node.location()));
        }
        node.deserialize_with_seed(seed).map(Some)
    }
}

struct MappingAccess<'t> {
    entries: std::vec::IntoIter<MappingEntry<'t>>,
    /// The keys read so far, to detect duplicates.
    keys: BTreeSet<&'t str>,
    /// The entry whose key was just read and whose value comes next.
    current: Option<MappingEntry<'t>>,
    /// The mapping's own path, as error messages name it.
    field: Path,
}

impl<'de> MapAccess<'de> for MappingAccess<'_> {
    type Error = YamlValueError;

    fn next_key_seed<K: DeserializeSeed<'de>>(&mut self, seed: K) -> Result<Option<K::Value>, YamlValueError> {
        let Some(entry) = self.entries.next() else { return Ok(None) };
        let key = entry.key;
        let occurrence = usize::from(!self.keys.insert(key));
        let location = YamlLocation {
            field: self.field.key(key),
            source_path: entry.source_path.clone(),
            part: EntryPart::Key(occurrence),
        };
        self.current = Some(entry);
        let read: Result<K::Value, YamlValueError> = if occurrence == 0 {
            seed.deserialize(key.into_deserializer())
        } else {
            Err(YamlValueError::new(t!(yaml.key_twice, key)))
        };
        read.map(Some).map_err(|error| error.at(|| location))
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, YamlValueError> {
        let entry = self.current.take().ok_or_else(|| YamlValueError::new("a value without its key"))?;
        Node { tree: entry.value, field: self.field.key(entry.key), source_path: entry.source_path }
            .deserialize_with_seed(seed)
    }
}
