//! Later changes never alter what a finished request shows, or what the report says about it.

use super::{body, confirmed, row, written};
use crate::break_glass::{BreakGlassFixture, break_glass_fixture};
use crate::support::changes::Approved;
use crate::support::changes::over_rest;
use governance::ids::{RequestId, TemplateId};
use governance::reporting::evidence::ApprovalBasis;
use governance::reporting::report::{CheckResult, ReportFormat};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use sea_orm::ConnectionTrait;
use serde_json::{Value, json};
use service::directory::{environments, erasure, members, org_roles, organization, projects, teams};
use service::page::PageRequest;
use service::policies::ChangeReason;
use service::{Error, audit, delegations, policies, requests};

/// Makes one random change of people, teams, policies or names. It can be refused, such as for a deleted team.
async fn change_something(scene: &BreakGlassFixture, gate: TemplateId, random: &mut StdRng) -> Result<(), Error> {
    let (system, cast, di) = (&scene.world.system, &scene.cast, &scene.cast.di);
    let member = [&cast.ana, &cast.bo, &cast.cy].choose(random).unwrap().member;
    let team = *[cast.sre, cast.platform].choose(random).unwrap();
    let role = org_roles::list(system, di).await?.choose(random).unwrap().id.into();
    let name = format!("name-{}", random.random::<u16>());
    let edit = async |change: Value| {
        confirmed(async |yes| members::update(system, di, member, body(change.clone()), yes).await).await.map(drop)
    };
    match random.random_range(0..13) {
        0 => edit(json!({ "active": random.random::<bool>() })).await,
        1 => edit(json!({ "teams": [team] })).await,
        2 => edit(json!({ "orgRoles": [role] })).await,
        3 => confirmed(async |yes| {
            teams::update(system, di, team, body(json!({ "name": name, "members": [member] })), yes).await
        })
        .await
        .map(drop),
        4 => confirmed(async |yes| teams::delete(system, di, team, yes).await).await,
        5 => confirmed(async |yes| {
            org_roles::update(system, di, role, body(json!({ "name": name, "permissions": [] })), yes).await
        })
        .await
        .map(drop),
        6 => org_roles::delete(system, di, role).await,
        7 => scene.save_gate(gate, |policy| (policy.name, policy.quorum) = (name, Default::default())).await,
        8 => policies::archive(system, di, gate, "").approved(system, di).await.map(drop),
        9 => projects::update(system, di, cast.api, body(json!({ "slug": name, "name": name }))).await.map(drop),
        10 => environments::update(
            system,
            &over_rest(di),
            cast.production,
            body(json!({ "project": cast.api, "name": name, "cluster": "eu-1" })),
            &ChangeReason::default(),
        )
        .approved(system, di)
        .await
        .map(drop),
        11 => organization::update(
            system,
            di,
            body(json!({ "name": name, "timezone": "Asia/Tokyo", "requestTtlHours": 48, "approvalTtlHours": 24 })),
            "",
        )
        .await
        .map(drop),
        _ => {
            scene.advance_minutes(3 * 24 * 60);
            requests::upkeep::run(system).await.map(drop)
        }
    }
}

/// Opens a request that everyone tries to approve, and that runs if that is enough. Otherwise it's cancelled.
async fn finish_request(scene: &BreakGlassFixture) -> RequestId {
    let (system, cast) = (&scene.world.system, &scene.cast);
    let id =
        scene.open(&cast.di, "release.deploy", json!({ "project": cast.api, "environment": cast.production })).await;
    let delegated = json!({ "verdict": "approve", "onBehalfOf": cast.ana.member });
    let _ = requests::review(system, &cast.el, id, body(delegated)).await;
    for approver in [&cast.cy, &cast.bo, &cast.ana] {
        let _ = requests::review(system, approver, id, body(json!({ "verdict": "approve" }))).await;
    }
    if scene.claim(&cast.di, id).await.is_err() {
        requests::cancel(system, &cast.di, id, "").await.unwrap();
    }
    id
}

#[tokio::test]
async fn later_changes_leave_finished_requests_and_their_report_alone() {
    let first_seed: u64 = std::env::var("PROPTEST_RNG_SEED").map_or(1, |seed| seed.parse().unwrap());
    for seed in first_seed..first_seed + 4 {
        let (scene, mut random) = (break_glass_fixture().await, StdRng::seed_from_u64(seed));
        let (system, cast, gate) = (&scene.world.system, &scene.cast, scene.gate_id().await);
        let all_day = body(json!({ "startHour": 0, "endHour": 24 }));
        scene.save_gate(gate, |policy| (policy.allow_delegates, policy.conditions) = (true, all_day)).await.unwrap();
        let away = body(json!({ "delegate": "el@example.com", "firstDay": "2026-01-07", "lastDay": "2026-01-08" }));
        delegations::create(system, &cast.ana, away, None).await.unwrap();
        let (mut finished, mut changes) = (Vec::new(), 0);
        for _ in 0..6 {
            let id = finish_request(&scene).await;
            finished.push((scene.view(id).await, scene.report().await.rows().find(|row| row.id == id)));
            for _ in 0..4 {
                changes += usize::from(change_something(&scene, gate, &mut random).await.is_ok());
            }
        }
        assert!(changes > 8, "seed {seed}");
        assert_eq!(finished[0].1.as_ref().unwrap().approvers[0], "El for Ana (SRE, tech-lead at the time)");
        let report = scene.report().await;
        assert!(
            report.rows().all(|row| row.check == CheckResult::Passed),
            "seed {seed}: {}",
            written(&report, ReportFormat::Csv)
        );
        let listed = requests::list(system, &cast.di, &Default::default(), &PageRequest::first()).await.unwrap().items;
        for (then, reported) in finished {
            assert_eq!(report.rows().find(|row| row.id == then.id), reported, "seed {seed}");
            for now in [&scene.view(then.id).await, listed.iter().find(|view| view.id == then.id).unwrap()] {
                assert_eq!((&now.policies, &now.target.name), (&then.policies, &then.target.name), "seed {seed}");
            }
        }
    }
}

