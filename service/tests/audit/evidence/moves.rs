//! The periods in which a moved namespace lacked protection.

use super::undo::{DAY, at, closing, first_binding, gate_periods, in_production, periods, periods_after, rename_api};
use super::{body, written};
use crate::cluster_gates::{GateFixture, open_gate};
use crate::organization::resource_access;
use crate::support::changes::Approved;
use crate::support::changes::over_rest;
use chrono::TimeDelta;
use governance::Mode;
use governance::ids::TemplateId;
use governance::reporting::report::ReportFormat;
use serde_json::{Value, json};
use service::directory::{clusters, environments, erasure};
use service::page::PageRequest;
use service::policies::ChangeReason;
use service::{audit, bindings, policies, requests, schedules};

#[tokio::test]
async fn namespace_that_is_only_tried_in_test_mode_is_no_loss() {
    let tried = json!({ "mode": "observe", "namespaces": { "pay": "api/production" } });
    assert_eq!(gate_periods(&[tried, json!({ "mode": "enforce", "namespaces": {} })]).await, [(1, Some(2))]);
}

#[tokio::test]
async fn new_mapping_is_weaker_only_if_the_namespace_loses_protection() {
    let map = |environment: &str| json!({ "namespaces": { "shop": environment } });
    let changes = [map("api/staging"), map("api/production"), map("api/staging")];
    for protection in ["policy", "schedule", "freeze", "access", "none"] {
        let gate = open_gate().await;
        let (system, di) = (gate.system(), &gate.cast.di);
        match protection {
            "policy" => gate.protect("Deploys", &["manifest.apply"], json!({ "scope": "environment" })).await,
            "schedule" => drop(schedules::save(system, di, None, &body(in_production(&[(8, 18)]))).await.unwrap()),
            "freeze" => drop(requests::gated::freeze(system, di, gate.cast.production, "Incident").await.unwrap()),
            "access" => {
                let mut access = resource_access::restricted_to(&["security", "SRE"]);
                access["grants"][1]["environments"] = json!(["staging"]);
                resource_access::set(system, di, gate.cast.api, access).await;
            }
            _ => {}
        }
        let (period, rating) =
            if protection == "none" { ((2, Some(3)), ". Possibly weaker. ") } else { ((3, None), ". Weaker. ") };
        assert_eq!(periods_after(&gate, &changes).await, [period], "{protection}");
        let report = audit::report(system, di, Default::default()).await.unwrap().report;
        assert!(report.weaker_periods()[0].change.contains(rating), "{protection}");
    }
}

pub(super) fn shop_in(environment: &str) -> Value {
    json!({ "namespaces": { "shop": environment } })
}

/// Returns a gate whose namespace is in production. Only staging is frozen, so moving there gains something.
pub(super) async fn gate_with_frozen_staging() -> GateFixture {
    let gate = open_gate().await;
    requests::gated::freeze(gate.system(), &gate.cast.di, gate.cast.staging, "Incident").await.unwrap();
    gate.change(shop_in("api/production")).await.unwrap();
    gate
}

pub(super) async fn bind_deploys(gate: &GateFixture, policy: TemplateId, environment: &str) {
    let binding = body(json!({ "policy": policy, "environment": environment }));
    bindings::bind(gate.system(), &gate.cast.di, &binding, "", None).await.unwrap();
}

