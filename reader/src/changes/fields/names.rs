//! Gives the name of a changed value as many parents as its document needs.
//!
//! A parent is needed if it's one of several things of the same shape, or if it tells the key from another one with the
//! same name. So `spec.containers[proxy].resources.limits.memory` becomes "proxy limits.memory": a dot joins a key with
//! its own parent, and a space stands for parents that are left out.

use std::collections::HashMap;

use super::super::harmless::is_setting_name;
use super::super::model::{FieldChange, short_name};
use super::super::tree::Node;

/// Keys that say nothing without their parent.
const VAGUE_KEYS: [&str; 10] =
    ["enabled", "name", "path", "Type", "days", "tag", "repository", "create", "size", "url"];
/// Steps further up than this are never part of a name.
const MAX_STEPS: usize = 12;
/// A key is told from this many others with the same name. That keeps the time linear.
const MAX_NAMESAKES: usize = 100;

/// A key, or the name of a list's item.
#[derive(Clone, Debug)]
pub(super) struct Step {
    pub key: String,
    pub is_needed: bool,
}

impl Step {
    pub fn new(key: &str, is_needed: bool) -> Self {
        Self { key: key.to_owned(), is_needed }
    }
}

/// Finds the entries of a map that share a key with another entry, such as the services of a Compose file.
pub(super) struct AlikeEntries<'n>(HashMap<&'n str, usize>);

impl<'n> AlikeEntries<'n> {
    pub fn new(map: Option<&'n Node<'_>>) -> Self {
        let mut counts = HashMap::new();
        for (_, entry) in map.map(Node::entries).unwrap_or_default() {
            for (key, _) in entry.entries() {
                *counts.entry(&**key).or_default() += 1;
            }
        }
        Self(counts)
    }

    pub fn includes(&self, entry: Option<&Node<'_>>) -> bool {
        let keys = entry.map(Node::entries).unwrap_or_default();
        keys.iter().any(|(key, _)| self.0.get(&**key).is_some_and(|count| *count > 1))
    }
}

/// The name of a field, before the rest of its document is known.
pub(super) struct PendingName {
    /// The index in the object's fields.
    field: usize,
    /// The last one is the key itself.
    steps: Vec<Step>,
    /// The name of a setting in the file that the steps lead to.
    inner: Option<String>,
}

impl PendingName {
    pub fn new(field: usize, steps: &[Step]) -> Self {
        Self { field, steps: steps[steps.len().saturating_sub(MAX_STEPS)..].to_vec(), inner: None }
    }

    #[must_use]
    pub fn with_parent(mut self, is_needed: bool) -> Self {
        if let [.., parent, _] = &mut self.steps[..] {
            parent.is_needed |= is_needed;
        }
        self
    }

    #[must_use]
    pub fn with_inner(self, inner: Option<String>) -> Self {
        Self { inner, ..self }
    }

    /// Marks the nearest parent in which the path differs from `other`.
    fn tell_from(&mut self, other: &[&str]) {
        let mut others = other.iter().rev();
        let differs = |step: &&mut Step| others.next().is_none_or(|other| step.key != *other);
        if let Some(step) = self.steps.iter_mut().rev().find(differs) {
            step.is_needed = true;
        }
    }

    /// Returns `None` if the key could be a secret.
    fn into_text(mut self) -> Option<String> {
        // The same label stands on an object and on its pods, and both are one change.
        if let [.., metadata, parent, key] = &self.steps[..]
            && metadata.key == "metadata"
            && matches!(&*parent.key, "labels" | "annotations")
        {
            let has_prefix = key.key.contains('/');
            self.steps.drain(..self.steps.len() - 2);
            self.steps[0].is_needed = !has_prefix;
        }
        let (key, parents) = self.steps.split_last()?;
        if !is_setting_name(&key.key) {
            return None;
        }
        let is_short_option = key.key.starts_with('-') && !key.key.starts_with("--");
        let is_vague = is_short_option || VAGUE_KEYS.contains(&&*key.key);
        let mut text = key.key.clone();
        let mut is_adjacent = !key.key.starts_with('-');
        for (distance, parent) in parents.iter().rev().enumerate() {
            let completes_key = distance == 0 && (is_vague || parent.key == "tags");
            let is_named = (parent.is_needed || completes_key) && is_setting_name(&parent.key);
            if is_named {
                let separator = if is_adjacent && !parent.key.contains('.') { '.' } else { ' ' };
                text = format!("{}{separator}{text}", parent.key);
            }
            is_adjacent = is_named;
        }
        Some(short_name(&self.inner.iter().fold(text, |file, setting| format!("{file} {setting}"))))
    }
}

/// The pending names with one key.
#[derive(Default)]
struct Namesakes {
    names: Vec<PendingName>,
    seen: usize,
}

/// Writes each name into its field. `trees` are the old and the new document.
pub(super) fn resolve(names: Vec<PendingName>, trees: [Option<&Node<'_>>; 2], fields: &mut [FieldChange]) {
    let mut by_key: HashMap<String, Namesakes> = HashMap::new();
    for name in names {
        if let Some(key) = name.steps.last() {
            by_key.entry(key.key.clone()).or_default().names.push(name);
        }
    }
    if by_key.is_empty() {
        return;
    }
    for tree in trees.into_iter().flatten() {
        visit(tree, &mut Vec::new(), &mut by_key);
    }
    for name in by_key.into_values().flat_map(|namesakes| namesakes.names) {
        let field = &mut fields[name.field];
        field.name = name.into_text();
    }
}

fn visit<'n>(node: &'n Node<'_>, path: &mut Vec<&'n str>, by_key: &mut HashMap<String, Namesakes>) {
    let entries = node.entries().iter().map(|(key, child)| (Some(&**key), child));
    let items = node.items().iter().map(|item| (item.text_of("name").filter(|name| !name.is_empty()), item));
    for (key, child) in entries.chain(items) {
        let Some(key) = key else {
            visit(child, path, by_key);
            continue;
        };
        path.push(key);
        if let Some(namesakes) = by_key.get_mut(key).filter(|namesakes| namesakes.seen < MAX_NAMESAKES) {
            namesakes.seen += 1;
            for name in &mut namesakes.names {
                name.tell_from(path);
            }
        }
        visit(child, path, by_key);
        path.pop();
    }
}
