//! Deleting a project, an environment or a cluster lifts no policy, and cancels only the requests that need it.

use crate::support::{SampleOrganization, World, error_text, open_deployment, world_with_cast};
use governance::authoring::analysis::ApprovalNeed;
use governance::ids::{RequestId, TemplateId};
use governance::request::{StateName, Verdict};
use governance::timing::options::OptionsBody;
use governance::wire::policies::ChangeOutcome;
use governance::wire::requests::{RequestView, ReviewBody};
use governance::{Action, Place};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use service::directory::{clusters, environments, organization};
use service::requests::gated::delete_project;
use service::{actions, bindings, coverage, policies, requests, schedules};

pub(super) fn body<T: DeserializeOwned>(json: Value) -> T {
    serde_json::from_value(json).unwrap()
}

pub(super) fn production_policy(name: &str, action: &str) -> Value {
    json!({ "name": name, "scope": "organization", "actions": [action], "conditions": { "environments": ["production"] } })
}

pub(super) struct Protected {
    pub world: World,
    pub cast: SampleOrganization,
    /// The policy for deployments.
    pub gate: TemplateId,
}

impl Protected {
    /// Deployments to production and changes of its policies each need one approval.
    pub async fn new() -> Self {
        let (world, cast) = world_with_cast().await;
        let mut ids = Vec::new();
        for (name, action) in [("Gate", "release.deploy"), ("Guard", "environment.policy_update")] {
            let policy = production_policy(name, action);
            let id = policies::create(&world.system, &cast.di, &body(policy), None).await.unwrap().id;
            let binding = body(json!({ "policy": id, "organization": true }));
            bindings::bind(&world.system, &cast.di, &binding, "", None).await.unwrap();
            ids.push(id);
        }
        Self { world, cast, gate: ids[0] }
    }

    pub async fn archive_gate(&self) -> RequestId {
        pending(policies::archive(&self.world.system, &self.cast.di, self.gate, "").await.unwrap())
    }

    pub async fn review(&self, id: RequestId, verdict: Verdict) -> RequestView {
        requests::review(&self.world.system, &self.cast.ana, id, ReviewBody::new(verdict, "")).await.unwrap()
    }

    async fn show(&self, id: RequestId) -> RequestView {
        requests::show(&self.world.system, &self.cast.di, id).await.unwrap()
    }

    async fn delete_production(&self) {
        environments::delete(&self.world.system, &self.cast.di, self.cast.production, "").await.unwrap();
    }

    async fn delete_cluster(&self) {
        clusters::delete(&self.world.system, &self.cast.di, self.cast.eu_1).await.unwrap();
    }

    async fn delete_project(&self) -> ChangeOutcome {
        delete_project(&self.world.system, &self.cast.di, self.cast.api, "").await.unwrap()
    }
}

pub(super) fn pending(gated: ChangeOutcome) -> RequestId {
    let ChangeOutcome::Pending { request, .. } = gated else { panic!("expected a pending request: {gated:?}") };
    request
}

#[tokio::test]
async fn a_change_needs_approval_after_all_production_is_deleted_and_then_takes_effect() {
    let setup = Protected::new().await;
    assert!(matches!(setup.delete_project().await, ChangeOutcome::Done { .. }));
    setup.delete_cluster().await;

    let change = setup.archive_gate().await;
    assert_eq!(setup.review(change, Verdict::Approve).await.state, StateName::Succeeded);
}

#[tokio::test]
async fn a_deleted_cluster_alone_protects_changes() {
    let setup = Protected::new().await;
    setup.delete_production().await;
    setup.delete_cluster().await;
    setup.world.execute_sql("UPDATE environments SET name = 'old' WHERE name = 'production'").await;
    setup.archive_gate().await;
}

