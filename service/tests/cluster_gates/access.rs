//! Approved access for a limited time.

use super::helm::{create, deployment, password, write};
use super::{CLUSTER_ACTIONS, GateFixture, captures, edited, open_gate, sent_by};
use crate::support::{error_text, field_error};
use governance::StateName;
use governance::ids::RequestId;
use governance::request::{ACCESS_MEDIA_TYPE, Verdict};
use governance::wire::requests::{ClaimBody, RequestView};
use serde_json::{Value, json};
use service::{Caller, Error, requests, service_accounts, tokens};

const SCALE: &str = "scale.try1-denied";
const PATCH: &str = "patch.try1-denied";

/// Returns a gate whose namespace `default` is production, where every cluster action needs one approval.
pub(super) async fn production_gate() -> GateFixture {
    let gate = open_gate().await;
    gate.change(json!({ "namespaces": { "default": "api/production" } })).await.unwrap();
    gate.protect("Cluster", &CLUSTER_ACTIONS, json!({})).await;
    gate
}

fn production() -> Value {
    json!({ "environment": "api/production" })
}

impl GateFixture {
    async fn request_access(&self, target: Value, actions: &[&str], minutes: u32) -> Result<RequestView, Error> {
        let text = json!({ "actions": actions, "minutes": minutes }).to_string();
        let body = json!({ "action": actions[0], "target": target, "payload": { "mediaType": ACCESS_MEDIA_TYPE, "text": text } });
        Ok(requests::open(
            self.system(),
            &self.cast.ana,
            requests::Submission::new(serde_json::from_value(body).unwrap()),
            None,
        )
        .await?
        .request
        .view)
    }

    async fn claim(&self, by: &Caller, request: &RequestView) -> Result<(), Error> {
        requests::claim(
            self.system(),
            by,
            request.id,
            requests::ClaimCall::new(ClaimBody::new(request.payload.digest), None),
            None,
        )
        .await
        .map(drop)
    }

    pub(super) async fn start_access(&self, actions: &[&str]) -> RequestId {
        let request = self.request_access(production(), actions, 30).await.unwrap();
        self.decide(&self.cast.bo, request.id, Verdict::Approve).await.unwrap();
        self.claim(&self.cast.ana, &request).await.unwrap();
        request.id
    }
}

#[tokio::test]
async fn access_passes_its_actions_for_its_member_target_and_time() {
    let gate = production_gate().await;
    let request = gate.request_access(production(), &["cluster.scale", "command.execute"], 30).await.unwrap();
    assert_eq!(
        format!("{} {}", request.verb, request.target.name),
        "Allow 30 minutes of access to api / production on eu-1"
    );
    assert_eq!(
        request.payload.summary.as_ref().unwrap().headline,
        "Allows any such change for 30 minutes: Cluster Scale and Command Execution"
    );
    gate.decide(&gate.cast.bo, request.id, Verdict::Approve).await.unwrap();
    gate.replay(SCALE).await.expect_denied("you haven't started it");
    assert!(error_text(gate.claim(&gate.cast.di, &request).await).contains("only the requester"));
    gate.wait(600).await;
    gate.claim(&gate.cast.ana, &request).await.unwrap();

    gate.replay(SCALE).await.expect_allowed();
    gate.replay("exec.try2-allowed").await.expect_allowed();
    gate.replay(PATCH).await.expect_denied("doesn't include manifest.apply");
    gate.replay("create-token.try1-denied").await.expect_denied("doesn't include token.issue");
    gate.send(&sent_by(SCALE, "cy@example.com")).await.expect_denied("needs 1 approval");
    gate.send(&edited(SCALE, |request| request["namespace"] = "kube-system".into()))
        .await
        .expect_denied("doesn't cover eu-1");
    gate.wait(1799).await;
    gate.replay("scale-to-zero.try1-denied").await.expect_allowed();
    gate.wait(1).await;
    gate.replay("scale-to-zero.try1-denied").await.expect_denied("needs 1 approval");
    assert_eq!(gate.result(request.id).await, "succeeded: The time for this access is over.");
    let passed = gate.passed(request.id).await;
    assert!(
        passed.len() == 3 && passed[0].contains(": replicas ") && passed[1].starts_with("Run a command"),
        "{passed:?}"
    );
}

