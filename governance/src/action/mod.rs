//! Protected actions: sixteen that are built in, and those that an organization defines itself (docs/rules.md, section 2).

mod body;
mod built_in;
mod catalogue;
mod custom_key;
mod definition;
mod ready;
pub mod schema;

pub use body::ActionBody;
pub use catalogue::{Actions, CustomAction, UnknownAction};
pub use custom_key::CustomKey;
pub use definition::Definition;
pub use ready::ready_made;

use crate::permission::Permission;
use built_in::BUILT_IN;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

/// How much harm an action can do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum Risk {
    Medium,
    High,
    Critical,
}

impl Risk {
    /// The word for it, in lower case.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Medium => "medium",
            Self::High => "high",
            Self::Critical => "critical",
        }
    }
}

impl FromStr for Risk {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        [Self::Medium, Self::High, Self::Critical].into_iter().find(|risk| risk.word() == text).ok_or(())
    }
}

/// The groups in which actions are offered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Category {
    Project,
    Cluster,
    Security,
    /// The organization's own.
    Custom,
}

/// The inbox's filter by type.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum ActionType {
    Cluster,
    Project,
    Release,
    Promotion,
    Rollback,
    Security,
}

impl ActionType {
    /// All of them, in the order in which the filter offers them.
    pub const ALL: [Self; 6] =
        [Self::Cluster, Self::Project, Self::Release, Self::Promotion, Self::Rollback, Self::Security];

    /// The word for it, as it stands in an address.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Cluster => "cluster",
            Self::Project => "project",
            Self::Release => "release",
            Self::Promotion => "promotion",
            Self::Rollback => "rollback",
            Self::Security => "security",
        }
    }
}

impl FromStr for ActionType {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        Self::ALL.into_iter().find(|kind| kind.word() == text).ok_or(())
    }
}

/// Who carries an approved action out (docs/rules.md, section 8).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Executor {
    /// The pipeline or person that claims the request.
    Caller,
    /// Countersign itself, at once when approved.
    Countersign,
}

/// A protected action, by its key. What it means, its [`Definition`] says, which the organization's [`Actions`] hold.
///
/// Built-in actions come first where actions are sorted, in the order of docs/rules.md, section 2.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum Action {
    ReleaseDeploy,
    PromotionExecute,
    RollbackExecute,
    ProjectDelete,
    EnvironmentFreeze,
    EnvironmentUnfreeze,
    EnvironmentPolicyUpdate,
    ClusterSync,
    ClusterRollback,
    ClusterRestart,
    ClusterScale,
    ManifestApply,
    CommandExecute,
    ResourceDelete,
    TokenIssue,
    BreakGlassInitiate,
    /// One that an organization defined itself.
    Custom(CustomKey),
}

/// The built-in actions with their keys.
const KEYS: [(Action, &str); 16] = [
    (Action::ReleaseDeploy, "release.deploy"),
    (Action::PromotionExecute, "promotion.execute"),
    (Action::RollbackExecute, "rollback.execute"),
    (Action::ProjectDelete, "project.delete"),
    (Action::EnvironmentFreeze, "environment.freeze"),
    (Action::EnvironmentUnfreeze, "environment.unfreeze"),
    (Action::EnvironmentPolicyUpdate, "environment.policy_update"),
    (Action::ClusterSync, "cluster.sync"),
    (Action::ClusterRollback, "cluster.rollback"),
    (Action::ClusterRestart, "cluster.restart"),
    (Action::ClusterScale, "cluster.scale"),
    (Action::ManifestApply, "manifest.apply"),
    (Action::CommandExecute, "command.execute"),
    (Action::ResourceDelete, "resource.delete"),
    (Action::TokenIssue, "token.issue"),
    (Action::BreakGlassInitiate, "break_glass.initiate"),
];

