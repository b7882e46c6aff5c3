//! A stack's newest plan holds the approved plans of earlier runs that read differently.

use super::jobs::release;
use super::stacks::{plan_to, show, with_terraform};
use super::{Releases, run};
use crate::organization::resource_access::{approve, body, restricted_to, set, violation};
use chrono::TimeDelta;
use governance::StateName;
use governance::reporting::report::Selection;
use governance::wire::requests::{RequestView, RequestWithContext};
use serde_json::json;
use service::page::PageRequest;
use service::requests::{self, RequestQuery, gated};
use service::{audit, notifications};

/// Run 1 adds a cache, and run 2 also removes the database. Ana approves the second plan.
async fn with_approved_removal() -> (Releases, RequestView) {
    let scene = with_terraform().await;
    scene.submit_in_run(1, plan_to(&["+cache"])).await;
    let removal = scene.submit_in_run(2, plan_to(&["+cache", "-db"])).await;
    approve(scene.system(), &scene.cast.ana, removal.id).await.unwrap();
    (scene, removal)
}

async fn reject(scene: &Releases, request: &RequestView) {
    requests::review(scene.system(), &scene.cast.ana, request.id, body(json!({ "verdict": "reject" }))).await.unwrap();
}

async fn assert_held_by(scene: &Releases, held: &RequestView, newer: u64) {
    let shown = show(scene, held).await.view.blocked_by;
    let refusal = violation(scene.try_claim(held, false).await);
    assert!(refusal.starts_with(&format!("newer-released: superseded by #{newer}")), "{refusal}");
    assert!(refusal.ends_with(&shown[0].message), "{shown:?}");
}

async fn newest_request(scene: &Releases) -> RequestWithContext {
    let all = RequestQuery::default();
    let listed = requests::list(scene.system(), &scene.cast.di, &all, &PageRequest::first()).await.unwrap().items;
    let newest = listed.iter().max_by_key(|request| request.number).unwrap();
    requests::show_with_context(scene.system(), &scene.cast.di, newest.id).await.unwrap()
}

/// Production is frozen by hand while the job of this run asks twice.
async fn ask_in_freeze(scene: &Releases, run_id: u32, changes: &[&str], not_before: Option<&str>) {
    gated::freeze(scene.system(), &scene.cast.di, scene.cast.production, "Stop").await.unwrap();
    for _ in 0..2 {
        let mut plan = plan_to(changes);
        plan.body.not_before = not_before.map(str::to_owned);
        scene.start_job(json!({ "run_id": run_id })).await.submit(plan).await.unwrap_err();
    }
    gated::unfreeze(scene.system(), &scene.cast.di, scene.cast.production, "").await.unwrap();
}

#[tokio::test]
async fn revert_holds_the_approved_plan_whatever_becomes_of_its_request() {
    for state in [StateName::Pending, StateName::Approved, StateName::Rejected, StateName::Cancelled] {
        let (scene, removal) = with_approved_removal().await;
        let revert = scene.submit_in_run(3, plan_to(&["+cache"])).await;
        match state {
            StateName::Approved => drop(approve(scene.system(), &scene.cast.ana, revert.id).await.unwrap()),
            StateName::Rejected => reject(&scene, &revert).await,
            StateName::Cancelled => {
                drop(requests::cancel(scene.system(), &scene.cast.di, revert.id, "").await.unwrap())
            }
            _ => {}
        }
        assert_eq!(show(&scene, &revert).await.state, state);
        assert_held_by(&scene, &removal, revert.number).await;
        scene.try_claim(&removal, true).await.unwrap();
    }
}

#[tokio::test]
async fn requester_of_a_plan_that_waits_is_notified_of_the_revert_at_once() {
    let scene = with_terraform().await;
    let system = scene.system();
    let mut removal = plan_to(&["-db"]);
    removal.body.not_before = Some((system.now() + TimeDelta::days(2)).to_rfc3339());
    let removal = scene.submit_in_run(1, removal).await;
    approve(system, &scene.cast.ana, removal.id).await.unwrap();
    let revert = scene.submit_in_run(2, plan_to(&["+cache"])).await;

    requests::upkeep::run(system).await.unwrap();
    let notified = notifications::list(system, &scene.cast.cy, false, &PageRequest::first()).await.unwrap().items;
    let expected = format!("superseded by #{}, a newer plan for this stack", revert.number);
    assert!(notified.iter().any(|one| one.sentence.contains(&expected)), "{notified:?}");
}

