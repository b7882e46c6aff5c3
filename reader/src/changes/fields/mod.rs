//! Compares the old and the new tree of an object, and records each changed value with its dangers.
//!
//! Every value is judged on its own, so dangers and doubts don't depend on how changes are listed.
//!
//! | module | purpose |
//! |---|---|
//! | [`listing`] | lists a changed value, or a whole subtree as one change |
//! | [`items`] | lists the changed items of a list, with the names of variables and arguments |
//! | [`files`] | lists the changed settings of a file inside of a string |
//! | [`names`] | gives a name the parents that it needs |
//!
//! # How lines are worded
//!
//! | change | line |
//! |---|---|
//! | A subtree comes or goes | `removed services.worker`, `added startupProbe` |
//! | A key appears more than once in its document, or its parent is one of several | `worker.replicas 3 → 1` |
//! | The same, with a space for parents that are left out | `proxy limits.memory 1Gi → 64Mi` |
//! | A setting changes in a file inside of a string | `app.yaml pool 10 → 50` |
//! | A variable or an argument changes in a list | `LOG_LEVEL info → debug`, `--workers 4 → 8` |
//!
//! Dangers inside a subtree keep their own lines. A file is in a `ConfigMap`, or under a key such as `app.yaml` or
//! `values`. It can be YAML, JSON, or lines of `name = value`.

mod files;
mod items;
mod listing;
mod names;

use std::collections::{BTreeMap, HashMap};

use super::dangers::{FieldEffect, ObjectKind, Scope, field_effect, unseen_dangers, without_exposure};
use super::harmless::{self, is_secret_list, may_hold_secrets};
use super::hooks::TRACKING_ID;
use super::known::{Key, Values, normalize_key};
use super::model::{ChangeAction, FieldRank, ObjectChange};
use super::other_tools::{is_cloud_template, is_patch};
use super::secrets::{self, LAST_APPLIED, VALUE_KEYS};
use super::sql;
use super::tree::{COMPUTED, Node};
use super::yaml::{self, UNKNOWN_PARENT};
use governance::payloads::change_summary::defaults_to_one_replica;
use governance::payloads::danger::{Danger, Dangers};
use listing::Subtree;
use names::{AlikeEntries, PendingName, Step};

/// Longer keys are cut, because the rules look at a key once for each value below it.
const MAX_KEY_BYTES: usize = 128;

/// Fields that the Kubernetes API server maintains. `kubectl diff` shows them, but no one changes them.
const SERVER_FIELDS: [&str; 5] = ["generation", "resourceVersion", "creationTimestamp", "uid", LAST_APPLIED];

/// The object whose fields are compared.
#[derive(Clone, Copy, Default)]
pub(super) struct Subject<'k> {
    pub kind: ObjectKind<'k>,
    /// Whether the old tree is from `before`, and not from the payload.
    pub is_old_in_before: bool,
    /// The annotations of the hook Jobs that can have another name in `before`.
    pub hook_keys: &'static [&'static str],
    /// Whether the payload says that Argo CD applies it.
    pub is_synced: bool,
    /// Whether the two trees have different names, as two revisions of a generated ConfigMap do.
    pub is_renamed: bool,
    /// Whether the trees come from a cluster, and have [`SERVER_FIELDS`].
    pub is_live: bool,
    /// Whether the trees are hunks of a diff, so that the keys above a value can be missing.
    pub is_fragment: bool,
    /// Whether the hunks don't show the kind of the object, or have no lines around them.
    pub is_unidentified: bool,
}

/// How much is known about the effect of an object's changes, from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Certainty {
    Known,
    /// A string holds SQL that isn't understood in full.
    HasUnknownSql,
    /// Another tool decides what a change does.
    DependsOnTool,
    /// The meaning of a change depends on lines that a diff leaves out.
    LacksContext,
}

/// Adds the changed fields to `object`.
pub(super) fn compare_fields(
    object: &mut ObjectChange,
    subject: Subject<'_>,
    old: Option<&Node<'_>>,
    new: Option<&Node<'_>>,
) -> Certainty {
    let mut comparison = Comparison::new(object, subject, false);
    comparison.compare(old, new, Context::default());
    comparison.finish(old, new)
}

