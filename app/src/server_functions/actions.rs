//! Server functions for custom actions.

use governance::action::{Action, ActionBody, CustomKey, ready_made};
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use service::actions;

use crate::actions::page_of;
use crate::components::settings::actions::HeadlineExample;
use crate::kit::form_answer::html;
use crate::session::{caller, system};
use crate::{Refused, form};

/// The fields of the action form, as submitted text.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct ActionForm {
    pub key: String,
    pub name: String,
    pub verb: String,
    pub description: String,
    pub risk: String,
    pub targets: Vec<String>,
    #[serde(rename = "type")]
    pub kind: String,
    /// `"true"` if the checkbox is checked.
    pub blocked_by_freeze: String,
    /// `"true"` if the checkbox is checked.
    pub replaces_older: String,
    /// A JSON Schema, if any.
    pub payload_schema: String,
}

impl ActionForm {
    fn body(self) -> ActionBody {
        ActionBody {
            key: self.key,
            name: self.name,
            verb: self.verb,
            description: self.description,
            risk: self.risk,
            targets: self.targets,
            kind: self.kind,
            blocked_by_freeze: Some(self.blocked_by_freeze == "true"),
            replaces_older: Some(self.replaces_older == "true"),
            payload_schema: None,
        }
    }

    /// Converts the form to an action with its payload schema. Fails if no target is selected or the schema isn't JSON.
    fn whole(self) -> Result<ActionBody, Refused> {
        let schema = self.payload_schema.trim();
        let schema =
            if schema.is_empty() { Ok(Some(serde_json::Value::Null)) } else { serde_json::from_str(schema).map(Some) };
        let mut refused = Refused::invalid();
        if self.targets.is_empty() {
            refused = refused.field("targets", t!(own_actions.targets_missing));
        }
        match schema {
            Ok(payload_schema) if refused.errors.is_empty() => Ok(ActionBody { payload_schema, ..self.body() }),
            Ok(_) => Err(refused),
            Err(error) => Err(refused.field("payloadSchema", t!(own_actions.schema_not_json, error))),
        }
    }
}

/// Creates a custom action.
#[server(endpoint = "actions/create")]
pub async fn create_action(#[server(flatten)] action: ActionForm) -> Result<(), Refused> {
    let action = actions::create(&system()?, &caller().await?, &action.whole()?).await?;
    form::done(&page_of(action.key), &t!(own_actions.created, name = action.name));
    Ok(())
}

/// Creates a custom action from the ready-made definition with this key.
#[server(endpoint = "actions/switch-on")]
pub async fn switch_on_action(key: String) -> Result<(), Refused> {
    let ready = ready_made().into_iter().find(|ready| ready.action.key() == key).ok_or_else(Refused::not_found)?;
    let (system, caller) = (system()?, caller().await?);
    let action = actions::create(&system, &caller, &ActionBody::from(&ready)).await?;
    let open = actions::protecting(&system, &caller, action.key).await?.is_empty();
    let name = &action.name;
    let notice = if open { t!(own_actions.switched_on_unprotected, name) } else { t!(own_actions.switched_on, name) };
    form::done("/settings/actions", &notice);
    Ok(())
}

/// Updates everything about an action except its key. Fails with 409 if the change would let requests bypass a policy
/// or a freeze.
#[server(endpoint = "actions/update")]
pub async fn update_action(#[server(flatten)] action: ActionForm) -> Result<(), Refused> {
    let key = own(&action.key)?;
    let action = actions::change(&system()?, &caller().await?, key, &action.whole()?).await?;
    form::done(&page_of(action.key), &t!(own_actions.saved, name = action.name));
    Ok(())
}

/// Archives an action. Fails with 409 while a policy refers to it.
#[server(endpoint = "actions/archive")]
pub async fn archive_action(id: String) -> Result<(), Refused> {
    let action = actions::archive(&system()?, &caller().await?, own(&id)?).await?;
    form::done(&page_of(action.key), &t!(own_actions.was_archived, name = action.name));
    Ok(())
}

/// Makes an archived action available again.
#[server(endpoint = "actions/restore")]
pub async fn restore_action(id: String) -> Result<(), Refused> {
    let action = actions::restore(&system()?, &caller().await?, own(&id)?).await?;
    form::done(&page_of(action.key), &t!(own_actions.restored, name = action.name));
    Ok(())
}

/// Renders an example request headline for the action in the form. Saves nothing.
#[server(endpoint = "actions/headline")]
pub async fn show_headline(#[server(flatten)] action: ActionForm) -> Result<String, Refused> {
    Ok(html(move || view! { <HeadlineExample action=action.body() /> }))
}

/// Parses the key of a custom action. Fails with 404 for any other key.
fn own(key: &str) -> Result<CustomKey, Refused> {
    match key.parse() {
        Ok(Action::Custom(key)) => Ok(key),
        _ => Err(Refused::not_found()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_no_action_is_told_beside_its_fields() {
        let form = ActionForm { payload_schema: "{".into(), ..ActionForm::default() };
        let refused = form.whole().unwrap_err();
        assert_eq!(refused.errors.keys().collect::<Vec<_>>(), ["payloadSchema", "targets"]);
    }

    #[test]
    fn a_box_that_is_not_ticked_says_no() {
        let form =
            ActionForm { targets: vec!["project".into()], payload_schema: "{}\r\n".into(), ..ActionForm::default() };
        let body = form.whole().unwrap();
        assert_eq!((body.blocked_by_freeze, body.replaces_older), (Some(false), Some(false)));
        assert_eq!(body.payload_schema, Some(serde_json::json!({})));
    }
}