#[tokio::test]
async fn one_approval_gives_a_role_and_the_passage_of_its_user() {
    let mut gate = production_gate().await;
    let key = include_str!("../requests/credentials/first.pem");
    let issuer = service::credentials::Issuer::new(&key.into(), "https://keys.example/", 60).unwrap();
    gate.world.system = gate.world.system.clone().with_issuer(issuer);
    let role = serde_json::from_value(json!({ "key": "team.debug", "targets": ["environment"] })).unwrap();
    service::actions::create(gate.system(), &gate.cast.di, &role).await.unwrap();
    let text =
        json!({ "actions": ["team.debug", "cluster.scale"], "minutes": 30, "audiences": ["kubernetes"] }).to_string();
    let body = json!({ "action": "team.debug", "target": production(), "payload": { "mediaType": ACCESS_MEDIA_TYPE, "text": text } });
    let opened = requests::open(
        gate.system(),
        &gate.cast.ana,
        requests::Submission::new(serde_json::from_value(body).unwrap()),
        None,
    )
    .await;
    let request = opened.unwrap().request;
    gate.decide(&gate.cast.bo, request.id, Verdict::Approve).await.unwrap();
    gate.claim(&gate.cast.ana, &request).await.unwrap();

    let renewed = requests::renew_tokens(gate.system(), &gate.cast.ana, request.id).await.unwrap();
    assert_eq!(renewed.credentials[0].subject, format!("person_approved:{}:people:team.debug", gate.cast.production));
    let user = |member: &Caller| format!("countersign:member:{}", member.member);
    gate.send(&sent_by(SCALE, &user(&gate.cast.ana))).await.expect_allowed();
    gate.send(&sent_by(PATCH, &user(&gate.cast.ana))).await.expect_denied("doesn't include manifest.apply");
    gate.send(&sent_by(SCALE, &user(&gate.cast.cy))).await.expect_denied("needs 1 approval");
    requests::end_access(gate.system(), &gate.cast.bo, request.id).await.unwrap();
    gate.send(&sent_by("scale-to-zero.try1-denied", &user(&gate.cast.ana))).await.expect_denied("needs 1 approval");
}

#[tokio::test]
async fn access_needs_the_policies_of_tokens_of_every_danger_and_of_all_environments() {
    let gate = open_gate().await;
    gate.protect("Tokens", &["token.issue"], json!({})).await;
    gate.protect("Commands", &["command.execute"], json!({})).await;
    let dangers = json!({ "scope": "environment", "conditions": { "changes": ["exposure"] } });
    gate.protect("Dangers", &["manifest.apply"], dangers).await;
    let request = gate.request_access(json!({ "cluster": "eu-1" }), &["manifest.apply"], 60).await.unwrap();
    assert_eq!(Vec::from_iter(request.policies.iter().map(|policy| policy.name.as_str())), ["Dangers", "Tokens"]);
}

