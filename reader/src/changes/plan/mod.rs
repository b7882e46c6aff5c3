//! Reads the plans of Terraform and OpenTofu.

mod attributes;
mod json;
mod terragrunt;
mod text;

pub(super) use json::{is_json_plan, read_json};
pub use text::is_text_plan;
pub(super) use text::read_text;

use super::dangers::{ObjectKind, without_exposure};
use super::documents::note_certainty;
use super::fields::{Certainty, Subject, compare_fields};
use super::model::{ChangeAction, ObjectChange, PayloadChanges, short_name};
use super::tree::Node;

/// Adds a resource with its attributes before and after the change.
fn add_resource(
    mut object: ObjectChange,
    resource_type: &str,
    old: Option<&Node<'_>>,
    new: Option<&Node<'_>>,
    changes: &mut PayloadChanges,
) {
    // `kubernetes_manifest` wraps an object of any kind.
    let manifest =
        new.into_iter().chain(old).find_map(|values| values.get("manifest").filter(|manifest| manifest.is_map()));
    let wrapped = manifest
        .and_then(|manifest| Some(ObjectKind::from_kubernetes(manifest.text_of("kind")?).with_manifest(manifest)));
    let kind = wrapped.unwrap_or_else(|| ObjectKind::from_terraform(resource_type));
    object.dangers = kind.action_dangers(object.action, if object.action == ChangeAction::Destroy { old } else { new });
    // The fields that force a replacement say whether it opens access.
    if !object.forced_by.is_empty() {
        object.dangers = without_exposure(object.dangers);
    }
    object.forced_by.sort_unstable();
    object.forced_by.dedup();
    let subject = Subject { kind, ..Subject::default() };
    let certainty = match object.action {
        ChangeAction::Create => compare_fields(&mut object, subject, None, new),
        ChangeAction::Update | ChangeAction::Replace => compare_fields(&mut object, subject, old, new),
        _ => Certainty::Known,
    };
    note_certainty(certainty, &object.name, kind.name(), None, changes);
    for (key, possible) in std::mem::take(&mut object.unseen) {
        if !possible.without(object.all_dangers()).is_empty() {
            changes.add_doubt(t!(reader.unseen_value, field = short_name(&key), name = object.name), possible);
        }
    }
    changes.add_object(object);
}

/// Adds the new object of a replacement that forgets the old one.
fn add_successor(name: &str, line: usize, resource_type: &str, new: Option<&Node<'_>>, changes: &mut PayloadChanges) {
    add_resource(ObjectChange::new(name, ChangeAction::Create, changes.line(line)), resource_type, None, new, changes);
}

/// Adds a changed output by its name alone, because its value can be a secret.
fn add_output(name: &str, line: usize, changes: &mut PayloadChanges) {
    let name = t!(reader.output, name = short_name(name));
    changes.add_object(ObjectChange::new(&name, ChangeAction::Other, changes.line(line)));
}
