//! The periods in which a gate, a schedule or a policy was weaker.

use super::{body, export, written};
use crate::break_glass::break_glass_fixture;
use crate::cluster_gates::{GateFixture, open_gate};
use crate::resource_access;
use crate::support::{SampleOrganization, World, world_with_cast};
use chrono::TimeDelta;
use governance::Mode;
use governance::action::ActionBody;
use governance::ids::{BindingId, ScheduleId, TemplateId};
use governance::policy::PolicyBody;
use governance::report::{ReportFormat, Selection};
use governance::samples::noon;
use serde_json::{Value, json};
use service::directory::{clusters, environments, erasure, projects};
use service::page::PageRequest;
use service::{actions, audit, bindings, policies, requests, schedules};

/// Returns the minutes after noon at which each period began and ended.
async fn periods(world: &World, cast: &SampleOrganization) -> Vec<(i64, Option<i64>)> {
    let report = audit::report(&world.system, &cast.di, Default::default()).await.unwrap().report;
    let minutes = |at: governance::Timestamp| (at - noon()).num_minutes();
    report.weaker_periods().iter().map(|period| (minutes(period.from), period.until.map(minutes))).collect()
}

async fn gate_periods(changes: &[Value]) -> Vec<(i64, Option<i64>)> {
    periods_after(&open_gate().await, changes).await
}

/// Changes a gate once a minute, from minute 1.
async fn periods_after(gate: &GateFixture, changes: &[Value]) -> Vec<(i64, Option<i64>)> {
    for change in changes {
        gate.world.clock.advance(TimeDelta::minutes(1));
        gate.change(change.clone()).await.unwrap();
    }
    periods(&gate.world, &gate.cast).await
}

#[tokio::test]
async fn exception_of_a_gate_lasts_until_it_is_removed() {
    let trust = |users: &[&str]| json!({ "trustedUsers": users });
    let (observe, enforce) = (json!({ "mode": "observe" }), json!({ "mode": "enforce" }));
    let changes = [trust(&["bob"]), trust(&["eve"]), observe, enforce, trust(&[]), trust(&["eve"])];
    assert_eq!(gate_periods(&changes).await, [(1, Some(2)), (2, Some(5)), (3, Some(4)), (6, None)]);
}

#[tokio::test]
async fn exception_that_comes_with_the_restored_mode_has_its_own_period() {
    let changes = [
        json!({ "mode": "observe" }),
        json!({ "mode": "off" }),
        json!({ "mode": "enforce", "trustedGroups": ["ops"] }),
        json!({ "trustedGroups": [] }),
        json!({ "mode": "off" }),
        json!({ "mode": "observe" }),
        json!({ "mode": "enforce" }),
    ];
    assert_eq!(gate_periods(&changes).await, [(1, Some(3)), (2, Some(3)), (3, Some(4)), (5, Some(7))]);
}

#[tokio::test]
async fn gate_that_observes_again_is_restored_only_if_it_observed_before() {
    let changes = [
        json!({ "mode": "observe" }),
        json!({ "mode": "off" }),
        json!({ "mode": "observe" }),
        json!({ "mode": "off" }),
        json!({ "mode": "observe", "trustedUsers": ["eve"] }),
        json!({ "mode": "enforce" }),
        json!({ "trustedUsers": [] }),
    ];
    assert_eq!(gate_periods(&changes).await, [(1, Some(6)), (2, Some(3)), (4, Some(5)), (5, Some(7))]);
}

#[tokio::test]
async fn mapped_user_lasts_until_the_mapping_is_reverted() {
    let changes = [
        json!({ "users": { "bob": "ana@example.com" } }),
        json!({ "trustedUsers": ["eve"] }),
        json!({ "trustedUsers": [] }),
        json!({ "users": {} }),
    ];
    assert_eq!(gate_periods(&changes[..3]).await, [(1, None), (2, Some(3))]);
    assert_eq!(gate_periods(&changes).await, [(1, Some(4)), (2, Some(3))]);
}

