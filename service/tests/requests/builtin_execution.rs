//! Actions that Countersign runs itself are validated again on approval, because the target can change while the
//! request is pending.

use crate::support::changes::assert_cancelled;
use crate::support::{SampleOrganization, World, world_with_cast};
use governance::ids::RequestId;
use governance::policy::PolicyBody;
use governance::request::{StateName, Verdict};
use governance::wire::policies::{BindBody, ChangeOutcome, VersionBody};
use governance::wire::requests::ReviewBody;
use serde_json::json;
use service::{bindings, policies, requests};

fn policy_from_json(body: serde_json::Value) -> PolicyBody {
    serde_json::from_value(body).unwrap()
}

fn production_binding(policy: &str) -> BindBody {
    BindBody { policy: policy.to_owned(), environment: Some("api/production".into()), ..BindBody::default() }
}

/// Creates a world in which these actions on production require one approval.
async fn world_requiring_approval_for(actions: &[&str]) -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    let guard = policy_from_json(json!({
        "name": "Guard", "scope": "environment", "actions": actions, "quorum": { "minApprovals": 1 }
    }));
    policies::create(&world.system, &cast.di, &guard, None).await.unwrap();
    bindings::bind(&world.system, &cast.di, &production_binding("Guard"), "", None).await.unwrap();
    (world, cast)
}

fn expect_pending(gated: ChangeOutcome) -> RequestId {
    match gated {
        ChangeOutcome::Pending { request, .. } => request,
        done @ ChangeOutcome::Done { .. } => panic!("{done:?}"),
    }
}

/// Approves a request, even if it's superseded. Returns its state and the detail of its execution result.
async fn approve(world: &World, cast: &SampleOrganization, request: RequestId) -> (StateName, String) {
    let seen = requests::show(&world.system, &cast.bo, request).await.unwrap();
    let superseded_by = seen.superseded_by.map(|newer| newer.number);
    let body = ReviewBody { superseded_by, ..ReviewBody::new(Verdict::Approve, "") };
    let view = requests::review(&world.system, &cast.bo, request, body).await.unwrap();
    (view.state, view.claim.unwrap().detail)
}

#[tokio::test]
async fn second_pending_freeze_fails_after_the_first_is_applied() {
    let (world, cast) = world_requiring_approval_for(&["environment.freeze", "environment.unfreeze"]).await;
    let (system, di) = (&world.system, &cast.di);
    let freeze = async || expect_pending(requests::gated::freeze(system, di, cast.production, "sale").await.unwrap());
    let unfreeze = async || expect_pending(requests::gated::unfreeze(system, di, cast.production, "").await.unwrap());

    let (first, second) = (freeze().await, freeze().await);
    assert_eq!(approve(&world, &cast, first).await, (StateName::Succeeded, "The environment is frozen.".into()));
    let failed = approve(&world, &cast, second).await;
    assert_eq!(failed, (StateName::Failed, "The environment is already frozen.".into()));

    let (first, second) = (unfreeze().await, unfreeze().await);
    assert_eq!(approve(&world, &cast, first).await.0, StateName::Succeeded);
    let failed = approve(&world, &cast, second).await;
    assert_eq!(failed, (StateName::Failed, "The environment is no longer frozen.".into()));
}

#[tokio::test]
async fn pending_project_deletion_fails_if_an_environment_gets_frozen() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let guard = policy_from_json(json!({
        "name": "Guard", "scope": "project", "actions": ["project.delete"], "quorum": { "minApprovals": 1 }
    }));
    policies::create(system, &cast.di, &guard, None).await.unwrap();
    let at_project = BindBody { policy: "Guard".into(), project: Some("api".into()), ..BindBody::default() };
    bindings::bind(system, &cast.di, &at_project, "", None).await.unwrap();

    let deletion =
        expect_pending(requests::gated::delete_project(system, &cast.di, cast.api, "retired").await.unwrap());
    requests::gated::freeze(system, &cast.di, cast.staging, "sale").await.unwrap();
    assert_eq!(approve(&world, &cast, deletion).await, (StateName::Failed, "staging is frozen.".into()));
    service::directory::projects::show(system, &cast.el, cast.api).await.unwrap();
}

#[tokio::test]
async fn pending_binding_is_cancelled_if_the_policy_scope_changes() {
    let (world, cast) = world_requiring_approval_for(&["environment.policy_update"]).await;
    let system = &world.system;
    let body = json!({ "name": "Gate", "scope": "environment", "quorum": { "minApprovals": 2 } });
    let gate = policies::create(system, &cast.di, &policy_from_json(body.clone()), None).await.unwrap();
    let (binding, gated) = bindings::bind(system, &cast.di, &production_binding("Gate"), "", None).await.unwrap();

    let mut wider = body;
    wider["scope"] = json!("project");
    let version =
        VersionBody { base_version: Some(1), policy: policy_from_json(wider), reason: String::new(), confirm: None };
    policies::save(system, &cast.di, gate.id, &version, None).await.unwrap();
    assert_cancelled(&world.system, &cast.di, expect_pending(gated), "can no longer be applied").await;
    assert!(bindings::show(system, &cast.di, binding).await.is_err());
}