#[tokio::test]
async fn move_is_a_loss_once_lifted_protection_returns_without_the_namespace() {
    for lifted in ["binding", "test mode", "environments", "labels", "schedule"] {
        let gate = gate_with_frozen_staging().await;
        let (world, system, di) = (&gate.world, gate.system(), &gate.cast.di);
        gate.protect("Deploys", &["manifest.apply"], json!({ "scope": "environment" })).await;
        let (policy, binding) = first_binding(world, &gate.cast).await;
        if lifted == "schedule" {
            bind_deploys(&gate, policy, "api/staging").await;
            schedules::save(system, di, None, &body(in_production(&[(8, 18)]))).await.unwrap();
        }
        let save = async |conditions: Value| {
            let version = json!({ "name": "Deploys", "scope": "environment", "actions": ["manifest.apply"], "quorum": { "minApprovals": 1 }, "conditions": conditions });
            policies::save(system, di, policy, &body(json!({ "policy": version })), None)
                .approved(system, di)
                .await
                .unwrap();
        };
        let set = async |is_on: bool| {
            world.clock.advance(TimeDelta::minutes(1));
            let mode = if is_on { Mode::Enforce } else { Mode::Observe };
            match (lifted, is_on) {
                ("binding", false) => {
                    bindings::unbind(system, di, binding, "").approved(system, di).await.unwrap();
                }
                ("binding", true) => bind_deploys(&gate, policy, "api/production").await,
                ("test mode", _) => {
                    bindings::set_mode(system, di, binding, mode, "").approved(system, di).await.unwrap();
                }
                ("environments", false) => save(json!({ "environments": ["other"] })).await,
                ("labels", false) => save(json!({ "labels": { "tier": "other" } })).await,
                ("schedule", _) => {
                    let id = schedules::list(system, di).await.unwrap()[0].id;
                    let version = if is_on { in_production(&[(8, 18)]) } else { closing(&[(8, 18)], json!([])) };
                    schedules::save(system, di, Some(id), &body(version)).await.unwrap();
                }
                _ => save(json!({})).await,
            }
        };
        set(false).await;
        assert_eq!(periods_after(&gate, &[shop_in("api/staging")]).await, [(1, None)], "{lifted}");
        set(true).await;
        assert_eq!(periods(world, &gate.cast).await, [(1, Some(3)), (3, None)], "{lifted}");
        // The way back loses staging's freeze.
        let found = periods_after(&gate, &[shop_in("api/production")]).await;
        assert_eq!(found, [(1, Some(3)), (3, Some(4)), (4, None)], "{lifted}");
    }
}

#[tokio::test]
async fn move_is_no_loss_if_the_lifted_policy_follows_the_namespace() {
    let gate = gate_with_frozen_staging().await;
    gate.protect("Deploys", &["manifest.apply"], json!({ "scope": "environment" })).await;
    let (policy, binding) = first_binding(&gate.world, &gate.cast).await;
    bindings::unbind(gate.system(), &gate.cast.di, binding, "").approved(gate.system(), &gate.cast.di).await.unwrap();
    assert_eq!(periods_after(&gate, &[shop_in("api/staging")]).await, [(0, None)]);
    bind_deploys(&gate, policy, "api/staging").await;
    bind_deploys(&gate, policy, "api/production").await;
    assert_eq!(periods(&gate.world, &gate.cast).await, [(0, Some(1))]);
}

#[tokio::test]
async fn unmapping_ends_in_a_stricter_environment() {
    let gate = open_gate().await;
    gate.protect("Deploys", &["manifest.apply"], json!({ "scope": "environment" })).await;
    let unmapped = json!({ "namespaces": {} });
    let changes = [shop_in("api/staging"), unmapped, shop_in("api/production"), shop_in("api/staging")];
    assert_eq!(periods_after(&gate, &changes).await, [(2, Some(3)), (4, None)]);
}

