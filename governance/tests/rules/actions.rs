//! Tests of the built-in actions and their targets (docs/reference/rules.md, section 2).

use governance::ids::{ClusterId, EnvironmentId, ProjectId};
use governance::organization::action::{Actions, Executor};
use governance::organization::resources::{Cluster, Environment, Project};
use governance::samples::{API, EU_1, PRODUCTION, STAGING, TO_PRODUCTION, resources};
use governance::{Action, Category, Resources, Risk, Target};
use uuid::Uuid;

#[test]
fn built_in_actions_have_the_specified_category_name_description_and_risk() {
    use Category::{Cluster as C, Project as P, Security as S};
    use Risk::{Critical, High, Medium};
    let expected = [
        ("release.deploy", P, "Release Deploy", "Deploying a release to an environment", High),
        ("promotion.execute", P, "Promotion Execute", "Promoting changes between environments", High),
        ("rollback.execute", P, "Rollback Execute", "Rolling back a deployment", High),
        ("project.delete", P, "Project Delete", "Permanently deleting a project", Critical),
        ("environment.freeze", P, "Environment Freeze", "Freezing an environment to block changes", Medium),
        ("environment.unfreeze", P, "Environment Unfreeze", "Unfreezing an environment", Medium),
        ("environment.policy_update", P, "Environment Policy Update", "Changing environment policies", Medium),
        ("cluster.sync", C, "Cluster Sync", "Forcing ArgoCD sync on a cluster", Medium),
        ("cluster.rollback", C, "Cluster Rollback", "Rolling back ArgoCD application state", High),
        ("cluster.restart", C, "Cluster Restart", "Rolling restart of deployments", High),
        ("cluster.scale", C, "Cluster Scale", "Changing replica counts", Medium),
        ("manifest.apply", C, "Manifest Apply", "Applying raw manifests to a cluster", High),
        ("command.execute", C, "Command Execution", "Running arbitrary commands on cluster", Critical),
        ("resource.delete", C, "Resource Delete", "Deleting resources from a cluster", Critical),
        ("token.issue", C, "Token Issue", "Issuing cluster access tokens", Critical),
        ("break_glass.initiate", S, "Break-Glass Initiate", "Starting a break-glass override session", Critical),
    ];
    let actual = Actions::default();
    let actual: Vec<_> =
        (actual.all().map(|a| (a.action.key(), a.category(), &*a.name, &*a.description, a.risk))).collect();
    assert_eq!(actual, expected);
}

#[test]
fn each_action_belongs_to_one_of_six_inbox_types() {
    let kinds = Actions::default();
    let kinds: Vec<_> = kinds.all().map(|definition| definition.kind.into_str()).collect();
    assert_eq!(kinds[..3], ["release", "promotion", "rollback"]);
    assert!(kinds[3..7].iter().all(|kind| *kind == "project"), "{kinds:?}");
    assert!(kinds[7..15].iter().all(|kind| *kind == "cluster"), "{kinds:?}");
    assert_eq!(kinds[15], "security");
}

#[test]
fn countersign_executes_five_actions_itself_and_leaves_the_others_to_the_caller() {
    let self_executed = Action::BUILT_IN.into_iter().filter(|action| action.executor() == Executor::Countersign);
    let self_executed: Vec<_> = self_executed.map(|action| action.to_string()).collect();
    let expected = [
        "project.delete",
        "environment.freeze",
        "environment.unfreeze",
        "environment.policy_update",
        "break_glass.initiate",
    ];
    assert_eq!(self_executed, expected);
}

