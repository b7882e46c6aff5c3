//! Every member can see the policy changes that are waiting for approval.

use crate::support::{SampleOrganization, World, world_with_cast};
use governance::ids::TemplateId;
use governance::policy::PolicyBody;
use governance::request::Verdict;
use governance::samples::production_gate_body;
use governance::wire::policies::{BindBody, ChangeOutcome};
use governance::wire::requests::ReviewBody;
use service::{Caller, bindings, policies, requests};

fn one_approval_policy(name: &str, actions: &[&str]) -> PolicyBody {
    PolicyBody {
        name: name.into(),
        actions: actions.iter().map(|action| (*action).to_owned()).collect(),
        quorum: Default::default(),
        ..production_gate_body()
    }
}

fn production_binding(policy: TemplateId) -> BindBody {
    BindBody { policy: policy.to_string(), environment: Some("api/production".into()), ..BindBody::default() }
}

/// Creates a world in which policy changes on production require approval.
async fn world_with_protected_policies() -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    let guard = one_approval_policy("Guard", &["environment.policy_update"]);
    let guard = policies::create(&world.system, &cast.di, &guard, None).await.unwrap().id;
    bindings::bind(&world.system, &cast.di, &production_binding(guard), "", None).await.unwrap();
    (world, cast)
}

async fn list_pending_changes(world: &World, caller: &Caller) -> Vec<(TemplateId, u64, String)> {
    let pending = policies::pending_changes(&world.system, caller).await.unwrap();
    let line = |change: policies::PendingChange| match change.subject {
        policies::ChangeSubject::Policy(policy) => (policy, change.number, change.description),
        other => panic!("{other:?}"),
    };
    pending.into_iter().map(line).collect()
}

#[tokio::test]
async fn pending_binding_is_visible_to_every_member_until_decided() {
    let (world, cast) = world_with_protected_policies().await;
    let system = &world.system;
    let gate =
        policies::create(system, &cast.di, &one_approval_policy("Gate", &["release.deploy"]), None).await.unwrap().id;
    assert_eq!(list_pending_changes(&world, &cast.el).await, []);
    let (_, gated) = bindings::bind(system, &cast.di, &production_binding(gate), "", None).await.unwrap();
    let ChangeOutcome::Pending { request, number } = gated else { panic!("{gated:?}") };
    for caller in [&cast.di, &cast.ana, &cast.el] {
        assert_eq!(list_pending_changes(&world, caller).await, [(gate, number, "Bind to api / production".to_owned())]);
    }

    let approve = ReviewBody::new(Verdict::Approve, "");
    requests::review(system, &cast.ana, request, approve).await.unwrap();
    assert_eq!(list_pending_changes(&world, &cast.el).await, []);
    assert_eq!(policies::show(system, &cast.el, gate).await.unwrap().bindings.len(), 1);
}
