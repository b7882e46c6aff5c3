//! Protected actions: sixteen built-in actions, and an organization's custom actions (docs/reference/rules.md, section
//! 2).

mod body;
mod built_in;
mod catalogue;
mod custom_key;
mod definition;
mod presets;
pub mod schema;

pub use body::ActionBody;
pub use catalogue::{Actions, CustomAction, UnknownAction};
pub use custom_key::CustomKey;
pub use definition::Definition;
pub use presets::ready_made;

use crate::organization::permission::Permission;
use built_in::BUILT_IN;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

/// The amount of harm that an action can do.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Serialize,
    Deserialize,
    strum::EnumString,
    strum::IntoStaticStr,
)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum Risk {
    Medium,
    High,
    Critical,
}

/// The group that an action appears under in pickers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Category {
    Project,
    Cluster,
    Security,
    /// Actions that the organization defined.
    Custom,
}

/// The type of an action, used to filter the inbox.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Serialize,
    Deserialize,
    strum::EnumString,
    strum::IntoStaticStr,
)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str, ascii_case_insensitive)]
pub enum ActionType {
    Cluster,
    Project,
    Release,
    Promotion,
    Rollback,
    Security,
}

impl ActionType {
    /// All types, in the order of the inbox filter.
    pub const ALL: [Self; 6] =
        [Self::Cluster, Self::Project, Self::Release, Self::Promotion, Self::Rollback, Self::Security];
}

/// The party that runs an approved action (docs/reference/rules.md, section 8).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Executor {
    /// The pipeline or person that claims the request.
    Caller,
    /// Countersign itself, immediately after approval.
    Countersign,
}

/// A protected action, identified by its key. Look up its [`Definition`] in the organization's [`Actions`].
///
/// Built-in actions sort first, in the order of docs/reference/rules.md, section 2.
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
    /// An action that an organization defined.
    Custom(CustomKey),
}

const BUILT_IN_KEYS: [(Action, &str); 16] = [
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
    /// The sixteen built-in actions, in the order of docs/reference/rules.md, section 2.
    pub const BUILT_IN: [Self; 16] = {
        let mut all = [Self::ReleaseDeploy; 16];
        let mut at = 0;
        while at < all.len() {
            all[at] = BUILT_IN_KEYS[at].0;
            at += 1;
        }
        all
    };

    /// Returns the key that pipelines use, such as `release.deploy`.
    pub fn key(&self) -> &str {
        match self {
            Self::Custom(key) => key.as_str(),
            built_in => BUILT_IN_KEYS.iter().find(|(action, _)| action == built_in).map_or("", |(_, key)| key),
        }
    }

    /// Describes the action with its target: "release.deploy to api / production". Starting break-glass omits the
    /// target, because it's always the organization, whatever the session covers.
    pub fn describe_with_target(self, target: &str) -> String {
        match self {
            Self::BreakGlassInitiate => t!(actions.break_glass_start).to_owned(),
            other => t!(actions.on_target, action = other, target),
        }
    }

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

    /// Returns the permissions needed to request this action.
    ///
    /// An action that Countersign runs itself also needs the permission for the change it makes. Otherwise anyone could
    /// make that change if no policy covers it. Starting break-glass needs only its own permission.
    pub const fn required_permissions(self) -> &'static [Permission] {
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

/// The error for text that isn't a valid action key.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", t!(actions.not_a_key, text = .0, rule = CustomKey::RULE))]
pub struct ParseActionError(pub String);

/// Parses an action key. Use [`Actions::find`] to also check that the organization has the action.
impl FromStr for Action {
    type Err = ParseActionError;
    fn from_str(text: &str) -> Result<Self, ParseActionError> {
        let built_in = BUILT_IN_KEYS.iter().find(|(_, key)| *key == text).map(|(action, _)| *action);
        built_in.or_else(|| text.parse().ok().map(Self::Custom)).ok_or_else(|| ParseActionError(text.to_owned()))
    }
}

impl TryFrom<String> for Action {
    type Error = ParseActionError;
    fn try_from(text: String) -> Result<Self, ParseActionError> {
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
    fn action_keys_round_trip() {
        for action in Action::BUILT_IN {
            assert_eq!(action.key().parse(), Ok(action));
        }
        let custom: Action = "terraform.apply".parse().unwrap();
        assert_eq!((custom.key(), custom > Action::BreakGlassInitiate), ("terraform.apply", true));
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
    fn unknown_action_error_suggests_the_closest_key() {
        let error = Actions::default().find("release.deplyo").unwrap_err().to_string();
        assert!(error.ends_with("Did you mean `release.deploy`?"), "{error}");
    }
}
