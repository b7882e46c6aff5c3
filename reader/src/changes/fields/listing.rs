//! Lists a changed value. A subtree that comes or goes is one change, and only its dangerous values get their own.

use super::super::harmless::{self, is_always_safe, is_harmless, is_setting_name};
use super::super::model::{
    ChangeAction, FieldChange, FieldRank, FieldValue, LabelChange, PayloadLine, PrivateValues, short_name,
};
use super::super::tree::{Node, Value, hash_of};
use super::names::PendingName;
use super::{Comparison, Context, Finding, has_secret_name, secrets_in};
use governance::payloads::danger::{Danger, Dangers};

/// Further fields with the same dangers and rank are only counted.
const MAX_LISTED_FIELDS: usize = 25;
/// A longer value isn't kept in full, and a summary can't show it.
const MAX_KEPT_BYTES: usize = 100;

#[derive(Default)]
pub(super) struct Subtree {
    /// Whether a value in it has no danger, and so no line of its own.
    has_unlisted: bool,
}

impl Comparison<'_> {
    /// Whether a collection comes or goes in an object that stays.
    pub(super) fn starts_subtree(&self, old: Option<&Node<'_>>, new: Option<&Node<'_>>) -> bool {
        let is_existing = matches!(self.object.action, ChangeAction::Update | ChangeAction::Replace);
        is_existing && self.subtree.is_none() && !self.steps.is_empty() && old.is_none() != new.is_none()
    }

    pub(super) fn compare_subtree(&mut self, old: Option<&Node<'_>>, new: Option<&Node<'_>>, context: Context<'_>) {
        let root = self.steps.len() - 1;
        let was_needed = std::mem::replace(&mut self.steps[root].is_needed, true);
        // "added limits.memory: 1Gi" says more than "added limits".
        if old.or(new).is_some_and(has_one_value) {
            self.compare_children(old, new, context);
            self.steps[root].is_needed = was_needed;
            return;
        }
        self.subtree = Some(Subtree::default());
        self.compare_children(old, new, context);
        self.steps[root].is_needed = was_needed;
        if self.subtree.take().is_some_and(|subtree| subtree.has_unlisted) {
            self.list_root(old, new, context);
        }
    }

    /// Lists "added startupProbe", or "removed sidecar from containers".
    fn list_root(&mut self, old: Option<&Node<'_>>, new: Option<&Node<'_>>, context: Context<'_>) {
        let rank = if new.is_some() { FieldRank::Added } else { FieldRank::Removed };
        let finding = Finding { dangers: Dangers::NONE, rank, is_unscaled: false };
        let is_named_item =
            context.is_item && old.or(new).is_some_and(|item| item.text_of("name").is_some() && !has_secret_name(item));
        if is_named_item && context.secret_list.is_none() && is_setting_name(context.name) {
            let list =
                Context { name: context.parent_name, name_depth: context.name_depth.saturating_sub(1), ..context };
            self.list_by_name(context.name, old, new, list, finding);
        } else {
            self.list(old, new, context, finding);
        }
    }

    /// Lists an item that comes or goes by a name that is known to be harmless.
    pub(super) fn list_by_name(
        &mut self,
        name: &str,
        old: Option<&Node<'_>>,
        new: Option<&Node<'_>>,
        context: Context<'_>,
        finding: Finding,
    ) {
        if let Some(field) = self.list(old, new, context, finding) {
            for value in field.old.iter_mut().chain(&mut field.new) {
                *value = FieldValue::Harmless(name.to_owned());
            }
        }
    }

    /// Counts a change, and returns its entry unless it's only counted.
    pub(super) fn list(
        &mut self,
        old: Option<&Node<'_>>,
        new: Option<&Node<'_>>,
        context: Context<'_>,
        finding: Finding,
    ) -> Option<&mut FieldChange> {
        let Finding { dangers, rank, is_unscaled } = finding;
        if dangers.is_empty()
            && let Some(subtree) = &mut self.subtree
        {
            subtree.has_unlisted = true;
            return None;
        }
        *self.object.field_counts.entry(dangers).or_default() += 1;
        if !self.has_room(dangers, rank) {
            return None;
        }
        let line = match (new, old) {
            (None, Some(old)) if self.subject.is_old_in_before => PayloadLine { side: 'B', number: old.line },
            _ => PayloadLine { number: new.or(old).map_or(1, |node| node.line), ..self.object.line },
        };
        // Show quotes where only they changed, as from the string "80" to the number 80.
        let shows_quotes = old.and_then(Node::text) == new.and_then(Node::text);
        let value = |node: &Node<'_>| describe_value(node, context, dangers, shows_quotes);
        let default = is_unscaled.then(|| FieldValue::Harmless("1".to_owned()));
        let key = context.secret_list.unwrap_or(context.name);
        let is_short = [old, new].into_iter().flatten().all(|node| short_text(node).is_some());
        let can_be_shown = is_short && !shows_quotes && !context.may_hold_secrets && context.secret_list.is_none();
        let field = FieldChange {
            path: short_name(&self.path),
            old: old.map(value),
            new: new.map(value).or(default),
            line,
            dangers,
            key: is_setting_name(key).then(|| key.to_owned()),
            name: None,
            is_item: context.is_item,
            rank,
            is_embedded: self.is_in_string,
            label: is_label(context, &self.path).then(|| label_change(old, new)),
            private_values: if can_be_shown { PrivateValues::OnPage } else { PrivateValues::Never },
        };
        // In a plain document, no object's name says where a subtree belongs.
        let needs_parent = self.subject.kind.name().is_empty() && old.or(new).is_some_and(Node::has_children);
        let name = self.pending_name(context).with_parent(needs_parent && !context.is_item);
        self.push(field, name)
    }

    /// Takes a place in the list of fields, if there is one left.
    pub(super) fn has_room(&mut self, dangers: Dangers, rank: FieldRank) -> bool {
        let listed = self.listed.entry((dangers, rank)).or_default();
        *listed += 1;
        *listed <= MAX_LISTED_FIELDS
    }

    /// Starts the name of the next field.
    pub(super) fn pending_name(&self, context: Context<'_>) -> PendingName {
        let depth = if context.secret_list.is_some() { context.secret_depth } else { context.name_depth };
        PendingName::new(self.object.fields.len(), &self.steps[..depth.min(self.steps.len())])
    }

    pub(super) fn push(&mut self, field: FieldChange, name: PendingName) -> Option<&mut FieldChange> {
        self.names.push(name);
        self.object.fields.push(field);
        self.object.fields.last_mut()
    }
}

