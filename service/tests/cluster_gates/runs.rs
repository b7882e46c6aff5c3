//! Helm releases under a request that a pipeline is running.

use super::helm::{Release, create, deployment, object, password, release, write};
use super::removals::{claim, delete, without_replicas};
use super::{CLUSTER_ACTIONS, GateFixture, open_gate};
use crate::organization::resource_access::body;
use governance::StateName;
use governance::request::Verdict;
use governance::wire::requests::ClaimBody;
use serde_json::{Value, json};
use service::{requests, service_accounts, tokens};

struct Run {
    id: governance::ids::RequestId,
    claim: governance::ids::ClaimId,
}

async fn pipeline_gate() -> GateFixture {
    let gate = open_gate().await;
    gate.change(json!({ "namespaces": { "default": "api/production" } })).await.unwrap();
    let actions = [&CLUSTER_ACTIONS[..], &["release.deploy"]].concat();
    gate.protect("Production", &actions, json!({ "scope": "environment" })).await;
    gate
}

impl GateFixture {
    async fn start_pipeline(&self, payload: &[Value], before: Option<&[Value]>) -> Run {
        let text = |objects: &[Value]| String::from_iter(objects.iter().map(|object| format!("---\n{object}\n")));
        let payload = json!({ "text": text(payload), "before": before.map(text) });
        let body =
            json!({ "action": "release.deploy", "target": { "environment": "api/production" }, "payload": payload });
        let (system, ana) = (self.system(), &self.cast.ana);
        let request =
            requests::open(system, ana, requests::Submission::new(serde_json::from_value(body).unwrap()), None)
                .await
                .unwrap()
                .request
                .view;
        self.decide(&self.cast.bo, request.id, Verdict::Approve).await.unwrap();
        let claimed = requests::claim(
            system,
            ana,
            request.id,
            requests::ClaimCall::new(ClaimBody::new(request.payload.digest), None),
            None,
        )
        .await;
        Run { id: request.id, claim: claimed.unwrap().claim_id }
    }

    async fn end_pipeline(&self, run: &Run) {
        let body = serde_json::from_value(json!({ "claimId": run.claim, "status": "succeeded" })).unwrap();
        requests::report(self.system(), &self.cast.ana, run.id, body).await.unwrap();
    }
}

#[tokio::test]
async fn payload_covers_one_release_of_its_objects_while_the_pipeline_runs() {
    let gate = pipeline_gate().await;
    let run = gate.start_pipeline(&[deployment("1", 1), password("a"), claim()], None).await;
    let other = release(1, &[deployment("evil", 1)]).start();
    gate.send(&other).await.expect_denied("Deployment shop differs from the payload of request #");
    let more = release(1, &[deployment("1", 1), object("ConfigMap", "more", json!({}))]).start();
    gate.send(&more).await.expect_denied("The release has ConfigMap more");

    let install = release(1, &[deployment("1", 1), password("generated"), claim()]);
    gate.send(&install.start()).await.expect_allowed();
    gate.send(&install.start()).await.expect_denied("has already applied");
    gate.send(&create(&deployment("evil", 1))).await.expect_denied("differs from the approved Helm release");
    gate.send(&create(&deployment("1", 1))).await.expect_allowed();
    gate.send(&create(&password("generated"))).await.expect_allowed();
    gate.wait(120).await;
    gate.send(&create(&deployment("1", 1))).await.expect_denied("has already applied");
    assert_eq!(gate.request(run.id).await.state, StateName::Executing);
    gate.end_pipeline(&run).await;
    gate.send(&create(&claim())).await.expect_denied("needs 1 approval");
}

#[tokio::test]
async fn release_under_a_run_removes_only_what_its_approvers_saw_removed() {
    let (old, new) = ([deployment("1", 3), claim()], [without_replicas(deployment("2", 3))]);
    for is_known in [true, false] {
        let gate = pipeline_gate().await;
        let upgrade = release(2, &new);
        if is_known {
            gate.deploy(&release(1, &old)).await;
            let run = gate.start_pipeline(&new, None).await;
            gate.send(&upgrade.start()).await.expect_denied("removes PersistentVolumeClaim data, and request #");
            gate.end_pipeline(&run).await;
            let other = release(2, &[without_replicas(deployment("9", 3))]);
            let run = gate.start_pipeline(&other.objects, Some(&[claim()])).await;
            gate.send(&other.start()).await.expect_denied("removes the number of replicas of Deployment shop");
            gate.end_pipeline(&run).await;
        }
        let run = gate.start_pipeline(&new, Some(&old)).await;
        for review in [upgrade.start(), write(&deployment("1", 3), &deployment("2", 1)), delete(&claim())] {
            gate.send(&review).await.expect_allowed();
        }
        gate.send(&delete(&password("a"))).await.expect_denied("didn't show that it deletes");
        gate.send(&upgrade.end("deployed")).await.expect_allowed();
        // Only the pipeline reports its result, and the gate knows the release from now on.
        assert_eq!(gate.request(run.id).await.state, StateName::Executing);
        gate.end_pipeline(&run).await;
        gate.wait(3).await;
        let next = gate.ask(&release(3, &[deployment("3", 1)]).start()).await;
        assert!(gate.texts(next.id).await.0.is_some());
    }
}

