//! Reads Kubernetes manifests, other YAML or JSON, and lines of `NAME=value`.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::dangers::ObjectKind;
use super::fields::{Certainty, Subject, compare_fields, pair_in_order, pair_unequal};
use super::hooks::{is_test_hook, pair_renamed_jobs, renamable_hooks};
use super::images::images;
use super::model::{ChangeAction, ObjectChange, PayloadChanges, PayloadLine};
use super::outline::outline;
use super::recreation::{self, SYNC_COMMENT};
use super::tree::{MAX_NODES, Node};
use super::yaml::{self, Documents};
use super::{Goal, other_tools, plan, secrets};
use governance::payloads::change_summary::PayloadFormat;
use governance::payloads::change_summary::advice::{self, with_advice};
use governance::payloads::danger::Dangers;

/// Whether a text without a media type is JSON or YAML. Prose and scripts can be valid YAML too, so the first line must
/// be a bracket or a single key.
pub(super) fn looks_like_document(text: &str) -> bool {
    let first = text.lines().find(|line| !line.trim().is_empty() && !line.starts_with('#')).unwrap_or_default();
    let is_key = |key: &str| {
        key.starts_with(char::is_lowercase) && key.chars().all(|c| c.is_alphanumeric() || "_-./".contains(c))
    };
    let starts_with_key = first
        .split_once(':')
        .is_some_and(|(key, value)| is_key(key) && value.chars().next().is_none_or(char::is_whitespace));
    starts_with_key || first.starts_with(['{', '[']) || first.trim_end() == "---"
}

pub(super) fn read(text: &str, before: Option<&str>, goal: Goal, changes: &mut PayloadChanges) {
    let mut new = yaml::parse(text);
    if let [document] = &mut new.complete[..]
        && plan::is_json_plan(document)
    {
        plan::read_json(document, changes);
    } else if let Some(note) = find_unread_report(text, &new) {
        mark_secrets(&mut new);
        changes.add_note(note);
        new.error = None;
    } else if goal == Goal::Secrets {
        mark_secrets(&mut new);
    } else {
        mark_secrets(&mut new);
        let mut old = before.map(yaml::parse);
        old.iter_mut().for_each(mark_secrets);
        if let Some((line, reason)) = old.as_ref().and_then(|old| old.error) {
            changes.add_note(t!(reader.before_unreadable, line, reason));
        }
        changes.secrets_in_before = before.zip(old.as_ref()).and_then(|(before, old)| secrets_of_document(before, old));
        let is_manifest = |document: &Node<'_>| objects_in(document).any(|object| identity(object, false).is_some());
        let has_manifest = old.iter().chain([&new]).flat_map(|documents| &documents.complete).any(is_manifest);
        changes.format = if has_manifest { PayloadFormat::Kubernetes } else { PayloadFormat::Values };
        changes.outline = outline(text, &new);
        changes.images = images(&new);
        let is_synced = text.contains(SYNC_COMMENT);
        let subject = Subject { is_synced, hook_keys: renamable_hooks(goal, before), ..Subject::default() };
        compare_with_before(old.as_ref(), &new, subject, changes);
    }
    if let Some((line, reason)) = new.error {
        changes.add_note(t!(reader.unreadable, line, reason));
        secrets::find_in_templates(text, &mut changes.secrets);
    }
    new.complete.iter().chain(&new.broken).for_each(|document| secrets::collect(document, text, &mut changes.secrets));
}

/// Returns the secrets of a parsed and marked text, unless it's broken or a plan, which need a further search.
fn secrets_of_document(text: &str, documents: &Documents<'_>) -> Option<Vec<Range<usize>>> {
    let is_plan = matches!(&documents.complete[..], [document] if plan::is_json_plan(document));
    if is_plan || documents.error.is_some() {
        return None;
    }
    let mut found = Vec::new();
    documents
        .complete
        .iter()
        .chain(&documents.broken)
        .for_each(|document| secrets::collect(document, text, &mut found));
    secrets::find_inline(text, 0, &mut found);
    Some(found)
}