/// Returns the sample resources plus project `web` and cluster `us-1`, a target in `web`, and the new cluster's id.
fn resources_with_web_project() -> (Resources, Target, ClusterId) {
    let (web, live, us_1) =
        (ProjectId(Uuid::from_u128(42)), EnvironmentId(Uuid::from_u128(53)), ClusterId(Uuid::from_u128(62)));
    let resources = resources();
    let projects = resources.projects().cloned().chain([Project {
        id: web,
        slug: "web".into(),
        name: "Web".into(),
        aliases: Vec::new(),
    }]);
    let environments = resources.environments().cloned().chain([Environment {
        id: live,
        project: web,
        name: "production".into(),
        cluster: None,
        freeze: None,
        aliases: Vec::new(),
        labels: Default::default(),
        counts_as: None,
    }]);
    let clusters = resources.clusters().cloned().chain([Cluster {
        id: us_1,
        slug: "us-1".into(),
        name: "United States 1".into(),
        environment: None,
        aliases: Vec::new(),
        labels: Default::default(),
        gate: None,
    }]);
    let all =
        Resources::new(projects.collect::<Vec<_>>(), environments.collect::<Vec<_>>(), clusters.collect::<Vec<_>>());
    (all, Target { project: Some(web), environment: Some(live), cluster: None }, us_1)
}

#[test]
fn each_action_needs_a_target_of_its_kind() {
    let resources = resources();
    let organization = Target::ORGANIZATION;
    let project = Target { project: Some(API), ..organization };
    let staging = Target { environment: Some(STAGING), ..project };
    let cluster = Target { cluster: Some(EU_1), ..organization };
    let fits = |action: &str, target: &Target| resources.check(action.parse().unwrap(), target).is_ok();
    let table: [(&str, [bool; 5]); 5] = [
        // The tested targets, in order: organization, project, staging (no cluster), production (on eu-1), cluster.
        ("release.deploy", [false, false, true, true, false]),
        ("environment.freeze", [false, false, true, true, false]),
        ("project.delete", [false, true, false, false, false]),
        ("cluster.sync", [false, false, false, true, true]),
        ("break_glass.initiate", [true, false, false, false, false]),
    ];
    for (action, expected) in table {
        let found = [organization, project, staging, TO_PRODUCTION, cluster].map(|target| fits(action, &target));
        assert_eq!(found, expected, "{action}");
    }
}

#[test]
fn target_error_names_the_missing_field() {
    let errors = resources().check(Action::ReleaseDeploy, &Target::ORGANIZATION).unwrap_err();
    assert!(errors.message_for("target.project").is_some(), "{errors:?}");
    let project = Target { project: Some(API), ..Target::ORGANIZATION };
    let errors = resources().check(Action::ReleaseDeploy, &project).unwrap_err();
    assert!(errors.message_for("target.environment").is_some(), "{errors:?}");
}

#[test]
fn target_cluster_must_match_the_cluster_that_hosts_the_environment() {
    let (resources, _, us_1) = resources_with_web_project();
    let elsewhere = Target { cluster: Some(us_1), ..TO_PRODUCTION };
    let errors = resources.check(Action::ManifestApply, &elsewhere).unwrap_err();
    assert_eq!(errors.message_for("target.cluster"), Some("this environment runs on eu-1"));
    let named = Target { cluster: Some(EU_1), ..TO_PRODUCTION };
    assert_eq!(resources.check(Action::ManifestApply, &named), Ok(()));
    let hosted_nowhere = Target { environment: Some(STAGING), ..elsewhere };
    assert_eq!(resources.check(Action::ManifestApply, &hosted_nowhere), Ok(()));
}

#[test]
fn target_environment_must_belong_to_the_target_project() {
    let (resources, web, _) = resources_with_web_project();
    for project in [Some(API), None] {
        let mixed = Target { project, ..web };
        let errors = resources.check(Action::ReleaseDeploy, &mixed).unwrap_err();
        assert_eq!(errors.message_for("target.environment"), Some("this environment belongs to another project"));
    }
    assert_eq!(resources.check(Action::ReleaseDeploy, &web), Ok(()));
    assert_eq!(resources.name(&TO_PRODUCTION), "api / production");
    assert!(resources.check(Action::ReleaseDeploy, &Target { environment: Some(PRODUCTION), ..web }).is_err());
}
