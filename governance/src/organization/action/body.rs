//! Input for a custom action, as it appears in forms, REST bodies and files.

use super::{Action, ActionType, CustomAction, CustomKey, Definition, Risk};
use crate::support::fields::{FieldErrors, optional_text, required_line};
use crate::support::letters::capital;
use crate::support::scope::Scope;
use serde::{Deserialize, Deserializer, Serialize};
use std::borrow::Cow;
use std::str::FromStr;

/// The fields of a custom action. Only the key is required.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ActionBody {
    /// The key that pipelines use, such as `terraform.apply`. Required for a new action. Can't be changed.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub key: String,
    /// The display name, such as `Terraform Apply`. Derived from the key by default.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub name: String,
    /// The phrase before the target's name in headlines, such as `Apply Terraform plan to`. Derived from the name by
    /// default.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub verb: String,
    /// A short description of the action.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub description: String,
    /// `medium`, `high` (default) or `critical`.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub risk: String,
    /// The kinds of target that requests can name: `organization`, `project`, `cluster`, `environment` (default).
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub targets: Vec<String>,
    /// The type used to filter lists: `project` (default), `cluster`, `release`, `promotion`, `rollback` or `security`.
    #[serde(default, rename = "type", skip_serializing_if = "String::is_empty")]
    pub kind: String,
    /// Whether a freeze of the environment blocks it. Defaults to true.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub blocked_by_freeze: Option<bool>,
    /// Whether a newer request for the same target replaces an older one. Defaults to false, except for `terraform.apply`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaces_older: Option<bool>,
    /// A JSON Schema that payloads must match. To remove an action's schema, send `null`.
    #[serde(default, deserialize_with = "keep_null", skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<Object>))]
    pub payload_schema: Option<serde_json::Value>,
}

/// Deserializes `null` as `Some(Value::Null)`, to distinguish it from a missing field.
fn keep_null<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<serde_json::Value>, D::Error> {
    serde_json::Value::deserialize(deserializer).map(Some)
}

/// A new action targets only environments. If it could target a whole project, it could bypass environment policies.
const DEFAULT_TARGETS: [Scope; 1] = [Scope::Environment];

impl ActionBody {
    /// The maximum length of a schema's JSON. Schemas stay in memory and are read for every request.
    pub const MAX_SCHEMA_CHARS: usize = 50_000;

    /// Validates the input and builds the action, or reports all invalid fields. The caller must check that the schema
    /// is a valid JSON Schema.
    pub fn check(&self) -> Result<CustomAction, FieldErrors> {
        let mut errors = FieldErrors::default();
        let key = self.key.trim().to_ascii_lowercase();
        let action = match key.parse() {
            _ if key.is_empty() => Err(t!(actions.key_required).to_owned()),
            Ok(action @ Action::Custom(_)) => Ok(action),
            Ok(built_in) => Err(t!(actions.key_built_in, key = built_in)),
            Err(_) => Err(t!(actions.key_invalid, rule = CustomKey::RULE)),
        };
        let action = action.map_err(|message| errors.add("key", message));
        let mut line = |field: &str, text: &str, fallback: String| {
            if text.trim().is_empty() { fallback } else { required_line(&mut errors, field, text, 60) }
        };
        let name = line("name", &self.name, name_from_key(&key));
        let verb = line("verb", &self.verb, t!(actions.default_verb, name));
        let description = optional_text(&mut errors, "description", &self.description, 300);
        let risk = parse_choice(&mut errors, "risk", &self.risk, Risk::High, t!(actions.allowed_risks));
        let kinds = t!(actions.allowed_types);
        let kind = parse_choice(&mut errors, "type", &self.kind, ActionType::Project, kinds);
        let mut targets: Vec<Scope> = Vec::new();
        for text in &self.targets {
            match text.trim().to_ascii_lowercase().parse() {
                Ok(target) => targets.push(target),
                Err(_) => errors.add("targets", t!(actions.targets_invalid)),
            }
        }
        targets.sort_unstable();
        targets.dedup();
        if targets.is_empty() {
            targets.extend(DEFAULT_TARGETS);
        }
        let schema = self.payload_schema.as_ref().filter(|schema| !schema.is_null());
        let payload_schema = schema.map(ToString::to_string);
        if schema.is_some_and(|schema| !schema.is_object()) {
            errors.add("payloadSchema", t!(actions.schema_invalid));
        } else if payload_schema.as_ref().is_some_and(|schema| schema.chars().count() > Self::MAX_SCHEMA_CHARS) {
            errors.add("payloadSchema", t!(actions.schema_too_long, max = Self::MAX_SCHEMA_CHARS));
        }
        let Ok(action) = action else { return Err(errors) };
        errors.or(CustomAction {
            definition: Definition {
                action,
                name: name.into(),
                verb: verb.into(),
                description: description.into(),
                risk,
                targets: Cow::Owned(targets),
                kind,
                blocked_by_freeze: self.blocked_by_freeze.unwrap_or(true),
                replaces_older: self.replaces_older.unwrap_or(key == "terraform.apply"),
                words: None,
            },
            payload_schema,
            archived: false,
        })
    }

    /// Builds the body for an action, with every field set. The schema is omitted if there is none.
    pub fn from_action(action: &CustomAction) -> Self {
        let CustomAction { definition, payload_schema, .. } = action;
        Self {
            payload_schema: payload_schema.as_deref().and_then(|schema| serde_json::from_str(schema).ok()),
            ..Self::from(definition)
        }
    }