/// Pairs the items of two lists. Equal items cancel out, and the others are paired in their order.
pub(super) fn pair_unequal<'n, 'a>(old: Vec<&'n Node<'a>>, new: Vec<&'n Node<'a>>) -> Vec<Pair<'n, 'a>> {
    let without_equal = |items: &[&'n Node<'a>], others: &[&'n Node<'a>]| {
        let mut counts: HashMap<u64, usize> = HashMap::new();
        others.iter().for_each(|other| *counts.entry(other.hash).or_default() += 1);
        let mut has_equal = |item: &&Node<'a>| {
            counts.get_mut(&item.hash).filter(|count| **count > 0).map(|count| *count -= 1).is_some()
        };
        items.iter().copied().filter(|item| !has_equal(item)).collect()
    };
    pair_in_order(without_equal(&old, &new), without_equal(&new, &old))
}

pub(super) fn pair_in_order<'n, 'a>(old: Vec<&'n Node<'a>>, new: Vec<&'n Node<'a>>) -> Vec<Pair<'n, 'a>> {
    let mut old = old.into_iter();
    let mut new = new.into_iter();
    std::iter::from_fn(|| Some((old.next(), new.next())).filter(|(old, new)| old.is_some() || new.is_some())).collect()
}

/// Whether the items that both lists have are in another order.
fn has_moved_items(lists: [&[Node<'_>]; 2]) -> bool {
    let identity = |item: &Node<'_>| item.get("name").map_or(item.hash, |name| name.hash);
    let mut counts: HashMap<u64, [usize; 2]> = HashMap::new();
    for (side, list) in lists.into_iter().enumerate() {
        list.iter().for_each(|item| counts.entry(identity(item)).or_default()[side] += 1);
    }
    let stays = |id: &u64| counts[id][0] == counts[id][1];
    let [old, new] = lists.map(|list| list.iter().map(identity).filter(stays));
    old.ne(new)
}

fn has_secret_name(item: &Node<'_>) -> bool {
    item.get("name").is_some_and(|name| name.is_secret)
}

/// Stands for a secret in the name of a value. It's no name of a setting, so it's left out.
const HIDDEN_NAME: &str = "…";

pub(super) type Pair<'n, 'a> = (Option<&'n Node<'a>>, Option<&'n Node<'a>>);

struct Comparison<'o> {
    object: &'o mut ObjectChange,
    subject: Subject<'o>,
    /// Whether the trees were parsed from a string within a tree.
    is_in_string: bool,
    path: String,
    /// The keys and the names of items in `path`.
    steps: Vec<Step>,
    /// Present below a key or an item that comes or goes as a whole.
    subtree: Option<Subtree>,
    listed: BTreeMap<(Dangers, FieldRank), usize>,
    names: Vec<PendingName>,
    /// The number of changed values so far.
    judged: usize,
    certainty: Certainty,
}

/// The verdict on one changed value.
#[derive(Clone, Copy)]
struct Finding {
    dangers: Dangers,
    rank: FieldRank,
    /// Whether a workload loses its number of replicas.
    is_unscaled: bool,
}

/// The state that a value inherits from its parent keys.
#[derive(Clone, Copy, Default)]
struct Context<'k> {
    scope: Scope,
    /// The nearest key and the one above it, after [`normalize_key`].
    key: &'k str,
    parent_key: &'k str,
    written_key: &'k str,
    /// Whether the outermost key is below one that a diff doesn't show.
    lacks_root: bool,
    has_siblings: bool,
    /// The nearest key or item name and the one above it, as written.
    name: &'k str,
    parent_name: &'k str,
    /// The number of steps up to `name`, and up to `secret_list`.
    name_depth: usize,
    secret_depth: usize,
    is_item: bool,
    may_hold_secrets: bool,
    /// The outermost key, such as `apiKeys`, whose child keys can be secrets themselves.
    secret_list: Option<&'k str>,
}

impl<'k> Context<'k> {
    fn as_key(&self) -> Key<'k> {
        let parent = if self.lacks_root && self.parent_key.is_empty() { "?" } else { self.parent_key };
        Key { written: self.written_key, normalized: self.key, parent }
    }
}

impl<'o> Comparison<'o> {
    fn new(object: &'o mut ObjectChange, subject: Subject<'o>, is_in_string: bool) -> Self {
        Self {
            object,
            subject,
            is_in_string,
            path: String::new(),
            steps: Vec::new(),
            subtree: None,
            listed: BTreeMap::new(),
            names: Vec::new(),
            judged: 0,
            certainty: Certainty::Known,
        }
    }

    /// Names the listed fields. `old` and `new` are the whole trees.
    fn finish(self, old: Option<&Node<'_>>, new: Option<&Node<'_>>) -> Certainty {
        names::resolve(self.names, [old, new], &mut self.object.fields);
        self.certainty
    }

