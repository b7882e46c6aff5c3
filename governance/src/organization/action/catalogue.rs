//! An organization's catalogue of built-in and custom actions.

use super::{Action, ActionBody, BUILT_IN, CustomKey, Definition};
use crate::payloads::payload::{Digest, Payload};
use crate::support::fields::FieldError;
use crate::support::nearest::nearest;
use crate::support::shared::Shared;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// An action that an organization defined. Serialized as an [`ActionBody`], which omits `archived`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "ActionBody", into = "ActionBody")]
pub struct CustomAction {
    pub definition: Definition,
    /// The text of a JSON Schema that payloads must match.
    pub payload_schema: Option<String>,
    /// Whether the action is archived. New requests can't use an archived action.
    pub archived: bool,
}

impl CustomAction {
    /// Returns a digest of the definition and the schema, to detect changes.
    pub fn digest(&self) -> Digest {
        // Serializing strings, lists and booleans can't fail.
        let json = serde_json::to_value(self).unwrap_or_default();
        Payload::Json { json: json.into(), before: None }.digest()
    }
}

impl TryFrom<ActionBody> for CustomAction {
    type Error = String;
    fn try_from(body: ActionBody) -> Result<Self, String> {
        let describe = |FieldError { field, message }: &FieldError| format!("{field}: {message}");
        body.check().map_err(|errors| errors.0.iter().map(describe).collect::<Vec<_>>().join(". "))
    }
}

impl From<CustomAction> for ActionBody {
    fn from(action: CustomAction) -> Self {
        Self::from_action(&action)
    }
}

/// All actions of one organization. Cloning is cheap.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Actions(Shared<BTreeMap<CustomKey, CustomAction>>);

impl Actions {
    /// Creates a catalogue of the built-in actions plus `custom`.
    pub fn new(custom: impl IntoIterator<Item = CustomAction>) -> Self {
        let keyed = |action: CustomAction| match action.definition.action {
            Action::Custom(key) => Some((key, action)),
            _ => None,
        };
        Self(Shared::from(custom.into_iter().filter_map(keyed).collect::<BTreeMap<_, _>>()))
    }

    /// Adds a custom action, replacing any with the same key.
    #[must_use]
    pub fn with(mut self, action: CustomAction) -> Self {
        if let Action::Custom(key) = action.definition.action {
            self.0.insert(key, action);
        }
        self
    }

    /// Returns an action's definition, even if it's archived. Returns `None` for an unknown custom action.
    pub fn definition(&self, action: Action) -> Option<&Definition> {
        match action {
            Action::Custom(key) => self.0.get(&key).map(|custom| &custom.definition),
            built_in => Definition::for_built_in(built_in),
        }
    }

    /// Returns an action's definition, or a placeholder built from its key if the action is unknown.
    pub fn definition_or_placeholder(&self, action: Action) -> Definition {
        self.definition(action).cloned().unwrap_or_else(|| Definition::placeholder(action))
    }

    /// Returns an action's display name, or its key if the action is unknown.
    pub fn name(&self, action: Action) -> Cow<'_, str> {
        self.definition(action).map_or_else(|| action.to_string().into(), |known| (*known.name).into())
    }

    /// Returns an action's name for sentences and tables: "Deploy". Pickers and filters use [`Self::name`].
    pub fn short_name(&self, action: Action) -> Cow<'_, str> {
        self.definition(action).map_or_else(|| self.name(action), |definition| definition.short_name().into())
    }

    /// Returns the actions available to requests, policies and sessions: built-in actions first, then unarchived custom
    /// actions sorted by key.
    pub fn all(&self) -> impl Iterator<Item = &Definition> + Clone {
        BUILT_IN.iter().chain(self.custom().filter(|custom| !custom.archived).map(|custom| &custom.definition))
    }

    /// Like [`Self::all`], but includes archived actions, which past requests can refer to.
    pub fn with_archived(&self) -> impl Iterator<Item = &Definition> + Clone {
        BUILT_IN.iter().chain(self.custom().map(|custom| &custom.definition))
    }

    /// Returns the custom actions, including archived ones, sorted by key.
    pub fn custom(&self) -> impl Iterator<Item = &CustomAction> + Clone {
        self.0.values()
    }

    pub fn custom_action(&self, key: CustomKey) -> Option<&CustomAction> {
        self.0.get(&key)
    }

    /// Like [`Self::custom_action`], but takes an [`Action`]. Returns `None` for a built-in action.
    pub fn custom_for(&self, action: Action) -> Option<&CustomAction> {
        match action {
            Action::Custom(key) => self.custom_action(key),
            _ => None,
        }
    }

    /// Finds an action by key, ignoring case and surrounding whitespace. Fails if the action is unknown or archived.
    pub fn find(&self, text: &str) -> Result<Action, UnknownAction> {
        let key = text.trim().to_ascii_lowercase();
        let unknown = |archived: bool| {
            let keys: Vec<String> = self.all().map(|known| known.action.to_string()).collect();
            let suggestion = nearest(&key, keys.iter().map(String::as_str)).map(str::to_owned);
            UnknownAction { text: text.trim().to_owned(), archived, suggestion, known_keys: keys }
        };
        let action: Action = key.parse().map_err(|_| unknown(false))?;
        match action {
            Action::Custom(key) => match self.0.get(&key) {
                Some(custom) if !custom.archived => Ok(action),
                found => Err(unknown(found.is_some())),
            },
            built_in => Ok(built_in),
        }
    }
}

/// The error for an action key that is unknown or archived in this organization.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnknownAction {
    text: String,
    archived: bool,
    suggestion: Option<String>,
    known_keys: Vec<String>,
}

/// The maximum number of actions that the error message lists.
const MAX_LISTED_ACTIONS: usize = 30;

impl std::fmt::Display for UnknownAction {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { text, archived, suggestion: meant, known_keys: known } = self;
        if *archived {
            return write!(f, "{}", t!(actions.archived, text));
        }
        if super::ready_made().iter().any(|ready| ready.action.key().eq_ignore_ascii_case(text)) {
            return write!(f, "{}", t!(actions.not_turned_on, text));
        }
        write!(f, "{}", t!(actions.unknown, text))?;
        if let Some(meant) = meant {
            return write!(f, "{}", t!(actions.unknown_did_you_mean, meant));
        }
        let more = if known.len() > MAX_LISTED_ACTIONS { ", …" } else { "" };
        write!(
            f,
            "{}",
            t!(
                actions.unknown_use_one_of,
                actions = known.iter().take(MAX_LISTED_ACTIONS).map(String::as_str).collect::<Vec<_>>().join(", "),
                more
            )
        )
    }
}

impl std::error::Error for UnknownAction {}