#[tokio::test]
async fn deleting_production_allows_no_change_of_an_action_or_the_time_zone_that_gets_around_a_policy() {
    let setup = Protected::new().await;
    let (system, di) = (&setup.world.system, &setup.cast.di);
    let migration = |targets: &[&str]| body(json!({ "key": "db.migrate", "name": "Migrate", "targets": targets }));
    actions::create(system, di, &migration(&["environment"])).await.unwrap();
    let mut at_night = production_policy("At night", "db.migrate");
    at_night["conditions"] = json!({ "environments": ["production"], "startHour": 18, "endHour": 9 });
    let policy = policies::create(system, di, &body(at_night), None).await.unwrap().id;
    let binding = body(json!({ "policy": policy, "organization": true }));
    setup.review(pending(bindings::bind(system, di, &binding, "", None).await.unwrap().1), Verdict::Approve).await;

    setup.delete_production().await;
    setup.delete_cluster().await;
    let widened =
        actions::change(system, di, "db.migrate".parse().unwrap(), &migration(&["environment", "project"])).await;
    assert!(error_text(widened).contains("At night"));
    let settings = json!({ "name": "Acme", "timezone": "Asia/Tokyo", "requestTtlHours": 168, "approvalTtlHours": 24 });
    let moved = organization::update(system, di, body(settings), "").await;
    let shown = setup.show(pending(moved.unwrap().outcome)).await;
    assert!(shown.policies.iter().any(|policy| policy.name == "At night"));
}

#[tokio::test]
async fn the_operator_finds_a_lockout_at_a_deleted_target() {
    let setup = Protected::new().await;
    let cast = &setup.cast;
    setup.delete_production().await;
    setup.delete_cluster().await;
    for member in [&cast.ana, &cast.bo, &cast.cy, &cast.el] {
        setup.world.deactivate(&cast.di, member.member).await;
    }
    let locking = policies::find_locking_policies(&setup.world.system, None).await.unwrap();
    assert_eq!(Vec::from_iter(locking.iter().map(|policy| policy.name.as_str())), ["Gate", "Guard"]);
}

#[tokio::test]
async fn a_change_that_only_affects_deleted_targets_stays_open_with_its_policies() {
    let setup = Protected::new().await;
    let (system, cast) = (&setup.world.system, &setup.cast);
    // Production is then the change's own target.
    environments::delete(system, &cast.di, cast.staging, "").await.unwrap();
    let change = setup.archive_gate().await;
    assert_eq!(setup.show(change).await.target.name, "api / production");

    setup.delete_project().await;
    setup.delete_cluster().await;
    let shown = setup.show(change).await;
    assert_eq!(shown.state, StateName::Pending);
    assert_eq!(shown.policies[1].name, "Guard");

    // A new version of the guard must not drop it from the request.
    let guard = TemplateId(shown.policies[1].id);
    let mut policy = production_policy("Guard", "environment.policy_update");
    policy["description"] = "Reworded".into();
    let version = body(json!({ "baseVersion": 1, "policy": policy }));
    let saved = policies::save(system, &cast.di, guard, &version, None).await.unwrap().outcome;
    setup.review(pending(saved.unwrap()), Verdict::Approve).await;
    let reevaluated = requests::reevaluate(system, &cast.di, change).await.unwrap();
    assert_eq!((reevaluated.state, reevaluated.policies[1].version), (StateName::Pending, 2));

    assert_eq!(setup.review(change, Verdict::Approve).await.state, StateName::Succeeded);
}

#[tokio::test]
async fn a_change_that_binds_to_the_deleted_environment_is_cancelled() {
    let setup = Protected::new().await;
    let (system, di) = (&setup.world.system, &setup.cast.di);
    let policy = body(json!({ "name": "More", "scope": "environment" }));
    let policy = policies::create(system, di, &policy, None).await.unwrap().id;
    let binding = body(json!({ "policy": policy, "environment": "api/production" }));
    let change = pending(bindings::bind(system, di, &binding, "", None).await.unwrap().1);

    setup.delete_production().await;
    assert_eq!(setup.show(change).await.state, StateName::Cancelled);
}