#[tokio::test]
async fn exception_that_returns_with_the_mode_starts_another_period() {
    let changes = [
        json!({ "trustedUsers": ["bob"] }),
        json!({ "mode": "observe" }),
        json!({ "trustedUsers": [] }),
        json!({ "mode": "enforce", "trustedUsers": ["bob"] }),
    ];
    assert_eq!(gate_periods(&changes[..3]).await, [(1, Some(3)), (2, None)]);
    assert_eq!(gate_periods(&changes).await, [(1, Some(3)), (2, Some(4)), (4, None)]);
    let (mapped, unmapped) = (json!({ "namespaces": { "shop": "api/production" } }), json!({ "namespaces": {} }));
    let enforce = json!({ "mode": "enforce", "namespaces": {} });
    let changes = [mapped.clone(), unmapped, json!({ "mode": "observe" }), mapped, enforce];
    assert_eq!(gate_periods(&changes).await, [(2, Some(4)), (3, Some(5)), (5, None)]);
}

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
            "schedule" => drop(schedules::create(system, di, &body(in_production(&[(8, 18)]))).await.unwrap()),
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

fn shop_in(environment: &str) -> Value {
    json!({ "namespaces": { "shop": environment } })
}

/// Returns a gate whose namespace is in production. Only staging is frozen, so moving there gains something.
async fn gate_with_frozen_staging() -> GateFixture {
    let gate = open_gate().await;
    requests::gated::freeze(gate.system(), &gate.cast.di, gate.cast.staging, "Incident").await.unwrap();
    gate.change(shop_in("api/production")).await.unwrap();
    gate
}

async fn bind_deploys(gate: &GateFixture, policy: TemplateId, environment: &str) {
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
            schedules::create(system, di, &body(in_production(&[(8, 18)]))).await.unwrap();
        }
        let save = async |conditions: Value| {
            let version = json!({ "name": "Deploys", "scope": "environment", "actions": ["manifest.apply"], "quorum": { "minApprovals": 1 }, "conditions": conditions });
            policies::save(system, di, policy, &body(json!({ "policy": version }))).await.unwrap();
        };
        let set = async |is_on: bool| {
            world.clock.advance(TimeDelta::minutes(1));
            let mode = if is_on { Mode::Enforce } else { Mode::Observe };
            match (lifted, is_on) {
                ("binding", false) => drop(bindings::unbind(system, di, binding, "").await.unwrap()),
                ("binding", true) => bind_deploys(&gate, policy, "api/production").await,
                ("test mode", _) => drop(bindings::set_mode(system, di, binding, mode, "").await.unwrap()),
                ("environments", false) => save(json!({ "environments": ["other"] })).await,
                ("labels", false) => save(json!({ "labels": { "tier": "other" } })).await,
                ("schedule", _) => {
                    let id = schedules::list(system, di).await.unwrap()[0].id;
                    let version = if is_on { in_production(&[(8, 18)]) } else { closing(&[(8, 18)], json!([])) };
                    schedules::save(system, di, id, &body(version)).await.unwrap();
                }
                _ => save(json!({})).await,
            }
        };
        set(false).await;
        assert_eq!(periods_after(&gate, &[shop_in("api/staging")]).await, [(1, None)], "{lifted}");
        set(true).await;
        assert_eq!(periods(world, &gate.cast).await, [(1, Some(3)), (2, None)], "{lifted}");
        // The way back loses staging's freeze.
        let found = periods_after(&gate, &[shop_in("api/production")]).await;
        assert_eq!(found, [(1, Some(3)), (2, Some(4)), (4, None)], "{lifted}");
    }
}

