//! Describes the creation of an object.

use crate::change::{Change, Reuse, Tool};
use crate::json::{MASK, get, items, set, text};
use crate::review::Review;
use crate::{generated, update};
use governance::Action;

pub(crate) fn describe_new_object(review: &Review, mut change: Change) -> Change {
    change.after = generated::mask_values(&change, text(&review.object, &["metadata", "uid"]));
    let debugger = generated::mask_node_debugger_name(&change.new).filter(|_| change.is("", "pods"));
    if debugger.is_some() {
        // It's `manifest.apply` as well, because anyone can give any pod such a name.
        change.actions.insert(Action::CommandExecute);
        let container = items(&change.new, &["spec", "containers"]).first().map_or("", |first| text(first, &["name"]));
        change.tool = Some(Tool::Debug { pod: change.object.name.clone(), container: container.to_owned() });
    }
    let with_uuid = generated::name_uuid(&change).map(str::to_owned).map(|uuid| {
        generated::mask_uuid(&mut change.after, &uuid);
        change.object.name.replace(&uuid, MASK)
    });
    if let Some(name) = debugger.or_else(|| generated::mask_generated_name(&change.new)).or(with_uuid) {
        set(&mut change.after, &["metadata", "name"], name.as_str().into());
        (change.object.name, change.reuse) = (name, Reuse::Once);
    }
    let is_token = update::is_token_secret(&change);
    if is_token {
        change.actions.insert(Action::TokenIssue);
    }
    if !is_token || !get(&change.new, &["data"]).is_null() {
        change.actions.insert(Action::ManifestApply);
    }
    change
}