#[tokio::test]
async fn dropped_hook_neither_needs_nor_gives_the_right_to_delete() {
    let mut hook = claim();
    hook["metadata"]["annotations"]["helm.sh/hook"] = "pre-install".into();
    for (dropped, is_in_manifest, is_upgraded, passes) in [
        (&hook, false, false, true),
        (&hook, false, true, false),
        (&hook, true, false, false),
        (&claim(), false, false, false),
    ] {
        let gate = pipeline_gate().await;
        gate.keep_free_paths(|path| !is_upgraded || path != "(tolerances 3)").await;
        let old = [deployment("1", 1), dropped.clone()];
        let new = [deployment("2", 1)];
        if is_in_manifest {
            gate.deploy(&release(1, &old)).await;
        }
        gate.protect("Deletions", &["resource.delete"], json!({ "scope": "environment" })).await;
        gate.start_pipeline(&new, Some(&old)).await;
        let answer = gate.send(&release(2, &new).start()).await;
        assert_eq!(answer.allowed, passes, "{}", answer.text);
        assert_eq!(answer.text.contains("Deletions"), !passes, "{}", answer.text);
        assert_eq!(answer.text.contains("connect the cluster again"), is_upgraded, "{}", answer.text);
        assert!(!gate.send(&delete(dropped)).await.allowed);
    }
}

fn migrating(revision: u8) -> Release {
    let mut job = object("Job", &format!("migrate-{revision}"), json!({}));
    job["metadata"]["annotations"]["helm.sh/hook"] = "pre-upgrade".into();
    Release { hooks: vec![job], ..release(revision, &[deployment("1", 1)]) }
}

#[tokio::test]
async fn renamed_job_that_only_looked_like_a_hook_needs_the_policy_for_destroy() {
    let gate = pipeline_gate().await;
    gate.deploy(&release(1, &migrating(1).hooks)).await;
    gate.protect("Dangers", &["manifest.apply"], json!({ "conditions": { "changes": ["destroy"] } })).await;
    let request = gate.ask(&migrating(2).start()).await;
    assert!(request.policies.iter().any(|policy| policy.name == "Dangers"));
}

#[tokio::test]
async fn renamed_hook_job_needs_the_policy_for_destroy_only_at_an_upgraded_gate() {
    for is_upgraded in [false, true] {
        let gate = pipeline_gate().await;
        gate.keep_free_paths(|path| !is_upgraded || path != "(tolerances 3)").await;
        gate.deploy(&migrating(1)).await;
        let limited = json!({ "scope": "environment", "conditions": { "changes": ["destroy"] } });
        gate.protect("Dangers", &["manifest.apply"], limited).await;
        let upgrade = migrating(2);
        gate.start_pipeline(&[deployment("1", 1), upgrade.hooks[0].clone()], None).await;
        let answer = gate.send(&upgrade.start()).await;
        assert_eq!(answer.allowed, !is_upgraded, "{}", answer.text);
        assert_eq!(answer.text.contains("Dangers"), is_upgraded, "{}", answer.text);
    }
}

#[tokio::test]
async fn denial_says_what_helps_if_an_object_becomes_a_hook() {
    for phase in ["pre-install", "test"] {
        let gate = pipeline_gate().await;
        let old = [deployment("1", 1), password("a")];
        let mut hook = password("a");
        hook["metadata"]["annotations"]["helm.sh/hook"] = phase.into();
        gate.deploy(&release(1, &old)).await;
        gate.start_pipeline(&[deployment("1", 1), hook.clone()], Some(&old)).await;
        // The gate leaves a release's tests out of its hooks.
        let hooks = if phase == "test" { vec![] } else { vec![hook] };
        let upgrade = Release { hooks, ..release(2, &old[..1]) };
        gate.send(&upgrade.start()).await.expect_denied("Secret database becomes a hook").expect_denied("another name");
    }
}

#[tokio::test]
async fn comparison_shows_a_removal_only_if_its_base_is_older_than_the_request() {
    let (old, new) = ([deployment("1", 1), claim()], [deployment("2", 1)]);
    for (seconds, passes) in [(60, true), (0, false)] {
        let gate = pipeline_gate().await;
        let first = gate.start_pipeline(&old, None).await;
        for review in [release(1, &old).start(), release(1, &old).end("deployed")] {
            gate.send(&review).await.expect_allowed();
        }
        gate.end_pipeline(&first).await;
        gate.wait(seconds).await;
        gate.start_pipeline(&new, None).await;
        assert_eq!(gate.send(&release(2, &new).start()).await.allowed, passes);
        assert_eq!(gate.send(&delete(&claim())).await.allowed, passes);
    }
}

