//! An action's display text, risk and target kinds. Built-in and custom actions share one type, so other code doesn't
//! need to distinguish them.

use super::built_in::BUILT_IN;
use super::{Action, ActionType, Category, Risk};
use crate::support::scope::Scope;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Definition {
    pub action: Action,
    /// The display name, such as "Release Deploy".
    pub name: Cow<'static, str>,
    /// The phrase before the target's name in headlines: "Deploy", "Apply Terraform plan to".
    pub verb: Cow<'static, str>,
    pub description: Cow<'static, str>,
    pub risk: Risk,
    /// The kinds of target that requests can name.
    pub targets: Cow<'static, [Scope]>,
    /// The type used to filter lists.
    #[serde(rename = "type")]
    pub kind: ActionType,
    /// Whether a freeze of the target environment blocks the action.
    pub blocked_by_freeze: bool,
    /// Whether a newer request for the same target supersedes an older one.
    pub replaces_older: bool,
    /// Extra display text and the icon. Only built-in actions have them.
    #[serde(skip)]
    pub(super) words: Option<BuiltInDisplay>,
}

/// Extra display text and the icon of a built-in action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct BuiltInDisplay {
    /// The plural noun, such as "deployments".
    pub noun: &'static str,
    /// The phrase that follows "except", such as "changing policies". If empty, `noun` is used.
    pub except_phrase: &'static str,
    /// Whether sentences say "*to* an environment" instead of "*in* an environment".
    pub uses_to_preposition: bool,
    /// The label of the button that starts the action, such as "Start deployment".
    pub start_label: &'static str,
    pub icon: &'static str,
}

impl Definition {
    /// Returns a built-in action's definition, or `None` for a custom action.
    pub fn for_built_in(action: Action) -> Option<&'static Self> {
        BUILT_IN.iter().find(|definition| definition.action == action)
    }

    /// Returns the name for sentences and tables: "Deploy".
    pub fn short_name(&self) -> &str {
        if self.action == Action::ReleaseDeploy { t!(actions.release_deploy_short_name) } else { &self.name }
    }

    /// Builds a stand-in for an action without a definition, using its key as the name.
    pub fn placeholder(action: Action) -> Self {
        Self {
            action,
            name: action.to_string().into(),
            verb: t!(actions.usual_verb, action).into(),
            description: Cow::Borrowed(""),
            risk: Risk::High,
            targets: Cow::Borrowed(&Scope::ALL),
            kind: ActionType::Project,
            blocked_by_freeze: true,
            replaces_older: false,
            words: None,
        }
    }

    /// Returns a request's headline: "Deploy api / production", "Run command on eu-1".
    pub fn headline(&self, target: &str) -> String {
        format!("{} {target}", self.verb)
    }

    /// Returns the plural noun: "deployments", "Terraform apply actions".
    pub fn noun(&self) -> Cow<'static, str> {
        self.words.map_or_else(|| t!(actions.usual_noun, name = self.name).into(), |words| words.noun.into())
    }

    /// Returns the phrase that follows "except": "changing policies", "deployments".
    pub fn except_phrase(&self) -> Cow<'static, str> {
        let phrase = self.words.map(|words| words.except_phrase).filter(|phrase| !phrase.is_empty());
        phrase.map_or_else(|| self.noun(), Cow::Borrowed)
    }

    pub fn uses_to_preposition(&self) -> bool {
        self.words.is_some_and(|words| words.uses_to_preposition)
    }

    pub fn start_label(&self) -> &'static str {
        self.words.map_or(t!(actions.usual_start), |words| words.start_label)
    }

    pub fn icon(&self) -> &'static str {
        self.words.map_or("zap", |words| words.icon)
    }

    /// Returns the group that the action appears under in pickers.
    pub fn category(&self) -> Category {
        match self.targets.first() {
            _ if matches!(self.action, Action::Custom(_)) => Category::Custom,
            Some(Scope::Environment | Scope::Project) => Category::Project,
            Some(Scope::Cluster) => Category::Cluster,
            Some(Scope::Organization) | None => Category::Security,
        }
    }
}
