//! Tests that name comparisons ignore case, extra spaces and Unicode normalization.

use crate::rules::fixtures::{approvals, org_facts};
use governance::authoring::changes::ChangeError;
use governance::authoring::policy_file::{BindingEntry, PolicyFile, Verb};
use governance::ids::{EnvironmentId, TeamId, TemplateId};
use governance::policy::{Change, ChangeSet, PolicyBody};
use governance::samples::{ANA, API, DATA, EU_1, PRODUCTION, STAGING, noon, policy, resources, roster};
use governance::wire::requests::TargetBody;
use governance::{Environment, Facts, Place, Policy, Resources, Roster, Scope, Target, Team, Template};
use uuid::Uuid;

const COMPOSED_NAME: &str = "Café gate";
const DECOMPOSED_NAME: &str = "Cafe\u{301} gate";
/// A second environment that is also named `Café gate`.
const SAME_NAME_ENVIRONMENT: EnvironmentId = EnvironmentId(Uuid::from_u128(77));

fn environment(id: EnvironmentId, name: &str) -> Environment {
    Environment {
        id,
        project: API,
        name: name.into(),
        cluster: None,
        freeze: None,
        aliases: Vec::new(),
        labels: Default::default(),
        counts_as: None,
    }
}

fn target(project: &str, environment: &str, cluster: &str) -> TargetBody {
    TargetBody { project: Some(project.into()), environment: Some(environment.into()), cluster: Some(cluster.into()) }
}

#[test]
fn target_is_resolved_case_insensitively_and_by_aliases() {
    let plain = resources();
    let arn = "arn:aws:eks:eu-west-1:123456789012:cluster/prod";
    let resources = resources()
        .with_environment(Environment { aliases: vec!["review/login".into()], ..environment(STAGING, "Produção") })
        .with_project(governance::Project { aliases: vec!["acme/api".into()], ..plain.project(API).unwrap().clone() })
        .with_cluster(governance::Cluster { aliases: vec![arn.into()], ..plain.cluster(EU_1).unwrap().clone() });
    let staging = Target { project: Some(API), environment: Some(STAGING), cluster: Some(EU_1) };
    for (project, environment, cluster) in [
        ("API", "PRODUC\u{327}A\u{303}O", "EU-1"),
        ("Acme/API", "Review/Login", "arn:aws:eks:eu-west-1:123456789012:cluster/prod"),
    ] {
        assert_eq!(target(project, environment, cluster).resolve(&resources), Ok(staging));
        let entry = BindingEntry { environment: Some(format!("{project}/{environment}")), ..BindingEntry::default() };
        assert_eq!(entry.place(&resources, "this organization"), Ok(Place::Environment(STAGING)));
    }
}

#[test]
fn unknown_name_error_says_where_to_add_an_alias() {
    let errors = target("acme/api", "production", "arn:aws:eks:x").resolve(&resources()).unwrap_err();
    assert_eq!(
        errors.message_for("target.project"),
        Some("project `acme/api` not found. Check the spelling, or add it under Other names in the project's settings")
    );
    assert_eq!(errors.message_for("target.environment"), None, "only the project is wrong");
    assert!(
        errors.message_for("target.cluster").unwrap().ends_with("another name of a cluster in Settings → Clusters")
    );
    let errors = target("api", "review/login", "").resolve(&resources()).unwrap_err();
    assert!(errors.message_for("target.environment").unwrap().contains("Other names in the environment's settings"));
}

#[test]
fn ambiguous_name_resolves_only_by_exact_spelling_or_id() {
    let twins: Resources = resources()
        .with_environment(environment(PRODUCTION, COMPOSED_NAME))
        .with_environment(environment(SAME_NAME_ENVIRONMENT, DECOMPOSED_NAME));
    let found = |text: &str| twins.find_environment(Some(API), text).map(|environment| environment.id);
    assert_eq!((found(COMPOSED_NAME), found(DECOMPOSED_NAME)), (Some(PRODUCTION), Some(SAME_NAME_ENVIRONMENT)));
    assert_eq!(found(&SAME_NAME_ENVIRONMENT.to_string()), Some(SAME_NAME_ENVIRONMENT));
    assert_eq!(found("CAFÉ GATE"), None);
    let message = twins.environment_lookup_error(Some(API), "CAFÉ GATE");
    for part in ["2 environments", &PRODUCTION.to_string(), &SAME_NAME_ENVIRONMENT.to_string()] {
        assert!(message.contains(part), "{part} is missing in {message}");
    }
}