fn find_unread_report(text: &str, documents: &Documents<'_>) -> Option<String> {
    // A stream has one document in each line, which isn't valid as a whole.
    let first_line = documents.error.and_then(|_| text.lines().next()).map(yaml::parse).unwrap_or_default();
    first_line.complete.first().or(documents.complete.first()).and_then(other_tools::unread_report)
}

fn compare_with_before(
    old: Option<&Documents<'_>>,
    new: &Documents<'_>,
    subject: Subject<'_>,
    changes: &mut PayloadChanges,
) {
    changes.lacks_before = old.is_none();
    changes.has_common_part = old.is_some_and(|old| !parts(old).is_disjoint(&parts(new)));
    if old.is_some() {
        let objects = new.complete.iter().flat_map(objects_in);
        changes.hidden_secrets = objects.filter(|object| is_hidden_secret(object)).map(|object| object.line).collect();
    }
    let subject = Subject { is_old_in_before: true, ..subject };
    for object in compare_documents(old, new, "", subject, changes) {
        changes.add_object(object);
    }
}

/// Argo CD prints the same mask for every value of a Secret.
fn is_hidden_secret(object: &Node<'_>) -> bool {
    let mut values = object.get("data").into_iter().flat_map(Node::entries);
    object.text_of("kind") == Some("Secret") && values.any(|(_, value)| value.text() == Some("++++++++"))
}

/// A Kubernetes object, or a top-level key of another document.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Part<'n> {
    Object(Identity<'n>),
    Key(&'n str),
}

fn parts<'n>(documents: &'n Documents<'_>) -> BTreeSet<Part<'n>> {
    let mut parts = BTreeSet::new();
    for object in documents.complete.iter().flat_map(objects_in) {
        match identity(object, false) {
            Some(identity) => parts.extend([Part::Object(without_hash(identity))]),
            None => parts.extend(object.entries().iter().map(|(key, _)| Part::Key(key))),
        }
    }
    parts
}

pub(super) fn mark_secrets(documents: &mut Documents<'_>) {
    documents.complete.iter_mut().chain(&mut documents.broken).for_each(|document| secrets::mark(document, ""));
}

/// Reads lines of `NAME=value`. Returns `false` if the text has another line, such as a command.
pub(super) fn read_variables(text: &str, before: Option<&str>, changes: &mut PayloadChanges) -> bool {
    let Some(new) = parse_variables(text).filter(|new| !new.complete[0].entries().is_empty()) else { return false };
    let old = before.and_then(parse_variables);
    changes.format = PayloadFormat::Values;
    changes.outline = outline(text, &new);
    changes.images = images(&new);
    compare_with_before(old.as_ref(), &new, Subject::default(), changes);
    secrets::collect(&new.complete[0], text, &mut changes.secrets);
    true
}

pub(super) fn parse_variables(text: &str) -> Option<Documents<'_>> {
    let (mut entries, mut end) = (Vec::new(), 0);
    for (number, whole) in (1..).zip(text.split_inclusive('\n')) {
        let (line, start) = (whole.trim_end(), end);
        end += whole.len();
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        let (name, value) = line.strip_prefix("export ").unwrap_or(line).split_once('=')?;
        let unquote =
            |quote: char| value.strip_prefix(quote)?.strip_suffix(quote).filter(|inner| !inner.contains(quote));
        let quoted = unquote('"').or_else(|| unquote('\''));
        let is_name = !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || "_-.".contains(c));
        let runs_command = value.contains('`')
            || value.contains("$(")
            || quoted.is_none() && (value.contains([' ', '\t', ';', '|', '>', '<']) || value.contains("&&"));
        // A line of Base64 ends in `=` too.
        let is_padding = matches!(value, "" | "=") && name.contains(char::is_lowercase);
        if !is_name || line.contains('\r') || is_padding || runs_command || entries.len() >= MAX_NODES {
            return None;
        }
        let span = start + line.len() - value.len()..start + line.len();
        entries.push((name.into(), Node::scalar(quoted.unwrap_or(value).into(), quoted.is_some(), span, number)));
    }
    let mut documents = Documents { complete: vec![Node::map(entries, 1)], ..Documents::default() };
    mark_secrets(&mut documents);
    Some(documents)
}