#[tokio::test]
async fn revert_that_a_freeze_refused_is_recorded_once_and_holds_the_approved_plan() {
    for not_before in [None, Some("next-window")] {
        let (scene, removal) = with_approved_removal().await;
        ask_in_freeze(&scene, 3, &["+cache"], not_before).await;

        // Freezing and unfreezing are requests, too.
        let record = removal.number + 2;
        assert_eq!(newest_request(&scene).await.number, record + 1);
        assert_held_by(&scene, &removal, record).await;

        let revert = scene.submit_in_run(3, plan_to(&["+cache"])).await;
        scene.ship(&revert).await;
        let report = audit::report(scene.system(), &scene.cast.di, Selection::default()).await.unwrap().report;
        assert!(report.is_ok());
    }
}

#[tokio::test]
async fn record_of_a_refused_plan_shows_it_and_cannot_run_and_needs_access() {
    let scene = with_terraform().await;
    let system = scene.system();
    gated::freeze(system, &scene.cast.di, scene.cast.production, "Stop").await.unwrap();
    let job = scene.start_job(json!({ "run_id": 1 })).await;
    assert!(violation(job.submit(plan_to(&["-db"])).await).starts_with("environment-frozen"));
    let record = newest_request(&scene).await;
    assert_eq!(record.state, StateName::Cancelled);
    assert_eq!(record.payload.summary.as_ref().unwrap().counts.destroy, 1);
    assert!(scene.try_claim(&record, true).await.is_err());
    let notified = notifications::list(system, &scene.cast.ana, false, &PageRequest::first()).await.unwrap().items;
    assert!(notified.iter().all(|one| one.request.number != record.number));

    job.submit(release("1.0")).await.unwrap_err();
    set(system, &scene.cast.di, scene.cast.api, restricted_to(&["SRE"])).await;
    job.submit(plan_to(&["+cache"])).await.unwrap_err();
    assert_eq!(newest_request(&scene).await.number, record.number);
}

#[tokio::test]
async fn same_plan_other_stacks_and_other_branches_hold_nothing() {
    let (scene, removal) = with_approved_removal().await;
    let mut nightly = plan_to(&["+cache", "-db"]);
    nightly.body.bound.command = vec!["tofu".into()];
    scene.submit_in_run(3, nightly).await;
    ask_in_freeze(&scene, 4, &["+cache", "-db"], None).await;
    let mut network = plan_to(&["+subnet"]);
    network.leg = Some("network".into());
    scene.submit_in_run(5, network).await;
    let other_branch = scene.start_job(json!({ "run_id": 6, "ref": "refs/heads/next" })).await;
    other_branch.submit(plan_to(&["+queue"])).await.unwrap();
    scene.try_claim(&removal, false).await.unwrap();
}

#[tokio::test]
async fn confirming_or_allowing_a_plan_lasts_until_the_next_one() {
    let scene = with_terraform().await;
    let removal = scene.submit_in_run(1, plan_to(&["-db"])).await;
    let second = scene.submit_in_run(2, plan_to(&["+cache"])).await;
    assert_eq!(scene.context(&removal).await.warnings, [""; 0]);
    scene.approve_despite(&removal, second.number).await;
    reject(&scene, &second).await;
    assert!(scene.world.can_run(&scene.cast.di, removal.id).await);

    for run_id in [3, 4] {
        let next = scene.submit_in_run(run_id, plan_to(&["+queue"])).await;
        assert_held_by(&scene, &removal, next.number).await;
        requests::allow_older(scene.system(), &scene.cast.di, removal.id).await.unwrap();
        assert!(scene.world.can_run(&scene.cast.di, removal.id).await);
    }
}

