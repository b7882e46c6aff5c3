//! Reads the output of `terraform show -json`.

use std::collections::HashSet;

use super::super::model::{ChangeAction, ObjectChange, PayloadChanges, short_name};
use super::super::secrets;
use super::super::tree::{COMPUTED, Node, Value, position};
use super::{add_output, add_resource, add_successor};
use governance::payloads::change_summary::PayloadFormat;

/// A shorter sensitive value isn't looked for elsewhere in the plan, because it could be there by chance.
const MIN_TRACED_BYTES: usize = 6;

pub fn is_json_plan(document: &Node<'_>) -> bool {
    let has = |key: &str| document.get(key).is_some();
    !has("kind") && (has("resource_changes") || has("format_version") && has("planned_values"))
}

pub fn read_json(plan: &mut Node<'_>, changes: &mut PayloadChanges) {
    changes.format = PayloadFormat::PlanJson;
    if let Some(Node { value: Value::List(resources), .. }) = plan.get_mut("resource_changes") {
        resources.iter_mut().filter_map(|resource| resource.get_mut("change")).for_each(add_computed_values);
    } else if plan.get("resource_changes").is_some_and(|resources| !resources.is_null()) {
        changes.add_note(t!(reader.plan_incomplete).to_owned());
    }
    mark_secrets(plan);
    let has_items = |key: &str| plan.get(key).is_some_and(|list| !list.items().is_empty());
    let major_version = plan.text_of("format_version").and_then(|version| version.split('.').next());
    if !matches!(major_version, None | Some("0" | "1")) {
        changes.add_first_note(t!(reader.plan_format_unknown));
    } else if plan.text_of("errored") == Some("true") {
        changes.add_first_note(t!(reader.plan_failed));
    } else if has_items("deferred_changes") || has_items("action_invocations") {
        changes.add_note(t!(reader.plan_incomplete).to_owned());
    }
    for resource in plan.get("resource_changes").map(Node::items).unwrap_or_default() {
        read_resource(resource, changes);
    }
    for (name, change) in plan.get("output_changes").map(Node::entries).unwrap_or_default() {
        if actions(change) != ["no-op"] {
            add_output(name, change.line, changes);
        }
    }
    let context = plan.entries().iter().filter(|(key, _)| !matches!(&**key, "resource_changes" | "output_changes"));
    changes.preamble = context.map(|(_, node)| node.line..node.line + 1).collect();
}

fn actions<'n>(change: &'n Node<'_>) -> Vec<&'n str> {
    change.get("actions").map(Node::items).unwrap_or_default().iter().filter_map(Node::text).collect()
}

fn read_resource(resource: &Node<'_>, changes: &mut PayloadChanges) {
    let address = resource.text_of("address").unwrap_or(t!(reader.unnamed_resource));
    let change = resource.get("change").unwrap_or(resource);
    let is_imported = change.get("importing").is_some_and(Node::is_map);
    let moved_from = resource.text_of("previous_address").filter(|previous| *previous != address).map(short_name);
    let action = match actions(change)[..] {
        ["create"] => ChangeAction::Create,
        ["update"] => ChangeAction::Update,
        ["delete"] => ChangeAction::Destroy,
        ["delete", "create"] | ["create", "delete"] => ChangeAction::Replace,
        ["forget"] | ["forget", "create"] | ["create", "forget"] => ChangeAction::Forget,
        ["no-op"] if is_imported => ChangeAction::Import,
        ["no-op"] if moved_from.is_some() => ChangeAction::Move,
        ["no-op" | "read"] => return,
        _ => return changes.add_note(t!(reader.unreadable, line = resource.line, reason = t!(reader.unknown_action))),
    };
    let line = changes.line(resource.line);
    changes.add_section(line, address);
    let paths = change.get("replace_paths").map(Node::items).unwrap_or_default();
    let last_key = |path: &Node<'_>| {
        let mut keys = path.items().iter().filter_map(Node::text);
        keys.rfind(|key| key.parse::<usize>().is_err()).map(short_name)
    };
    let forced_by = paths.iter().filter_map(last_key).collect();
    let object = ObjectChange { forced_by, moved_from, is_imported, ..ObjectChange::new(address, action, line) };
    let values = |key: &str| change.get(key).filter(|values| !values.is_null());
    let resource_type = resource.text_of("type").unwrap_or_default();
    add_resource(object, resource_type, values("before"), values("after"), changes);
    if action == ChangeAction::Forget && actions(change).contains(&"create") {
        add_successor(address, resource.line, resource_type, values("after"), changes);
    }
}

