//! Finds secrets by their position in a tree, and by their form within a text. The search can't be complete, so
//! summaries don't rely on it: see `harmless`.

mod inline;
mod names;
mod nested;

use std::ops::Range;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;

use super::tree::{Entry, Node, Value, position};
use super::yaml;
pub(super) use inline::{find_in_templates, find_inline};
pub(super) use names::can_be_secret;
pub use names::is_secret_name;
use names::{describes_secret, is_flag, is_placeholder};
pub(super) use nested::within;

/// The text that replaces a secret of any length.
pub const SECRET_MASK: &str = "••••••••";

/// Keys whose value is named by a sibling in [`NAME_KEYS`], or by the parent.
pub(super) const VALUE_KEYS: [&str; 5] = ["value", "Value", "ParameterValue", "default", "constant_value"];
const NAME_KEYS: [&str; 5] = ["name", "Name", "key", "Key", "ParameterKey"];

/// Keys of a JSON plan, each with the key of the tree that says which of its values are sensitive.
const SENSITIVITY_MARKS: [(&str, &str); 4] = [
    ("before", "before_sensitive"),
    ("after", "after_sensitive"),
    ("values", "sensitive_values"),
    ("config_values", "config_sensitive"),
];

pub(super) const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

/// Returns the parts of `secrets` within the line at byte offset `start`, relative to the start of the line.
pub fn secrets_in_line(secrets: &[Range<usize>], start: usize, line: &str) -> Vec<Range<usize>> {
    let first = secrets.partition_point(|secret| secret.end <= start);
    let overlapping = secrets[first..].iter().take_while(|secret| secret.start < start + line.len());
    overlapping.map(|secret| secret.start.saturating_sub(start)..(secret.end - start).min(line.len())).collect()
}

/// Sets [`Node::is_secret`] in a tree. `key` is the key that the tree is the value of.
pub(super) fn mark(node: &mut Node<'_>, key: &str) {
    mark_node(node, key, is_secret_name(key));
}

fn mark_node(node: &mut Node<'_>, key: &str, has_secret_name: bool) {
    match &mut node.value {
        Value::Scalar { text, is_quoted } => {
            node.is_secret |= has_secret_name && can_be_secret(key, text, *is_quoted) || holds_only_secrets(text);
        }
        Value::List(items) => {
            let mut follows_secret_option = false;
            for item in items {
                let is_option = item.text().is_some_and(|text| text.starts_with('-'));
                mark_node(item, key, (has_secret_name || follows_secret_option) && !is_option);
                follows_secret_option =
                    is_option && item.text().is_some_and(|text| !text.contains(['=', ' ']) && is_secret_name(text));
            }
        }
        Value::Map(entries) => mark_entries(entries, key, has_secret_name),
    }
}

