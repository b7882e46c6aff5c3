//! A token's subject agrees with the audit report, under random policies and reviews.

use super::Scene;
use crate::organization::resource_access::{approve, body};
use crate::support::world_with_cast;
use governance::ids::RequestId;
use governance::reporting::evidence::ApprovalBasis;
use governance::reporting::report::CheckResult;
use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};
use service::{audit, bindings, delegations, policies, requests};
use std::collections::BTreeMap;

const ORGANIZATIONS: u64 = 12;
const REQUESTS: u32 = 8;

/// Binds up to two policies to production. Cy, who starts all jobs, can be a delegate and can have one.
async fn random_scene(random: &mut StdRng) -> Scene {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    for number in 0..random.random_range(1..=2) {
        let mut policy = json!({
            "name": format!("Policy {number}"), "scope": "environment", "actions": ["release.deploy"],
            "quorum": { "minApprovals": random.random_range(0..=2) }, "waitMinutes": 5,
            "requesterCanApprove": random.random_bool(0.6),
        });
        if policy["quorum"]["minApprovals"] != 0 && random.random_bool(0.4) {
            policy["approvers"] = json!({ "teams": [(["SRE", "platform"].choose(random))] });
        }
        let id = policies::create(system, &cast.di, &body(policy), None).await.unwrap().id;
        let mode = if random.random_bool(0.85) { "enforce" } else { "observe" };
        let binding = body(json!({ "policy": id, "environment": "api/production", "mode": mode }));
        bindings::bind(system, &cast.di, &binding, "", None).await.unwrap();
    }
    for (delegator, delegate) in [(&cast.ana, "Cy"), (&cast.bo, "El")] {
        if random.random_bool(0.5) {
            let delegation = crate::organization::delegations::delegation_body(delegate, "2026-01-07", "2026-01-09");
            delegations::create(system, delegator, delegation, None).await.unwrap();
        }
    }
    Scene::in_world(world, cast).await
}

/// Lets people approve in a random order, as far as they can, and returns the token of a claim that succeeds.
async fn play(scene: &Scene, random: &mut StdRng, run: u32) -> Option<(RequestId, Value)> {
    let (system, cast) = (scene.system(), &scene.cast);
    let job = scene.job(json!({ "run_id": run })).await;
    let id = scene.open(&job, "production").await;
    let mut people = [&cast.ana, &cast.bo, &cast.cy, &cast.cy, &cast.el];
    people.shuffle(random);
    for person in people {
        if approve(system, person, id).await.is_ok() && random.random_bool(0.2) {
            let _ = requests::retract(system, person, id).await;
        }
    }
    if run == REQUESTS && !scene.world.can_run(&job.caller, id).await {
        scene.let_through(id).await;
    }
    scene.pass(5);
    let claimed = scene.claim(&job, id).await.ok()?;
    let result = body(json!({ "claimId": claimed.claim_id, "status": "succeeded" }));
    requests::report(system, &job.caller, id, result).await.unwrap();
    Some((id, scene.verify(&claimed.credentials[0])))
}

#[tokio::test]
async fn subject_is_approved_exactly_if_the_report_finds_someone_elses_approval() {
    let mut seen: BTreeMap<String, usize> = BTreeMap::new();
    for seed in 0..ORGANIZATIONS {
        let random = &mut StdRng::seed_from_u64(seed);
        let scene = random_scene(random).await;
        let mut tokens = Vec::new();
        for run in 1..=REQUESTS {
            tokens.extend(play(&scene, random, run).await);
        }
        let report = audit::report(scene.system(), &scene.cast.di, Default::default()).await.unwrap().report;
        for (id, token) in tokens {
            let row = report.rows().find(|row| row.id == id).unwrap();
            // The report names both people of a delegate's approval.
            let has_other = row.approvers.iter().any(|approver| !approver.contains("Cy"));
            let expected = match row.basis.unwrap() {
                ApprovalBasis::BreakGlass => "break_glass",
                _ if has_other => "approved",
                _ => "unreviewed",
            };
            let review = token["sub"].as_str().unwrap().split(':').next().unwrap();
            assert_eq!((review, row.check), (expected, CheckResult::Passed), "seed {seed}: {row:?}");
            *seen.entry(format!("{review}, {}", row.basis.unwrap().into_str())).or_default() += 1;
        }
    }
    let cases = [
        "approved, approved",
        "approved, self_approved",
        "break_glass, break_glass",
        "unreviewed, no_policy",
        "unreviewed, self_approved",
    ];
    assert_eq!(Vec::from_iter(seen.keys()), cases, "{seen:?}");
}