/// Puts a placeholder into `after` for each value that `after_unknown` marks. They would otherwise look removed.
fn add_computed_values(change: &mut Node<'_>) {
    let Value::Map(entries) = &mut change.value else { return };
    if let (Some(after), Some(marks)) = (position(entries, "after"), position(entries, "after_unknown"))
        && let Ok([(_, after), (_, marks)]) = entries.get_disjoint_mut([after, marks])
    {
        fill_in(after, marks);
    }
}

fn fill_in<'a>(node: &mut Node<'a>, marks: &Node<'a>) {
    let is_computed = |marks: &Node<'_>| marks.text() == Some("true");
    let computed = |line| Node::scalar(COMPUTED.into(), false, 0..0, line);
    match &mut node.value {
        _ if is_computed(marks) => *node = computed(marks.line),
        Value::Scalar { .. } => {}
        Value::List(items) => {
            items.iter_mut().zip(marks.items()).for_each(|(item, marks)| fill_in(item, marks));
            *node = Node::list(std::mem::take(items), node.line);
        }
        Value::Map(entries) => {
            let mut missing = Vec::new();
            for (key, marks) in marks.entries() {
                match position(entries, key) {
                    Some(index) => fill_in(&mut entries[index].1, marks),
                    None if is_computed(marks) => missing.push((key.clone(), computed(marks.line))),
                    None => {}
                }
            }
            missing.append(entries);
            *node = Node::map(missing, node.line);
        }
    }
}

/// Returns the variables of a module that are sensitive, or that it gives to a sensitive variable of another module.
/// Marks their defaults, and the constants that it gives.
fn mark_sensitive_variables(module: &mut Node<'_>) -> HashSet<String> {
    let declared = module.get("variables").map(Node::entries).unwrap_or_default().iter();
    let sensitive = declared.filter(|(_, variable)| variable.text_of("sensitive") == Some("true"));
    let mut names = HashSet::from_iter(sensitive.map(|(name, _)| name.to_string()));

    if let Some(Node { value: Value::Map(calls), .. }) = module.get_mut("module_calls") {
        for (_, call) in calls {
            for name in call.get_mut("module").map(mark_sensitive_variables).unwrap_or_default() {
                let Some(given) = call.get_mut("expressions").and_then(|all| all.get_mut(&name)) else { continue };
                given.get_mut("constant_value").into_iter().for_each(secrets::mark_all);
                // A reference to `var.db.password` comes with one to `var.db`.
                let references = given.get("references").map(Node::items).unwrap_or_default().iter();
                names.extend(references.filter_map(|one| one.text()?.strip_prefix("var.")).map(str::to_owned));
            }
        }
    }

    for name in &names {
        let default = ["variables", name, "default"].iter().try_fold(&mut *module, |node, key| node.get_mut(key));
        default.into_iter().for_each(secrets::mark_all);
    }
    names
}

/// Marks what the plan calls sensitive. A plan repeats such values without a mark, so copies are marked too.
fn mark_secrets(plan: &mut Node<'_>) {
    let root = plan.get_mut("configuration").and_then(|configuration| configuration.get_mut("root_module"));
    for name in root.map(mark_sensitive_variables).unwrap_or_default() {
        plan.get_mut("variables")
            .and_then(|variables| variables.get_mut(&name))
            .into_iter()
            .for_each(secrets::mark_all);
    }
    secrets::mark(plan, "");
    let mut hashes = HashSet::new();
    plan.for_each(&mut |node| {
        let is_traced = |text: &str| text.len() >= MIN_TRACED_BYTES && text != COMPUTED;
        hashes.extend((node.is_secret && node.text().is_some_and(is_traced)).then_some(node.hash));
    });
    plan.for_each_mut(&mut |node| node.is_secret |= hashes.contains(&node.hash));
}
