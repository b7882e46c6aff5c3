//! Every member can see the policy changes that are waiting for approval.

use crate::support::{Cast, World, world_with_cast};
use governance::ids::TemplateId;
use governance::policy::PolicyBody;
use governance::request::Verdict;
use governance::samples::production_gate_body;
use governance::wire::policies::{BindBody, Gated};
use governance::wire::requests::ReviewBody;
use service::{Caller, bindings, policies, requests};

fn light(name: &str, actions: &[&str]) -> PolicyBody {
    PolicyBody {
        name: name.into(),
        actions: actions.iter().map(|action| (*action).to_owned()).collect(),
        quorum: Default::default(),
        ..production_gate_body()
    }
}

fn at_production(policy: TemplateId) -> BindBody {
    BindBody { policy: policy.to_string(), environment: Some("api/production".into()), ..BindBody::default() }
}

/// Creates a world in which policy changes on production require approval.
async fn guarded() -> (World, Cast) {
    let (world, cast) = world_with_cast().await;
    let guard = light("Guard", &["environment.policy_update"]);
    let guard = policies::create(&world.system, &cast.di, &guard, None).await.unwrap().id;
    bindings::bind(&world.system, &cast.di, &at_production(guard), "", None).await.unwrap();
    (world, cast)
}

async fn seen(world: &World, caller: &Caller) -> Vec<(TemplateId, u64, String)> {
    let pending = policies::pending(&world.system, caller).await.unwrap();
    pending.into_iter().map(|change| (change.policy, change.number, change.says)).collect()
}

#[tokio::test]
async fn a_binding_that_waits_is_seen_by_every_member_until_it_is_decided() {
    let (world, cast) = guarded().await;
    let system = &world.system;
    let gate = policies::create(system, &cast.di, &light("Gate", &["release.deploy"]), None).await.unwrap().id;
    assert_eq!(seen(&world, &cast.el).await, []);
    let (_, gated) = bindings::bind(system, &cast.di, &at_production(gate), "", None).await.unwrap();
    let Gated::Pending { request, number } = gated else { panic!("{gated:?}") };
    for caller in [&cast.di, &cast.ana, &cast.el] {
        assert_eq!(seen(&world, caller).await, [(gate, number, "Bind to api / production".to_owned())]);
    }

    let approve = ReviewBody::new(Verdict::Approve, "");
    requests::review(system, &cast.ana, request, approve).await.unwrap();
    assert_eq!(seen(&world, &cast.el).await, []);
    assert_eq!(policies::show(system, &cast.el, gate).await.unwrap().bindings.len(), 1);
}
