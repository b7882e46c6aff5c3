//! Server functions for custom actions.

use governance::organization::action::{Action, ActionBody, CustomKey, ready_made};
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use service::actions;

use crate::actions::settings_path;
use crate::components::settings::actions::HeadlineExample;
use crate::kit::form_answer::render_fragment;
use crate::session::{caller, system};
use crate::{AppError, form};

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
    fn into_body_without_schema(self) -> ActionBody {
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
    fn try_into_body(self) -> Result<ActionBody, AppError> {
        let schema = self.payload_schema.trim();
        let schema =
            if schema.is_empty() { Ok(Some(serde_json::Value::Null)) } else { serde_json::from_str(schema).map(Some) };
        let mut refused = AppError::invalid();
        if self.targets.is_empty() {
            refused = refused.field("targets", t!(own_actions.targets_missing));
        }
        match schema {
            Ok(payload_schema) if refused.errors.is_empty() => {
                Ok(ActionBody { payload_schema, ..self.into_body_without_schema() })
            }
            Ok(_) => Err(refused),
            Err(error) => Err(refused.field("payloadSchema", t!(own_actions.schema_not_json, error))),
        }
    }
}

#[server(endpoint = "actions/create")]
pub async fn create_action(#[server(flatten)] action: ActionForm) -> Result<(), AppError> {
    let action = actions::create(&system()?, &caller().await?, &action.try_into_body()?).await?;
    form::redirect_with_notice(&settings_path(action.key), &t!(own_actions.created, name = action.name));
    Ok(())
}

/// Creates a custom action from the ready-made definition with this key.
#[server(endpoint = "actions/switch-on")]
pub async fn switch_on_action(key: String) -> Result<(), AppError> {
    let ready = ready_made().into_iter().find(|ready| ready.action.key() == key).ok_or_else(AppError::not_found)?;
    let (system, caller) = (system()?, caller().await?);
    let action = actions::create(&system, &caller, &ActionBody::from(&ready)).await?;
    let is_unprotected = actions::protecting_policies(&system, &caller, action.key).await?.is_empty();
    let name = &action.name;
    let notice =
        if is_unprotected { t!(own_actions.switched_on_unprotected, name) } else { t!(own_actions.switched_on, name) };
    form::redirect_with_notice("/settings/actions", &notice);
    Ok(())
}

/// Updates everything about an action except its key. Fails with 409 if the change would let requests bypass a policy
/// or a freeze.
#[server(endpoint = "actions/update")]
pub async fn update_action(#[server(flatten)] action: ActionForm) -> Result<(), AppError> {
    let key = parse_custom_key(&action.key)?;
    let action = actions::change(&system()?, &caller().await?, key, &action.try_into_body()?).await?;
    form::redirect_with_notice(&settings_path(action.key), &t!(own_actions.saved, name = action.name));
    Ok(())
}

/// Archives an action. Fails with 409 while a policy refers to it.
#[server(endpoint = "actions/archive")]
pub async fn archive_action(id: String) -> Result<(), AppError> {
    let action = actions::archive(&system()?, &caller().await?, parse_custom_key(&id)?).await?;
    form::redirect_with_notice(&settings_path(action.key), &t!(own_actions.was_archived, name = action.name));
    Ok(())
}

/// Makes an archived action available again.
#[server(endpoint = "actions/restore")]
pub async fn restore_action(id: String) -> Result<(), AppError> {
    let action = actions::restore(&system()?, &caller().await?, parse_custom_key(&id)?).await?;
    form::redirect_with_notice(&settings_path(action.key), &t!(own_actions.restored, name = action.name));
    Ok(())
}

/// Renders an example request headline for the action in the form. Saves nothing.
#[server(endpoint = "actions/headline")]
pub async fn show_headline(#[server(flatten)] action: ActionForm) -> Result<String, AppError> {
    Ok(render_fragment(move || view! { <HeadlineExample action=action.into_body_without_schema() /> }))
}

/// Parses the key of a custom action. Fails with 404 for any other key.
fn parse_custom_key(key: &str) -> Result<CustomKey, AppError> {
    match key.parse() {
        Ok(Action::Custom(key)) => Ok(key),
        _ => Err(AppError::not_found()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_schema_and_missing_targets_are_field_errors() {
        let form = ActionForm { payload_schema: "{".into(), ..ActionForm::default() };
        let refused = form.try_into_body().unwrap_err();
        assert_eq!(refused.errors.keys().collect::<Vec<_>>(), ["payloadSchema", "targets"]);
    }

    #[test]
    fn unchecked_boxes_are_false() {
        let form =
            ActionForm { targets: vec!["project".into()], payload_schema: "{}\r\n".into(), ..ActionForm::default() };
        let body = form.try_into_body().unwrap();
        assert_eq!((body.blocked_by_freeze, body.replaces_older), (Some(false), Some(false)));
        assert_eq!(body.payload_schema, Some(serde_json::json!({})));
    }
}