#[tokio::test]
async fn move_ends_when_nothing_is_missing_in_the_new_environment() {
    let gate = open_gate().await;
    let (world, cast, system, di) = (&gate.world, &gate.cast, gate.system(), &gate.cast.di);
    gate.protect("Deploys", &["manifest.apply"], json!({ "scope": "environment" })).await;
    schedules::save(system, di, None, &body(in_production(&[(8, 18)]))).await.unwrap();
    requests::gated::freeze(system, di, cast.production, "Incident").await.unwrap();
    let mut access = resource_access::restricted_to(&["security", "SRE"]);
    access["grants"][1]["environments"] = json!(["staging"]);
    resource_access::set(system, di, cast.api, access).await;
    assert_eq!(periods_after(&gate, &["api/production", "api/staging"].map(shop_in)).await, [(2, None)]);

    bind_deploys(&gate, first_binding(world, cast).await.0, "api/staging").await;
    let (id, wider) = (schedules::list(system, di).await.unwrap()[0].id, json!([{ "project": "api" }]));
    schedules::save(system, di, Some(id), &body(closing(&[(8, 18)], wider))).await.unwrap();
    resource_access::set(system, di, cast.api, resource_access::restricted_to(&["security"])).await;
    world.clock.advance(TimeDelta::minutes(1));
    requests::gated::unfreeze(system, di, cast.production, "Resolved").await.unwrap();
    assert_eq!(periods(world, cast).await, [(2, Some(3))]);
}

#[tokio::test]
async fn possibly_weaker_move_ends_with_a_gain() {
    for gain in ["policy", "schedule"] {
        let gate = open_gate().await;
        let (world, cast, system, di) = (&gate.world, &gate.cast, gate.system(), &gate.cast.di);
        gate.protect("Deploys", &["manifest.apply"], json!({ "scope": "environment" })).await;
        let (policy, binding) = first_binding(world, cast).await;
        bindings::unbind(system, di, binding, "").approved(system, di).await.unwrap();
        assert_eq!(periods_after(&gate, &["api/production", "api/staging"].map(shop_in)).await, [(0, None), (2, None)]);
        world.clock.advance(TimeDelta::minutes(1));
        let expected = if gain == "policy" {
            bind_deploys(&gate, policy, "api/production").await;
            bind_deploys(&gate, policy, "api/staging").await;
            [(0, Some(3)), (2, Some(3))]
        } else {
            schedules::save(system, di, None, &body(closing(&[(8, 18)], at("api/staging", "enforce")))).await.unwrap();
            [(0, None), (2, Some(3))]
        };
        assert_eq!(periods(world, cast).await, expected, "{gain}");
    }
}

#[tokio::test]
async fn way_back_starts_a_period_if_it_loses_a_policy() {
    let gate = gate_with_frozen_staging().await;
    gate.protect("Deploys", &["manifest.apply"], json!({ "scope": "environment" })).await;
    let changes = ["api/staging", "api/production", "api/staging"].map(shop_in);
    assert_eq!(periods_after(&gate, &changes).await, [(1, Some(2)), (2, Some(3)), (3, None)]);
}

#[tokio::test]
async fn move_out_of_a_schedule_lasts_until_its_end() {
    let gate = open_gate().await;
    schedules::save(gate.system(), &gate.cast.di, None, &body(in_production(&[(8, 18)]))).await.unwrap();
    assert_eq!(periods_after(&gate, &["api/production", "api/staging"].map(shop_in)).await, [(2, None)]);
    gate.world.clock.advance(TimeDelta::days(2));
    assert_eq!(periods(&gate.world, &gate.cast).await, [(2, Some(DAY + 6 * 60))]);
}

#[tokio::test]
async fn schedule_that_has_passed_is_no_loss_unless_it_allowed() {
    for (kind, expected) in [("deny", &[][..]), ("allow", &["cluster eu-1", "schedule Freeze"])] {
        let gate = gate_with_frozen_staging().await;
        let (system, di) = (gate.system(), &gate.cast.di);
        let mut version = in_production(&[(8, 18)]);
        version["schedule"]["windows"][0]["kind"] = kind.into();
        schedules::save(system, di, None, &body(version)).await.unwrap();
        gate.world.clock.advance(TimeDelta::days(2));
        gate.change(shop_in("api/staging")).await.unwrap();
        schedules::archive(system, di, schedules::list(system, di).await.unwrap()[0].id, "").await.unwrap();
        let filter = audit::AuditFilter { prominent: true, ..Default::default() };
        let events = audit::list(system, di, &filter, &PageRequest::first()).await.unwrap().items;
        assert_eq!(Vec::from_iter(events.iter().rev().map(|event| event.subject.as_str())), expected, "{kind}");
        assert_eq!(periods(&gate.world, &gate.cast).await.len(), expected.len(), "{kind}");
    }
}