    fn compare(&mut self, old: Option<&Node<'_>>, new: Option<&Node<'_>>, context: Context<'_>) {
        let has_children = |node: Option<&Node<'_>>| node.is_some_and(Node::has_children);
        let is_blank = |node: &&Node<'_>| node.is_null() || node.text().is_none() && !has_children(Some(node));
        match (old, new) {
            (None, None) => {}
            (Some(old), Some(new)) if old.hash == new.hash => {}
            _ if !has_children(old) && !has_children(new) || new.and_then(Node::text) == Some(COMPUTED) => {
                if !self.compare_json_strings(old, new, context) {
                    self.record(old, new, context, false);
                }
            }
            // The children say all there is to say about a collection that was or becomes empty.
            _ => match (old.filter(|node| !is_blank(node)), new.filter(|node| !is_blank(node))) {
                (Some(old), Some(new)) if old.is_map() != new.is_map() || old.text().or(new.text()).is_some() => {
                    self.compare(Some(old), None, context);
                    self.compare(None, Some(new), context);
                }
                (old, new) if self.starts_subtree(old, new) => self.compare_subtree(old, new, context),
                (old, new) => self.compare_children(old, new, context),
            },
        }
    }

    fn compare_children(&mut self, old: Option<&Node<'_>>, new: Option<&Node<'_>>, context: Context<'_>) {
        if old.or(new).is_some_and(Node::is_map) {
            self.compare_maps(old, new, context);
        } else {
            self.compare_lists(old, new, context);
        }
    }

