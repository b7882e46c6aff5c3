//! The definitions of the sixteen built-in actions (docs/rules.md, section 2).

use super::definition::{Definition, Words};
use super::{Action, ActionType, Risk};
use crate::scope::Scope;
use std::borrow::Cow;

/// A [`Definition`] with borrowed fields, so that the constants below can use struct update syntax.
#[derive(Clone, Copy)]
struct Row {
    action: Action,
    name: &'static str,
    verb: &'static str,
    description: &'static str,
    risk: Risk,
    targets: &'static [Scope],
    kind: ActionType,
    blocked_by_freeze: bool,
    replaces_older: bool,
    words: Words,
}

const WORDS: Words = Words { noun: "", doing: "", leads_to: false, start: t!(actions.usual_start), icon: "" };

const ON_A_CLUSTER: Row = Row {
    action: Action::ClusterSync,
    name: "",
    verb: "",
    description: "",
    risk: Risk::Medium,
    targets: &[Scope::Cluster],
    kind: ActionType::Cluster,
    blocked_by_freeze: true,
    replaces_older: false,
    words: WORDS,
};

/// Defaults for releases, promotions and rollbacks.
const DELIVERY: Row = Row { risk: Risk::High, targets: &[Scope::Environment], replaces_older: true, ..ON_A_CLUSTER };

/// Defaults for the actions that Countersign runs itself, such as freezing an environment.
const ON_AN_ENVIRONMENT: Row = Row {
    targets: &[Scope::Environment],
    kind: ActionType::Project,
    blocked_by_freeze: false,
    replaces_older: true,
    ..ON_A_CLUSTER
};

const fn define(row: Row) -> Definition {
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
        words: Some(row.words),
    }
}