#[tokio::test]
async fn first_mapping_is_weaker_if_the_cluster_counts_as_a_protected_environment() {
    let gate = open_gate().await;
    let (system, cast) = (gate.system(), &gate.cast);
    gate.protect("Production", &["manifest.apply"], json!({ "conditions": { "environments": ["production"] } })).await;
    gate.change(json!({ "namespaces": { "shop": "api/production", "test": "api/staging" } })).await.unwrap();
    gate.world.clock.advance(TimeDelta::minutes(1));
    let deletion = body(json!({ "action": "project.delete", "target": { "project": "api" }, "reason": "Retired" }));
    requests::open(system, &cast.di, requests::Submission::new(deletion), None).await.unwrap();
    assert_eq!(periods(&gate.world, cast).await, [(0, Some(1))]);
}

#[tokio::test]
async fn unmapping_is_a_loss_although_the_mapping_came_with_an_exception() {
    let changes = [
        json!({ "namespaces": { "shop": "api/production" }, "trustedUsers": ["ci"] }),
        json!({ "namespaces": {} }),
        json!({ "trustedUsers": [] }),
    ];
    assert_eq!(gate_periods(&changes).await, [(1, Some(3)), (2, None)]);
}

#[tokio::test]
async fn namespaces_of_a_deleted_project_are_no_loss() {
    let gate = open_gate().await;
    let (world, cast) = (&gate.world, &gate.cast);
    gate.change(json!({ "namespaces": { "shop": "api/production", "test": "api/staging" } })).await.unwrap();
    gate.change(json!({ "namespaces": { "test": "api/staging" } })).await.unwrap();
    world.clock.advance(TimeDelta::minutes(1));
    let deletion = body(json!({ "action": "project.delete", "target": { "project": "api" }, "reason": "Retired" }));
    requests::open(&world.system, &cast.di, requests::Submission::new(deletion), None).await.unwrap();
    gate.change(json!({ "namespaces": {} })).await.unwrap();
    assert_eq!(periods(world, cast).await, [(0, Some(1))]);
}

#[tokio::test]
async fn original_mapping_ends_the_periods_of_all_later_ones() {
    let map = |environment: &str| json!({ "namespaces": { "shop": environment } });
    let (production, staging) = (map("api/production"), map("api/staging"));
    let changes = [production.clone(), staging.clone(), json!({ "namespaces": {} }), production, staging];
    assert_eq!(gate_periods(&changes).await, [(2, Some(4)), (3, Some(4)), (5, None)]);
}

#[tokio::test]
async fn namespace_is_restored_although_its_project_was_renamed() {
    let gate = open_gate().await;
    gate.change(json!({ "namespaces": { "shop": "api/production" } })).await.unwrap();
    gate.change(json!({ "namespaces": {} })).await.unwrap();
    rename_api(&gate.world, &gate.cast).await;
    for environment in ["core/staging", "core/production"] {
        gate.world.clock.advance(TimeDelta::minutes(1));
        gate.change(json!({ "namespaces": { "shop": environment } })).await.unwrap();
    }
    assert_eq!(periods(&gate.world, &gate.cast).await, [(0, Some(2))]);
}

async fn period_changes(gate: &GateFixture) -> Vec<String> {
    let report = audit::report(gate.system(), &gate.cast.di, Default::default()).await.unwrap().report;
    report.weaker_periods().iter().map(|period| period.change.clone()).collect()
}

async fn update_staging(gate: &GateFixture, name: &str, labels: Value) {
    gate.world.clock.advance(TimeDelta::minutes(1));
    let staging = body(json!({ "project": "api", "name": name, "labels": labels }));
    environments::update(
        gate.system(),
        &over_rest(&gate.cast.di),
        gate.cast.staging,
        staging,
        &ChangeReason::default(),
    )
    .approved(gate.system(), &gate.cast.di)
    .await
    .unwrap();
}

