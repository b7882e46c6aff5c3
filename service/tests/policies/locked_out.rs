//! A sole owner can't lock themselves out by accident with an off-hours policy.

use crate::support::{World, world};
use chrono::TimeDelta;
use governance::policy::PolicyBody;
use governance::policy::presets::presets;
use governance::wire::policies::{BindBody, ChangeOutcome, PolicyView, VersionBody};
use service::policies::ChangeReason;
use service::{Caller, Error, bindings, break_glass, policies};

/// Creates a world with Di as the only member, on a Wednesday at 20:00 in Istanbul.
async fn sole_owner_in_the_evening() -> (World, Caller) {
    let world = world().await;
    let (_, di) = world.set_up().await;
    world.clock.advance(TimeDelta::hours(5));
    (world, di)
}

fn off_hours_preset() -> PolicyBody {
    presets().into_iter().find(|preset| preset.key == "off-hours-change-gate").unwrap().body
}

/// Returns the off-hours preset without its excepted actions, so that it covers every action.
fn off_hours_for_all_actions() -> PolicyBody {
    PolicyBody { except_actions: Some(Vec::new()), ..off_hours_preset() }
}

/// Creates the policy, and returns it with a body that binds it to the organization.
async fn create_policy(world: &World, owner: &Caller, body: &PolicyBody) -> (PolicyView, BindBody) {
    let policy = policies::create(&world.system, owner, body, None).await.unwrap();
    let bind = BindBody { policy: policy.id.to_string(), organization: Some(true), ..BindBody::default() };
    (policy, bind)
}

#[tokio::test]
async fn off_hours_preset_allows_unbinding_and_break_glass_without_approval() {
    let (world, di) = sole_owner_in_the_evening().await;
    let (_, bind) = create_policy(&world, &di, &off_hours_preset()).await;
    let (binding, _) = bindings::bind(&world.system, &di, &bind, "", None).await.unwrap();
    assert!(break_glass::readiness(&world.system, &di).await.unwrap().policies.is_empty());
    let done = bindings::unbind(&world.system, &di, binding, "").await.unwrap();
    assert!(matches!(done, ChangeOutcome::Done { .. }), "{done:?}");
}

#[tokio::test]
async fn binding_that_would_lock_out_the_owner_needs_confirmation() {
    let (world, di) = sole_owner_in_the_evening().await;
    let system = &world.system;
    let (_, bind) = create_policy(&world, &di, &off_hours_for_all_actions()).await;
    let pipeline = world.token(&di, &["policies.manage"]).await;
    for caller in [&di, &pipeline] {
        let Err(Error::Unconfirmed(stuck)) = bindings::bind(system, caller, &bind, "", None).await else {
            panic!("expected a confirmation prompt");
        };
        let says = &stuck.policies[0].reasons[0];
        assert!(says.contains("until Thu 8 Jan 09:00 (Europe/Istanbul)"), "{says}");
    }
    assert!(bindings::list(system, &di, &Default::default()).await.unwrap().is_empty(), "nothing is written");
    let Err(Error::Unconfirmed(stuck)) = bindings::bind(system, &di, &bind, "", None).await else { panic!() };
    let why = ChangeReason::new("On purpose", Some(stuck.digest()));
    let (binding, _) = bindings::bind(system, &di, &bind, why, None).await.unwrap();
    let waits = bindings::unbind(system, &di, binding, "By mistake").await.unwrap();
    assert!(matches!(waits, ChangeOutcome::Pending { .. }), "{waits:?}");
}

#[tokio::test]
async fn version_that_would_lock_out_the_owner_needs_confirmation() {
    let (world, di) = sole_owner_in_the_evening().await;
    let (policy, bind) = create_policy(&world, &di, &off_hours_preset()).await;
    bindings::bind(&world.system, &di, &bind, "", None).await.unwrap();
    let mut version = VersionBody {
        base_version: None,
        policy: off_hours_for_all_actions(),
        reason: "Gate all".into(),
        confirm: None,
    };
    let asked = policies::save(&world.system, &di, policy.id, &version, None).await;
    let Err(Error::Unconfirmed(stuck)) = asked else { panic!("expected a confirmation prompt, got {asked:?}") };
    version.confirm = Some(stuck.digest());
    let saved = policies::save(&world.system, &di, policy.id, &version, None).await.unwrap();
    assert_eq!(saved.policy.version, 2);
}

#[tokio::test]
async fn server_admin_can_unbind_a_policy_that_locks_out_the_owner_and_it_is_audited() {
    let (world, di) = sole_owner_in_the_evening().await;
    let system = &world.system;
    let (_, bind) = create_policy(&world, &di, &off_hours_for_all_actions()).await;
    let Err(Error::Unconfirmed(stuck)) = bindings::bind(system, &di, &bind, "", None).await else { panic!() };
    let why = ChangeReason::new("On purpose", Some(stuck.digest()));
    bindings::bind(system, &di, &bind, why, None).await.unwrap();
    assert_eq!(policies::find_locking_policies(system, None).await.unwrap(), stuck.policies);

    let other = world.other_owner().await;
    let several = policies::force_unbind(system, None, "Off-Hours Change Gate").await.unwrap_err().to_string();
    assert!(several.contains("--organization: acme, other"), "{several}");
    let no = policies::force_unbind(system, Some("other"), "Off-Hours Change Gate").await.unwrap_err().to_string();
    assert_eq!(no, "policy `Off-Hours Change Gate` not found");
    let places = policies::force_unbind(system, Some("Acme"), "off-hours change gate").await.unwrap();
    assert_eq!(places, ["the organization"]);
    assert!(bindings::list(system, &di, &Default::default()).await.unwrap().is_empty());
    assert!(policies::find_locking_policies(system, Some("acme")).await.unwrap().is_empty());
    let told = "The server's administrator unbound the policy from the organization [policy Off-Hours Change Gate]";
    assert_eq!(world.audit_lines(&di).await.last().unwrap(), told);
    assert!(!world.audit_lines(&other).await.iter().any(|line| line.contains("administrator")));
    assert!(policies::force_unbind(system, Some("acme"), "Off-Hours Change Gate").await.unwrap().is_empty());
}