#[test]
fn members_and_teams_are_found_in_any_case_and_by_email_header_form() {
    let equipe = Team { id: DATA, name: "Équipe".into() };
    let roster = Roster::new(roster().members().cloned(), [equipe], []);
    assert_eq!(roster.find_team("e\u{301}quipe").map(|team| team.id), Some(DATA));
    for text in ["ANA", "Ana <ANA@example.com>", "ana@example.com"] {
        assert_eq!(roster.find_member(text).map(|member| member.id), Some(ANA), "{text}");
    }
    let twin = Team { id: TeamId(Uuid::from_u128(78)), name: "E\u{301}QUIPE".into() };
    let twins = Roster::new([], roster.teams().cloned().chain([twin]), []);
    assert_eq!(twins.find_team("ÉQUIPE"), None);
    assert!(twins.team_lookup_error("ÉQUIPE").contains("2 teams"), "{}", twins.team_lookup_error("ÉQUIPE"));
}

fn named_policy(number: u128, name: &str) -> Policy {
    policy(number, name, Scope::Organization, approvals(1))
}

fn file_with_names(facts: &Facts, names: [&str; 2]) -> PolicyFile {
    let mut file = PolicyFile::from_facts(facts);
    let body = file.policies[0].clone();
    file.policies = names.map(|name| PolicyBody { name: name.into(), ..body.clone() }).to_vec();
    file
}

#[test]
fn file_cannot_have_two_spellings_of_a_name_unless_both_policies_exist() {
    let one = org_facts([named_policy(1, COMPOSED_NAME)]);
    let errors = file_with_names(&one, [COMPOSED_NAME, DECOMPOSED_NAME]).plan(&one, noon()).unwrap_err();
    assert!(errors.message_for("policies[1].name").unwrap().contains("Names must differ"), "{errors:?}");
    let two = org_facts([named_policy(1, COMPOSED_NAME), named_policy(2, DECOMPOSED_NAME)]);
    assert!(PolicyFile::from_facts(&two).plan(&two, noon()).unwrap().changes.is_empty());
}

#[test]
fn policy_file_matches_a_policy_by_its_normalized_name() {
    let facts = org_facts([named_policy(1, COMPOSED_NAME)]);
    let mut file = PolicyFile::from_facts(&facts);
    file.policies[0].name = DECOMPOSED_NAME.into();
    let plan = file.plan(&facts, noon()).unwrap();
    assert_eq!(plan.changes.iter().map(|planned| planned.change).collect::<Vec<_>>(), [Verb::Save]);
}

#[test]
fn duplicate_policy_name_is_rejected_but_existing_duplicates_can_be_saved() {
    let facts = org_facts([named_policy(1, COMPOSED_NAME), named_policy(2, DECOMPOSED_NAME), named_policy(3, "Other")]);
    let applied = |change: Change| ChangeSet::from(change).apply(&facts);
    let save = |number: u128, name: &str| {
        let template = named_policy(number, name).template;
        let template = Template { description: "Changed".into(), ..template };
        Change::Save { policy: named_policy(number, name).id, base: 1, template }
    };
    let taken = |change| matches!(applied(change), Err(ChangeError::Field("name", _)));
    let new = TemplateId(Uuid::from_u128(79));
    assert!(taken(Change::Create { policy: new, template: named_policy(4, "CAFÉ  GATE").template }));
    assert!(taken(save(3, "CAFÉ GATE")));
    assert!(!taken(save(2, DECOMPOSED_NAME)));
    assert!(!taken(save(3, "OTHER")));
}
