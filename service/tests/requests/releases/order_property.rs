//! Holds the queries that filter superseded requests to the pure rule, over random histories.

use super::jobs::release_of_leg;
use super::{Releases, run};
use crate::organization::resource_access::body;
use chrono::TimeDelta;
use governance::ids::RequestId;
use governance::timing::superseding::Contender;
use governance::{StateName, Superseding};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use serde_json::json;
use service::store::Reader;
use service::store::requests::{self as store, contenders, superseding};
use service::{bindings, policies, requests};

const HISTORIES: u64 = 8;
const STEPS: usize = 30;
const ACTIONS: [&str; 4] = ["release.deploy", "release.deploy", "promotion.execute", "rollback.execute"];
const MAIN: &str = "refs/heads/main";
const REFS: [&str; 8] = [MAIN, MAIN, MAIN, MAIN, MAIN, "refs/heads/hotfix", "refs/tags/v1", "refs/tags/v2"];

/// Ships two runs and re-runs the first, because chance rarely does that.
async fn roll_back_by_rerun(scene: &Releases, dice: &mut StdRng) {
    let first = dice.random_range(7..12);
    for run_id in [first, first + 1, first] {
        let request = scene.submit_in_run(run_id, release_of_leg("1", Some("web"))).await;
        if scene.context(&request).await.rolls_back_to.is_some() {
            return;
        }
        scene.world.clock.advance(TimeDelta::minutes(1));
        scene.approve_despite(&request, request.superseded_by.as_ref().map_or(0, |newer| newer.number)).await;
        run(scene.system(), &scene.cast.di, request.id, "succeeded").await;
    }
}

async fn open_random(scene: &Releases, dice: &mut StdRng) {
    let mut submission = release_of_leg("1", *[None, Some("web"), Some("web"), Some("worker")].choose(dice).unwrap());
    submission.body.action = (*ACTIONS.choose(dice).unwrap()).into();
    if dice.random_bool(0.15) {
        requests::open(scene.system(), &scene.cast.el, submission, None).await.unwrap();
        return;
    }
    let git_ref = REFS.choose(dice).unwrap();
    // Both 9 and 10, which would swap places as text.
    let job = scene.start_job(json!({ "run_id": dice.random_range(7..13), "ref": git_ref })).await;
    if dice.random_bool(0.15) {
        job.record_empty_plan(submission).await.unwrap();
    } else {
        job.submit(submission).await.unwrap();
    }
}

async fn decide_randomly(scene: &Releases, id: RequestId, dice: &mut StdRng) {
    let system = scene.system();
    let shown = requests::show(system, &scene.cast.ana, id).await.unwrap();
    let verdict = if dice.random_bool(0.3) { "reject" } else { "approve" };
    let review = json!({ "verdict": verdict, "supersededBy": shown.superseded_by.map(|newer| newer.number) });
    scene.world.clock.advance(TimeDelta::minutes(1));
    let decided = requests::review(system, &scene.cast.ana, id, body(review)).await.unwrap();
    if decided.state == StateName::Approved && dice.random_bool(0.8) {
        run(system, &scene.cast.di, id, ["running", "succeeded", "failed"].choose(dice).unwrap()).await;
    }
}

/// Returns the pending requests, and the number of pairs in which a request supersedes one that opened after it.
async fn compare_with_rule(scene: &Releases, seed: u64) -> (Vec<RequestId>, usize) {
    let organization = scene.cast.organization;
    let now = scene.system().now();
    let tx = scene.system().store.write().await.unwrap();
    let mut all = contenders::fetch(&tx, contenders::select(organization), now).await.unwrap();
    all.sort_by_key(|one| one.number);
    let pending: Vec<&Contender> = all.iter().filter(|one| one.state == StateName::Pending).collect();
    let mut late_pairs = 0;
    for one in &all {
        let loaded = store::load_for_update(&tx, Reader::system(organization), one.id, now).await.unwrap();
        if one.state == StateName::Pending {
            let newest = all.iter().rfind(|other| other.supersedes(one)).map(|other| (other.id, other.number));
            assert_eq!(loaded.request.superseded_by, newest, "seed {seed}: #{} in {all:#?}", one.number);
        }
        let found = superseding::load_superseded(&tx, &loaded, Superseding::Cancel, now).await.unwrap();
        let found = Vec::from_iter(found.iter().map(|older| older.request.number));
        let expected = Vec::from_iter(pending.iter().filter(|other| one.supersedes(other)).map(|other| other.number));
        assert_eq!(found, expected, "seed {seed}: #{} in {all:#?}", one.number);
        late_pairs += found.iter().filter(|number| **number > one.number).count();
    }
    (pending.iter().map(|one| one.id).collect(), late_pairs)
}

#[tokio::test]
async fn queries_agree_with_the_rule() {
    let mut late_pairs = 0;
    for seed in 0..HISTORIES {
        let mut dice = StdRng::seed_from_u64(seed);
        let scene = Releases::new().await.at_github().await;
        let policy = json!({ "name": "All", "scope": "project", "actions": ACTIONS[1..] });
        policies::create(scene.system(), &scene.cast.di, &body(policy), None).await.unwrap();
        let binding = body(json!({ "policy": "All", "project": "api" }));
        bindings::bind(scene.system(), &scene.cast.di, &binding, "", None).await.unwrap();
        let mut pending = Vec::new();
        for _ in 0..STEPS {
            match (dice.random_range(0..10), pending.choose(&mut dice)) {
                // An approval expires before the pending requests that it supersedes.
                (0, _) => scene.world.clock.advance(TimeDelta::days(2)),
                (1..4, Some(id)) => decide_randomly(&scene, *id, &mut dice).await,
                (4, _) => roll_back_by_rerun(&scene, &mut dice).await,
                _ => open_random(&scene, &mut dice).await,
            }
            let (still_pending, late) = compare_with_rule(&scene, seed).await;
            pending = still_pending;
            late_pairs += late;
        }
    }
    assert!(late_pairs > 50, "too few runs asked late to test anything: {late_pairs}");
}