/// Whether a collection holds one value, besides the name of a variable.
fn has_one_value(node: &Node<'_>) -> bool {
    match (node.items(), node.entries()) {
        ([], []) => true,
        ([only], _) | (_, [(_, only)]) => has_one_value(only),
        (_, [(name, _), (key, value)]) => name == "name" && key == "value" && !value.has_children(),
        _ => false,
    }
}

/// A selector's labels choose pods, so they aren't mere labels.
fn is_label(context: Context<'_>, path: &str) -> bool {
    let parent = context.parent_key;
    let is_in_labels = !context.is_item && (parent.ends_with("labels") || parent.ends_with("annotations"));
    is_in_labels && !["selector", "Selector", "matchLabels", "subsets["].iter().any(|part| path.contains(part))
}

fn label_change(old: Option<&Node<'_>>, new: Option<&Node<'_>>) -> LabelChange {
    let text = |node: Option<&Node<'_>>| short_text(node?).map(str::to_owned);
    LabelChange { hash: hash_of([old, new].map(|node| node.map(|node| node.hash))), texts: text(old).zip(text(new)) }
}

/// Returns a value that is one short line of ASCII, and no secret.
fn short_text<'n>(node: &'n Node<'_>) -> Option<&'n str> {
    let is_plain = |text: &&str| text.len() <= MAX_KEPT_BYTES && text.bytes().all(|byte| matches!(byte, b' '..=b'~'));
    node.text().filter(|text| !node.is_secret && is_plain(text))
}

pub(super) fn describe_value(
    node: &Node<'_>,
    context: Context<'_>,
    dangers: Dangers,
    shows_quotes: bool,
) -> FieldValue {
    let (text, is_quoted) = match &node.value {
        Value::Scalar { text, is_quoted } => (&**text, *is_quoted),
        Value::List(items) => (if items.is_empty() { "[]" } else { "[…]" }, false),
        Value::Map(entries) => (if entries.is_empty() { "{}" } else { "{…}" }, false),
    };
    let is_about_access = !(dangers & (Dangers::from(Danger::Privilege) | Danger::Exposure.into())).is_empty();
    let can_be_shown = !node.is_secret && !context.may_hold_secrets && context.secret_list.is_none();
    if can_be_shown
        && is_about_access
        && let Some(name) = harmless::policy_name(text)
    {
        FieldValue::Harmless(name.to_owned())
    } else if is_always_safe(text)
        || can_be_shown && context.is_item && context.key == "name" && is_setting_name(text)
        || can_be_shown
            && (is_harmless(context.name, text) || is_about_access && harmless::is_permission(context.key, text))
    {
        FieldValue::Harmless(if shows_quotes && is_quoted { format!("'{text}'") } else { text.to_owned() })
    } else if node.is_secret || !secrets_in(text, context.written_key).is_empty() {
        FieldValue::Secret
    } else {
        FieldValue::Private(short_name(text))
    }
}
