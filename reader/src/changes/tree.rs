//! The tree of values into which YAML, JSON and plans are parsed.

use std::borrow::Cow;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::ops::Range;

/// Deeper values aren't read. This also bounds every recursion over a tree.
pub(super) const MAX_DEPTH: usize = 72;
/// Limits the memory of one text's trees to about 60 MB.
pub(super) const MAX_NODES: usize = 600_000;

/// The placeholder for a value that a plan can't know yet.
pub(super) const COMPUTED: &str = "(known after apply)";

/// The start of what a plan prints for a value that it hides.
pub(super) const SENSITIVE: &str = "(sensitive";

#[derive(Clone, Debug)]
pub(super) struct Node<'a> {
    pub value: Value<'a>,
    /// The bytes of a scalar in its text, including its quotes.
    pub span: Range<usize>,
    /// The 1-based line of the value's key, or of the value if it has none.
    pub line: usize,
    /// Equal for equal values, in any order of keys. Comparing hashes keeps the diff linear.
    pub hash: u64,
    pub is_secret: bool,
    /// Whether the span has the lines of both sides of a plan's multi-line string, and so doesn't match the value.
    pub is_heredoc: bool,
    /// Whether the value is a literal block of YAML, in which each of its lines is a line of the text.
    pub is_block: bool,
}

#[derive(Clone, Debug)]
pub(super) enum Value<'a> {
    Scalar {
        text: Cow<'a, str>,
        is_quoted: bool,
    },
    List(Vec<Node<'a>>),
    /// Sorted by key. A repeated key stays in the list, so that each of its values can be masked.
    Map(Vec<Entry<'a>>),
}

pub(super) type Entry<'a> = (Cow<'a, str>, Node<'a>);

pub(super) fn hash_of(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

impl<'a> Node<'a> {
    pub fn scalar(text: Cow<'a, str>, is_quoted: bool, span: Range<usize>, line: usize) -> Self {
        let text = if !is_quoted && matches!(&*text, "" | "~") { "null".into() } else { text };
        // Quotes matter only where they turn another type into a string.
        let is_typed = || matches!(&*text, "true" | "false" | "null") || text.parse::<f64>().is_ok();
        let hash = hash_of((&text, is_quoted && is_typed()));
        Self {
            value: Value::Scalar { text, is_quoted },
            span,
            line,
            hash,
            is_secret: false,
            is_heredoc: false,
            is_block: false,
        }
    }

    pub fn list(items: Vec<Self>, line: usize) -> Self {
        let hash = items.iter().fold(1, |hash: u64, item| hash_of((hash, item.hash)));
        Self { value: Value::List(items), span: 0..0, line, hash, is_secret: false, is_heredoc: false, is_block: false }
    }

    pub fn map(mut entries: Vec<Entry<'a>>, line: usize) -> Self {
        entries.sort_by(|(one, _), (other, _)| one.cmp(other));
        let hash = entries.iter().fold(2, |hash: u64, (key, node)| hash_of((hash, key, node.hash)));
        Self {
            value: Value::Map(entries),
            span: 0..0,
            line,
            hash,
            is_secret: false,
            is_heredoc: false,
            is_block: false,
        }
    }

    /// Makes the node differ from one with the same text, for example because it has a YAML tag.
    pub fn salted(self, salt: impl Hash) -> Self {
        Self { hash: hash_of((self.hash, salt)), ..self }
    }

    pub fn text(&self) -> Option<&str> {
        match &self.value {
            Value::Scalar { text, .. } => Some(text),
            _ => None,
        }
    }

    pub fn is_null(&self) -> bool {
        matches!(&self.value, Value::Scalar { text, is_quoted: false } if text == "null")
    }

    pub fn is_map(&self) -> bool {
        matches!(self.value, Value::Map(_))
    }

    pub fn has_children(&self) -> bool {
        !self.items().is_empty() || !self.entries().is_empty()
    }

    /// Whether this is a plan's placeholder for a value that can be anything.
    pub fn is_unseen(&self) -> bool {
        self.text().is_some_and(|text| text == COMPUTED || text.starts_with(SENSITIVE))
    }

    /// Returns the items of a list, or nothing.
    pub fn items(&self) -> &[Self] {
        match &self.value {
            Value::List(items) => items,
            _ => &[],
        }
    }

    /// Returns the entries of a map, or nothing.
    pub fn entries(&self) -> &[Entry<'a>] {
        match &self.value {
            Value::Map(entries) => entries,
            _ => &[],
        }
    }

    /// Returns the last value of a key, which is the one that most programs use.
    pub fn get(&self, key: &str) -> Option<&Self> {
        position(self.entries(), key).map(|index| &self.entries()[index].1)
    }

    pub fn get_mut(&mut self, key: &str) -> Option<&mut Self> {
        let Value::Map(entries) = &mut self.value else { return None };
        position(entries, key).map(|index| &mut entries[index].1)
    }

    /// Returns the text of a key's value, unless it's null or not a scalar.
    pub fn text_of(&self, key: &str) -> Option<&str> {
        self.get(key).filter(|node| !node.is_null())?.text()
    }

    /// Calls `visit` with this node and all below it.
    pub fn for_each(&self, visit: &mut impl FnMut(&Self)) {
        visit(self);
        self.items().iter().for_each(|item| item.for_each(visit));
        self.entries().iter().for_each(|(_, node)| node.for_each(visit));
    }

    pub fn for_each_mut(&mut self, visit: &mut impl FnMut(&mut Self)) {
        visit(self);
        match &mut self.value {
            Value::Scalar { .. } => {}
            Value::List(items) => items.iter_mut().for_each(|item| item.for_each_mut(visit)),
            Value::Map(entries) => entries.iter_mut().for_each(|(_, node)| node.for_each_mut(visit)),
        }
    }
}

pub(super) fn position(entries: &[Entry<'_>], key: &str) -> Option<usize> {
    let index = entries.partition_point(|(other, _)| &**other <= key).checked_sub(1)?;
    (entries[index].0 == key).then_some(index)
}