#[tokio::test]
async fn freeze_new_policy_and_approver_each_stop_access() {
    let gate = production_gate().await;
    let (system, cast) = (gate.system(), &gate.cast);
    let id = gate.start_access(&["cluster.scale", "manifest.apply"]).await;
    gate.protect("Later", &["manifest.apply"], json!({})).await;
    gate.replay(PATCH).await.expect_denied("wasn't approved under the policy \"Later\"");
    requests::gated::freeze(system, &cast.di, cast.production, "").await.unwrap();
    gate.replay(SCALE).await.expect_denied("frozen");
    requests::gated::unfreeze(system, &cast.di, cast.production, "").await.unwrap();
    gate.replay(SCALE).await.expect_allowed();

    requests::end_access(system, &cast.bo, id).await.unwrap();
    gate.wait(3).await;
    assert!(gate.replay("exec.try2-allowed").await.expect_denied("needs").text.starts_with("This change needs"));
    gate.wait(3).await;
    gate.replay(SCALE).await.expect_denied("has ended");
    assert_eq!(gate.result(id).await, "failed: The access was stopped before its time.");
    let log = gate.world.audit_lines(&cast.di).await;
    assert!(log.iter().any(|line| line.starts_with("Bo ended the access")), "{log:?}");
    let log = log.iter().find(|line| line.starts_with("Ana requested approval")).unwrap();
    assert!(log.contains("api / production on eu-1 (access for 30 minutes: cluster.scale, manifest.apply)"), "{log}");
    assert!(requests::end_access(system, &cast.bo, id).await.is_err());
}

#[tokio::test]
async fn access_of_a_job_ends_when_its_account_or_its_starter_loses_the_right() {
    let account_with = |change: Value| serde_json::from_value(change).unwrap();
    let scopes = ["requests.open", "requests.read", "requests.claim"];
    let without_scope = json!({ "name": "ci", "scopes": scopes[1..] });
    let inactive = json!({ "name": "ci", "scopes": scopes, "active": false });
    for account_change in [Some(without_scope), Some(inactive), None] {
        let gate = production_gate().await;
        let (system, cast) = (gate.system(), &gate.cast);
        let account = account_with(json!({ "name": "ci", "scopes": scopes }));
        let account = service_accounts::create(system, &cast.di, account, &[], None).await.unwrap().id.into();
        let token = serde_json::from_value(json!({ "name": "ci" })).unwrap();
        let token = service_accounts::issue(system, &cast.di, account, token, None).await.unwrap();
        let job = tokens::authenticate(system, &token.secret).await.unwrap();

        let text = json!({ "actions": ["cluster.scale"], "minutes": 30 }).to_string();
        let payload = json!({ "mediaType": ACCESS_MEDIA_TYPE, "text": text });
        let body = json!({ "action": "cluster.scale", "target": production(), "payload": payload, "triggeredBy": "ana@example.com" });
        let request =
            requests::open(system, &job, requests::Submission::new(serde_json::from_value(body).unwrap()), None)
                .await
                .unwrap()
                .request
                .view;
        gate.decide(&cast.bo, request.id, Verdict::Approve).await.unwrap();
        gate.claim(&job, &request).await.unwrap();

        match account_change {
            Some(change) => {
                _ = service_accounts::change(system, &cast.di, account, &account_with(change)).await.unwrap()
            }
            None => gate.world.deactivate(&cast.di, cast.ana.member).await,
        }
        assert!(gate.result(request.id).await.starts_with("failed: The access ended, because its holder"));
    }
}

#[tokio::test]
async fn stopped_access_is_told_from_access_whose_command_failed() {
    let gate = production_gate().await;
    let (system, cast) = (gate.system(), &gate.cast);
    let show = async |id| requests::show_with_context(system, &cast.bo, id).await.unwrap();

    let stopped = gate.start_access(&["cluster.scale"]).await;
    requests::end_access(system, &cast.bo, stopped).await.unwrap();

    let request = gate.request_access(production(), &["cluster.scale"], 30).await.unwrap();
    gate.decide(&cast.bo, request.id, Verdict::Approve).await.unwrap();
    let claim = requests::claim(
        system,
        &cast.ana,
        request.id,
        requests::ClaimCall::new(ClaimBody::new(request.payload.digest), None),
        None,
    )
    .await;
    let failure = json!({ "claimId": claim.unwrap().claim_id, "status": "failed", "detail": "Exit status 1" });
    requests::report(system, &cast.ana, request.id, serde_json::from_value(failure).unwrap()).await.unwrap();

    let (stopped, failed) = (show(stopped).await, show(request.id).await);
    assert_eq!((stopped.state, stopped.context.access_stopped), (StateName::Failed, true));
    assert_eq!((failed.state, failed.context.access_stopped), (StateName::Failed, false));
}

