//! Preset policies for deployments, off-hours, cluster operations and security-sensitive actions.

use super::draft::{ApproversBody, ConditionsBody, QuorumBody};
use super::{PolicyBody, RECOVERY_ACTIONS};
use crate::organization::action::{Action, Actions, Category};

/// A ready-made policy that users can start from.
#[derive(Clone, Debug)]
pub struct Preset {
    /// The preset's identifier in the editor's URL.
    pub key: &'static str,
    /// A hint that says when to use the preset.
    pub when: &'static str,
    pub body: PolicyBody,
}

/// Returns all presets. The teams that they name (SRE, security) must exist.
pub fn presets() -> Vec<Preset> {
    vec![
        Preset {
            key: "production-deploy-gate",
            when: t!(examples.production_deploy_when),
            body: PolicyBody {
                name: t!(examples.production_deploy_name).into(),
                description: t!(examples.production_deploy_description).into(),
                scope: "environment".into(),
                quorum: QuorumBody { min_approvals: 2, required_team_ids: vec!["SRE".into()], ..QuorumBody::default() },
                ..PolicyBody::default()
            },
        },
        Preset {
            key: "off-hours-change-gate",
            when: t!(examples.off_hours_when),
            body: PolicyBody {
                name: t!(examples.off_hours_name).into(),
                description: t!(examples.off_hours_description).into(),
                scope: "organization".into(),
                conditions: ConditionsBody {
                    weekdays: vec!["saturday".into(), "sunday".into()],
                    start_hour: Some(18),
                    end_hour: Some(9),
                    timezone: Some("Europe/Istanbul".into()),
                    time_match: Some("any".into()),
                    require_reason: true,
                    ..ConditionsBody::default()
                },
                ..PolicyBody::default()
            },
        },
        Preset {
            key: "production-release-approval",
            when: t!(examples.production_release_when),
            body: PolicyBody {
                name: t!(examples.production_release_name).into(),
                description: t!(examples.production_release_description).into(),
                scope: "project".into(),
                quorum: QuorumBody {
                    min_approvals: 2,
                    required_team_ids: vec!["security".into()],
                    ..QuorumBody::default()
                },
                conditions: ConditionsBody { environments: vec!["production".into()], ..ConditionsBody::default() },
                ..PolicyBody::default()
            },
        },
        Preset {
            key: "cluster-operations",
            when: t!(examples.cluster_operations_when),
            body: PolicyBody {
                name: t!(examples.cluster_operations_name).into(),
                description: t!(examples.cluster_operations_description).into(),
                scope: "cluster".into(),
                actions: cluster_actions(),
                quorum: QuorumBody { min_approvals: 2, min_distinct_teams: 2, ..QuorumBody::default() },
                ..PolicyBody::default()
            },
        },
        Preset {
            key: "four-eyes-for-security",
            when: t!(examples.four_eyes_when),
            body: PolicyBody {
                name: t!(examples.four_eyes_name).into(),
                description: t!(examples.four_eyes_description).into(),
                scope: "organization".into(),
                actions: action_keys(&[
                    Action::ProjectDelete,
                    Action::EnvironmentPolicyUpdate,
                    Action::TokenIssue,
                    Action::BreakGlassInitiate,
                ]),
                approvers: Some(ApproversBody {
                    org_roles: vec!["owner".into(), "admin".into()],
                    ..ApproversBody::default()
                }),
                conditions: ConditionsBody { require_reason: true, ..ConditionsBody::default() },
                ..PolicyBody::default()
            },
        },
    ]
}

/// Returns the keys of [`RECOVERY_ACTIONS`], which "every action" excludes by default.
pub fn recovery_action_keys() -> Vec<String> {
    action_keys(&RECOVERY_ACTIONS)
}

/// Returns the keys of the built-in cluster actions.
fn cluster_actions() -> Vec<String> {
    let actions = Actions::default();
    let on_clusters = actions.all().filter(|definition| definition.category() == Category::Cluster);
    on_clusters.map(|definition| definition.action.to_string()).collect()
}

fn action_keys(actions: &[Action]) -> Vec<String> {
    actions.iter().map(ToString::to_string).collect()
}
