//! Tests that name comparisons ignore case, extra spaces and Unicode normalization.

use crate::cast::{approvals, everywhere};
use governance::changes::Obstacle;
use governance::ids::{EnvironmentId, TeamId, TemplateId};
use governance::policy::{Change, ChangeSet, PolicyBody};
use governance::policy_file::{BindingEntry, PolicyFile, Verb};
use governance::samples::{ANA, API, DATA, EU_1, PRODUCTION, STAGING, directory, noon, policy, roster};
use governance::wire::requests::TargetBody;
use governance::{Directory, Environment, Facts, Place, Policy, Roster, Scope, Target, Team, Template};
use uuid::Uuid;

const COMPOSED: &str = "Café gate";
const DECOMPOSED: &str = "Cafe\u{301} gate";
/// A second environment that is also named `Café gate`.
const TWIN: EnvironmentId = EnvironmentId(Uuid::from_u128(77));

fn environment(id: EnvironmentId, name: &str) -> Environment {
    Environment { id, project: API, name: name.into(), cluster: None, freeze: None }
}

fn target(project: &str, environment: &str, cluster: &str) -> TargetBody {
    TargetBody { project: Some(project.into()), environment: Some(environment.into()), cluster: Some(cluster.into()) }
}

#[test]
fn a_target_is_found_in_any_case_and_by_the_names_of_other_systems() {
    let directory = directory()
        .with_environment(environment(STAGING, "Produção"))
        .with_aliases(Place::Project(API), vec!["acme/api".into()])
        .with_aliases(Place::Environment(STAGING), vec!["review/login".into()])
        .with_aliases(Place::Cluster(EU_1), vec!["arn:aws:eks:eu-west-1:123456789012:cluster/prod".into()]);
    let staging = Target { project: Some(API), environment: Some(STAGING), cluster: Some(EU_1) };
    for (project, environment, cluster) in [
        ("API", "PRODUC\u{327}A\u{303}O", "EU-1"),
        ("Acme/API", "Review/Login", "arn:aws:eks:eu-west-1:123456789012:cluster/prod"),
    ] {
        assert_eq!(target(project, environment, cluster).resolve(&directory), Ok(staging));
        let entry = BindingEntry { environment: Some(format!("{project}/{environment}")), ..BindingEntry::default() };
        assert_eq!(entry.place(&directory, "this organization"), Ok(Place::Environment(STAGING)));
    }
}

#[test]
fn a_name_that_nothing_has_says_where_to_add_it() {
    let errors = target("acme/api", "production", "arn:aws:eks:x").resolve(&directory()).unwrap_err();
    assert_eq!(
        errors.of("target.project"),
        Some(
            "project `acme/api` not found. Check the spelling, or add it as another name of a project in Settings → Projects"
        )
    );
    assert_eq!(errors.of("target.environment"), None, "only the project is wrong");
    assert!(errors.of("target.cluster").unwrap().ends_with("another name of a cluster in Settings → Clusters"));
    let errors = target("api", "review/login", "").resolve(&directory()).unwrap_err();
    assert!(errors.of("target.environment").unwrap().contains("another name of an environment in Settings → Projects"));
}

#[test]
fn of_two_with_the_same_name_an_exact_spelling_finds_one_and_any_other_lists_both() {
    let twins: Directory =
        directory().with_environment(environment(PRODUCTION, COMPOSED)).with_environment(environment(TWIN, DECOMPOSED));
    let found = |text: &str| twins.find_environment(Some(API), text).map(|environment| environment.id);
    assert_eq!((found(COMPOSED), found(DECOMPOSED)), (Some(PRODUCTION), Some(TWIN)));
    assert_eq!(found(&TWIN.to_string()), Some(TWIN));
    assert_eq!(found("CAFÉ GATE"), None);
    let says = twins.no_environment(Some(API), "CAFÉ GATE");
    for part in ["2 environments", &PRODUCTION.to_string(), &TWIN.to_string()] {
        assert!(says.contains(part), "{part} is missing in {says}");
    }
}

#[test]
fn people_are_found_in_any_case_and_as_mail_programs_write_them() {
    let equipe = Team { id: DATA, name: "Équipe".into() };
    let roster = Roster::new(roster().members().cloned(), [equipe], []);
    assert_eq!(roster.find_team("e\u{301}quipe").map(|team| team.id), Some(DATA));
    for text in ["ANA", "Ana <ANA@example.com>", "ana@example.com"] {
        assert_eq!(roster.find_member(text).map(|member| member.id), Some(ANA), "{text}");
    }
    let twin = Team { id: TeamId(Uuid::from_u128(78)), name: "E\u{301}QUIPE".into() };
    let twins = Roster::new([], roster.teams().cloned().chain([twin]), []);
    assert_eq!(twins.find_team("ÉQUIPE"), None);
    assert!(twins.no_team("ÉQUIPE").contains("2 teams"), "{}", twins.no_team("ÉQUIPE"));
}

fn gate(number: u128, name: &str) -> Policy {
    policy(number, name, Scope::Organization, approvals(1))
}

fn file(facts: &Facts, names: [&str; 2]) -> PolicyFile {
    let mut file = PolicyFile::of(facts);
    let body = file.policies[0].clone();
    file.policies = names.map(|name| PolicyBody { name: name.into(), ..body.clone() }).to_vec();
    file
}

#[test]
fn a_policy_file_cannot_hold_two_spellings_of_one_policy_unless_there_are_two() {
    let one = everywhere([gate(1, COMPOSED)]);
    let errors = file(&one, [COMPOSED, DECOMPOSED]).plan(&one, noon()).unwrap_err();
    assert!(errors.of("policies[1].name").unwrap().contains("Names must differ"), "{errors:?}");
    let two = everywhere([gate(1, COMPOSED), gate(2, DECOMPOSED)]);
    assert!(PolicyFile::of(&two).plan(&two, noon()).unwrap().changes.is_empty());
}

#[test]
fn a_policy_file_finds_a_policy_that_is_spelled_otherwise() {
    let facts = everywhere([gate(1, COMPOSED)]);
    let mut file = PolicyFile::of(&facts);
    file.policies[0].name = DECOMPOSED.into();
    let plan = file.plan(&facts, noon()).unwrap();
    assert_eq!(plan.changes.iter().map(|planned| planned.change).collect::<Vec<_>>(), [Verb::Save]);
}

#[test]
fn a_policy_cannot_take_the_name_of_another_and_one_that_has_it_can_still_be_saved() {
    let facts = everywhere([gate(1, COMPOSED), gate(2, DECOMPOSED), gate(3, "Other")]);
    let applied = |change: Change| ChangeSet::from(change).applied(&facts);
    let save = |number: u128, name: &str| {
        let template = gate(number, name).template;
        let template = Template { description: "Changed".into(), ..template };
        Change::Save { policy: gate(number, name).id, base: 1, template }
    };
    let taken = |change| matches!(applied(change), Err(Obstacle::Field("name", _)));
    let new = TemplateId(Uuid::from_u128(79));
    assert!(taken(Change::Create { policy: new, template: gate(4, "CAFÉ  GATE").template }));
    assert!(taken(save(3, "CAFÉ GATE")));
    assert!(!taken(save(2, DECOMPOSED)));
    assert!(!taken(save(3, "OTHER")));
}
