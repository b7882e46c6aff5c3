//! The periods in which a gate, a schedule or a policy was weaker.

use super::company::{WEAKER, exception_fields};
use super::{body, export, written};
use crate::break_glass::break_glass_fixture;
use crate::cluster_gates::{GateFixture, open_gate};
use crate::support::changes::Approved;
use crate::support::{SampleOrganization, World, world_with_cast};
use chrono::TimeDelta;
use governance::Mode;
use governance::ids::{BindingId, ScheduleId, TemplateId};
use governance::organization::action::ActionBody;
use governance::policy::PolicyBody;
use governance::reporting::report::{ReportFormat, Selection};
use governance::samples::noon;
use serde_json::{Value, json};
use service::directory::{clusters, environments, erasure, projects};
use service::page::PageRequest;
use service::policies::ChangeReason;
use service::{actions, audit, bindings, policies, requests, schedules};

/// Returns the minutes after noon at which each period began and ended.
pub(super) async fn periods(world: &World, cast: &SampleOrganization) -> Vec<(i64, Option<i64>)> {
    let report = audit::report(&world.system, &cast.di, Default::default()).await.unwrap().report;
    let minutes = |at: governance::Timestamp| (at - noon()).num_minutes();
    report.weaker_periods().iter().map(|period| (minutes(period.from), period.until.map(minutes))).collect()
}

pub(super) async fn gate_periods(changes: &[Value]) -> Vec<(i64, Option<i64>)> {
    periods_after(&open_gate().await, changes).await
}

/// Changes a gate once a minute, from minute 1.
pub(super) async fn periods_after(gate: &GateFixture, changes: &[Value]) -> Vec<(i64, Option<i64>)> {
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
async fn mapped_user_is_only_possibly_weaker() {
    let gate = open_gate().await;
    gate.change(json!({ "namespaces": { "default": "api/production" } })).await.unwrap();
    gate.change(json!({ "users": { "bob": "ana@example.com" } })).await.unwrap();
    let report = audit::report(gate.system(), &gate.cast.di, Default::default()).await.unwrap().report;
    assert_eq!(exception_fields(&report, "why"), ["Di possibly weakened protection in production."]);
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
async fn exceptions_of_a_gate_that_never_enforced_are_no_loss() {
    let gate = open_gate().await;
    let (system, di) = (gate.system(), &gate.cast.di);
    let lab = body(json!({ "slug": "lab", "name": "Lab", "environment": "production" }));
    let lab = clusters::create(system, di, lab, None).await.unwrap().id;
    let trust = |user: &str| json!({ "trustedUsers": [user] });
    for change in [json!({ "mode": "observe" }), trust("bob"), json!({ "mode": "enforce" }), trust("eve")] {
        gate.world.clock.advance(TimeDelta::minutes(1));
        service::cluster_gates::update(system, di, lab.into(), body(change), "").await.unwrap();
    }
    assert_eq!(periods(&gate.world, &gate.cast).await, [(4, None)]);
    let alerts = service::notifications::list_alerts(system, di, false, &PageRequest::first()).await.unwrap();
    assert_eq!(alerts.items.iter().filter(|alert| alert.event.title() == Some(WEAKER)).count(), 1);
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
async fn policy_binding_is_restored_by_a_wider_one() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let policy = |scope| json!({ "name": "Deploys", "scope": scope, "actions": ["release.deploy"] });
    let id = policies::create(system, di, &body(policy("environment")), None).await.unwrap().id;
    bindings::bind(system, di, &body(json!({ "policy": id, "environment": "api/production" })), "", None)
        .await
        .unwrap();
    bindings::unbind(system, di, first_binding(&world, &cast).await.1, "").approved(system, di).await.unwrap();
    policies::save(system, di, id, &body(json!({ "policy": policy("project") })), None)
        .approved(system, di)
        .await
        .unwrap();
    world.clock.advance(TimeDelta::minutes(1));
    bindings::bind(system, di, &body(json!({ "policy": id, "project": "api" })), "", None).await.unwrap();
    assert_eq!(periods(&world, &cast).await, [(0, Some(1))]);
}

#[tokio::test]
async fn change_for_the_whole_organization_counts_for_a_cluster_without_environments() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    clusters::create(system, di, body(json!({ "slug": "lab", "name": "Lab" })), None).await.unwrap();
    let restart = body(json!({ "action": "cluster.restart", "target": { "cluster": "lab" } }));
    requests::open(system, di, requests::Submission::new(restart), None).await.unwrap();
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
        schedules::save(system, di, None, &named(name, (8, 18), bindings)).approved(system, di).await.unwrap();
    }
    policy["conditions"] = json!({ "during": "Named" });
    policies::save(system, di, id, &body(json!({ "policy": policy })), None).approved(system, di).await.unwrap();
    let all = schedules::list(system, di).await.unwrap();
    // The first save affects only staging, and the second everything, through the policy.
    for (name, hours, bindings) in [("All", (8, 18), json!([everywhere, staging])), ("Named", (8, 12), json!([]))] {
        let id = all.iter().find(|one| one.schedule.name == name).unwrap().id;
        schedules::save(system, di, Some(id), &named(name, hours, bindings)).approved(system, di).await.unwrap();
    }
    let selection = Selection { cluster: Some("lab".into()), ..Selection::default() };
    let report = audit::report(system, di, selection).await.unwrap().report;
    let changes = Vec::from_iter(report.rows().flat_map(|row| row.changes));
    let subjects = Vec::from_iter(changes.iter().map(|change| change.split_once(':').unwrap().0));
    assert_eq!(subjects, ["policy All", "schedule All", "policy All", "schedule Named"]);
}