impl Action {
    /// The sixteen built-in actions, in the order of docs/rules.md, section 2.
    pub const BUILT_IN: [Self; 16] = {
        let mut all = [Self::ReleaseDeploy; 16];
        let mut at = 0;
        while at < all.len() {
            all[at] = KEYS[at].0;
            at += 1;
        }
        all
    };

    /// Its key, as pipelines write it.
    pub fn key(&self) -> &str {
        match self {
            Self::Custom(key) => key.as_str(),
            built_in => KEYS.iter().find(|(action, _)| action == built_in).map_or("", |(_, key)| key),
        }
    }

    /// It with what it is aimed at, in words: "release.deploy to api / production". A break-glass session is always
    /// asked of the organization, wherever it is to hold.
    pub fn on(self, target: &str) -> String {
        match self {
            Self::BreakGlassInitiate => t!(actions.break_glass_start).to_owned(),
            other => t!(actions.on_target, action = other, target),
        }
    }

    /// Who carries it out once it is approved.
    pub const fn executor(self) -> Executor {
        match self {
            Self::EnvironmentFreeze
            | Self::EnvironmentUnfreeze
            | Self::EnvironmentPolicyUpdate
            | Self::ProjectDelete
            | Self::BreakGlassInitiate => Executor::Countersign,
            _ => Executor::Caller,
        }
    }

    /// The permissions that asking for it needs. What Countersign executes itself needs that of the change
    /// which it brings about, too: it would otherwise be open to everyone wherever no policy gates it.
    /// Starting a break-glass session needs its own alone.
    pub const fn needs(self) -> &'static [Permission] {
        match self {
            Self::EnvironmentFreeze | Self::EnvironmentUnfreeze | Self::ProjectDelete => {
                &[Permission::RequestsOpen, Permission::ResourcesManage]
            }
            Self::EnvironmentPolicyUpdate => &[Permission::RequestsOpen, Permission::PoliciesManage],
            Self::BreakGlassInitiate => &[Permission::BreakGlassInitiate],
            _ => &[Permission::RequestsOpen],
        }
    }
}

impl fmt::Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.key())
    }
}

/// The text can't be the key of an action.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", t!(actions.not_a_key, text = .0, rule = CustomKey::RULE))]
pub struct NoAction(pub String);

/// The action with this key, whether or not an organization has it: [`Actions::find`] tells that.
impl FromStr for Action {
    type Err = NoAction;
    fn from_str(text: &str) -> Result<Self, NoAction> {
        let built_in = KEYS.iter().find(|(_, key)| *key == text).map(|(action, _)| *action);
        built_in.or_else(|| text.parse().ok().map(Self::Custom)).ok_or_else(|| NoAction(text.to_owned()))
    }
}

impl TryFrom<String> for Action {
    type Error = NoAction;
    fn try_from(text: String) -> Result<Self, NoAction> {
        text.parse()
    }
}

impl From<Action> for String {
    fn from(action: Action) -> Self {
        action.key().to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_key_reads_back_as_its_action() {
        for action in Action::BUILT_IN {
            assert_eq!(action.key().parse(), Ok(action));
        }
        let own: Action = "terraform.apply".parse().unwrap();
        assert_eq!((own.key(), own > Action::BreakGlassInitiate), ("terraform.apply", true));
        assert!("Terraform Apply".parse::<Action>().is_err());
    }

    #[test]
    fn each_built_in_action_has_its_definition() {
        let defined: Vec<Action> = BUILT_IN.iter().map(|definition| definition.action).collect();
        assert_eq!(defined, Action::BUILT_IN);
        let count = |category| BUILT_IN.iter().filter(|definition| definition.category() == category).count();
        assert_eq!((count(Category::Project), count(Category::Cluster), count(Category::Security)), (7, 8, 1));
    }

    #[test]
    fn an_unknown_action_is_told_what_is_allowed() {
        let error = Actions::default().find("release.deplyo").unwrap_err().to_string();
        assert!(error.ends_with("Did you mean `release.deploy`?"), "{error}");
    }
}