#[tokio::test]
async fn move_is_no_loss_if_the_lifted_policy_follows_the_namespace() {
    let gate = gate_with_frozen_staging().await;
    gate.protect("Deploys", &["manifest.apply"], json!({ "scope": "environment" })).await;
    let (policy, binding) = first_binding(&gate.world, &gate.cast).await;
    bindings::unbind(gate.system(), &gate.cast.di, binding, "").await.unwrap();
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
    schedules::create(system, di, &body(in_production(&[(8, 18)]))).await.unwrap();
    requests::gated::freeze(system, di, cast.production, "Incident").await.unwrap();
    let mut access = resource_access::restricted_to(&["security", "SRE"]);
    access["grants"][1]["environments"] = json!(["staging"]);
    resource_access::set(system, di, cast.api, access).await;
    assert_eq!(periods_after(&gate, &["api/production", "api/staging"].map(shop_in)).await, [(2, None)]);

    bind_deploys(&gate, first_binding(world, cast).await.0, "api/staging").await;
    let (id, wider) = (schedules::list(system, di).await.unwrap()[0].id, json!([{ "project": "api" }]));
    schedules::save(system, di, id, &body(closing(&[(8, 18)], wider))).await.unwrap();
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
        bindings::unbind(system, di, binding, "").await.unwrap();
        assert_eq!(periods_after(&gate, &["api/production", "api/staging"].map(shop_in)).await, [(0, None), (2, None)]);
        world.clock.advance(TimeDelta::minutes(1));
        let expected = if gain == "policy" {
            bind_deploys(&gate, policy, "api/production").await;
            bind_deploys(&gate, policy, "api/staging").await;
            [(0, Some(3)), (2, Some(3))]
        } else {
            schedules::create(system, di, &body(closing(&[(8, 18)], at("api/staging", "enforce")))).await.unwrap();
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
    schedules::create(gate.system(), &gate.cast.di, &body(in_production(&[(8, 18)]))).await.unwrap();
    assert_eq!(periods_after(&gate, &["api/production", "api/staging"].map(shop_in)).await, [(2, None)]);
    gate.world.clock.advance(TimeDelta::days(2));
    assert_eq!(periods(&gate.world, &gate.cast).await, [(2, Some(DAY + 6 * 60))]);
}

#[tokio::test]
async fn exceptions_of_a_gate_that_never_enforced_are_no_loss() {
    let gate = open_gate().await;
    let (system, di) = (gate.system(), &gate.cast.di);
    let lab = clusters::create(system, di, body(json!({ "slug": "lab", "name": "Lab" })), None).await.unwrap().id;
    let trust = |user: &str| json!({ "trustedUsers": [user] });
    for change in [json!({ "mode": "observe" }), trust("bob"), json!({ "mode": "enforce" }), trust("eve")] {
        gate.world.clock.advance(TimeDelta::minutes(1));
        service::cluster_gates::change(system, di, lab.into(), &body(change), "").await.unwrap();
    }
    assert_eq!(periods(&gate.world, &gate.cast).await, [(4, None)]);
}

#[tokio::test]
async fn schedule_that_has_passed_is_no_loss_unless_it_allowed() {
    for (kind, expected) in [("deny", &[][..]), ("allow", &["cluster eu-1", "schedule Freeze"])] {
        let gate = gate_with_frozen_staging().await;
        let (system, di) = (gate.system(), &gate.cast.di);
        let mut version = in_production(&[(8, 18)]);
        version["schedule"]["windows"][0]["kind"] = kind.into();
        schedules::create(system, di, &body(version)).await.unwrap();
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
    requests::open(system, &cast.di, deletion, None).await.unwrap();
    assert_eq!(periods(&gate.world, cast).await, [(0, Some(1))]);
}

#[tokio::test]
async fn original_settings_in_one_save_end_every_period() {
    let map = |environment: &str| json!({ "mode": "enforce", "namespaces": { "shop": environment } });
    let (production, staging) = (map("api/production"), map("api/staging"));
    let changes = [production.clone(), staging.clone(), json!({ "mode": "observe" }), production, staging];
    assert_eq!(gate_periods(&changes).await, [(2, Some(4)), (3, Some(4)), (5, None)]);
}

#[tokio::test]
async fn revert_starts_a_period_only_if_it_brings_an_earlier_one_back() {
    let trust = |user: &str| json!({ "trustedUsers": [user] });
    assert_eq!(gate_periods(&["bob", "eve", "bob"].map(trust)).await, [(1, Some(2)), (2, Some(3)), (3, None)]);
    let lists: [&[&str]; 4] = [&["bob", "eve"], &["eve", "fay"], &["fay"], &["bob"]];
    let changes = lists.map(|users| json!({ "trustedUsers": users }));
    assert_eq!(gate_periods(&changes).await, [(1, Some(3)), (2, Some(4)), (4, None)]);
    let (one, two) =
        (json!({ "bob": "ana@example.com" }), json!({ "bob": "ana@example.com", "eve": "bo@example.com" }));
    let changes = [one, two.clone(), json!({})].map(|users| json!({ "users": users }));
    assert_eq!(gate_periods(&changes).await, [(1, Some(3)), (2, Some(3))]);
    let changes = [json!({ "bob": "ana@example.com" }), two, json!({ "eve": "bo@example.com" }), json!({})];
    assert_eq!(gate_periods(&changes.map(|users| json!({ "users": users }))).await, [(1, Some(3)), (2, Some(4))]);
    let days: [&[u32]; 4] = [&[10, 11], &[11], &[10], &[11]];
    let found = schedule_periods(&days.map(|days| ("Freeze", "enforce", days))).await;
    assert_eq!(found, [(1, Some(2)), (2, Some(3)), (3, None), (3, None)]);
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
    requests::open(&world.system, &cast.di, deletion, None).await.unwrap();
    gate.change(json!({ "namespaces": {} })).await.unwrap();
    assert_eq!(periods(world, cast).await, [(0, Some(1))]);
}

#[tokio::test]
async fn policy_binding_is_restored_by_a_wider_one() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let policy = |scope| json!({ "name": "Deploys", "scope": scope, "actions": ["release.deploy"] });
    let id = policies::create(system, di, &body(policy("environment")), None).await.unwrap().id;
    bindings::bind(system, di, &body(json!({ "policy": id, "environment": "api/production" })), "", None)
        .await
        .unwrap();
    bindings::unbind(system, di, first_binding(&world, &cast).await.1, "").await.unwrap();
    policies::save(system, di, id, &body(json!({ "policy": policy("project") }))).await.unwrap();
    world.clock.advance(TimeDelta::minutes(1));
    bindings::bind(system, di, &body(json!({ "policy": id, "project": "api" })), "", None).await.unwrap();
    assert_eq!(periods(&world, &cast).await, [(0, Some(1))]);
}

#[tokio::test]
async fn original_mapping_ends_the_periods_of_all_later_ones() {
    let map = |environment: &str| json!({ "namespaces": { "shop": environment } });
    let (production, staging) = (map("api/production"), map("api/staging"));
    let changes = [production.clone(), staging.clone(), json!({ "namespaces": {} }), production, staging];
    assert_eq!(gate_periods(&changes).await, [(2, Some(4)), (3, Some(4)), (5, None)]);
}

#[tokio::test]
async fn change_for_the_whole_organization_counts_for_a_cluster_without_environments() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    clusters::create(system, di, body(json!({ "slug": "lab", "name": "Lab" })), None).await.unwrap();
    let restart = body(json!({ "action": "cluster.restart", "target": { "cluster": "lab" } }));
    requests::open(system, di, restart, None).await.unwrap();
    let mut policy = json!({ "name": "All", "scope": "organization", "actions": ["release.deploy"] });
    let id = policies::create(system, di, &body(policy.clone()), None).await.unwrap().id;
    bindings::bind(system, di, &body(json!({ "policy": id, "organization": true })), "", None).await.unwrap();
    let named = |name: &str, hours, bindings| {
        let mut schedule = closing(&[hours], bindings);
        schedule["schedule"]["name"] = name.into();
        body(schedule)
    };
    let (everywhere, staging) = (json!({ "organization": true }), json!({ "environment": "api/staging" }));
    for (name, bindings) in [("Here", json!([staging])), ("All", json!([everywhere])), ("Named", json!([]))] {
        schedules::create(system, di, &named(name, (8, 18), bindings)).await.unwrap();
    }
    policy["conditions"] = json!({ "during": "Named" });
    policies::save(system, di, id, &body(json!({ "policy": policy }))).await.unwrap();
    let all = schedules::list(system, di).await.unwrap();
    // The first save affects only staging, and the second everything, through the policy.
    for (name, hours, bindings) in [("All", (8, 18), json!([everywhere, staging])), ("Named", (8, 12), json!([]))] {
        let id = all.iter().find(|one| one.schedule.name == name).unwrap().id;
        schedules::save(system, di, id, &named(name, hours, bindings)).await.unwrap();
    }
    let mut selection = Selection::default();
    selection.cluster = Some("lab".into());
    let report = audit::report(system, di, selection).await.unwrap().report;
    let changes = Vec::from_iter(report.rows().flat_map(|row| row.changes));
    let subjects = Vec::from_iter(changes.iter().map(|change| change.split_once(':').unwrap().0));
    assert_eq!(subjects, ["policy All", "schedule All", "policy All", "schedule Named"]);
}

