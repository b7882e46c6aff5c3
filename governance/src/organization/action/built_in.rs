//! The definitions of the sixteen built-in actions (docs/reference/rules.md, section 2).
//!
//! The inbox lists `release.deploy`, `promotion.execute`, `rollback.execute` and `break_glass.initiate` under the types
//! release, promotion, rollback and security. It lists the others under project or cluster.

use super::definition::{BuiltInDisplay, Definition};
use super::{Action, ActionType, Risk};
use crate::support::scope::Scope;
use std::borrow::Cow;

/// A [`Definition`] with borrowed fields, so that the constants below can use struct update syntax.
#[derive(Clone, Copy)]
struct DefinitionRow {
    action: Action,
    name: &'static str,
    verb: &'static str,
    description: &'static str,
    risk: Risk,
    targets: &'static [Scope],
    kind: ActionType,
    blocked_by_freeze: bool,
    replaces_older: bool,
    display: BuiltInDisplay,
}

const DEFAULT_DISPLAY: BuiltInDisplay = BuiltInDisplay {
    noun: "",
    except_phrase: "",
    uses_to_preposition: false,
    start_label: t!(actions.usual_start),
    icon: "",
};

const CLUSTER_DEFAULTS: DefinitionRow = DefinitionRow {
    action: Action::ClusterSync,
    name: "",
    verb: "",
    description: "",
    risk: Risk::Medium,
    targets: &[Scope::Cluster],
    kind: ActionType::Cluster,
    blocked_by_freeze: true,
    replaces_older: false,
    display: DEFAULT_DISPLAY,
};

/// Defaults for releases, promotions and rollbacks.
const DEPLOYMENT_DEFAULTS: DefinitionRow =
    DefinitionRow { risk: Risk::High, targets: &[Scope::Environment], replaces_older: true, ..CLUSTER_DEFAULTS };

/// Defaults for the actions that Countersign runs itself, such as freezing an environment.
const ADMINISTRATIVE_DEFAULTS: DefinitionRow = DefinitionRow {
    targets: &[Scope::Environment],
    kind: ActionType::Project,
    blocked_by_freeze: false,
    replaces_older: true,
    ..CLUSTER_DEFAULTS
};

const fn to_definition(row: DefinitionRow) -> Definition {
    Definition {
        action: row.action,
        name: Cow::Borrowed(row.name),
        verb: Cow::Borrowed(row.verb),
        description: Cow::Borrowed(row.description),
        risk: row.risk,
        targets: Cow::Borrowed(row.targets),
        kind: row.kind,
        blocked_by_freeze: row.blocked_by_freeze,
        replaces_older: row.replaces_older,
        words: Some(row.display),
    }
}