#[tokio::test]
async fn confirming_a_request_from_elsewhere_confirms_no_revert() {
    let scene = with_terraform().await;
    let removal = scene.submit_in_run(1, plan_to(&["-db"])).await;
    let revert = scene.submit_in_run(2, plan_to(&["+cache"])).await;
    let other_branch = scene.start_job(json!({ "run_id": 3, "ref": "refs/heads/next" })).await;
    let elsewhere = other_branch.submit(plan_to(&["+queue"])).await.unwrap();
    assert_eq!(scene.context(&removal).await.warnings.len(), 1);
    scene.approve_despite(&removal, elsewhere.number).await;
    assert_held_by(&scene, &removal, revert.number).await;
}

#[tokio::test]
async fn plans_as_json_read_the_same_whenever_they_were_made() {
    let as_json = |day: u32, address: &str| {
        let changes = json!([{ "address": address, "change": { "actions": ["delete"] } }]);
        let made_at = format!("2026-01-0{day}T03:00:00Z");
        let mut plan = plan_to(&[]);
        plan.body.payload = Some(body(json!({ "json": { "timestamp": made_at, "resource_changes": changes } })));
        plan
    };
    let scene = with_terraform().await;
    let removal = scene.submit_in_run(1, as_json(1, "db")).await;
    approve(scene.system(), &scene.cast.ana, removal.id).await.unwrap();
    scene.submit_in_run(2, as_json(2, "db")).await;
    assert!(scene.world.can_run(&scene.cast.di, removal.id).await);
    let other = scene.submit_in_run(3, as_json(3, "cache")).await;
    assert_held_by(&scene, &removal, other.number).await;
}

#[tokio::test]
async fn approver_is_warned_of_a_later_plan_that_was_given_up() {
    for is_slow in [false, true] {
        let scene = with_terraform().await;
        let mut removal = None;
        if !is_slow {
            removal = Some(scene.submit_in_run(1, plan_to(&["-db"])).await);
        }
        let revert = scene.submit_in_run(2, plan_to(&["+cache"])).await;
        reject(&scene, &revert).await;
        let removal = match removal {
            Some(removal) => removal,
            None => scene.submit_in_run(1, plan_to(&["-db"])).await,
        };

        let warnings = scene.context(&removal).await.warnings;
        assert!(warnings[0].starts_with(&format!("Superseded by #{}, another plan", revert.number)), "{warnings:?}");
        approve(scene.system(), &scene.cast.ana, removal.id).await.unwrap();
        assert_held_by(&scene, &removal, revert.number).await;

        scene.world.execute_sql("UPDATE requests SET late_behind = NULL").await;
        scene.world.migrate_again_since("m0082_newest_plans").await;
        assert_held_by(&scene, &removal, revert.number).await;
    }
}

#[tokio::test]
async fn plan_is_held_where_no_policy_applies_and_under_another_action() {
    let scene = with_terraform().await;
    let in_staging = |changes| {
        let mut plan = plan_to(changes);
        plan.body.action = "release.deploy".into();
        plan.body.target.environment = Some("staging".into());
        plan
    };
    let removal = scene.submit_in_run(1, in_staging(&["-db"])).await;
    let revert = scene.submit_in_run(2, in_staging(&["+cache"])).await;
    assert_held_by(&scene, &removal, revert.number).await;

    scene.world.migrate_again_since("m0082_newest_plans").await;
    assert_held_by(&scene, &removal, revert.number).await;
}

#[tokio::test]
async fn approved_release_ships_on_a_busy_branch_and_names_the_newest_pending_one() {
    let scene = Releases::new().await.at_github().await;
    let newer_pending = async |request: &RequestView| {
        let overview = requests::overview(scene.system(), &scene.cast.ana, request.id).await.unwrap();
        overview.newer_pending.map(|newer| newer.number)
    };
    let approved = scene.submit_in_run(1, release("1")).await;
    approve(scene.system(), &scene.cast.ana, approved.id).await.unwrap();
    assert_eq!(newer_pending(&approved).await, None);

    let second = scene.submit_in_run(2, release("2")).await;
    let third = scene.submit_in_run(3, release("3")).await;
    assert_eq!(newer_pending(&approved).await, Some(third.number));
    reject(&scene, &third).await;
    assert_eq!(newer_pending(&approved).await, Some(second.number));

    run(scene.system(), &scene.cast.di, approved.id, "succeeded").await;
    assert_eq!(newer_pending(&approved).await, None);
}