async fn rename_api(world: &World, cast: &SampleOrganization) {
    let renamed = body(json!({ "slug": "core", "name": "Core" }));
    projects::update(&world.system, &cast.di, cast.api, renamed).await.unwrap();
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

#[tokio::test]
async fn erasure_removes_an_address_and_ends_only_the_period_of_its_mapping() {
    let gate = open_gate().await;
    let (world, cast) = (&gate.world, &gate.cast);
    let change = async |settings| {
        world.clock.advance(TimeDelta::minutes(1));
        gate.change(settings).await.unwrap();
    };
    let labelled = json!({ "project": "api", "name": "canary", "labels": { "owner": "cy@example.com" } });
    environments::create(&world.system, &cast.di, body(labelled), None).await.unwrap();
    gate.change(shop_in("api/canary")).await.unwrap();
    change(json!({ "users": { "sso:cy@example.com": "cy@example.com" } })).await;
    change(json!({ "trustedUsers": ["cy@example.com"] })).await;
    world.clock.advance(TimeDelta::minutes(1));
    world.deactivate(&cast.di, cast.cy.member).await;
    let request = body(json!({ "memberName": "Cy", "reason": "Left" }));
    erasure::erase(&world.system, &cast.di, cast.cy.member, &request).await.unwrap();
    let report = audit::report(&world.system, &cast.di, Default::default()).await.unwrap().report;
    assert!(written(&report, ReportFormat::Json).contains("the user sso:Erased person 1"));
    let log = export(&world.system, &cast.di, Default::default()).await;
    assert!(!String::from_utf8(log).unwrap().contains("cy@example.com"));

    change(json!({ "trustedGroups": ["ops"] })).await;
    change(json!({ "trustedUsers": [] })).await;
    assert_eq!(periods(world, cast).await, [(1, Some(3)), (2, Some(5)), (4, None)]);
}

#[tokio::test]
async fn deleting_a_resource_ends_the_periods_of_its_binding_and_its_gate() {
    let gate = open_gate().await;
    let (world, cast) = (&gate.world, &gate.cast);
    let (system, di) = (&world.system, &cast.di);
    gate.protect("Deploys", &["release.deploy"], json!({ "scope": "environment" })).await;
    let binding = first_binding(world, cast).await;
    bindings::unbind(system, di, binding.1, "").await.unwrap();
    gate.change(json!({ "namespaces": { "shop": "api/production" } })).await.unwrap();
    gate.change(json!({ "namespaces": {} })).await.unwrap();
    gate.change(json!({ "mode": "off" })).await.unwrap();
    world.clock.advance(TimeDelta::minutes(1));
    environments::delete(system, di, cast.production).await.unwrap();
    assert_eq!(periods(world, cast).await, [(0, Some(1)), (0, Some(1)), (0, None)]);
    world.clock.advance(TimeDelta::minutes(1));
    clusters::delete(system, di, cast.eu_1).await.unwrap();
    assert_eq!(periods(world, cast).await, [(0, Some(1)), (0, Some(1)), (0, Some(2))]);
}

async fn first_binding(world: &World, cast: &SampleOrganization) -> (TemplateId, BindingId) {
    let id = policies::list(&world.system, &cast.di, false, &PageRequest::first()).await.unwrap().items[0].id;
    (id, policies::show(&world.system, &cast.di, id).await.unwrap().bindings[0].id)
}

#[tokio::test]
async fn policy_is_restored_in_test_mode_and_by_a_revert() {
    let scene = break_glass_fixture().await;
    let (world, cast) = (&scene.world, &scene.cast);
    let (policy, binding) = first_binding(world, cast).await;
    let set_mode = async |mode| bindings::set_mode(&world.system, &cast.di, binding, mode, "").await.unwrap();
    let save = async |approvals, team: &str| {
        scene.advance_minutes(1);
        let edit = |body: &mut PolicyBody| {
            (body.quorum.min_approvals, body.quorum.required_team_ids) = (approvals, vec![team.to_owned()]);
            body.quorum.min_distinct_teams = approvals.min(2);
        };
        scene.save_gate(policy, edit).await.unwrap();
    };
    set_mode(Mode::Observe).await;
    save(1, "SRE").await;
    save(3, "SRE").await;
    set_mode(Mode::Enforce).await;
    scene.advance_minutes(1);
    let both = |body: &mut PolicyBody| body.quorum.required_team_ids = vec!["security".into()];
    scene.save_gate(policy, both).await.unwrap();
    save(3, "SRE").await;
    assert_eq!(periods(world, cast).await, [(0, Some(2)), (1, Some(2)), (3, Some(4))]);
}

#[tokio::test]
async fn policy_for_a_custom_action_stays_weaker_until_it_requires_as_much() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let action = actions::create(system, di, &ActionBody { key: "terraform.apply".into(), ..ActionBody::default() })
        .await
        .unwrap()
        .key;
    let policy = |approvals| json!({ "name": "Plans", "scope": "environment", "actions": [action], "quorum": { "minApprovals": approvals } });
    let id = policies::create(system, di, &body(policy(3)), None).await.unwrap().id;
    let binding = body(json!({ "policy": id, "environment": "api/production" }));
    bindings::bind(system, di, &binding, "", None).await.unwrap();
    for approvals in [1, 2, 4] {
        world.clock.advance(TimeDelta::minutes(1));
        policies::save(system, di, id, &body(json!({ "policy": policy(approvals) }))).await.unwrap();
    }
    assert_eq!(periods(&world, &cast).await, [(1, Some(3))]);
}