async fn update_cluster(gate: &GateFixture, environment: &str, labels: Value) {
    gate.world.clock.advance(TimeDelta::minutes(1));
    let cluster = body(json!({ "slug": "eu-1", "name": "EU", "environment": environment, "labels": labels }));
    clusters::update(gate.system(), &over_rest(&gate.cast.di), gate.cast.eu_1, cluster, &ChangeReason::default())
        .approved(gate.system(), &gate.cast.di)
        .await
        .unwrap();
}

#[tokio::test]
async fn move_ends_with_the_name_that_brings_its_policy_back() {
    let gate = open_gate().await;
    let conditions = json!({ "conditions": { "environments": ["production", "live"] } });
    gate.protect("Live", &["manifest.apply"], conditions).await;
    update_cluster(&gate, "lab", json!({})).await;
    let changes = [
        json!({ "namespaces": { "shop": "api/production", "pay": "api/production" } }),
        json!({ "namespaces": { "shop": "api/staging", "pay": "api/production" } }),
        shop_in("api/staging"),
    ];
    // The first period is the cluster's own, which no longer counts as production.
    assert_eq!(periods_after(&gate, &changes).await, [(1, None), (3, None), (4, None)]);
    // The cluster's name counts only for the namespace that isn't mapped.
    update_cluster(&gate, "live", json!({})).await;
    update_staging(&gate, "live", json!({})).await;
    assert_eq!(periods(&gate.world, &gate.cast).await, [(1, Some(5)), (3, Some(6)), (4, Some(5))]);
}

#[tokio::test]
async fn move_ends_once_the_current_labels_match() {
    let gate = open_gate().await;
    let tier = |value: &str| json!({ "tier": value });
    let policy = json!({ "scope": "environment", "conditions": { "labels": tier("critical") } });
    gate.protect("Deploys", &["manifest.apply"], policy).await;
    update_cluster(&gate, "production", tier("critical")).await;
    assert_eq!(periods_after(&gate, &["api/production", "api/staging"].map(shop_in)).await, [(3, None)]);
    update_staging(&gate, "staging", json!({ "Tier": "low" })).await;
    bind_deploys(&gate, first_binding(&gate.world, &gate.cast).await.0, "api/staging").await;
    update_cluster(&gate, "production", tier("low")).await;
    update_staging(&gate, "staging", json!({})).await;
    // The cluster's new label also takes the policy from production.
    assert_eq!(periods(&gate.world, &gate.cast).await, [(3, None), (5, None)]);
    update_cluster(&gate, "production", tier("critical")).await;
    assert_eq!(periods(&gate.world, &gate.cast).await, [(3, Some(7)), (5, Some(7))]);
}

#[tokio::test]
async fn move_lasts_until_its_losses_are_back_at_the_same_time() {
    let gate = open_gate().await;
    let (system, cast) = (gate.system(), &gate.cast);
    gate.protect("Live", &["manifest.apply"], json!({ "conditions": { "environments": ["production", "live"] } }))
        .await;
    requests::gated::freeze(system, &cast.di, cast.production, "Incident").await.unwrap();
    assert_eq!(periods_after(&gate, &["api/production", "api/staging"].map(shop_in)).await, [(2, None)]);
    update_staging(&gate, "live", json!({})).await;
    update_staging(&gate, "test", json!({})).await;
    requests::gated::unfreeze(system, &cast.di, cast.production, "Resolved").await.unwrap();
    // A later freeze isn't the lost one.
    requests::gated::freeze(system, &cast.di, cast.production, "Another").await.unwrap();
    update_staging(&gate, "live", json!({})).await;
    assert_eq!(periods(&gate.world, cast).await, [(2, Some(5))]);
}