/// The kind, namespace and name of a Kubernetes object.
type Identity<'n> = (&'n str, &'n str, &'n str);

/// The old and the new objects of each identity.
pub(super) type Groups<'n, 'a> = BTreeMap<Option<Identity<'n>>, [Vec<&'n Node<'a>>; 2]>;

pub(super) fn identity<'n>(node: &'n Node<'_>, is_fragment: bool) -> Option<Identity<'n>> {
    let (kind, metadata) = (node.text_of("kind")?, node.get("metadata"));
    let field = |key: &str| metadata.and_then(|metadata| metadata.text_of(key));
    let is_object = is_fragment || kind == "Secret" || metadata.is_some() || node.get("apiVersion").is_some();
    let name = field("name").or(field("generateName")).unwrap_or_default();
    is_object.then(|| (kind, field("namespace").unwrap_or_default(), name))
}

fn names_differ(old: &Node<'_>, new: &Node<'_>) -> bool {
    identity(old, false) != identity(new, false)
}

/// Removes the hash that Kustomize appends to a generated name. Another hash is a new revision of the same object.
pub(super) fn without_hash((kind, namespace, name): Identity<'_>) -> Identity<'_> {
    let is_hash = |hash: &str| hash.len() == 10 && hash.bytes().all(|byte| b"2456789bcdfghkmt".contains(&byte));
    let generated = name.rsplit_once('-').filter(|(_, hash)| matches!(kind, "ConfigMap" | "Secret") && is_hash(hash));
    (kind, namespace, generated.map_or(name, |(name, _)| name))
}

/// Adds the note that `certainty` needs. `document` is a side of the object that is named `name`.
pub(super) fn note_certainty(
    certainty: Certainty,
    name: &str,
    kind: &str,
    document: Option<&Node<'_>>,
    changes: &mut PayloadChanges,
) {
    match certainty {
        Certainty::Known => {}
        Certainty::HasUnknownSql => changes.add_note(with_advice(&t!(reader.inner_sql, name), advice::OWN_SQL)),
        Certainty::DependsOnTool => changes.add_unknown_effect(other_tools::advice(kind, document)),
        Certainty::LacksContext => {
            changes.add_note(with_advice(&t!(reader.context_missing, name), advice::WHOLE_FILES))
        }
    }
}

/// Returns a name such as "Deployment api/worker".
pub(super) fn object_name((kind, namespace, name): Identity<'_>) -> String {
    if namespace.is_empty() { format!("{kind} {name}") } else { format!("{kind} {namespace}/{name}") }
}

/// Returns the items of a Kubernetes `List` or of an array of objects, or else the document itself.
pub(super) fn objects_in<'n, 'a>(document: &'n Node<'a>) -> Box<dyn Iterator<Item = &'n Node<'a>> + 'n> {
    let is_list = document.text_of("kind").is_some_and(|kind| kind.ends_with("List"));
    let items = document.get("items").filter(|_| is_list).unwrap_or(document).items();
    if !items.is_empty() && items.iter().all(|item| identity(item, false).is_some()) {
        Box::new(items.iter().flat_map(objects_in))
    } else {
        Box::new(std::iter::once(document))
    }
}