/// A schedule whose versions are saved a minute apart, from minute 0.
struct Freeze {
    world: World,
    cast: SampleOrganization,
    id: ScheduleId,
}

const DAY: i64 = 24 * 60;

/// Returns a schedule that closes these hours of the day after the tests' noon, and its bindings.
fn closing(hours: &[(u32, u32)], bindings: Value) -> Value {
    let time = |hour| format!("{}T{hour:02}:00", (noon() + TimeDelta::days(1)).date_naive());
    let windows = hours.iter().map(|(start, end)| json!({ "kind": "deny", "start": time(start), "end": time(end) }));
    let schedule = json!({ "name": "Freeze", "timezone": "UTC", "windows": Vec::from_iter(windows) });
    json!({ "schedule": schedule, "bindings": bindings })
}

fn at(environment: &str, mode: &str) -> Value {
    json!([{ "environment": environment, "mode": mode }])
}

fn in_production(hours: &[(u32, u32)]) -> Value {
    closing(hours, at("api/production", "enforce"))
}

impl Freeze {
    async fn new(first: Value) -> Self {
        let (world, cast) = world_with_cast().await;
        schedules::create(&world.system, &cast.di, &body(first)).await.unwrap();
        let id = schedules::list(&world.system, &cast.di).await.unwrap()[0].id;
        Self { world, cast, id }
    }

