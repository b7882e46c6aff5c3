//! Reads the plans of Terraform and OpenTofu.

mod attributes;
mod json;
mod text;

pub(super) use json::{is_json_plan, read_json};
pub use text::is_text_plan;
pub(super) use text::read_text;

use super::dangers::ObjectKind;
use super::fields::{Subject, compare_fields};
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
    object.dangers = kind.action_dangers(object.action);
    object.forced_by.sort_unstable();
    object.forced_by.dedup();
    let subject = Subject { kind, ..Subject::default() };
    match object.action {
        ChangeAction::Create => compare_fields(&mut object, subject, None, new),
        ChangeAction::Update | ChangeAction::Replace => compare_fields(&mut object, subject, old, new),
        _ => true,
    };
    changes.add_object(object);
}

/// Adds a changed output by its name alone, because its value can be a secret.
fn add_output(name: &str, line: usize, changes: &mut PayloadChanges) {
    let name = t!(reader.output, name = short_name(name));
    changes.add_object(ObjectChange::new(&name, ChangeAction::Other, changes.line(line)));
}