/// The built-in definitions, in the order of [`Action::BUILT_IN`].
pub(super) static BUILT_IN: [Definition; 16] = [
    to_definition(DefinitionRow {
        action: Action::ReleaseDeploy,
        name: t!(actions.release_deploy_name),
        verb: t!(actions.release_deploy_verb),
        description: t!(actions.release_deploy_description),
        kind: ActionType::Release,
        display: BuiltInDisplay {
            noun: t!(actions.release_deploy_noun),
            uses_to_preposition: true,
            start_label: t!(actions.release_deploy_start),
            icon: "rocket",
            ..DEFAULT_DISPLAY
        },
        ..DEPLOYMENT_DEFAULTS
    }),
    to_definition(DefinitionRow {
        action: Action::PromotionExecute,
        name: t!(actions.promotion_execute_name),
        verb: t!(actions.promotion_execute_verb),
        description: t!(actions.promotion_execute_description),
        kind: ActionType::Promotion,
        display: BuiltInDisplay {
            noun: t!(actions.promotion_execute_noun),
            uses_to_preposition: true,
            start_label: t!(actions.promotion_execute_start),
            icon: "arrow-right-left",
            ..DEFAULT_DISPLAY
        },
        ..DEPLOYMENT_DEFAULTS
    }),
    to_definition(DefinitionRow {
        action: Action::RollbackExecute,
        name: t!(actions.rollback_execute_name),
        verb: t!(actions.rollback_execute_verb),
        description: t!(actions.rollback_execute_description),
        kind: ActionType::Rollback,
        display: BuiltInDisplay {
            noun: t!(actions.rollback_execute_noun),
            start_label: t!(actions.rollback_execute_start),
            icon: "rotate-ccw",
            ..DEFAULT_DISPLAY
        },
        ..DEPLOYMENT_DEFAULTS
    }),
    to_definition(DefinitionRow {
        action: Action::ProjectDelete,
        name: t!(actions.project_delete_name),
        verb: t!(actions.project_delete_verb),
        description: t!(actions.project_delete_description),
        risk: Risk::Critical,
        targets: &[Scope::Project],
        display: BuiltInDisplay { noun: t!(actions.project_delete_noun), icon: "trash-2", ..DEFAULT_DISPLAY },
        ..ADMINISTRATIVE_DEFAULTS
    }),
    to_definition(DefinitionRow {
        action: Action::EnvironmentFreeze,
        name: t!(actions.environment_freeze_name),
        verb: t!(actions.environment_freeze_verb),
        description: t!(actions.environment_freeze_description),
        display: BuiltInDisplay { noun: t!(actions.environment_freeze_noun), icon: "snowflake", ..DEFAULT_DISPLAY },
        ..ADMINISTRATIVE_DEFAULTS
    }),
    to_definition(DefinitionRow {
        action: Action::EnvironmentUnfreeze,
        name: t!(actions.environment_unfreeze_name),
        verb: t!(actions.environment_unfreeze_verb),
        description: t!(actions.environment_unfreeze_description),
        display: BuiltInDisplay { noun: t!(actions.environment_unfreeze_noun), icon: "sun-snow", ..DEFAULT_DISPLAY },
        ..ADMINISTRATIVE_DEFAULTS
    }),
    to_definition(DefinitionRow {
        action: Action::EnvironmentPolicyUpdate,
        name: t!(actions.environment_policy_update_name),
        verb: t!(actions.environment_policy_update_verb),
        description: t!(actions.environment_policy_update_description),
        replaces_older: false,
        display: BuiltInDisplay {
            noun: t!(actions.environment_policy_update_noun),
            except_phrase: t!(actions.environment_policy_update_doing),
            icon: "shield-check",
            ..DEFAULT_DISPLAY
        },
        ..ADMINISTRATIVE_DEFAULTS
    }),
    to_definition(DefinitionRow {
        action: Action::ClusterSync,
        name: t!(actions.cluster_sync_name),
        verb: t!(actions.cluster_sync_verb),
        description: t!(actions.cluster_sync_description),
        replaces_older: true,
        display: BuiltInDisplay {
            noun: t!(actions.cluster_sync_noun),
            start_label: t!(actions.cluster_sync_start),
            icon: "refresh-cw",
            ..DEFAULT_DISPLAY
        },
        ..CLUSTER_DEFAULTS
    }),
    to_definition(DefinitionRow {
        action: Action::ClusterRollback,
        name: t!(actions.cluster_rollback_name),
        verb: t!(actions.cluster_rollback_verb),
        description: t!(actions.cluster_rollback_description),
        risk: Risk::High,
        display: BuiltInDisplay {
            noun: t!(actions.cluster_rollback_noun),
            start_label: t!(actions.cluster_rollback_start),
            icon: "rotate-ccw",
            ..DEFAULT_DISPLAY
        },
        ..CLUSTER_DEFAULTS
    }),
    to_definition(DefinitionRow {
        action: Action::ClusterRestart,
        name: t!(actions.cluster_restart_name),
        verb: t!(actions.cluster_restart_verb),
        description: t!(actions.cluster_restart_description),
        risk: Risk::High,
        display: BuiltInDisplay {
            noun: t!(actions.cluster_restart_noun),
            start_label: t!(actions.cluster_restart_start),
            icon: "power",
            ..DEFAULT_DISPLAY
        },
        ..CLUSTER_DEFAULTS
    }),
    to_definition(DefinitionRow {
        action: Action::ClusterScale,
        name: t!(actions.cluster_scale_name),
        verb: t!(actions.cluster_scale_verb),
        description: t!(actions.cluster_scale_description),
        display: BuiltInDisplay {
            noun: t!(actions.cluster_scale_noun),
            start_label: t!(actions.cluster_scale_start),
            icon: "scaling",
            ..DEFAULT_DISPLAY
        },
        ..CLUSTER_DEFAULTS
    }),
    to_definition(DefinitionRow {
        action: Action::ManifestApply,
        name: t!(actions.manifest_apply_name),
        verb: t!(actions.manifest_apply_verb),
        description: t!(actions.manifest_apply_description),
        risk: Risk::High,
        display: BuiltInDisplay { noun: t!(actions.manifest_apply_noun), icon: "file-code", ..DEFAULT_DISPLAY },
        ..CLUSTER_DEFAULTS
    }),
    to_definition(DefinitionRow {
        action: Action::CommandExecute,
        name: t!(actions.command_execution_name),
        verb: t!(actions.command_execution_verb),
        description: t!(actions.command_execution_description),
        risk: Risk::Critical,
        display: BuiltInDisplay { noun: t!(actions.command_execution_noun), icon: "terminal", ..DEFAULT_DISPLAY },
        ..CLUSTER_DEFAULTS
    }),
    to_definition(DefinitionRow {
        action: Action::ResourceDelete,
        name: t!(actions.resource_delete_name),
        verb: t!(actions.resource_delete_verb),
        description: t!(actions.resource_delete_description),
        risk: Risk::Critical,
        display: BuiltInDisplay {
            noun: t!(actions.resource_delete_noun),
            start_label: t!(actions.resource_delete_start),
            icon: "trash-2",
            ..DEFAULT_DISPLAY
        },
        ..CLUSTER_DEFAULTS
    }),
    to_definition(DefinitionRow {
        action: Action::TokenIssue,
        name: t!(actions.token_issue_name),
        verb: t!(actions.token_issue_verb),
        description: t!(actions.token_issue_description),
        risk: Risk::Critical,
        display: BuiltInDisplay { noun: t!(actions.token_issue_noun), icon: "key-round", ..DEFAULT_DISPLAY },
        ..CLUSTER_DEFAULTS
    }),
    to_definition(DefinitionRow {
        action: Action::BreakGlassInitiate,
        name: t!(actions.break_glass_initiate_name),
        verb: t!(actions.break_glass_initiate_verb),
        description: t!(actions.break_glass_initiate_description),
        replaces_older: false,
        risk: Risk::Critical,
        targets: &[Scope::Organization],
        kind: ActionType::Security,
        display: BuiltInDisplay {
            noun: t!(actions.break_glass_initiate_noun),
            except_phrase: t!(actions.break_glass_initiate_doing),
            icon: "siren",
            ..DEFAULT_DISPLAY
        },
        ..ADMINISTRATIVE_DEFAULTS
    }),
];
