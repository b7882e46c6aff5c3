//! A policy is created together with its binding and its teams, or not at all.

use crate::support::{World, error_text, field_error, world, world_with_cast};
use governance::Mode;
use governance::policy::PolicyBody;
use governance::policy::presets::presets;
use governance::samples::production_gate_body;
use governance::wire::directory::{EnvironmentBody, ProjectBody};
use governance::wire::policies::{ChangeOutcome, PlaceBody, VersionBody};
use service::directory::{environments, production, projects};
use service::policies::{ChangeReason, NewPolicy, create_bound};
use service::{Caller, Error, Idempotency, directory, policies};

/// Builds a "two people, one from SRE" policy for every environment named production.
fn new_production_policy() -> NewPolicy {
    let preset = presets().into_iter().find(|preset| preset.key == "production-deploy-gate").unwrap();
    let mut body = PolicyBody { scope: "organization".into(), ..preset.body };
    body.conditions.environments = vec!["production".into()];
    let place = Some(PlaceBody { organization: Some(true), ..PlaceBody::default() });
    NewPolicy { body, new_teams: vec!["SRE".into()], place, mode: Mode::Enforce }
}

async fn world_with_sole_owner() -> (World, Caller) {
    let world = world().await;
    let (_, di) = world.set_up().await;
    (world, di)
}

#[tokio::test]
async fn a_new_owner_protects_production_before_there_is_a_team_or_an_environment() {
    let (world, di) = world_with_sole_owner().await;
    let system = &world.system;
    let (policy, gated) = create_bound(system, &di, &new_production_policy(), "", None).await.unwrap();
    assert!(matches!(gated, Some(ChangeOutcome::Done { .. })), "{gated:?}");
    assert_eq!(policy.bindings.len(), 1);
    let teams = directory::teams::list(system, &di).await.unwrap();
    assert_eq!((teams[0].name.as_str(), teams[0].members.len()), ("SRE", 1), "its creator is the first member");
    assert_eq!(policies::findings(system, &di).await.unwrap(), [], "later environments are covered");

    let second = NewPolicy {
        body: PolicyBody { name: "Second".into(), ..new_production_policy().body },
        ..new_production_policy()
    };
    create_bound(system, &di, &second, "", None).await.unwrap();
    assert_eq!(directory::teams::list(system, &di).await.unwrap().len(), 1, "a team that exists is taken");
}

#[tokio::test]
async fn a_form_that_is_sent_twice_creates_one_policy() {
    let (world, di) = world_with_sole_owner().await;
    let (system, new) = (&world.system, new_production_policy());
    let key = Idempotency::for_form("one rendering", "policies", &new.body).unwrap();
    let send = || create_bound(system, &di, &new, "", key.as_ref());
    let (first, second) = tokio::join!(send(), send());
    let [created, refused] = if first.is_ok() { [first, second] } else { [second, first] };
    let (policy, _) = created.unwrap();
    assert_eq!(error_text(refused), "this form already created the policy");
    assert_eq!(key.unwrap().created_id(system, &di).await.unwrap(), Some(policy.id.0));
    assert_eq!(policies::names(system, &di).await.unwrap().len(), 1);
}

#[tokio::test]
async fn unconfirmed_or_invalid_policy_creation_is_rolled_back() {
    let (world, di) = world_with_sole_owner().await;
    let system = &world.system;
    let everything = PolicyBody { except_actions: Some(Vec::new()), ..new_production_policy().body };
    let mut locking = NewPolicy { body: everything, ..new_production_policy() };
    locking.body.conditions.environments.clear();
    let refused = create_bound(system, &di, &locking, "", None).await;
    assert!(matches!(refused, Err(Error::Unconfirmed(_))), "{refused:?}");

    let mut nameless = new_production_policy();
    nameless.body.name.clear();
    assert_eq!(field_error(create_bound(system, &di, &nameless, "", None).await, "name"), "is required");
    let typing_error = NewPolicy { new_teams: vec!["S\nRE".into()], ..new_production_policy() };
    assert!(!field_error(create_bound(system, &di, &typing_error, "", None).await, "newTeams").is_empty());

    assert!(policies::names(system, &di).await.unwrap().is_empty());
    assert!(directory::teams::list(system, &di).await.unwrap().is_empty());
}

#[tokio::test]
async fn policy_that_locks_out_its_owner_is_created_after_confirmation() {
    let (world, di) = world_with_sole_owner().await;
    let mut locking = NewPolicy {
        body: PolicyBody { except_actions: Some(Vec::new()), ..new_production_policy().body },
        ..new_production_policy()
    };
    locking.body.conditions.environments.clear();
    let asked = create_bound(&world.system, &di, &locking, "", None).await;
    let Err(Error::Unconfirmed(stuck)) = asked else { panic!("expected a confirmation prompt, got {asked:?}") };
    let why = ChangeReason::new("On purpose", Some(stuck.digest()));
    let (policy, gated) = create_bound(&world.system, &di, &locking, why, None).await.unwrap();
    assert!(matches!(gated, Some(ChangeOutcome::Done { .. })), "{gated:?}");
    assert_eq!(policy.bindings.len(), 1);
}

#[tokio::test]
async fn new_version_and_new_binding_are_saved_atomically() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let at = |name: &str| PlaceBody { environment: Some(name.into()), ..PlaceBody::default() };
    let body = PolicyBody { quorum: Default::default(), ..production_gate_body() };
    let new =
        NewPolicy { body: body.clone(), new_teams: Vec::new(), place: Some(at("api/production")), mode: Mode::Enforce };
    let (policy, _) = create_bound(system, di, &new, "", None).await.unwrap();
    let version = |policy| VersionBody { base_version: None, policy, reason: String::new(), confirm: None };

    let same = version(body.clone());
    let saved = policies::save(system, di, policy.id, &same, Some(&at("api/staging"))).await.unwrap();
    assert_eq!((saved.policy.version, saved.policy.bindings.len()), (1, 2), "nothing else was changed");
    let described = version(PolicyBody { description: "Why.".into(), ..body });
    let again = policies::save(system, di, policy.id, &described, Some(&at("api/staging"))).await;
    assert_eq!(error_text(again), "this policy is already bound there");
    assert_eq!(policies::show(system, di, policy.id).await.unwrap().version, 1, "all of it or nothing");

    let unheard_of = VersionBody { base_version: Some(u32::MAX), ..described };
    let says = error_text(policies::save(system, di, policy.id, &unheard_of, None).await);
    assert!(says.starts_with("someone else saved version 1"), "{says}");
}

#[tokio::test]
async fn production_policy_is_reported_if_it_misses_a_new_environment() {
    let (world, di) = world_with_sole_owner().await;
    create_bound(&world.system, &di, &new_production_policy(), "", None).await.unwrap();
    let project = ProjectBody { slug: "web".into(), name: "Web".into(), aliases: None };
    projects::create(&world.system, &di, &projects::NewProject::new(project, Vec::new()), None).await.unwrap();
    for (name, missing) in [("prod-us", &["Production Deploy Gate"][..]), ("Production", &[]), ("pre-prod", &[])] {
        let body = EnvironmentBody {
            project: "web".into(),
            name: name.into(),
            counts_as: Some(String::new()),
            ..EnvironmentBody::default()
        };
        let environment = environments::create(&world.system, &di, body, None).await.unwrap();
        assert_eq!(production::policies_missing(&world.system, &di, &environment).await.unwrap(), missing, "{name}");
    }
}
