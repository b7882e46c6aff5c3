//! API types for actions.

use crate::organization::action::{Action, ActionType, Actions, Definition, Risk};
use crate::organization::resources::Scope;
use serde::{Deserialize, Serialize};

/// A protected action. `ActionBody` is the body that defines a custom one.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct ActionView {
    pub key: Action,
    pub name: String,
    /// The phrase that precedes the target's name in a headline: `Deploy`, `Run command on`.
    pub verb: String,
    pub description: String,
    pub risk: Risk,
    /// The kinds of target that the action accepts.
    pub targets: Vec<Scope>,
    /// The type under which lists group the action.
    #[serde(rename = "type")]
    pub kind: ActionType,
    /// Whether a freeze of the environment blocks the action.
    pub blocked_by_freeze: bool,
    /// Whether a newer request for the same target supersedes an older one.
    pub replaces_older: bool,
    /// A JSON Schema that payloads must match.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<Object>))]
    pub payload_schema: Option<serde_json::Value>,
    /// Parts of the schema that check nothing, such as misspelled keywords.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "openapi", schema(required = false))]
    pub warnings: Vec<String>,
    /// Whether the action is built in, and so the same in every organization.
    pub built_in: bool,
    /// Whether the action is archived. New requests can't use an archived action.
    pub archived: bool,
}

impl ActionView {
    /// Returns `None` if the organization doesn't have this action.
    pub fn for_action(action: Action, actions: &Actions) -> Option<Self> {
        let Definition { name, verb, description, risk, targets, kind, blocked_by_freeze, replaces_older, .. } =
            actions.definition(action)?;
        let custom = actions.custom_for(action);
        let schema = custom.and_then(|custom| custom.payload_schema.as_deref());
        let payload_schema = schema.and_then(|schema| serde_json::from_str(schema).ok());
        Some(Self {
            key: action,
            name: name.to_string(),
            verb: verb.to_string(),
            description: description.to_string(),
            risk: *risk,
            targets: targets.to_vec(),
            kind: *kind,
            blocked_by_freeze: *blocked_by_freeze,
            replaces_older: *replaces_older,
            warnings: payload_schema.as_ref().map(crate::organization::action::schema::warnings).unwrap_or_default(),
            payload_schema,
            built_in: custom.is_none(),
            archived: custom.is_some_and(|custom| custom.archived),
        })
    }

    /// Returns all of an organization's actions: built-in ones in their usual order, then custom ones by key, including
    /// archived ones.
    pub fn all(actions: &Actions) -> Vec<Self> {
        actions.with_archived().filter_map(|definition| Self::for_action(definition.action, actions)).collect()
    }
}