    async fn save(&self, version: Value) {
        self.world.clock.advance(TimeDelta::minutes(1));
        schedules::save(&self.world.system, &self.cast.di, self.id, &body(version)).await.unwrap();
    }

    async fn periods(&self) -> Vec<(i64, Option<i64>)> {
        periods(&self.world, &self.cast).await
    }
}

#[tokio::test]
async fn binding_is_restored_under_a_new_name_or_by_a_wider_one() {
    let freeze = Freeze::new(in_production(&[(8, 18)])).await;
    let unbound = closing(&[(8, 18)], json!([]));
    freeze.save(unbound.clone()).await;
    rename_api(&freeze.world, &freeze.cast).await;
    freeze.save(closing(&[(8, 18)], at("core/staging", "enforce"))).await;
    assert_eq!(freeze.periods().await, [(1, None)]);
    freeze.save(closing(&[(8, 18)], json!([{ "project": "core", "mode": "enforce" }]))).await;
    freeze.save(unbound).await;
    freeze.save(closing(&[(8, 18)], at("core/production", "enforce"))).await;
    assert_eq!(freeze.periods().await, [(1, Some(3)), (4, None)]);
}

#[tokio::test]
async fn shortened_freeze_is_restored_by_any_windows_that_cover_it() {
    let freeze = Freeze::new(in_production(&[(8, 18)])).await;
    for hours in [&[(8, 12)][..], &[(8, 16)], &[(6, 16), (15, 20)]] {
        freeze.save(in_production(hours)).await;
    }
    assert_eq!(freeze.periods().await, [(1, Some(3))]);
}