/// Matches Kubernetes objects by their identity, and other documents by their order. The latter are named `file`.
pub(super) fn compare_documents(
    old: Option<&Documents<'_>>,
    new: &Documents<'_>,
    file: &str,
    subject: Subject<'_>,
    changes: &mut PayloadChanges,
) -> Vec<ObjectChange> {
    let mut groups = Groups::new();
    for (side, documents) in [old, Some(new)].into_iter().enumerate() {
        for object in documents.iter().flat_map(|documents| &documents.complete).flat_map(objects_in) {
            groups.entry(identity(object, subject.is_unidentified).map(without_hash)).or_default()[side].push(object);
        }
    }
    pair_renamed_jobs(&mut groups, subject.hook_keys);
    let is_synced = subject.is_synced || new.complete.iter().flat_map(objects_in).any(recreation::is_tracked);
    let old_side = if subject.is_old_in_before { 'B' } else { changes.line(0).side };
    let mut objects = Vec::new();
    for (identity, [mut olds, mut news]) in groups {
        let name = identity.map_or_else(|| file.to_owned(), object_name);
        if identity.is_some() {
            news.iter().for_each(|node| changes.add_section(changes.line(node.line), &name));
            // The order of objects with the same identity mustn't affect the result.
            [&mut olds, &mut news].into_iter().for_each(|nodes| nodes.sort_by_key(|node| node.hash));
        }
        let kind = identity.map(|(kind, ..)| ObjectKind::from_kubernetes(kind)).unwrap_or_default();
        let subject = Subject { kind, is_unidentified: subject.is_unidentified && identity.is_none(), ..subject };
        let cause = news.iter().find_map(|new| recreation::find_cause(olds.first().copied(), new, is_synced));
        let pairs = if cause.is_some() { pair_in_order(olds, news) } else { pair_unequal(olds, news) };
        for (old_node, new_node) in pairs {
            let document = new_node.or(old_node);
            let own_kind = document.map_or(kind, |manifest| kind.with_manifest(manifest));
            let is_renamed = old_node.zip(new_node).is_some_and(|(old, new)| names_differ(old, new));
            let subject = Subject { kind: own_kind, is_renamed, ..subject };
            let (action, line) = match (old_node, new_node) {
                // An object can seem to be missing only because the rest of the payload is unreadable.
                (_, None) if new.error.is_some() => continue,
                (_, Some(node)) if identity.is_some() && node.text_of("$patch") == Some("delete") => {
                    (ChangeAction::Destroy, changes.line(node.line))
                }
                (Some(node), None) if identity.is_some() && !other_tools::is_patch(node) => {
                    (ChangeAction::Destroy, PayloadLine { side: old_side, number: node.line })
                }
                (Some(node), None) => (ChangeAction::Update, PayloadLine { side: old_side, number: node.line }),
                (None, Some(node)) if old.is_none() => (ChangeAction::Apply, changes.line(node.line)),
                (None, Some(node)) if identity.is_some() => (ChangeAction::Create, changes.line(node.line)),
                (_, node) => (ChangeAction::Update, changes.line(node.map_or(1, |node| node.line))),
            };
            let is_test = action == ChangeAction::Destroy && document.is_some_and(is_test_hook);
            let dangers = if is_test { Dangers::NONE } else { kind.action_dangers(action, None) };
            let mut object = ObjectChange { dangers, ..ObjectChange::new(&name, action, line) };
            let certainty = if action == ChangeAction::Destroy {
                changes.add_section(line, &name);
                if subject.kind.is_known { Certainty::Known } else { Certainty::DependsOnTool }
            } else if new_node.is_some_and(|node| node.text().is_some()) {
                changes.add_note(t!(reader.unreadable, line = line.number, reason = t!(reader.plain_text)));
                continue;
            } else {
                let is_input = |node| other_tools::is_cloud_template(node) || other_tools::is_patch(node);
                let at_best = if document.is_some_and(is_input) { Certainty::DependsOnTool } else { Certainty::Known };
                compare_fields(&mut object, subject, old_node, new_node).max(at_best)
            };
            let cause = cause.or_else(|| recreation::find_cause_in_change(old_node?, new_node?));
            if let Some(cause) = cause
                && action != ChangeAction::Destroy
            {
                recreation::mark_replaced(&mut object, cause);
            }
            note_certainty(certainty, &object.name, kind.name(), document, changes);
            objects.push(object);
        }
    }
    objects
}