#[tokio::test]
async fn erasure_keeps_the_evidence_and_open_requests_stay_live() {
    let scene = break_glass_fixture().await;
    let (system, cast, gate) = (&scene.world.system, &scene.cast, scene.gate_id().await);
    scene.save_gate(gate, |policy| policy.quorum.required_user_ids = vec!["Ana".into()]).await.unwrap();
    let (ran, open) = (scene.run_approved().await, scene.deploy(&cast.el).await.id);
    assert_eq!(scene.approve(&cast.ana, open).await.policies[0].approvals, 1);
    scene.world.deactivate(&cast.di, cast.ana.member).await;
    let request = body(json!({ "memberName": "Ana", "reason": "Left", "texts": true }));
    erasure::erase(system, &cast.di, cast.ana.member, &request).await.unwrap();

    assert_eq!(scene.view(open).await.policies[0].approvals, 0);
    let approver = "Erased person 1 (SRE, tech-lead at the time)";
    assert_eq!(scene.view(ran).await.policies[0].history().next().unwrap(), format!("Approved by {approver}"));
    let reported = row(&scene.report().await, ran);
    assert_eq!((reported.check, &*reported.approvers[0]), (CheckResult::Passed, approver));
    assert!(scene.report().await.limits().1.iter().any(|limit| limit.contains("erasures removed only")));
    let events = audit::list(system, &cast.di, &Default::default(), &PageRequest::first()).await.unwrap();
    assert!(!json!(events).to_string().contains("Ana"));
}

#[tokio::test]
async fn older_request_was_met_when_approved() {
    let scene = break_glass_fixture().await;
    let (system, cast, id) = (&scene.world.system, &scene.cast, scene.run_approved().await);
    scene.world.migrate_again_since("m0054_evidence").await;
    scene.world.deactivate(&cast.di, cast.ana.member).await;
    for policy in scene.view(id).await.policies {
        assert!(policy.satisfied && policy.missing.is_empty() && policy.uncounted.is_empty());
        assert_eq!(Vec::from_iter(policy.history()), ["Met when approved"]);
    }
    assert_eq!(requests::bases(system, &cast.di, &[id]).await.unwrap()[&id], ApprovalBasis::Approved);
}

#[tokio::test]
async fn events_of_a_request_do_not_grow_with_the_organization() {
    let scene = break_glass_fixture().await;
    let sizes = async || {
        let detail = requests::detail(&scene.world.system, &scene.cast.di, scene.run_approved().await).await.unwrap();
        Vec::from_iter(detail.timeline.iter().map(|event| event.detail.to_string().len()))
    };
    let before = sizes().await;
    for number in 0..10 {
        scene.world.join(&scene.cast.di, &format!("m{number}@example.com"), &["member", "tech-lead"]).await;
    }
    assert_eq!(sizes().await, before);
}

#[tokio::test]
async fn upgrade_records_one_baseline() {
    let scene = break_glass_fixture().await;
    let (system, cast) = (&scene.world.system, &scene.cast);
    scene.world.migrate_again_since("m0054_evidence").await;
    scene.advance_minutes(10);
    let count_baselines = async || {
        audit::record_baselines(system).await.unwrap();
        scene.world.audit_lines(&cast.di).await.iter().filter(|line| line.contains("in force")).count()
    };
    assert_eq!(count_baselines().await, 1);
    scene.advance_minutes(120);
    let id = scene.run_approved().await;
    members::update(system, &cast.di, cast.bo.member, body(json!({ "name": "Bob", "active": false })), None)
        .await
        .unwrap();
    assert_eq!(count_baselines().await, 1);
    assert_eq!(requests::bases(system, &cast.di, &[id]).await.unwrap()[&id], ApprovalBasis::Approved);
}

#[tokio::test]
async fn countersign_does_not_run_a_payload_that_changed_after_the_opening() {
    let scene = break_glass_fixture().await;
    let (system, cast) = (&scene.world.system, &scene.cast);
    scene.require_approval_to_start().await;
    service::break_glass::start(system, &cast.ana, &crate::break_glass::one_hour_session(), None).await.unwrap();
    let listed = requests::list(system, &cast.di, &Default::default(), &PageRequest::first()).await.unwrap().items;
    let id = listed.iter().max_by_key(|request| request.number).unwrap().id;
    let tx = system.store.write().await.unwrap();
    tx.execute_unprepared("DELETE FROM payloads").await.unwrap();
    tx.commit().await.unwrap();
    assert_eq!(scene.approve(&cast.bo, id).await.state, governance::StateName::Approved);
    assert_eq!(scene.request_event_kinds(id).await.last(), Some(&governance::event::EventKind::ClaimRefused));
}