#[tokio::test]
async fn helm_release_runs_under_access_and_is_known_afterwards() {
    let gate = production_gate().await;
    let id = gate.start_access(&["manifest.apply"]).await;
    for (name, review) in captures("helm4-install.try2") {
        assert!(gate.send(&review).await.allowed, "{name}");
    }
    assert!(gate.passed(id).await.len() > 13);
    let upgrade = gate.replay("helm4-upgrade.try1-denied").await;
    upgrade.expect_denied("doesn't include resource.delete");
    gate.wait(3).await;
    assert!(gate.texts(upgrade.link()).await.0.is_some());
}

#[tokio::test]
async fn access_lists_values_and_dangers_without_secrets_and_logs_the_counts() {
    let gate = production_gate().await;
    let id = gate.start_access(&["manifest.apply", "cluster.scale", "command.execute"]).await;
    // The gate remembers the changed fields of Helm's objects, to show what an upgrade undoes.
    let mut unmanaged = deployment("shop:2", 1);
    unmanaged["metadata"] = json!({ "name": "shop" });
    let mut with_token = unmanaged.clone();
    with_token["spec"]["template"]["spec"]["containers"][0]["env"] =
        json!([{ "name": "API_TOKEN", "value": "hunter22" }]);
    let command = edited("exec.try2-allowed", |request| {
        request["object"]["command"] = json!(["psql", "--password", "hunter22", "--list"]);
    });
    for review in [
        write(&deployment("shop:1", 1), &deployment("shop:2", 1)),
        write(&deployment("shop:2", 3), &deployment("shop:2", 0)),
        write(&unmanaged, &with_token),
        create(&password("hunter22")),
        command,
    ] {
        gate.send(&review).await.expect_allowed();
    }
    let passed = service::cluster_gates::passed(gate.system(), &gate.cast.di, id).await.unwrap().items;
    assert_eq!(passed[0].text, "Update Deployment default/shop: image 1 → 2");
    assert_eq!(passed[1].text, "Scale Deployment default/shop: replicas 3 → 0");
    assert!(passed[4].text.contains(": psql --password ") && passed[4].text.ends_with(" --list"), "{passed:?}");
    let dangers = Vec::from_iter(passed.iter().map(|change| change.dangers.words().join(" ")));
    assert_eq!(dangers, ["", "destroy", "secret", "secret", "secret"]);

    gate.wait(1800).await;
    assert!(!gate.stored().await.contains("hunter22"));
    let log = gate.world.audit_lines(&gate.cast.di).await;
    let counts = "5 protected changes passed, with these dangers: destroy 1, secret 3";
    assert_eq!(log.iter().filter(|line| line.contains(counts)).count(), 1, "{log:?}");
}

#[tokio::test]
async fn invalid_access_names_the_field_and_the_fix() {
    let gate = production_gate().await;
    for (target, action, minutes, field, message) in [
        (production(), "manifest.apply", 61, "access.minutes", "from 1 to 60"),
        (production(), "release.deploy", 5, "access.actions", "one or more of command.execute"),
        (json!({ "environment": "api/staging" }), "manifest.apply", 5, "target", "map a namespace"),
        (json!({}), "manifest.apply", 5, "target", "an environment or a cluster"),
    ] {
        let error = field_error(gate.request_access(target, &[action], minutes).await, field);
        assert!(error.contains(message), "{error}");
    }
    gate.remove_tolerances().await;
    assert!(
        field_error(gate.request_access(production(), &["manifest.apply"], 5).await, "target")
            .contains("connect the cluster again")
    );
}