#[tokio::test]
async fn lost_schedule_counts_until_its_latest_end_at_the_former_target() {
    let until = |hour| in_production(&[(8, hour)]);
    let mut weekly = until(12);
    weekly["schedule"]["windows"][0]["repeat"] = "FREQ=WEEKLY".into();
    let cases = [
        (until(18), [until(12), until(13)], Some(18)),
        (until(14), [until(20), until(13)], Some(20)),
        (until(14), [closing(&[(8, 14)], json!([])), closing(&[(8, 20)], json!([]))], Some(14)),
        (weekly, [until(12), until(13)], None),
    ];
    for (first, later, last_hour) in cases {
        let gate = gate_with_frozen_staging().await;
        let (system, di) = (gate.system(), &gate.cast.di);
        schedules::save(system, di, None, &body(first)).await.unwrap();
        assert_eq!(periods_after(&gate, &[shop_in("api/staging")]).await, [(1, None)]);
        let id = schedules::list(system, di).await.unwrap()[0].id;
        for version in later {
            schedules::save(system, di, Some(id), &body(version)).await.unwrap();
        }
        // Another move records the schedule's current end.
        gate.change(json!({ "namespaces": { "shop": "api/staging", "pay": "api/production" } })).await.unwrap();
        gate.world.clock.advance(TimeDelta::days(2));
        let end = last_hour.map(|hour: i64| DAY + (hour - 12) * 60);
        assert_eq!(periods(&gate.world, &gate.cast).await[0], (1, end));
    }
}

#[tokio::test]
async fn return_of_a_lifted_policy_leaves_an_ended_period_as_it_was() {
    let gate = open_gate().await;
    let (world, cast, system, di) = (&gate.world, &gate.cast, gate.system(), &gate.cast.di);
    gate.protect("Deploys", &["manifest.apply"], json!({ "scope": "environment" })).await;
    let (policy, binding) = first_binding(world, cast).await;
    bindings::unbind(system, di, binding, "").approved(system, di).await.unwrap();
    assert_eq!(periods_after(&gate, &["api/production", "api/staging"].map(shop_in)).await, [(0, None), (2, None)]);
    world.clock.advance(TimeDelta::minutes(1));
    requests::gated::freeze(system, di, cast.staging, "Incident").await.unwrap();
    for environment in ["api/production", "api/staging"] {
        world.clock.advance(TimeDelta::minutes(2));
        bind_deploys(&gate, policy, environment).await;
    }
    assert_eq!(periods(world, cast).await, [(0, Some(5)), (2, Some(3)), (5, Some(7))]);
    let changes = period_changes(&gate).await;
    assert!(changes[1].contains("Possibly weaker") && !changes[1].contains("Became weaker"), "{changes:?}");
    assert!(changes[2].contains("Became weaker") && !changes[2].contains("Possibly weaker"), "{changes:?}");
}

#[tokio::test]
async fn regained_schedule_that_is_archived_prolongs_no_move() {
    let gate = gate_with_frozen_staging().await;
    let (world, cast, system, di) = (&gate.world, &gate.cast, gate.system(), &gate.cast.di);
    gate.protect("Deploys", &["manifest.apply"], json!({ "scope": "environment" })).await;
    schedules::save(system, di, None, &body(in_production(&[(8, 18)]))).await.unwrap();
    assert_eq!(periods_after(&gate, &[shop_in("api/staging")]).await, [(1, None)]);
    let id = schedules::list(system, di).await.unwrap()[0].id;
    schedules::save(system, di, Some(id), &body(closing(&[(8, 18)], json!([{ "project": "api" }])))).await.unwrap();
    schedules::archive(system, di, id, "").await.unwrap();
    world.clock.advance(TimeDelta::minutes(1));
    bind_deploys(&gate, first_binding(world, cast).await.0, "api/staging").await;
    assert_eq!(periods(world, cast).await, [(1, Some(2)), (1, None)]);
}

