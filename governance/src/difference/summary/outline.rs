//! Infers each line's key, value and parents from its indentation. Works for YAML, indented JSON and `KEY=value`.

use std::collections::{BTreeMap, BTreeSet};

use super::harmless::is_setting_name;
use crate::difference::compare::DiffLine;

#[derive(Debug)]
pub(super) struct OutlineEntry<'a> {
    /// The line without its indentation, its list marker and its trailing comma.
    pub text: &'a str,
    pub key: Option<&'a str>,
    /// The value including its quotes, or all of `text` if there is no key.
    pub value: &'a str,
    pub is_item: bool,
    /// Whether the line is part of a multi-line string, in which nothing counts as a key.
    pub is_in_text: bool,
    /// Whether the value consists of child lines.
    pub has_children: bool,
    /// The index of the entry with the parent key.
    parent: Option<usize>,
    /// The index of the first entry of the list item that directly contains this entry.
    item: Option<usize>,
}

#[derive(Debug, Default)]
pub(super) struct Outline<'a> {
    entries: Vec<OutlineEntry<'a>>,
    /// Entry indexes by the byte offset of their line.
    by_start: BTreeMap<usize, usize>,
    /// The `name` of each list item, by the index of the item's first entry.
    item_names: BTreeMap<usize, &'a str>,
}

/// A key or list item that the following lines can belong to.
struct OpenBlock {
    indent: usize,
    entry: usize,
    is_item: bool,
}

impl<'a> Outline<'a> {
    /// Parses the lines. A `None` marks a gap, after which the parents are unknown.
    pub(super) fn parse(lines: impl Iterator<Item = Option<DiffLine<'a>>>) -> Self {
        let (mut outline, mut open) = (Self::default(), Vec::new());
        for line in lines {
            match line {
                Some(line) if !line.text.trim().is_empty() => outline.add(&line, &mut open),
                Some(_) => {}
                None => open.clear(),
            }
        }
        outline
    }

    fn add(&mut self, line: &DiffLine<'a>, open: &mut Vec<OpenBlock>) {
        let index = self.entries.len();
        let mut text = line.text.trim();
        let indent = line.text.len() - line.text.trim_start().len();
        let is_item = text == "-" || text.starts_with("- ");
        // YAML allows list items at the same indentation as the list's key.
        let contains = |outer: &OpenBlock| outer.indent < indent || outer.indent == indent && is_item && !outer.is_item;
        while open.pop_if(|outer| !contains(outer)).is_some() {}
        let parent = open.iter().rev().find(|outer| !outer.is_item).map(|outer| outer.entry);
        let is_in_text = open.last().is_some_and(|outer| self.entries[outer.entry].continues_as_text(outer.is_item));
        let mut key_indent = indent;
        if !is_in_text && (is_item || text == "{") {
            open.push(OpenBlock { indent, entry: index, is_item: true });
            let inner = text.strip_prefix('-').map_or(text, str::trim_start);
            (key_indent, text) = (indent + text.len() - inner.len(), inner);
        }
        let item = open.last().filter(|outer| outer.is_item).map(|outer| outer.entry);
        let text = text.trim_end_matches(',');
        let (key, value) =
            split_key_value(text).filter(|_| !is_in_text).map_or((None, text), |(key, value)| (Some(key), value));
        if key.is_some() {
            open.push(OpenBlock { indent: key_indent, entry: index, is_item: false });
        }
        if let (Some("name"), Some(item)) = (key, item) {
            self.item_names.insert(item, unquoted(value));
        }
        if let Some(parent) = parent {
            self.entries[parent].has_children = true;
        }
        let is_item = is_item || parent.is_some_and(|parent| self.entries[parent].value == "[");
        self.by_start.insert(line.start, index);
        self.entries.push(OutlineEntry { text, key, value, is_item, is_in_text, has_children: false, parent, item });
    }

    /// Returns a line's entry, or `None` for a blank line.
    pub(super) fn entry(&self, line: &DiffLine<'_>) -> Option<&OutlineEntry<'a>> {
        self.by_start.get(&line.start).map(|index| &self.entries[*index])
    }

    /// Returns the keys and list item names that contain an entry, nearest first.
    pub(super) fn parents<'s>(&'s self, entry: &'s OutlineEntry<'a>) -> impl Iterator<Item = &'a str> + 's {
        let lineage = std::iter::successors(Some(entry), |entry| entry.parent.map(|parent| &self.entries[parent]));
        lineage.flat_map(|entry| {
            let item = entry.item.and_then(|item| self.item_names.get(&item).copied());
            let parent = entry.parent.and_then(|parent| self.entries[parent].key);
            item.filter(|_| entry.key != Some("name")).into_iter().chain(parent)
        })
    }

    /// Returns the keys that occur under several parents, and so don't identify a location on their own.
    pub(super) fn ambiguous_keys(&self) -> BTreeSet<&'a str> {
        let mut first_parents = BTreeMap::new();
        let ambiguous = self.entries.iter().filter_map(|entry| {
            let (key, parent) = (entry.key?, self.parents(entry).next());
            (*first_parents.entry(key).or_insert(parent) != parent).then_some(key)
        });
        ambiguous.collect()
    }
}

impl OutlineEntry<'_> {
    /// Whether the lines indented below this entry continue its value, as after `key: |` or `key: "long`.
    fn continues_as_text(&self, as_item: bool) -> bool {
        let opens = self.value.is_empty() || self.value.starts_with(['&', '#']) || self.value.ends_with(['{', '[']);
        let is_mapping_in_list = as_item && self.key.is_some();
        !(opens || is_mapping_in_list)
    }
}

/// Splits `key: value`, `"key": value`, `key = value` and `KEY=value`.
fn split_key_value(text: &str) -> Option<(&str, &str)> {
    let text = text.strip_prefix("export ").unwrap_or(text);
    let at = text.find([':', '='])?;
    let (key, value) = (text[..at].trim_end(), &text[at + 1..]);
    let is_entry = if text[at..].starts_with('=') {
        // Don't mistake Base64 padding for an empty assignment.
        !value.trim_start_matches('=').trim_matches(['"', '\'']).is_empty()
    } else {
        key.ends_with('"') || value.is_empty() || value.starts_with(char::is_whitespace)
    };
    (is_entry && is_setting_name(unquoted(key))).then(|| (unquoted(key), value.trim()))
}

pub(super) fn unquoted(text: &str) -> &str {
    text.trim_matches(['"', '\''])
}