#[tokio::test]
async fn service_account_learns_the_difference_although_it_can_open_no_request_at_the_gate() {
    let gate = pipeline_gate().await;
    let (system, cast) = (gate.system(), &gate.cast);
    let account = body(json!({ "name": "robot", "scopes": ["requests.open", "requests.claim"] }));
    let account = service_accounts::create(system, &cast.di, account, &[], None).await.unwrap().id.into();
    let issued = service_accounts::issue(system, &cast.di, account, body(json!({ "name": "ci" })), None).await.unwrap();
    let pipeline = tokens::authenticate(system, &issued.secret).await.unwrap();
    gate.change(json!({ "users": { "ana@example.com": "robot" } })).await.unwrap();
    let payload = json!({ "text": deployment("1", 1).to_string() });
    let sent = json!({ "action": "release.deploy", "target": { "environment": "api/production" }, "payload": payload, "triggeredBy": "cy@example.com" });
    let request =
        requests::open(system, &pipeline, requests::Submission::new(body(sent)), None).await.unwrap().request.view;
    gate.decide(&cast.bo, request.id, Verdict::Approve).await.unwrap();
    let other = release(1, &[deployment("2", 1)]).start();
    gate.send(&other).await.expect_denied("unknownTrigger");
    requests::claim(
        system,
        &pipeline,
        request.id,
        requests::ClaimCall::new(ClaimBody::new(request.payload.digest), None),
        None,
    )
    .await
    .unwrap();
    assert!(!gate.send(&other).await.expect_denied("differs from the payload").text.contains("unknownTrigger"));
    gate.send(&release(1, &[deployment("1", 1)]).start()).await.expect_allowed();
}

#[tokio::test]
async fn hook_of_a_release_under_a_run_runs_once_and_its_changes_are_listed() {
    let gate = pipeline_gate().await;
    let mut job =
        object("Job", "migrate", json!({ "spec": { "template": { "spec": { "serviceAccountName": "migrator" } } } }));
    job["metadata"]["annotations"]["helm.sh/hook"] = "pre-install".into();
    let account = object("ServiceAccount", "migrator", json!({}));
    let run = gate.start_pipeline(&[account.clone(), job.clone()], None).await;
    let install = Release { hooks: vec![job.clone()], ..release(1, &[account]) };
    let mut by_hook = create(&password("a"));
    by_hook["request"]["userInfo"] = json!({ "username": "system:serviceaccount:default:migrator" });
    for review in [install.start(), create(&job), by_hook.clone(), install.end("deployed")] {
        gate.send(&review).await.expect_allowed();
    }
    gate.send(&create(&job)).await.expect_denied("has already applied");
    gate.send(&by_hook).await.expect_denied("doesn't know");
    assert_eq!(gate.passed(run.id).await.len(), 1);
}

#[tokio::test]
async fn failed_release_under_a_run_goes_back() {
    let gate = pipeline_gate().await;
    gate.deploy(&release(1, &[deployment("1", 1)])).await;
    let (upgrade, back) = (release(2, &[deployment("2", 1), claim()]), release(3, &[deployment("1", 1)]));
    let run = gate.start_pipeline(&upgrade.objects, None).await;
    for review in [
        upgrade.start(),
        write(&deployment("1", 1), &deployment("2", 1)),
        create(&claim()),
        upgrade.end("failed"),
        back.roll_back(),
        write(&deployment("2", 1), &deployment("1", 1)),
        delete(&claim()),
        back.end("deployed"),
    ] {
        gate.send(&review).await.expect_allowed();
    }
    assert_eq!(gate.request(run.id).await.state, StateName::Executing);
}

#[tokio::test]
async fn run_covers_no_release_that_needs_more_than_it_had() {
    let install = release(1, &[deployment("1", 1)]);
    let gate = pipeline_gate().await;
    gate.protect("Cluster changes", &["manifest.apply"], json!({})).await;
    gate.start_pipeline(&install.objects, None).await;
    gate.send(&install.start()).await.expect_denied("wasn't approved under the policy \"Cluster changes\"");

    let gate = pipeline_gate().await;
    gate.start_pipeline(&install.objects, None).await;
    let as_hook = Release { hooks: install.objects.clone(), ..release(1, &[]) };
    gate.send(&as_hook.start()).await.expect_denied("The release has Deployment shop");
    gate.send(&install.end("uninstalling")).await.expect_denied("needs 1 approval");
    requests::gated::freeze(gate.system(), &gate.cast.di, gate.cast.production, "").await.unwrap();
    gate.send(&install.start()).await.expect_denied("frozen");

    let gate = pipeline_gate().await;
    gate.remove_release_tolerances().await;
    gate.start_pipeline(&install.objects, None).await;
    gate.send(&install.start()).await.expect_denied("connect the cluster again");
}