    /// Compares strings that hold JSON objects, such as IAM policies, by their fields. Returns whether any differ.
    fn compare_json_strings(&mut self, old: Option<&Node<'_>>, new: Option<&Node<'_>>, context: Context<'_>) -> bool {
        fn parse<'n>(node: &'n Node<'_>, key: &str) -> Option<Node<'n>> {
            let text = node.text().filter(|text| !node.is_secret && text.starts_with('{'))?;
            let yaml::Documents { complete, error: None, .. } = yaml::parse(text) else { return None };
            let [mut document] = <[Node<'_>; 1]>::try_from(complete).ok()?;
            document.for_each_mut(&mut |inner| inner.line = node.line);
            secrets::mark(&mut document, key);
            Some(document)
        }
        if self.is_in_string || self.path.ends_with(LAST_APPLIED) {
            return false;
        }
        let [old, new] =
            [old, new].map(|side| side.filter(|node| !node.is_null()).map(|node| parse(node, context.name)));
        if matches!(old, Some(None)) || matches!(new, Some(None)) {
            return false;
        }
        let known = self.judged;
        // The name of a file says where its settings are.
        if let Some(file) = self.steps.last_mut().filter(|step| step.key.contains('.')) {
            file.is_needed = true;
        }
        self.is_in_string = true;
        self.compare(old.flatten().as_ref(), new.flatten().as_ref(), context);
        self.is_in_string = false;
        self.judged > known
    }

    fn compare_maps(&mut self, old: Option<&Node<'_>>, new: Option<&Node<'_>>, context: Context<'_>) {
        let entries = old.into_iter().chain(new).flat_map(Node::entries);
        let mut keys: Vec<&str> = entries.map(|(key, _)| &**key).collect();
        keys.sort();
        keys.dedup();
        let context = Context { scope: context.scope.in_map(self.subject.kind, old, new), ..context };
        let is_named_item = context.is_item && context.name != context.parent_name;
        let has_value = is_named_item && keys.iter().any(|key| VALUE_KEYS.contains(key));
        let alike = AlikeEntries::new(new.or(old));
        for full_key in keys {
            let (old, new) = (old.and_then(|map| map.get(full_key)), new.and_then(|map| map.get(full_key)));
            let key = &full_key[..full_key.floor_char_boundary(MAX_KEY_BYTES)];
            let is_server_field = self.subject.is_live && SERVER_FIELDS.contains(&key) && context.key != "data";
            // The name of a variable is part of the description of its value.
            if is_server_field || has_value && key == "name" || old.map(|node| node.hash) == new.map(|node| node.hash) {
                continue;
            }
            // Argo CD's tracking ID only repeats the new name.
            if self.subject.is_renamed && key == TRACKING_ID && context.key == "annotations" {
                continue;
            }
            if key.starts_with(UNKNOWN_PARENT) {
                self.compare(old, new, Context { lacks_root: true, ..context });
                continue;
            }
            let normalized = normalize_key(key);
            let is_open_data = self.subject.kind.name() == "ConfigMap" && key == "data";
            let depth = self.steps.len() + 1;
            let (name, parent_name, name_depth) = match key {
                _ if VALUE_KEYS.contains(&key) && key != "default" && !context.name.is_empty() => {
                    (context.name, "", context.name_depth)
                }
                "name" if is_named_item => (context.parent_name, "", context.name_depth.saturating_sub(1)),
                _ => (key, context.name, depth),
            };
            let below = Context {
                scope: context
                    .scope
                    .below_key(self.subject.kind, Key { written: key, normalized: &normalized, parent: context.key }),
                written_key: key,
                lacks_root: context.lacks_root,
                has_siblings: false,
                key: &normalized,
                parent_key: context.key,
                name,
                parent_name,
                name_depth,
                secret_depth: if context.secret_list.is_some() { context.secret_depth } else { depth },
                is_item: is_named_item && key == "name",
                may_hold_secrets: context.may_hold_secrets || may_hold_secrets(key) && !is_open_data,
                secret_list: context.secret_list.or(Some(key).filter(|key| is_secret_list(key))),
            };
            let length = self.path.len();
            self.path.extend([if length > 0 { "." } else { "" }, key]);
            self.steps.push(Step::new(key, alike.includes(new.or(old))));
            self.compare(old, new, below);
            self.steps.pop();
            self.path.truncate(length);
        }
    }

    fn compare_lists(&mut self, old: Option<&Node<'_>>, new: Option<&Node<'_>>, context: Context<'_>) {
        // Items that have a name are matched by it. Scalars and empty items only match their equals.
        let mut groups: BTreeMap<(bool, &str), [Vec<&Node<'_>>; 2]> = BTreeMap::new();
        for (side, list) in [old, new].into_iter().enumerate() {
            for item in list.map(Node::items).unwrap_or_default() {
                let name = item.text_of("name").unwrap_or_default();
                groups.entry((!item.has_children(), name)).or_default()[side].push(item);
            }
        }
        let lists = [old, new].map(|list| list.map(Node::items).unwrap_or_default());
        let old_items = lists[0];
        let has_siblings = new.is_some_and(Node::has_children);
        let has_several = lists.iter().any(|items| items.len() > 1);
        let mut is_reordered = true;
        let judged = self.judged;
        for ((is_scalar, name), [old, new]) in groups {
            let name = &name[..name.floor_char_boundary(MAX_KEY_BYTES)];
            let is_hidden = old.iter().chain(&new).any(|item| has_secret_name(item));
            let below = Context {
                name: if name.is_empty() { context.name } else { name },
                parent_name: context.name,
                name_depth: if name.is_empty() { context.name_depth } else { self.steps.len() + 1 },
                is_item: true,
                has_siblings,
                may_hold_secrets: context.may_hold_secrets || may_hold_secrets(name),
                ..context
            };
            let length = self.path.len();
            self.path.extend(["[", name, "]"]);
            if !name.is_empty() {
                self.steps.push(Step::new(if is_hidden { HIDDEN_NAME } else { name }, has_several));
            }
            let mut changed_items = Vec::new();
            for (old, new) in pair_unequal(old, new) {
                is_reordered = false;
                // A document for another tool is compared with the one that it replaces.
                let sides = if is_scalar && !below.scope.is_input {
                    [(None, new), (old, None)]
                } else {
                    [(old, new), (None, None)]
                };
                for (old, new) in sides {
                    let item = Values { old, new, has_siblings, is_existing: true, is_first: old_items.is_empty() };
                    let scope = below.scope.below_item(self.subject.kind, below.as_key(), &item, old_items);
                    let context = Context { scope, ..below };
                    if items::is_one_line(old, new) {
                        changed_items.push(((old, new), self.assess(old, new, context, false)));
                    } else {
                        self.compare(old, new, context);
                    }
                }
            }
            self.list_items(changed_items, lists, below);
            if !name.is_empty() {
                self.steps.pop();
            }
            self.path.truncate(length);
        }
        if is_reordered {
            self.record(old, new, context, true);
        } else if self.judged > judged && has_moved_items(lists) {
            let finding = Finding { dangers: Dangers::NONE, rank: FieldRank::Reordered, is_unscaled: false };
            self.list(old, new, context, finding);
        }
    }

    fn record(&mut self, old: Option<&Node<'_>>, new: Option<&Node<'_>>, context: Context<'_>, is_reordered: bool) {
        let finding = self.assess(old, new, context, is_reordered);
        if !self.list_file(old, new, context, finding) {
            self.list(old, new, context, finding);
        }
    }

    /// Judges a changed value, and notes how much is known about its effect.
    fn assess(
        &mut self,
        old: Option<&Node<'_>>,
        new: Option<&Node<'_>>,
        context: Context<'_>,
        is_reordered: bool,
    ) -> Finding {
        self.judged += 1;
        let effect = self.judge(old, new, context);
        if self.object.action == ChangeAction::Update && new.is_some_and(Node::is_unseen) && !context.scope.is_label {
            let possible = unseen_dangers(self.subject.kind, context.as_key(), old) | context.scope.when_set();
            *self.object.unseen.entry(context.written_key.to_owned()).or_default() |= possible;
        }
        let text = new.and_then(Node::text);
        // Kubernetes gives a workload one replica if their number is removed.
        let is_unscaled = self.object.action == ChangeAction::Update
            && self.path.trim_start_matches('.') == "spec.replicas"
            && defaults_to_one_replica(self.subject.kind.name());
        let rank = match (old.filter(|node| !node.is_null() || new.is_some()), new) {
            _ if text == Some(COMPUTED) => FieldRank::Computed,
            _ if is_reordered => FieldRank::Reordered,
            _ if matches!(text, Some("*" | "0.0.0.0/0" | "::/0")) => FieldRank::Wildcard,
            _ if harmless::names_permission(context.key) && effect.dangers.contains(Danger::Privilege) => {
                FieldRank::Permission
            }
            _ if context.scope.is_label || context.name.contains('/') || context.name == "apiVersion" => {
                FieldRank::Label
            }
            (Some(_), Some(_)) => FieldRank::Value,
            (Some(_), None) if is_unscaled => FieldRank::Value,
            _ if new
                .or(old)
                .is_some_and(|node| node.is_null() || node.text().map_or(!node.is_map(), str::is_empty)) =>
            {
                FieldRank::Label
            }
            (None, Some(_)) => FieldRank::Added,
            (_, None) => FieldRank::Removed,
        };
        let is_secret_set = new.is_some_and(|node| node.is_secret && !node.is_null() && node.text().is_some());
        let (inner_dangers, inner_certainty) = self.read_within_text(context, old.and_then(Node::text), text, effect);
        // A chart hashes its templates to restart pods, so `checksum/secret` changes with each release.
        let is_checksum = context.parent_key.ends_with("annotations") && context.written_key.starts_with("checksum/");
        let dangers = match is_checksum {
            true => Dangers::NONE,
            false => effect.dangers | Dangers::when(is_secret_set, Danger::Secret) | inner_dangers,
        };
        let is_known = effect.is_routine || is_secret_set || !effect.dangers.is_empty();
        let lacks_key = self.subject.is_fragment && context.key.is_empty() && dangers.is_empty();
        let is_routine = effect.is_routine && rank == FieldRank::Value || context.scope.is_label;
        self.certainty = self.certainty.max(match inner_certainty {
            _ if lacks_key || self.subject.is_unidentified && !is_routine => Certainty::LacksContext,
            Some(Certainty::HasUnknownSql) => Certainty::HasUnknownSql,
            _ if is_known || !effect.is_input => Certainty::Known,
            inner => inner.unwrap_or(Certainty::DependsOnTool),
        });
        Finding { dangers, rank, is_unscaled }
    }

    fn judge(&self, old: Option<&Node<'_>>, new: Option<&Node<'_>>, context: Context<'_>) -> FieldEffect {
        let (kind, action) = (self.subject.kind, self.object.action);
        let [old, new] = [old, new].map(|side| side.filter(|node| !node.is_null()));
        let is_existing = matches!(action, ChangeAction::Update | ChangeAction::Replace);
        let values = Values { old, new, is_existing, has_siblings: context.has_siblings, is_first: false };
        let mut effect = field_effect(kind, action, context.scope, context.as_key(), &values);
        // Helm's `set` blocks put a path such as `service.type` into the name of an item, and `env` a variable.
        if context.key == "value" && context.name != "value" {
            let mut keys = context.name.rsplit('.').map(normalize_key);
            let (normalized, parent) = (keys.next().unwrap_or_default(), keys.next().unwrap_or_default());
            let key = Key { written: "", normalized: &normalized, parent: &parent };
            let named = field_effect(kind, action, context.scope, key, &values);
            let is_helm_value = matches!(context.parent_key, "set" | "parameters");
            // A variable such as `RETENTION_DAYS` is routine in other respects.
            let loss = Dangers::when(named.dangers.contains(Danger::Destroy), Danger::Destroy);
            let as_variable = FieldEffect { is_routine: named.is_routine, dangers: effect.dangers | loss, ..effect };
            effect = if is_helm_value { named } else { as_variable };
        }
        // The new object of a replacement has new attributes, such as its id, which open nothing.
        let forced_by = &self.object.forced_by;
        if new.and_then(Node::text) == Some(COMPUTED)
            && !forced_by.is_empty()
            && !self.path.split(['.', '[']).any(|key| forced_by.iter().any(|forcing| forcing == key))
        {
            effect.dangers = without_exposure(effect.dangers);
        }
        // A plan fills the unused fields of a block with empty values.
        effect.is_routine |= kind.is_known
            && [old, new].into_iter().flatten().all(|node| node.text().map_or(!node.has_children(), str::is_empty));
        effect
    }

    /// Returns the dangers inside of a string: a new password, or those of SQL or of a document such as an IAM policy.
    /// If both sides are documents, also says whether the effect of their changes is known.
    fn read_within_text(
        &self,
        context: Context<'_>,
        old: Option<&str>,
        new: Option<&str>,
        effect: FieldEffect,
    ) -> (Dangers, Option<Certainty>) {
        let (key, texts) = (context.written_key, [old, new].map(Option::unwrap_or_default));
        let [mut known, found] = texts.map(|text| secrets_in(text, key));
        known.sort_unstable();
        let mut dangers =
            Dangers::when(found.iter().any(|secret| known.binary_search(secret).is_err()), Danger::Secret);
        if context.key.ends_with("sql") {
            let script = sql::read(texts[1], None);
            dangers |= script.dangers;
            // The value of a key such as `mysql` is rarely SQL.
            if !script.notes.is_empty() && (key.ends_with(".sql") || sql::looks_like_sql(texts[1])) {
                return (
                    dangers,
                    Some(if effect.is_input { Certainty::DependsOnTool } else { Certainty::HasUnknownSql }),
                );
            }
        }
        if self.is_in_string || self.path.ends_with(LAST_APPLIED) {
            return (dangers, None);
        }
        let [mut old, mut new] = texts.map(yaml::parse_embedded);
        let is_read = |text: &str, documents: &[Node<'_>]| {
            text.is_empty() || documents.len() == 1 && yaml::parse(text).error.is_none()
        };
        // An object in a string is applied by another tool, which also removes it, or reads it as a patch.
        let is_object = |document: &Node<'_>| document.text_of("kind").is_some();
        let deletes = |document: &Node<'_>| is_object(document) && document.text_of("$patch") == Some("delete");
        let is_indirect =
            old.iter().chain(&new).any(is_patch) || old.iter().any(is_object) && !has_same_object(&old, &new);
        dangers |= Dangers::when(effect.is_input && new.iter().any(deletes), Danger::Destroy);
        let mut certainty = (effect.is_input && !is_indirect && is_read(texts[0], &old) && is_read(texts[1], &new))
            .then_some(Certainty::Known);
        old.iter_mut().chain(&mut new).for_each(|document| secrets::mark(document, ""));
        for (old, new) in pair_unequal(old.iter().collect(), new.iter().collect()) {
            let kind = new.or(old).and_then(|document| document.text_of("kind")).map(ObjectKind::from_kubernetes);
            let mut object = ObjectChange::new("", self.object.action, self.object.line);
            let subject = Subject { kind: kind.unwrap_or_default(), ..Subject::default() };
            let mut comparison = Comparison::new(&mut object, subject, true);
            comparison.compare(old, new, Context::default());
            certainty = certainty.map(|known| known.max(comparison.certainty));
            dangers |= object.all_dangers();
        }
        (dangers, certainty.filter(|_| !new.iter().any(is_cloud_template)))
    }
}

/// Whether the first documents have the same kind and name.
fn has_same_object<'n>(old: &'n [Node<'_>], new: &'n [Node<'_>]) -> bool {
    let identity = |document: &'n Node<'_>| {
        (document.text_of("kind"), document.get("metadata").and_then(|metadata| metadata.text_of("name")))
    };
    old.first().map(identity) == new.first().map(identity)
}

fn secrets_in<'t>(text: &'t str, key: &str) -> Vec<&'t str> {
    secrets::within(text, key).into_iter().filter_map(|range| text.get(range)).collect()
}
