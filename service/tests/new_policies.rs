//! A policy is created together with its binding and its teams, or not at all.

use crate::support::{World, field, no, world, world_with_cast};
use governance::Mode;
use governance::policy::PolicyBody;
use governance::policy::presets::presets;
use governance::samples::production_gate_body;
use governance::wire::policies::{Gated, PlaceBody, VersionBody};
use service::policies::{ChangeReason, NewPolicy, create_bound};
use service::{Caller, Error, Idempotency, directory, policies};

/// Builds a "two people, one from SRE" policy for every environment named production.
fn protected() -> NewPolicy {
    let preset = presets().into_iter().find(|preset| preset.key == "production-deploy-gate").unwrap();
    let mut body = PolicyBody { scope: "organization".into(), ..preset.body };
    body.conditions.environments = vec!["production".into()];
    let place = Some(PlaceBody { organization: Some(true), ..PlaceBody::default() });
    NewPolicy { body, new_teams: vec!["SRE".into()], place, mode: Mode::Enforce }
}

async fn alone() -> (World, Caller) {
    let world = world().await;
    let (_, di) = world.set_up().await;
    (world, di)
}

#[tokio::test]
async fn a_new_owner_protects_production_before_there_is_a_team_or_an_environment() {
    let (world, di) = alone().await;
    let system = &world.system;
    let (policy, gated) = create_bound(system, &di, &protected(), "", None).await.unwrap();
    assert!(matches!(gated, Some(Gated::Done { .. })), "{gated:?}");
    assert_eq!(policy.bindings.len(), 1);
    let teams = directory::teams::list(system, &di).await.unwrap();
    assert_eq!((teams[0].name.as_str(), teams[0].members.len()), ("SRE", 1), "its creator is the first member");
    assert_eq!(policies::findings(system, &di).await.unwrap(), [], "later environments are covered");

    let second = NewPolicy { body: PolicyBody { name: "Second".into(), ..protected().body }, ..protected() };
    create_bound(system, &di, &second, "", None).await.unwrap();
    assert_eq!(directory::teams::list(system, &di).await.unwrap().len(), 1, "a team that exists is taken");
}

#[tokio::test]
async fn a_form_that_is_sent_twice_creates_one_policy() {
    let (world, di) = alone().await;
    let (system, new) = (&world.system, protected());
    let key = Idempotency::of_form("one rendering", "policies", &new.body).unwrap();
    let send = || create_bound(system, &di, &new, "", key.as_ref());
    let (first, second) = tokio::join!(send(), send());
    let [created, refused] = if first.is_ok() { [first, second] } else { [second, first] };
    let (policy, _) = created.unwrap();
    assert_eq!(no(refused), "this form already created the policy");
    assert_eq!(key.unwrap().made(system, &di).await.unwrap(), Some(policy.id.0));
    assert_eq!(policies::names(system, &di).await.unwrap().len(), 1);
}

#[tokio::test]
async fn nothing_stays_of_a_policy_that_would_lock_its_owner_out_or_cannot_be_saved() {
    let (world, di) = alone().await;
    let system = &world.system;
    let everything = PolicyBody { except_actions: Vec::new(), ..protected().body };
    let mut locking = NewPolicy { body: everything, ..protected() };
    locking.body.conditions.environments.clear();
    let refused = create_bound(system, &di, &locking, "", None).await;
    assert!(matches!(refused, Err(Error::Unconfirmed(_))), "{refused:?}");

    let mut nameless = protected();
    nameless.body.name.clear();
    assert_eq!(field(create_bound(system, &di, &nameless, "", None).await, "name"), "is required");
    let typing_error = NewPolicy { new_teams: vec!["S\nRE".into()], ..protected() };
    assert!(!field(create_bound(system, &di, &typing_error, "", None).await, "newTeams").is_empty());

    assert!(policies::names(system, &di).await.unwrap().is_empty());
    assert!(directory::teams::list(system, &di).await.unwrap().is_empty());
}

#[tokio::test]
async fn a_policy_that_would_lock_its_owner_out_is_created_once_that_is_confirmed() {
    let (world, di) = alone().await;
    let mut locking = NewPolicy { body: PolicyBody { except_actions: Vec::new(), ..protected().body }, ..protected() };
    locking.body.conditions.environments.clear();
    let asked = create_bound(&world.system, &di, &locking, "", None).await;
    let Err(Error::Unconfirmed(stuck)) = asked else { panic!("expected a confirmation prompt, got {asked:?}") };
    let why = ChangeReason::new("On purpose", Some(stuck.digest()));
    let (policy, gated) = create_bound(&world.system, &di, &locking, why, None).await.unwrap();
    assert!(matches!(gated, Some(Gated::Done { .. })), "{gated:?}");
    assert_eq!(policy.bindings.len(), 1);
}

#[tokio::test]
async fn a_new_version_and_one_more_place_take_effect_together() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let at = |name: &str| PlaceBody { environment: Some(name.into()), ..PlaceBody::default() };
    let body = PolicyBody { quorum: Default::default(), ..production_gate_body() };
    let new =
        NewPolicy { body: body.clone(), new_teams: Vec::new(), place: Some(at("api/production")), mode: Mode::Enforce };
    let (policy, _) = create_bound(system, di, &new, "", None).await.unwrap();
    let version = |policy| VersionBody { base_version: None, policy, reason: String::new(), confirm: None };

    let same = version(body.clone());
    let saved = policies::save_and_bind(system, di, policy.id, &same, Some(&at("api/staging"))).await.unwrap();
    assert_eq!((saved.policy.version, saved.policy.bindings.len()), (1, 2), "nothing else was changed");
    let described = version(PolicyBody { description: "Why.".into(), ..body });
    let again = policies::save_and_bind(system, di, policy.id, &described, Some(&at("api/staging"))).await;
    assert_eq!(no(again), "this policy is already bound there");
    assert_eq!(policies::show(system, di, policy.id).await.unwrap().version, 1, "all of it or nothing");

    let unheard_of = VersionBody { base_version: Some(u32::MAX), ..described };
    let says = no(policies::save(system, di, policy.id, &unheard_of).await);
    assert!(says.starts_with("someone else saved version 1"), "{says}");
}

#[tokio::test]
async fn a_policy_for_production_is_named_when_it_misses_a_new_environment() {
    let (world, di) = alone().await;
    create_bound(&world.system, &di, &protected(), "", None).await.unwrap();
    for (name, missing) in [("prod-us", &["Production Deploy Gate"][..]), ("Production", &[]), ("pre-prod", &[])] {
        assert_eq!(policies::not_covering(&world.system, &di, name).await.unwrap(), missing, "{name}");
    }
}