async fn erase_cy(gate: &GateFixture) {
    let (di, cy) = (&gate.cast.di, gate.cast.cy.member);
    gate.world.deactivate(di, cy).await;
    erasure::erase(gate.system(), di, cy, &body(json!({ "memberName": "Cy", "reason": "Left" }))).await.unwrap();
}

#[tokio::test]
async fn erased_label_hides_no_period_and_marks_it_as_uncertain() {
    for (key, value, is_uncertain) in [("owner", "cy@example.com", true), ("tier", "critical", false)] {
        let gate = gate_with_frozen_staging().await;
        let (world, cast, system, di) = (&gate.world, &gate.cast, gate.system(), &gate.cast.di);
        update_cluster(&gate, "production", json!({ "owner": "cy@example.com", "tier": "critical" })).await;
        let policy = json!({ "scope": "environment", "conditions": { "labels": { key: value } } });
        gate.protect("Deploys", &["manifest.apply"], policy).await;
        let (policy, binding) = first_binding(world, cast).await;
        bindings::unbind(system, di, binding, "").approved(system, di).await.unwrap();
        assert_eq!(periods_after(&gate, &[shop_in("api/staging")]).await, [(1, None)]);
        bind_deploys(&gate, policy, "api/production").await;
        erase_cy(&gate).await;
        assert_eq!(periods(world, cast).await, [(1, Some(2)), (2, None)], "{key}");
        assert_eq!(period_changes(&gate).await[1].contains("Uncertain"), is_uncertain, "{key}");
    }
}

fn owned_by(address: &str) -> Value {
    json!({ "scope": "environment", "conditions": { "labels": { "owner": address } } })
}

#[tokio::test]
async fn way_back_from_an_uncertain_move_stays_listed() {
    let gate = open_gate().await;
    update_cluster(&gate, "production", json!({ "owner": "cy@example.com" })).await;
    gate.protect("Deploys", &["manifest.apply"], owned_by("cy@example.com")).await;
    assert_eq!(periods_after(&gate, &["api/production", "api/staging"].map(shop_in)).await, [(3, None)]);
    bind_deploys(&gate, first_binding(&gate.world, &gate.cast).await.0, "api/staging").await;
    assert_eq!(periods_after(&gate, &[shop_in("api/production")]).await, [(3, Some(3)), (4, None)]);
    erase_cy(&gate).await;
    assert_eq!(periods(&gate.world, &gate.cast).await, [(3, Some(4)), (4, None)]);
    let report = audit::report(gate.system(), &gate.cast.di, Default::default()).await.unwrap().report;
    assert!(report.weaker_periods().iter().all(|period| period.uncertain));
    let page = written(&report, ReportFormat::Html);
    assert_eq!(page.matches("possibly weakened protection in production").count(), 2);
    assert!(page.contains("Unknown") && !page.contains("Not ended"));
}

#[tokio::test]
async fn policy_that_an_erased_label_makes_look_lifted_is_uncertain() {
    let gate = gate_with_frozen_staging().await;
    update_cluster(&gate, "production", json!({ "owner": "cy@example.com" })).await;
    gate.protect("Deploys", &["manifest.apply"], owned_by("bo@example.com")).await;
    let policy = first_binding(&gate.world, &gate.cast).await.0;
    let save = async |labels: Value| {
        let version = json!({ "name": "Deploys", "scope": "environment", "actions": ["manifest.apply"], "quorum": { "minApprovals": 1 }, "conditions": { "labels": labels } });
        policies::save(gate.system(), &gate.cast.di, policy, &body(json!({ "policy": version })), None)
            .approved(gate.system(), &gate.cast.di)
            .await
            .unwrap();
    };
    save(json!({ "owner": "bo@example.com", "tier": "critical" })).await;
    assert_eq!(periods_after(&gate, &[shop_in("api/staging")]).await, [(1, None)]);
    save(json!({})).await;
    assert_eq!(period_changes(&gate).await.len(), 1);
    erase_cy(&gate).await;
    assert!(period_changes(&gate).await[1].contains("Uncertain"));
}
