//! What an action means: its words, its risk and its targets. Built-in actions and an organization's own have the same
//! form, so nothing else needs to tell them apart.

use super::built_in::BUILT_IN;
use super::{Action, ActionType, Category, Risk};
use crate::scope::Scope;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;

/// The definition of an action.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Definition {
    pub action: Action,
    /// Its name, as people read it: "Release Deploy".
    pub name: Cow<'static, str>,
    /// What it does, before the name of a target: "Deploy", "Apply Terraform plan to".
    pub verb: Cow<'static, str>,
    /// What it does, in a few words.
    pub description: Cow<'static, str>,
    /// How much harm it can do.
    pub risk: Risk,
    /// The kinds of target that it can have.
    pub targets: Cow<'static, [Scope]>,
    /// Where lists file it.
    #[serde(rename = "type")]
    pub kind: ActionType,
    /// Whether a freeze of the environment that the target names blocks it.
    pub blocked_by_freeze: bool,
    /// Whether its target tells all of what it acts on, so that a newer request replaces an older one.
    pub replaces_older: bool,
    /// More words for built-in ones.
    #[serde(skip)]
    pub(super) words: Option<Words>,
}

/// Words that only built-in actions have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Words {
    /// What it is called where there can be many of it: "deployments".
    pub noun: &'static str,
    /// What leaving it out is called, after "except"; the noun where this is empty.
    pub doing: &'static str,
    /// Whether it goes *to* an environment, and doesn't happen *in* it.
    pub leads_to: bool,
    /// What the button says that starts it: "Start deployment".
    pub start: &'static str,
    /// The name of its icon.
    pub icon: &'static str,
}

impl Definition {
    /// What a built-in action means; `None` for any other.
    pub fn of_built_in(action: Action) -> Option<&'static Self> {
        BUILT_IN.iter().find(|definition| definition.action == action)
    }

    /// What is known of an action that has no definition: its key.
    pub fn plain(action: Action) -> Self {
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

    /// What it asks for on a target: "Deploy api / production", "Run command on eu-1".
    pub fn headline(&self, target: &str) -> String {
        format!("{} {target}", self.verb)
    }

    /// What it is called where there can be many of it: "deployments", "Terraform apply actions".
    pub fn noun(&self) -> Cow<'static, str> {
        self.words.map_or_else(|| t!(actions.usual_noun, name = self.name).into(), |words| words.noun.into())
    }

    /// What leaving it out is called, after "except": "changing policies", "deployments".
    pub fn doing(&self) -> Cow<'static, str> {
        let doing = self.words.map(|words| words.doing).filter(|doing| !doing.is_empty());
        doing.map_or_else(|| self.noun(), Cow::Borrowed)
    }

    /// Whether it goes *to* an environment, and doesn't happen *in* it.
    pub fn leads_to(&self) -> bool {
        self.words.is_some_and(|words| words.leads_to)
    }

    /// What the button says that starts it.
    pub fn start(&self) -> &'static str {
        self.words.map_or(t!(actions.usual_start), |words| words.start)
    }

    /// The name of its icon.
    pub fn icon(&self) -> &'static str {
        self.words.map_or("zap", |words| words.icon)
    }

    /// Its group in lists to choose from.
    pub fn category(&self) -> Category {
        match self.targets.first() {
            _ if matches!(self.action, Action::Custom(_)) => Category::Custom,
            Some(Scope::Environment | Scope::Project) => Category::Project,
            Some(Scope::Cluster) => Category::Cluster,
            Some(Scope::Organization) | None => Category::Security,
        }
    }
}