#[tokio::test]
async fn deleting_a_target_cancels_its_open_requests_and_lets_a_running_one_report() {
    let setup = Protected::new().await;
    let (system, cast) = (&setup.world.system, &setup.cast);
    let open = async |action: &str, target: Value| {
        let request = body(json!({ "action": action, "target": target }));
        requests::open(system, &cast.el, requests::Submission::new(request), None).await.unwrap().request.view
    };
    let running = open("command.execute", json!({ "project": "api", "environment": "production" })).await;
    let claim = body(json!({ "payloadDigest": running.payload.digest }));
    let claim =
        requests::claim(system, &cast.el, running.id, requests::ClaimCall::new(claim, None), None).await.unwrap();
    let in_production = open_deployment(&setup.world, &cast.el).await;
    let in_staging = open("release.deploy", json!({ "project": "api", "environment": "staging" })).await.id;
    let on_cluster = open("command.execute", json!({ "cluster": "eu-1" })).await.id;
    let comments = async || {
        let mut comments = Vec::new();
        for id in [in_production, in_staging, on_cluster] {
            comments.extend(setup.show(id).await.cancellation.map(|cancellation| cancellation.comment));
        }
        comments
    };

    setup.delete_production().await;
    assert_eq!(comments().await, ["The environment api / production was deleted"]);
    setup.delete_project().await;
    assert_eq!(comments().await[1..], ["The project api was deleted"]);
    setup.delete_cluster().await;
    assert_eq!(comments().await[2..], ["The cluster eu-1 was deleted"]);
    assert_eq!(setup.show(in_production).await.target.name, "api / production");

    let result = body(json!({ "claimId": claim.claim_id, "status": "succeeded" }));
    assert_eq!(requests::report(system, &cast.el, running.id, result).await.unwrap().state, StateName::Succeeded);
}

#[tokio::test]
async fn ending_a_schedule_with_its_project_needs_approval_and_frees_the_names() {
    let setup = Protected::new().await;
    let (system, cast) = (&setup.world.system, &setup.cast);
    let window = json!({ "kind": "deny", "start": "2026-12-24T00:00", "end": "2026-12-27T00:00" });
    let schedule =
        json!({ "schedule": { "name": "Holidays", "windows": [window] }, "bindings": [{ "project": "api" }] });
    let created = schedules::save(system, &cast.di, None, &body(schedule)).await.unwrap().change;
    setup.review(pending(created), Verdict::Approve).await;

    let deletion = pending(setup.delete_project().await);
    assert_eq!(setup.review(deletion, Verdict::Approve).await.state, StateName::Succeeded);

    setup.world.create_project(&cast.di, "api").await;
    setup.world.create_environment(&cast.di, "api", "production", None).await;
}

#[tokio::test]
async fn the_preview_the_simulator_and_coverage_count_a_deleted_environment() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let policy = production_policy("Keep", "project.delete");
    let policy = policies::create(system, di, &body(policy), None).await.unwrap().id;
    bindings::bind(system, di, &body(json!({ "policy": policy, "organization": true })), "", None).await.unwrap();
    environments::delete(system, di, cast.production, "").await.unwrap();

    let target = json!({ "project": "api" });
    let preview = requests::preview(system, di, "project.delete", &body(target.clone()), "", &OptionsBody::default())
        .await
        .unwrap();
    assert_eq!(preview.gate, governance::gate::Gate::Pending);
    let simulation = body(json!({ "action": "project.delete", "target": target }));
    assert_eq!(service::simulations::simulate(system, di, simulation, None).await.unwrap().gate, preview.gate);
    let shown = coverage::show(system, di, Place::Project(cast.api)).await.unwrap().actions;
    let (_, protection) = shown.iter().find(|(action, _)| *action == Action::ProjectDelete).unwrap();
    assert_eq!(protection.needs_approval, ApprovalNeed::Always);
}

#[tokio::test]
async fn weaker_version_is_still_called_weaker_after_production_is_deleted() {
    let protected = Protected::new().await;
    let (system, di) = (&protected.world.system, &protected.cast.di);
    protected.delete_production().await;
    protected.delete_cluster().await;

    let mut weaker = production_policy("Gate", "release.deploy");
    weaker["requesterCanApprove"] = true.into();
    let saved = policies::save(system, di, protected.gate, &body(json!({ "policy": weaker })), None).await.unwrap();
    let detail = requests::detail(system, di, pending(saved.outcome.unwrap())).await.unwrap();
    assert_eq!(detail.changes[0].effect, Some(governance::authoring::analysis::Change::Weaker));
}
