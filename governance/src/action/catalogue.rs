//! The actions of an organization: the built-in ones and its own.

use super::{Action, ActionBody, BUILT_IN, CustomKey, Definition};
use crate::fields::FieldError;
use crate::nearest::nearest;
use crate::payload::{Digest, Payload};
use crate::shared::Shared;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// An action that an organization defined itself. As JSON it is what people write, which doesn't say whether it is archived.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "ActionBody", into = "ActionBody")]
pub struct CustomAction {
    pub definition: Definition,
    /// A JSON Schema that payloads must match, as it was written.
    pub payload_schema: Option<String>,
    /// No new request can name it.
    pub archived: bool,
}

impl CustomAction {
    /// What tells two meanings of an action apart.
    pub fn digest(&self) -> Digest {
        // These are texts, lists and booleans: they always have a JSON form.
        let json = serde_json::to_value(self).unwrap_or_default();
        Payload::Json { json: json.into(), before: None }.digest()
    }
}

impl TryFrom<ActionBody> for CustomAction {
    type Error = String;
    fn try_from(body: ActionBody) -> Result<Self, String> {
        let told = |FieldError { field, message }: &FieldError| format!("{field}: {message}");
        body.check().map_err(|errors| errors.0.iter().map(told).collect::<Vec<_>>().join(". "))
    }
}

impl From<CustomAction> for ActionBody {
    fn from(action: CustomAction) -> Self {
        Self::of(&action)
    }
}

/// All actions of one organization. Copies share what they hold.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Actions(Shared<BTreeMap<CustomKey, CustomAction>>);

impl Actions {
    /// The built-in actions and these.
    pub fn new(custom: impl IntoIterator<Item = CustomAction>) -> Self {
        let keyed = |action: CustomAction| match action.definition.action {
            Action::Custom(key) => Some((key, action)),
            _ => None,
        };
        Self(Shared::from(custom.into_iter().filter_map(keyed).collect::<BTreeMap<_, _>>()))
    }

    /// The same with this action as it is given.
    #[must_use]
    pub fn with(mut self, action: CustomAction) -> Self {
        if let Action::Custom(key) = action.definition.action {
            self.0.insert(key, action);
        }
        self
    }

    /// What an action means; `None` for a custom one that this organization doesn't have. An archived one keeps its
    /// meaning.
    pub fn definition(&self, action: Action) -> Option<&Definition> {
        match action {
            Action::Custom(key) => self.0.get(&key).map(|custom| &custom.definition),
            built_in => Definition::of_built_in(built_in),
        }
    }

    /// What an action means, or its key alone where this organization doesn't have it.
    pub fn meaning(&self, action: Action) -> Definition {
        self.definition(action).cloned().unwrap_or_else(|| Definition::plain(action))
    }

    /// The name of an action; its key where this organization doesn't have it.
    pub fn name(&self, action: Action) -> Cow<'_, str> {
        self.definition(action).map_or_else(|| action.to_string().into(), |known| (*known.name).into())
    }

    /// What requests can ask for, policies can name and sessions can cover: the built-in ones in their usual order, then
    /// the organization's own by key.
    pub fn all(&self) -> impl Iterator<Item = &Definition> + Clone {
        BUILT_IN.iter().chain(self.custom().filter(|custom| !custom.archived).map(|custom| &custom.definition))
    }

    /// What past requests can have asked for: the same, and archived ones.
    pub fn with_archived(&self) -> impl Iterator<Item = &Definition> + Clone {
        BUILT_IN.iter().chain(self.custom().map(|custom| &custom.definition))
    }

    /// The organization's own actions, archived ones among them, by key.
    pub fn custom(&self) -> impl Iterator<Item = &CustomAction> + Clone {
        self.0.values()
    }

    /// One of the organization's own actions.
    pub fn custom_action(&self, key: CustomKey) -> Option<&CustomAction> {
        self.0.get(&key)
    }

    /// The same by the action; `None` for a built-in one.
    pub fn own(&self, action: Action) -> Option<&CustomAction> {
        match action {
            Action::Custom(key) => self.custom_action(key),
            _ => None,
        }
    }

    /// The action that a text names, in any case and with spaces around it.
    ///
    /// # Errors
    /// The organization has no such action, or archived it.
    pub fn find(&self, text: &str) -> Result<Action, UnknownAction> {
        let key = text.trim().to_ascii_lowercase();
        let unknown = |archived: bool| {
            let keys: Vec<String> = self.all().map(|known| known.action.to_string()).collect();
            let meant = nearest(&key, keys.iter().map(String::as_str)).map(str::to_owned);
            UnknownAction { text: text.trim().to_owned(), archived, meant, known: keys }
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

/// The organization doesn't have the action that a text names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnknownAction {
    text: String,
    archived: bool,
    meant: Option<String>,
    known: Vec<String>,
}

/// How many actions an error lists.
const LISTED: usize = 30;

impl std::fmt::Display for UnknownAction {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { text, archived, meant, known } = self;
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
        let more = if known.len() > LISTED { ", …" } else { "" };
        write!(
            f,
            "{}",
            t!(
                actions.unknown_use_one_of,
                actions = known.iter().take(LISTED).map(String::as_str).collect::<Vec<_>>().join(", "),
                more
            )
        )
    }
}

impl std::error::Error for UnknownAction {}