/// The built-in definitions, in the order of [`Action::BUILT_IN`].
pub(super) static BUILT_IN: [Definition; 16] = [
    define(Row {
        action: Action::ReleaseDeploy,
        name: t!(actions.release_deploy_name),
        verb: t!(actions.release_deploy_verb),
        description: t!(actions.release_deploy_description),
        kind: ActionType::Release,
        words: Words {
            noun: t!(actions.release_deploy_noun),
            leads_to: true,
            start: t!(actions.release_deploy_start),
            icon: "rocket",
            ..WORDS
        },
        ..DELIVERY
    }),
    define(Row {
        action: Action::PromotionExecute,
        name: t!(actions.promotion_execute_name),
        verb: t!(actions.promotion_execute_verb),
        description: t!(actions.promotion_execute_description),
        kind: ActionType::Promotion,
        words: Words {
            noun: t!(actions.promotion_execute_noun),
            leads_to: true,
            start: t!(actions.promotion_execute_start),
            icon: "arrow-right-left",
            ..WORDS
        },
        ..DELIVERY
    }),
    define(Row {
        action: Action::RollbackExecute,
        name: t!(actions.rollback_execute_name),
        verb: t!(actions.rollback_execute_verb),
        description: t!(actions.rollback_execute_description),
        kind: ActionType::Rollback,
        words: Words {
            noun: t!(actions.rollback_execute_noun),
            start: t!(actions.rollback_execute_start),
            icon: "rotate-ccw",
            ..WORDS
        },
        ..DELIVERY
    }),
    define(Row {
        action: Action::ProjectDelete,
        name: t!(actions.project_delete_name),
        verb: t!(actions.project_delete_verb),
        description: t!(actions.project_delete_description),
        risk: Risk::Critical,
        targets: &[Scope::Project],
        words: Words { noun: t!(actions.project_delete_noun), icon: "trash-2", ..WORDS },
        ..ON_AN_ENVIRONMENT
    }),
    define(Row {
        action: Action::EnvironmentFreeze,
        name: t!(actions.environment_freeze_name),
        verb: t!(actions.environment_freeze_verb),
        description: t!(actions.environment_freeze_description),
        words: Words { noun: t!(actions.environment_freeze_noun), icon: "snowflake", ..WORDS },
        ..ON_AN_ENVIRONMENT
    }),
    define(Row {
        action: Action::EnvironmentUnfreeze,
        name: t!(actions.environment_unfreeze_name),
        verb: t!(actions.environment_unfreeze_verb),
        description: t!(actions.environment_unfreeze_description),
        words: Words { noun: t!(actions.environment_unfreeze_noun), icon: "sun-snow", ..WORDS },
        ..ON_AN_ENVIRONMENT
    }),
    define(Row {
        action: Action::EnvironmentPolicyUpdate,
        name: t!(actions.environment_policy_update_name),
        verb: t!(actions.environment_policy_update_verb),
        description: t!(actions.environment_policy_update_description),
        replaces_older: false,
        words: Words {
            noun: t!(actions.environment_policy_update_noun),
            doing: t!(actions.environment_policy_update_doing),
            icon: "shield-check",
            ..WORDS
        },
        ..ON_AN_ENVIRONMENT
    }),
    define(Row {
        action: Action::ClusterSync,
        name: t!(actions.cluster_sync_name),
        verb: t!(actions.cluster_sync_verb),
        description: t!(actions.cluster_sync_description),
        replaces_older: true,
        words: Words {
            noun: t!(actions.cluster_sync_noun),
            start: t!(actions.cluster_sync_start),
            icon: "refresh-cw",
            ..WORDS
        },
        ..ON_A_CLUSTER
    }),
    define(Row {
        action: Action::ClusterRollback,
        name: t!(actions.cluster_rollback_name),
        verb: t!(actions.cluster_rollback_verb),
        description: t!(actions.cluster_rollback_description),
        risk: Risk::High,
        words: Words {
            noun: t!(actions.cluster_rollback_noun),
            start: t!(actions.cluster_rollback_start),
            icon: "rotate-ccw",
            ..WORDS
        },
        ..ON_A_CLUSTER
    }),
    define(Row {
        action: Action::ClusterRestart,
        name: t!(actions.cluster_restart_name),
        verb: t!(actions.cluster_restart_verb),
        description: t!(actions.cluster_restart_description),
        risk: Risk::High,
        words: Words {
            noun: t!(actions.cluster_restart_noun),
            start: t!(actions.cluster_restart_start),
            icon: "power",
            ..WORDS
        },
        ..ON_A_CLUSTER
    }),
    define(Row {
        action: Action::ClusterScale,
        name: t!(actions.cluster_scale_name),
        verb: t!(actions.cluster_scale_verb),
        description: t!(actions.cluster_scale_description),
        words: Words {
            noun: t!(actions.cluster_scale_noun),
            start: t!(actions.cluster_scale_start),
            icon: "scaling",
            ..WORDS
        },
        ..ON_A_CLUSTER
    }),
    define(Row {
        action: Action::ManifestApply,
        name: t!(actions.manifest_apply_name),
        verb: t!(actions.manifest_apply_verb),
        description: t!(actions.manifest_apply_description),
        risk: Risk::High,
        words: Words { noun: t!(actions.manifest_apply_noun), icon: "file-code", ..WORDS },
        ..ON_A_CLUSTER
    }),
    define(Row {
        action: Action::CommandExecute,
        name: t!(actions.command_execution_name),
        verb: t!(actions.command_execution_verb),
        description: t!(actions.command_execution_description),
        risk: Risk::Critical,
        words: Words { noun: t!(actions.command_execution_noun), icon: "terminal", ..WORDS },
        ..ON_A_CLUSTER
    }),
    define(Row {
        action: Action::ResourceDelete,
        name: t!(actions.resource_delete_name),
        verb: t!(actions.resource_delete_verb),
        description: t!(actions.resource_delete_description),
        risk: Risk::Critical,
        words: Words {
            noun: t!(actions.resource_delete_noun),
            start: t!(actions.resource_delete_start),
            icon: "trash-2",
            ..WORDS
        },
        ..ON_A_CLUSTER
    }),
    define(Row {
        action: Action::TokenIssue,
        name: t!(actions.token_issue_name),
        verb: t!(actions.token_issue_verb),
        description: t!(actions.token_issue_description),
        risk: Risk::Critical,
        words: Words { noun: t!(actions.token_issue_noun), icon: "key-round", ..WORDS },
        ..ON_A_CLUSTER
    }),
    define(Row {
        action: Action::BreakGlassInitiate,
        name: t!(actions.break_glass_initiate_name),
        verb: t!(actions.break_glass_initiate_verb),
        description: t!(actions.break_glass_initiate_description),
        replaces_older: false,
        risk: Risk::Critical,
        targets: &[Scope::Organization],
        kind: ActionType::Security,
        words: Words {
            noun: t!(actions.break_glass_initiate_noun),
            doing: t!(actions.break_glass_initiate_doing),
            icon: "siren",
            ..WORDS
        },
        ..ON_AN_ENVIRONMENT
    }),
];