fn mark_entries(entries: &mut [Entry<'_>], parent: &str, has_secret_name: bool) {
    let text_of = |key: &str| position(entries, key).and_then(|index| entries[index].1.text());
    let is_kubernetes_secret = text_of("kind") == Some("Secret");
    let is_sensitive = ["sensitive", "NoEcho"]
        .into_iter()
        .any(|key| text_of(key).is_some_and(|flag| flag.eq_ignore_ascii_case("true")));
    let has_secret_value = has_secret_name || NAME_KEYS.iter().any(|key| text_of(key).is_some_and(is_secret_name));
    for (values, marks) in SENSITIVITY_MARKS {
        if let (Some(values), Some(marks)) = (position(entries, values), position(entries, marks))
            && let Ok([(_, values), (_, marks)]) = entries.get_disjoint_mut([values, marks])
        {
            mark_sensitive(values, marks);
        }
    }
    for (key, child) in entries {
        let is_value = VALUE_KEYS.contains(&&**key);
        if is_kubernetes_secret {
            mark_secret_entry(key, child);
        } else if is_sensitive && (is_value || key == "Default") {
            mark_all(child);
        } else if parent == "secretGenerator" && key == "literals" {
            child.for_each_mut(&mut mark_literal);
        }
        let is_entry =
            parent.eq_ignore_ascii_case("secrets") && child.text().is_some_and(|text| !describes_secret(key, text));
        mark_node(child, key, is_value && has_secret_value || is_entry || key == "auth" || is_secret_name(key));
    }
}

/// Marks the value in `NAME=value`. The name stays visible.
fn mark_literal(node: &mut Node<'_>) {
    let Some((name, _)) = node.text().and_then(|text| text.split_once('=')) else { return };
    let is_plain = node.text().is_some_and(|text| text.len() == node.span.len());
    node.span.start += if is_plain { name.len() + 1 } else { 0 };
    node.is_secret = true;
}

/// Marks the secret parts of a top-level entry of a Kubernetes Secret. The entry can be a block of a fragment.
pub(super) fn mark_secret_entry(key: &str, node: &mut Node<'_>) {
    let is_metadata = |key: &str| {
        let keys = ["annotations", "labels", "name", "namespace", "creationTimestamp", "resourceVersion", "uid"];
        keys.contains(&key) || key.contains('/')
    };
    if matches!(key, "data" | "stringData") {
        mark_all(node);
    } else if let Value::Map(entries) = &mut node.value {
        let is_fragment = key.starts_with(yaml::UNKNOWN_PARENT);
        for (key, child) in entries {
            if key == LAST_APPLIED || is_fragment && !is_metadata(key) {
                mark_all(child);
            } else if key == "annotations" {
                mark_secret_entry(key, child);
            }
        }
    }
}

pub(super) fn mark_all(node: &mut Node<'_>) {
    node.for_each_mut(&mut |node| node.is_secret = true);
}

/// Marks the values that are `true` in `marks`, a tree of the same shape.
pub(super) fn mark_sensitive(node: &mut Node<'_>, marks: &Node<'_>) {
    if marks.text() == Some("true") {
        return mark_all(node);
    }
    match &mut node.value {
        Value::Scalar { .. } => {}
        Value::List(items) => items.iter_mut().zip(marks.items()).for_each(|(item, marks)| mark_sensitive(item, marks)),
        Value::Map(entries) => {
            for (key, child) in entries {
                marks.get(key).into_iter().for_each(|marks| mark_sensitive(child, marks));
            }
        }
    }
}

/// Marks values that are text in Base64. Where a diff doesn't show the kind of the object, that suggests a Secret.
pub(super) fn mark_base64(node: &mut Node<'_>) {
    let is_encoded_text = |text: &str| {
        let is_text = |bytes: Vec<u8>| bytes.iter().all(|byte| byte.is_ascii_graphic() || byte.is_ascii_whitespace());
        (text.len() >= 8 || text.ends_with('=')) && STANDARD.decode(text).is_ok_and(is_text)
    };
    node.for_each_mut(&mut |node| node.is_secret |= node.text().is_some_and(is_encoded_text));
}

/// Whether a string holds the manifests of Kubernetes Secrets, and nothing else.
fn holds_only_secrets(text: &str) -> bool {
    text.contains("Secret") && text.contains("kind") && {
        let yaml::Documents { complete, error, .. } = yaml::parse(text);
        error.is_none() && !complete.is_empty() && complete.iter().all(|node| node.text_of("kind") == Some("Secret"))
    }
}

/// Appends the ranges of the marked values in `text`, and of the secrets within its other strings, line by line. Flags and
/// placeholders stay visible.
pub(super) fn collect(tree: &Node<'_>, text: &str, found: &mut Vec<Range<usize>>) {
    collect_within(tree, text, nested::MAX_NESTING, found);
}

fn collect_within(tree: &Node<'_>, text: &str, depth: usize, found: &mut Vec<Range<usize>>) {
    let mut open = vec![("", tree)];
    while let Some((key, node)) = open.pop() {
        open.extend(node.items().iter().map(|item| (key, item)));
        open.extend(node.entries().iter().map(|(key, child)| (&**key, child)));
        let Some(value) = node.text().filter(|value| !is_flag(value) && !is_placeholder(value)) else { continue };
        let (mut start, written) = (node.span.start, text.get(node.span.clone()).unwrap_or_default());
        if !node.is_secret {
            let inner = if node.is_heredoc { Vec::new() } else { nested::within_depth(value, key, depth) };
            // If a secret can't be located, the whole string is hidden.
            if let Some(located) = if inner.is_empty() { Some(inner) } else { nested::locate(value, written, inner) } {
                found.extend(located.into_iter().map(|range| start + range.start..start + range.end));
                continue;
            }
        }
        for line in written.split_inclusive('\n') {
            let from = start + line.len() - line.trim_start().len();
            found.extend(Some(from..from + line.trim().len()).filter(|range| !range.is_empty()));
            start += line.len();
        }
    }
}