pub(super) async fn rename_api(world: &World, cast: &SampleOrganization) {
    let renamed = body(json!({ "slug": "core", "name": "Core" }));
    projects::update(&world.system, &cast.di, cast.api, renamed).await.unwrap();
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
    let owner = body(json!({ "slug": "eu-1", "name": "EU", "labels": { "contact": "cy@example.com" } }));
    clusters::update(&world.system, &cast.di, cast.eu_1, owner, &ChangeReason::default())
        .approved(&world.system, &cast.di)
        .await
        .unwrap();
    gate.change(json!({ "namespaces": { "shop": "api/canary" } })).await.unwrap();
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
    bindings::unbind(system, di, binding.1, "").approved(system, di).await.unwrap();
    gate.change(json!({ "namespaces": { "shop": "api/production" } })).await.unwrap();
    gate.change(json!({ "namespaces": {} })).await.unwrap();
    gate.change(json!({ "mode": "off" })).await.unwrap();
    world.clock.advance(TimeDelta::minutes(1));
    environments::delete(system, di, cast.production, "").await.unwrap();
    assert_eq!(periods(world, cast).await, [(0, Some(1)), (0, Some(1)), (0, None)]);
    world.clock.advance(TimeDelta::minutes(1));
    clusters::delete(system, di, cast.eu_1).await.unwrap();
    assert_eq!(periods(world, cast).await, [(0, Some(1)), (0, Some(1)), (0, Some(2))]);
}

pub(super) async fn first_binding(world: &World, cast: &SampleOrganization) -> (TemplateId, BindingId) {
    let id = policies::list(&world.system, &cast.di, false, &PageRequest::first()).await.unwrap().items[0].id;
    (id, policies::show(&world.system, &cast.di, id).await.unwrap().bindings[0].id)
}

#[tokio::test]
async fn policy_is_restored_in_test_mode_and_by_a_revert() {
    let scene = break_glass_fixture().await;
    let (world, cast) = (&scene.world, &scene.cast);
    let (policy, binding) = first_binding(world, cast).await;
    let set_mode = async |mode| {
        bindings::set_mode(&world.system, &cast.di, binding, mode, "").approved(&world.system, &cast.di).await.unwrap()
    };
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
    let both = |body: &mut PolicyBody| body.quorum.required_team_ids = vec!["platform".into()];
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
        policies::save(system, di, id, &body(json!({ "policy": policy(approvals) })), None)
            .approved(system, di)
            .await
            .unwrap();
    }
    assert_eq!(periods(&world, &cast).await, [(1, Some(3))]);
}

/// A schedule whose versions are saved a minute apart, from minute 0.
struct Freeze {
    world: World,
    cast: SampleOrganization,
    id: ScheduleId,
}

pub(super) const DAY: i64 = 24 * 60;

/// Returns a schedule that closes these hours of the day after the tests' noon, and its bindings.
pub(super) fn closing(hours: &[(u32, u32)], bindings: Value) -> Value {
    let time = |hour| format!("{}T{hour:02}:00", (noon() + TimeDelta::days(1)).date_naive());
    let windows = hours.iter().map(|(start, end)| json!({ "kind": "deny", "start": time(start), "end": time(end) }));
    let schedule = json!({ "name": "Freeze", "timezone": "UTC", "windows": Vec::from_iter(windows) });
    json!({ "schedule": schedule, "bindings": bindings })
}

pub(super) fn at(environment: &str, mode: &str) -> Value {
    json!([{ "environment": environment, "mode": mode }])
}

pub(super) fn in_production(hours: &[(u32, u32)]) -> Value {
    closing(hours, at("api/production", "enforce"))
}

impl Freeze {
    async fn new(first: Value) -> Self {
        let (world, cast) = world_with_cast().await;
        schedules::save(&world.system, &cast.di, None, &body(first)).await.unwrap();
        let id = schedules::list(&world.system, &cast.di).await.unwrap()[0].id;
        Self { world, cast, id }
    }

    async fn save(&self, version: Value) {
        self.world.clock.advance(TimeDelta::minutes(1));
        schedules::save(&self.world.system, &self.cast.di, Some(self.id), &body(version)).await.unwrap();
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
    environments::delete(&freeze.world.system, &freeze.cast.di, freeze.cast.staging, "").await.unwrap();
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
async fn new_schedule_ends_the_periods_of_an_archived_one_once_it_blocks_as_much() {
    let mut freeze = Freeze::new(in_production(&[(8, 18)])).await;
    freeze.save(in_production(&[(8, 12)])).await;
    let (system, di) = (&freeze.world.system, &freeze.cast.di);
    schedules::archive(system, di, freeze.id, "").await.unwrap();
    schedules::save(system, di, None, &body(in_production(&[(8, 12)]))).await.unwrap();
    freeze.id = schedules::list(system, di).await.unwrap()[0].id;
    freeze.save(in_production(&[(8, 18)])).await;
    assert_eq!(freeze.periods().await, [(1, Some(2)), (1, Some(1))]);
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
    schedules::save(system, di, None, &versions.next().unwrap()).await.unwrap();
    let id = schedules::list(system, di).await.unwrap()[0].id;
    for version in versions {
        world.clock.advance(TimeDelta::minutes(1));
        schedules::save(system, di, Some(id), &version).await.unwrap();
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