#[tokio::test]
async fn shortened_freeze_is_weaker_until_its_former_end() {
    let freeze = Freeze::new(in_production(&[(8, 18)])).await;
    freeze.save(in_production(&[(8, 12)])).await;
    freeze.world.clock.advance(TimeDelta::days(1));
    assert_eq!(freeze.periods().await, [(1, None)]);
    freeze.world.clock.advance(TimeDelta::days(1));
    assert_eq!(freeze.periods().await, [(1, Some(DAY + 6 * 60))]);
    // Cleaning up moves no end, and opens nothing.
    schedules::archive(&freeze.world.system, &freeze.cast.di, freeze.id, "").await.unwrap();
    assert_eq!(freeze.periods().await, [(1, Some(DAY + 6 * 60))]);
}

#[tokio::test]
async fn repeated_window_stays_lost_beyond_the_horizon() {
    let mut weekly = in_production(&[(8, 12), (14, 18)]);
    weekly["schedule"]["windows"][1]["repeat"] = "FREQ=WEEKLY".into();
    let freeze = Freeze::new(weekly).await;
    freeze.save(in_production(&[(8, 12)])).await;
    freeze.world.clock.advance(TimeDelta::days(1000));
    assert_eq!(freeze.periods().await, [(1, None)]);
}

#[tokio::test]
async fn test_mode_ends_although_a_window_was_lengthened_and_a_past_one_deleted() {
    let freeze = Freeze::new(in_production(&[(8, 10), (14, 16)])).await;
    freeze.save(closing(&[(8, 10), (14, 16)], at("api/production", "observe"))).await;
    freeze.world.clock.advance(TimeDelta::days(1));
    freeze.save(closing(&[(13, 18)], at("api/production", "observe"))).await;
    freeze.save(in_production(&[(13, 18)])).await;
    assert_eq!(freeze.periods().await, [(1, Some(DAY + 3))]);
}

#[tokio::test]
async fn left_out_action_lasts_until_it_waits_again() {
    let with = |field: &str, actions: &[&str]| {
        let mut version = in_production(&[(8, 18)]);
        version["schedule"][field] = json!(actions);
        version
    };
    let freeze = Freeze::new(with("actions", &["release.deploy", "cluster.sync"])).await;
    freeze.save(with("actions", &["cluster.sync"])).await;
    freeze.save(with("exceptActions", &["release.deploy"])).await;
    freeze.save(with("exceptActions", &[])).await;
    assert_eq!(freeze.periods().await, [(1, Some(3))]);
}

#[tokio::test]
async fn deleted_environment_needs_no_binding_again() {
    let both = json!([{ "environment": "api/production" }, { "environment": "api/staging" }]);
    let freeze = Freeze::new(closing(&[(8, 18)], both)).await;
    freeze.save(closing(&[(8, 18)], json!([]))).await;
    environments::delete(&freeze.world.system, &freeze.cast.di, freeze.cast.staging).await.unwrap();
    assert_eq!(freeze.periods().await, [(1, None)]);
    freeze.save(in_production(&[(8, 18)])).await;
    assert_eq!(freeze.periods().await, [(1, Some(2))]);
}

#[tokio::test]
async fn window_that_returns_only_elsewhere_stays_lost() {
    let both = json!([{ "environment": "api/production" }, { "environment": "api/staging" }]);
    let freeze = Freeze::new(closing(&[(8, 10), (14, 16)], both.clone())).await;
    freeze.save(closing(&[(8, 10)], both)).await;
    freeze.save(closing(&[(8, 10)], at("api/staging", "enforce"))).await;
    freeze.save(closing(&[(8, 10), (14, 16)], at("api/staging", "enforce"))).await;
    freeze.world.clock.advance(TimeDelta::days(2));
    assert_eq!(freeze.periods().await, [(1, Some(DAY + 4 * 60)), (2, Some(DAY - 2 * 60))]);
}