    /// Like [`Self::from_action`], but omits fields that have their default value.
    pub fn without_defaults(action: &CustomAction) -> Self {
        let body = Self::from_action(action);
        let named = Self { key: body.key.clone(), name: body.name.clone(), ..Self::default() };
        let Ok(defaults) = named.check() else { return body };
        let defaults = Self::from_action(&defaults);
        Self {
            name: omit_if_default(name_from_key(&body.key), body.name),
            verb: omit_if_default(defaults.verb, body.verb),
            risk: omit_if_default(defaults.risk, body.risk),
            targets: omit_if_default(defaults.targets, body.targets),
            kind: omit_if_default(defaults.kind, body.kind),
            blocked_by_freeze: omit_if_default(defaults.blocked_by_freeze, body.blocked_by_freeze),
            replaces_older: omit_if_default(defaults.replaces_older, body.replaces_older),
            ..body
        }
    }
}

/// Returns `value`, or an empty value if it equals `field_default`.
fn omit_if_default<T: Default + PartialEq>(field_default: T, value: T) -> T {
    if value == field_default { T::default() } else { value }
}

impl From<&Definition> for ActionBody {
    fn from(definition: &Definition) -> Self {
        Self {
            key: definition.action.to_string(),
            name: definition.name.to_string(),
            verb: definition.verb.to_string(),
            description: definition.description.to_string(),
            risk: definition.risk.into_str().to_owned(),
            targets: definition.targets.iter().map(ToString::to_string).collect(),
            kind: definition.kind.into_str().to_owned(),
            blocked_by_freeze: Some(definition.blocked_by_freeze),
            replaces_older: Some(definition.replaces_older),
            payload_schema: None,
        }
    }
}

/// Derives a display name from a key: "Terraform Apply" from `terraform.apply`.
fn name_from_key(key: &str) -> String {
    let words = key.split(['.', '_', '-']).filter(|word| !word.is_empty());
    words.map(capital).collect::<Vec<_>>().join(" ")
}

/// Parses an enum value, ignoring case. Returns `fallback` if the text is empty, or if it's invalid, which also adds an
/// error.
fn parse_choice<T: FromStr>(errors: &mut FieldErrors, field: &str, text: &str, fallback: T, allowed: &str) -> T {
    let text = text.trim().to_ascii_lowercase();
    if text.is_empty() {
        return fallback;
    }
    text.parse().unwrap_or_else(|_| {
        errors.add(field, t!(actions.not_allowed, allowed));
        fallback
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_key_is_required() {
        let body = ActionBody { key: " Terraform.Apply ".into(), ..ActionBody::default() };
        let action = body.check().unwrap();
        let Definition { name, verb, risk, .. } = &action.definition;
        assert_eq!((&**name, &**verb, *risk), ("Terraform Apply", "Terraform Apply on", Risk::High));
        assert_eq!(*action.definition.targets, DEFAULT_TARGETS);
        assert_eq!(ActionBody::from_action(&action).check(), Ok(action), "it reads back as it was");
    }

    #[test]
    fn every_invalid_field_is_reported() {
        let body = ActionBody {
            key: "release.deploy".into(),
            risk: "huge".into(),
            targets: vec!["planet".into()],
            kind: "other".into(),
            payload_schema: Some(serde_json::json!([])),
            ..ActionBody::default()
        };
        assert_eq!(invalid_fields(&body), ["key", "risk", "type", "targets", "payloadSchema"]);
    }

    fn invalid_fields(body: &ActionBody) -> Vec<String> {
        body.check().unwrap_err().0.into_iter().map(|error| error.field).collect()
    }

    #[test]
    fn derived_fields_are_never_reported_as_invalid() {
        assert_eq!(invalid_fields(&ActionBody::default()), ["key"]);
        let named = ActionBody { key: "a".into(), name: "a".repeat(60), ..ActionBody::default() };
        assert!(named.check().is_ok());
        assert_eq!(invalid_fields(&ActionBody { name: "a".repeat(61), ..named }), ["name"]);
    }

    #[test]
    fn schema_must_be_an_object_within_the_size_limit() {
        let with = |schema| ActionBody { key: "a".into(), payload_schema: Some(schema), ..ActionBody::default() };
        assert!(with(serde_json::json!({ "type": "object" })).check().is_ok());
        assert_eq!(invalid_fields(&with(serde_json::json!(true))), ["payloadSchema"]);
        assert_eq!(
            invalid_fields(&with(serde_json::json!({ "title": "a".repeat(ActionBody::MAX_SCHEMA_CHARS) }))),
            ["payloadSchema"]
        );
    }

    #[test]
    fn default_values_can_be_omitted() {
        let minimal = ActionBody { key: "terraform.apply".into(), ..ActionBody::default() };
        assert_eq!(ActionBody::without_defaults(&minimal.check().unwrap()), minimal);
        let other = ActionBody {
            name: "Terraform".into(),
            description: "Applies a plan".into(),
            targets: vec!["cluster".into(), "environment".into()],
            replaces_older: Some(false),
            payload_schema: Some(serde_json::json!({ "type": "object" })),
            ..minimal
        };
        let action = other.check().unwrap();
        assert_eq!(ActionBody::without_defaults(&action), other);
        assert_eq!(ActionBody::without_defaults(&action).check(), Ok(action));
    }
}