#[tokio::test]
async fn search_ignores_the_settings_that_a_change_kept() {
    let freeze = Freeze::new(in_production(&[(8, 18)])).await;
    freeze.save(in_production(&[(8, 12)])).await;
    let filter = audit::AuditFilter { text: Some("release.deploy".into()), ..Default::default() };
    let found = audit::list(&freeze.world.system, &freeze.cast.di, &filter, &PageRequest::first()).await.unwrap();
    assert_eq!(found.items, []);
}

#[tokio::test]
async fn new_schedule_with_an_archived_name_ends_no_period() {
    let mut freeze = Freeze::new(in_production(&[(8, 18)])).await;
    freeze.save(in_production(&[(8, 12)])).await;
    let (system, di) = (&freeze.world.system, &freeze.cast.di);
    schedules::archive(system, di, freeze.id, "").await.unwrap();
    schedules::create(system, di, &body(in_production(&[(8, 12)]))).await.unwrap();
    freeze.id = schedules::list(system, di).await.unwrap()[0].id;
    freeze.save(in_production(&[(8, 18)])).await;
    assert_eq!(freeze.periods().await, [(1, None), (1, None)]);
}

/// Saves one version of a schedule a minute, from minute 0, and then archives it. Each has a name, its binding's mode,
/// and the days of February that it freezes.
async fn schedule_periods(versions: &[(&str, &str, &[u32])]) -> Vec<(i64, Option<i64>)> {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let window =
        |day| json!({ "kind": "deny", "start": format!("2026-02-{day}T08:00"), "end": format!("2026-02-{day}T18:00") });
    let mut versions = versions.iter().map(|(name, mode, days)| {
        let schedule = json!({ "name": name, "timezone": "UTC", "windows": Vec::from_iter(days.iter().map(window)) });
        body(json!({ "schedule": schedule, "bindings": [{ "environment": "api/production", "mode": mode }] }))
    });
    schedules::create(system, di, &versions.next().unwrap()).await.unwrap();
    let id = schedules::list(system, di).await.unwrap()[0].id;
    for version in versions {
        world.clock.advance(TimeDelta::minutes(1));
        schedules::save(system, di, id, &version).await.unwrap();
    }
    schedules::archive(system, di, id, "").await.unwrap();
    let report = audit::report(system, di, Default::default()).await.unwrap().report;
    assert_eq!(report.rows().next().unwrap().changes, ["schedule Freeze: created the schedule"]);
    periods(&world, &cast).await
}

#[tokio::test]
async fn removed_window_lasts_until_it_is_back_although_another_is_added() {
    let found = schedule_periods(&[
        ("Freeze", "enforce", &[10, 11]),
        ("Freeze", "enforce", &[10]),
        ("Launch", "enforce", &[10, 12]),
        ("Launch", "enforce", &[10, 11, 12]),
    ]);
    assert_eq!(found.await, [(1, Some(3)), (3, None)]);
}

#[tokio::test]
async fn window_that_is_removed_in_test_mode_must_come_back_too() {
    let found = schedule_periods(&[
        ("Freeze", "enforce", &[10, 11]),
        ("Freeze", "observe", &[10, 11]),
        ("Freeze", "observe", &[10, 12]),
        ("Freeze", "enforce", &[10, 12]),
        ("Freeze", "enforce", &[10, 11, 12]),
    ]);
    assert_eq!(found.await, [(1, Some(4)), (4, None)]);
}

#[tokio::test]
async fn moved_window_is_restored_by_moving_it_back() {
    let found =
        schedule_periods(&[("Freeze", "enforce", &[10]), ("Freeze", "enforce", &[11]), ("Freeze", "enforce", &[10])]);
    // Only archiving starts another period.
    assert_eq!(found.await, [(1, Some(2)), (2, None)]);
}

#[tokio::test]
async fn window_that_is_only_tried_in_test_mode_is_no_loss() {
    let found = schedule_periods(&[
        ("Freeze", "enforce", &[11]),
        ("Freeze", "observe", &[11]),
        ("Freeze", "observe", &[12]),
        ("Freeze", "enforce", &[11]),
    ]);
    assert_eq!(found.await, [(1, Some(3)), (3, None)]);
}
