//! Syncs of Argo CD under a request that a pipeline is running.

use super::{CLUSTER_ACTIONS, GateFixture, capture, edited, open_gate};
use crate::audit::chain::helpers::{connect, run_sql};
use crate::organization::resource_access::{self, body};
use crate::support::changes::Approved;
use governance::StateName;
use governance::ids::{ClaimId, RequestId};
use governance::request::Verdict;
use governance::wire::policies::ChangeOutcome;
use governance::wire::requests::OpenBody;
use governance::wire::requests::{ClaimBody, RequestView};
use serde_json::{Value, json};
use service::{Caller, Error, cluster_gates, requests, service_accounts, tokens};

const COMMIT: &str = "87838165218402331913379fde1b8d19e96ae80d";
const EARLIER_COMMIT: &str = "6736a840de10bf2093db90c32c0f1c39cea78f73";

/// A gate at which Argo CD's user `ana` stands for the service account `robot`.
struct Scene {
    gate: GateFixture,
    robot: Caller,
}

struct Run {
    id: RequestId,
    claim: ClaimId,
}

fn object(api_version: &str, kind: &str, name: &str) -> Value {
    json!({ "apiVersion": api_version, "kind": kind, "metadata": { "name": name } })
}

fn checkout(version: u32) -> Value {
    let mut deployment = object("apps/v1", "Deployment", "checkout");
    deployment["spec"] =
        json!({ "template": { "spec": { "containers": [{ "name": "app", "image": format!("shop:{version}") }] } } });
    deployment
}

fn claim() -> Value {
    object("v1", "PersistentVolumeClaim", "data")
}

fn text(objects: &[Value]) -> String {
    objects.iter().map(|object| format!("---\n{object}\n")).collect()
}

fn release(objects: &[Value]) -> Value {
    json!({
        "action": "release.deploy",
        "target": { "environment": "api/production" },
        "payload": { "text": text(objects) },
        "bound": { "command": ["argocd", "app", "sync", "shop", "--revision", COMMIT, "--prune"] },
        "triggeredBy": "cy@example.com",
    })
}

/// Returns a sync that prunes, of an Application with only the Deployment and these further objects.
fn sync_with(further: &[Value], edit: impl FnOnce(&mut Value)) -> Value {
    edited("argocd-real-sync", |request| {
        let deployment = json!({ "group": "apps", "kind": "Deployment", "namespace": "shop", "name": "checkout", "status": "Synced" });
        for side in ["object", "oldObject"] {
            request[side]["status"]["resources"] = [std::slice::from_ref(&deployment), further].concat().into();
        }
        request["oldObject"]["status"]["operationState"]["syncResult"]["resources"] = json!([]);
        request["object"]["operation"]["sync"]["prune"] = true.into();
        edit(request);
    })
}

fn sync() -> Value {
    sync_with(&[], |_| {})
}

fn listed(kind: &str, name: &str, status: &str) -> Value {
    json!({ "kind": kind, "namespace": "shop", "name": name, "status": status })
}

/// Lets Argo CD have compared a newer commit.
fn move_on(request: &mut Value) {
    for side in ["object", "oldObject"] {
        request[side]["status"]["sync"]["revision"] = "e".repeat(40).into();
    }
}

impl Scene {
    async fn without_policy() -> Self {
        let gate = open_gate().await;
        let (system, admin) = (gate.system(), &gate.cast.di);
        let account = body(json!({ "name": "robot", "scopes": ["requests.open", "requests.claim"] }));
        let account = service_accounts::create(system, admin, account, &[], None).await.unwrap().id.into();
        let issued =
            service_accounts::issue(system, admin, account, body(json!({ "name": "ci" })), None).await.unwrap();
        let robot = tokens::authenticate(system, &issued.secret).await.unwrap();
        let scene = Self { gate, robot };
        let namespaces = json!({ "shop": "api/production", "hooked": "api/production", "staging": "api/staging" });
        scene
            .set(json!({ "namespaces": namespaces, "users": { "ana": "robot" }, "syncAccounts": ["robot"] }))
            .await
            .unwrap();
        scene
    }

    async fn new() -> Self {
        let scene = Self::without_policy().await;
        let actions = [&CLUSTER_ACTIONS[..], &["release.deploy"]].concat();
        scene.gate.protect("Production", &actions, json!({ "scope": "environment" })).await;
        scene
    }

    async fn set(&self, input: Value) -> Result<ChangeOutcome, Error> {
        cluster_gates::update(self.gate.system(), &self.gate.cast.di, self.gate.cast.eu_1, body(input), "")
            .approved(self.gate.system(), &self.gate.cast.di)
            .await
    }

    async fn open_as(&self, opener: &Caller, mut sent: Value) -> RequestView {
        let system = self.gate.system();
        let bound = body(sent.as_object_mut().unwrap().remove("bound").unwrap());
        let opened =
            requests::open(system, opener, requests::Submission::new(OpenBody { bound, ..body(sent) }), None).await;
        opened.unwrap().request.view
    }

    async fn start_as(&self, opener: &Caller, sent: Value) -> Run {
        let system = self.gate.system();
        let request = self.open_as(opener, sent).await;
        if request.state == StateName::Pending {
            self.gate.decide(&self.gate.cast.bo, request.id, Verdict::Approve).await.unwrap();
        }
        let claimed = requests::claim(
            system,
            opener,
            request.id,
            requests::ClaimCall::new(ClaimBody::new(request.payload.digest), None),
            None,
        )
        .await;
        Run { id: request.id, claim: claimed.unwrap().claim_id }
    }

    async fn start(&self, sent: Value) -> Run {
        self.start_as(&self.robot, sent).await
    }

    async fn end_as(&self, caller: &Caller, run: Run, status: &str) {
        let result = body(json!({ "claimId": run.claim, "status": status }));
        requests::report(self.gate.system(), caller, run.id, result).await.unwrap();
        self.gate.wait(60).await;
    }

    async fn fail(&self, run: Run) {
        self.end_as(&self.robot, run, "failed").await;
    }

    /// Gives later releases a base.
    async fn deploy(&self, objects: &[Value]) {
        let run = self.start(release(objects)).await;
        self.end_as(&self.robot, run, "succeeded").await;
    }

    /// Returns the denial of a sync under a new request, or an empty text if it passes.
    async fn try_sync(&self, sent: Value, sync: &Value) -> String {
        let run = self.start(sent).await;
        let reply = self.gate.send(sync).await;
        self.fail(run).await;
        assert_eq!(reply.allowed, reply.text.is_empty());
        reply.text
    }
}

#[tokio::test]
async fn approved_release_covers_one_sync_while_it_runs() {
    let scene = Scene::new().await;
    let gate = &scene.gate;
    gate.send(&sync()).await.expect_denied("unknownTrigger");
    let run = scene.start(release(&[checkout(2)])).await;
    gate.send(&sync()).await.expect_allowed();
    // Argo CD repeats its update after a conflict.
    gate.send(&sync()).await.expect_allowed();
    gate.send(&capture("argocd-real-sync-finished")).await.expect_allowed();
    gate.send(&sync()).await.expect_denied("has already been used");
    gate.send(&sync_with(&[], |request| request["object"]["operation"]["sync"]["prune"] = false.into()))
        .await
        .expect_denied("has already been used");
    assert_eq!(gate.request(run.id).await.state, StateName::Executing);
    scene.fail(run).await;

    let unused = scene.start(release(&[checkout(2)])).await;
    scene.fail(unused).await;
    gate.send(&sync()).await.expect_denied("unknownTrigger");
}

#[tokio::test]
async fn approval_covers_nothing_else_in_the_operation() {
    let scene = Scene::new().await;
    scene.start(release(&[checkout(2)])).await;
    let source = capture("argocd-real-sync")["request"]["object"]["spec"]["source"].clone();
    let with = |key: &str, value: Value| {
        let mut other = source.clone();
        other[key] = value;
        other
    };
    for (key, value, denial) in [
        ("revision", json!("e".repeat(40)), "at operation.sync.revision"),
        ("revision", json!(EARLIER_COMMIT), "at operation.sync.revision"),
        ("revision", json!("main"), "commit"),
        ("revision", json!(COMMIT[..8]), "commit"),
        ("revisions", json!(["e".repeat(40)]), "at operation.sync.revision"),
        ("source", with("path", json!("other")), "at operation.sync.source"),
        (
            "source",
            with("helm", json!({ "parameters": [{ "name": "image", "value": "evil" }] })),
            "at operation.sync.source",
        ),
        ("sources", json!([with("path", json!("other"))]), "at operation.sync.sources"),
        ("manifests", json!([checkout(9).to_string()]), "manifests"),
        ("resources", json!([{ "kind": "Deployment", "name": "checkout" }]), "at operation.sync.resources"),
        ("syncOptions", json!(["Replace=true"]), "at operation.sync.syncOptions"),
        ("syncStrategy", json!({ "hook": { "force": true } }), "at operation.sync.syncStrategy"),
        ("later", json!(true), "at operation.sync.later"),
    ] {
        let other = sync_with(&[], |request| request["object"]["operation"]["sync"][key] = value);
        scene.gate.send(&other).await.expect_denied(denial);
    }
    let edit = sync_with(&[], |request| request["object"]["spec"]["project"] = "other".into());
    scene.gate.send(&edit).await.expect_denied("at spec");
    for (field, value) in [("name", "cart"), ("namespace", "team")] {
        scene.gate.send(&sync_with(&[], |request| request[field] = value.into())).await.expect_denied("unknownTrigger");
    }
    let by_person =
        sync_with(&[], |request| request["object"]["operation"]["initiatedBy"]["username"] = "cy@example.com".into());
    scene.gate.send(&by_person).await.expect_denied("needs 1 approval");
    scene.gate.send(&sync()).await.expect_allowed();
}

#[tokio::test]
async fn sync_may_add_only_empty_fields_to_the_status() {
    let scene = Scene::new().await;
    let adding = |value: Value| sync_with(&[], |request| request["object"]["status"]["added"] = value);
    assert_eq!(scene.try_sync(release(&[checkout(2)]), &adding(json!({ "source": { "repoURL": "" } }))).await, "");
    let denial = scene.try_sync(release(&[checkout(2)]), &adding(json!({ "source": { "repoURL": "x" } }))).await;
    assert!(denial.contains("at spec"), "{denial}");
}

#[tokio::test]
async fn tracking_id_hides_no_removal_in_another_namespace() {
    let scene = Scene::new().await;
    let mut rendered = claim();
    rendered["metadata"]["annotations"] =
        json!({ "argocd.argoproj.io/tracking-id": "shop:/PersistentVolumeClaim:hooked/data" });
    let mut live = rendered.clone();
    live["metadata"]["namespace"] = "hooked".into();
    let mut sent = release(&[checkout(2), rendered]);
    sent["payload"]["before"] = text(&[checkout(1), live]).into();
    let run = scene.start(sent.clone()).await;
    assert!(!scene.gate.request(run.id).await.payload.dangers.is_empty());
    scene.fail(run).await;

    // An object without a namespace stands only for the one in the Application's own.
    sent["payload"]["before"] = text(&[checkout(1), claim()]).into();
    let mut elsewhere = listed("PersistentVolumeClaim", "data", "Synced");
    elsewhere["namespace"] = "hooked".into();
    let denial = scene.try_sync(sent, &sync_with(&[elsewhere], move_on)).await;
    assert!(denial.contains("prunes PersistentVolumeClaim hooked/data"), "{denial}");
}

#[tokio::test]
async fn command_must_name_the_full_commit_and_any_pruning() {
    let scene = Scene::new().await;
    for (command, denial) in [
        (format!("argocd app sync shop --revision {COMMIT}"), "at operation.sync.prune"),
        ("argocd app sync shop --revision main --prune".to_owned(), "at operation.sync.revision"),
        ("argocd app sync shop --prune".to_owned(), "doesn't name this sync"),
        ("./deploy.sh".to_owned(), "Give countersign run the command"),
    ] {
        let mut sent = release(&[checkout(2)]);
        sent["bound"]["command"] = json!(["sh", "-c", command]);
        let text = scene.try_sync(sent, &sync()).await;
        assert!(text.contains(denial), "{command}: {text}");
    }
    let mut sent = release(&[]);
    sent["payload"]["text"] = "image: shop:2".into();
    assert!(scene.try_sync(sent, &sync()).await.contains("has no manifests"));
}

#[tokio::test]
async fn only_an_allowed_account_covers_a_sync_with_a_request_of_its_own() {
    let scene = Scene::new().await;
    let ana = &scene.gate.cast.ana;
    let mut own = release(&[checkout(2)]);
    own.as_object_mut().unwrap().remove("triggeredBy");
    let run = scene.start_as(ana, own).await;
    let by_ana =
        sync_with(&[], |request| request["object"]["operation"]["initiatedBy"]["username"] = "ana@example.com".into());
    scene.gate.send(&by_ana).await.expect_denied("is a member's own");
    scene.end_as(ana, run, "failed").await;

    let Err(Error::Invalid(errors)) = scene.set(json!({ "syncAccounts": ["ana@example.com"] })).await else { panic!() };
    assert_eq!(errors.0[0].field, "syncAccounts");
    scene.set(json!({ "syncAccounts": [] })).await.unwrap();
    assert!(scene.try_sync(release(&[checkout(2)]), &sync()).await.contains("Ask an admin to add robot"));
}

#[tokio::test]
async fn allowing_an_account_is_a_weaker_change_that_older_operations_keep() {
    let mut scene = Scene::new().await;
    scene.gate.change(json!({ "freePaths": ["spec.priority"] })).await.unwrap();
    scene.gate.connect(true).await;
    let gate = &scene.gate;
    let shown = cluster_gates::show(gate.system(), &gate.cast.di, gate.cast.eu_1).await.unwrap();
    assert_eq!(shown.sync_accounts, ["robot"]);
    assert_eq!(shown.settings.free_paths.unwrap(), ["spec.priority"]);

    scene.set(json!({ "syncAccounts": [] })).await.unwrap();
    gate.protect("Changes", &["environment.policy_update"], json!({ "scope": "environment" })).await;
    let request = cluster_gates::update(
        gate.system(),
        &gate.cast.di,
        gate.cast.eu_1,
        body(json!({ "syncAccounts": ["robot"] })),
        "",
    );
    let request = request.await.unwrap().request().unwrap();
    let line = requests::detail(gate.system(), &gate.cast.bo, request).await.unwrap().changes[0].line();
    assert!(line.contains("Weaker") && line.contains("Let approved releases of robot cover a sync"), "{line}");
    assert!(scene.try_sync(release(&[checkout(2)]), &sync()).await.contains("can't cover a sync yet"));
}

#[tokio::test]
async fn request_needs_an_approval_and_every_policy_of_the_sync() {
    let scene = Scene::without_policy().await;
    scene.gate.protect("Syncs", &["cluster.sync"], json!({ "scope": "environment" })).await;
    for sync in [sync(), sync_with(&[], move_on)] {
        assert!(scene.try_sync(release(&[checkout(2)]), &sync).await.contains("covers no protected sync"));
    }
    scene.gate.protect("Releases", &["release.deploy"], json!({ "scope": "environment" })).await;
    assert!(scene.try_sync(release(&[checkout(2)]), &sync()).await.contains("under the policy \"Syncs\""));
}

#[tokio::test]
async fn harmless_release_covers_no_sync_that_only_a_policy_for_dangers_protects() {
    let scene = Scene::without_policy().await;
    let limited = json!({ "scope": "environment", "conditions": { "changes": ["privilege"] } });
    scene.gate.protect("Dangers", &["release.deploy", "cluster.sync"], limited).await;
    scene.deploy(&[checkout(1)]).await;
    assert!(scene.try_sync(release(&[checkout(2)]), &sync()).await.contains("add one for every release"));
    scene.gate.protect("Releases", &["release.deploy"], json!({ "scope": "environment" })).await;
    assert_eq!(scene.try_sync(release(&[checkout(2)]), &sync()).await, "");
}

#[tokio::test]
async fn rollback_needs_the_policies_of_a_rollback() {
    let scene = Scene::new().await;
    let mut sent = release(&[checkout(1)]);
    sent["bound"]["command"][5] = EARLIER_COMMIT.into();
    let rollback = edited("argocd-real-rollback", |request| {
        request["object"]["operation"]["sync"]["syncStrategy"] = json!({ "hook": {} })
    });
    assert_eq!(scene.try_sync(sent.clone(), &rollback).await, "");
    scene.gate.protect("Rollbacks", &["cluster.rollback"], json!({ "scope": "environment" })).await;
    assert!(scene.try_sync(sent, &rollback).await.contains("under the policy \"Rollbacks\""));
}

#[tokio::test]
async fn payload_says_where_the_sync_lands_after_a_newer_commit() {
    let scene = Scene::new().await;
    let gate = &scene.gate;
    requests::gated::freeze(gate.system(), &gate.cast.di, gate.cast.staging, "").await.unwrap();
    let added_later = listed("ConfigMap", "new", "OutOfSync");
    let late = sync_with(&[added_later], move_on);
    assert_eq!(scene.try_sync(release(&[checkout(2)]), &late).await, "");

    let mut stray = object("v1", "ConfigMap", "stray");
    stray["metadata"]["namespace"] = "staging".into();
    assert!(!scene.try_sync(release(&[checkout(2), stray]), &late).await.is_empty());
    scene.start(release(&[checkout(2)])).await;
    requests::gated::freeze(gate.system(), &gate.cast.di, gate.cast.production, "").await.unwrap();
    gate.send(&late).await.expect_denied("production is frozen");
}

#[tokio::test]
async fn request_covers_no_application_of_another_environment() {
    let scene = Scene::new().await;
    scene.gate.protect("Cluster", &["cluster.sync", "release.deploy"], json!({})).await;
    for namespace in ["staging", "unmapped"] {
        let elsewhere = sync_with(&[], |request| {
            for side in ["object", "oldObject"] {
                request[side]["spec"]["destination"]["namespace"] = namespace.into();
                request[side]["status"]["resources"][0]["namespace"] = namespace.into();
            }
        });
        let denial = scene.try_sync(release(&[checkout(2)]), &elsewhere).await;
        assert!(denial.contains("is for api / production"), "{namespace}: {denial}");
    }
}

#[tokio::test]
async fn sync_prunes_only_what_approvers_saw_removed() {
    let scene = Scene::new().await;
    let in_cluster = [listed("PersistentVolumeClaim", "data", "Synced")];
    let pruning = sync_with(&in_cluster, move_on);
    let denial = scene.try_sync(release(&[checkout(2)]), &pruning).await;
    assert!(denial.contains("prunes PersistentVolumeClaim shop/data, and request #"), "{denial}");
    assert_eq!(scene.try_sync(release(&[checkout(2), claim()]), &pruning).await, "");

    let mut with_before = release(&[checkout(2)]);
    with_before["payload"]["before"] = text(&[checkout(1), claim()]).into();
    assert_eq!(scene.try_sync(with_before, &pruning).await, "");

    let never_pruned = sync_with(&in_cluster, |request| {
        let mut result = listed("PersistentVolumeClaim", "data", "PruneSkipped");
        result["message"] = "ignored (no prune)".into();
        request["oldObject"]["status"]["operationState"]["syncResult"]["resources"] = json!([result]);
    });
    assert_eq!(scene.try_sync(release(&[checkout(2)]), &never_pruned).await, "");

    // A failed sync doesn't list what an earlier one has created.
    let after_failure = sync_with(&[listed("PersistentVolumeClaim", "data", "OutOfSync")], |request| {
        request["oldObject"]["status"]["operationState"]["phase"] = "Failed".into();
    });
    assert!(scene.try_sync(release(&[checkout(2)]), &after_failure).await.contains("prunes PersistentVolumeClaim"));

    scene.deploy(&[checkout(1), claim()]).await;
    assert_eq!(scene.try_sync(release(&[checkout(2)]), &pruning).await, "");
}

#[tokio::test]
async fn overtaken_release_prunes_only_if_it_was_read_before_its_approval() {
    for was_read in [false, true] {
        let scene = Scene::new().await;
        let system = scene.gate.system();
        let approver = &scene.gate.cast.bo;
        let old = scene.open_as(&scene.robot, release(&[checkout(1)])).await;
        scene.deploy(&[checkout(2)]).await;
        scene.deploy(&[checkout(3), claim()]).await;
        if was_read {
            requests::show_with_context(system, approver, old.id).await.unwrap();
            scene.gate.wait(60).await;
        }
        let newer = requests::show(system, approver, old.id).await.unwrap().superseded_by.unwrap().number;
        let review = body(json!({ "verdict": "approve", "supersededBy": newer }));
        requests::review(system, approver, old.id, review).await.unwrap();
        requests::upkeep::run(system).await.unwrap();
        requests::claim(
            system,
            &scene.robot,
            old.id,
            requests::ClaimCall::new(ClaimBody::new(old.payload.digest), None),
            None,
        )
        .await
        .unwrap();
        let reply = scene.gate.send(&sync_with(&[listed("PersistentVolumeClaim", "data", "Synced")], move_on)).await;
        assert_eq!(reply.allowed, was_read, "{}", reply.text);
        assert_eq!(reply.text.contains("prunes PersistentVolumeClaim"), !was_read, "{}", reply.text);
    }
}

#[tokio::test]
async fn object_that_is_back_after_a_prune_needs_its_removal_seen_again() {
    let scene = Scene::new().await;
    scene.deploy(&[checkout(1)]).await;
    let mut restored = listed("PersistentVolumeClaim", "data", "OutOfSync");
    restored["requiresPruning"] = true.into();
    let sync = sync_with(&[restored], |request| {
        let last = &mut request["oldObject"]["status"]["operationState"];
        last["syncResult"]["resources"] = json!([listed("PersistentVolumeClaim", "data", "Pruned")]);
    });
    let mut sent = release(&[checkout(2)]);
    assert!(scene.try_sync(sent.clone(), &sync).await.contains("prunes PersistentVolumeClaim"));
    sent["payload"]["before"] = text(&[checkout(1), claim()]).into();
    assert_eq!(scene.try_sync(sent, &sync).await, "");
}

fn staging_release() -> Value {
    let mut sent = release(&[checkout(2)]);
    sent["target"]["environment"] = "api/staging".into();
    sent
}

/// Returns a sync to staging after Argo CD has compared a newer commit. `edit` changes the Application.
fn late_staging_sync(edit: impl Fn(&mut Value)) -> Value {
    sync_with(&[], |request| {
        move_on(request);
        for side in ["object", "oldObject"] {
            let application = &mut request[side];
            application["spec"]["destination"]["namespace"] = "staging".into();
            application["status"]["sync"]["comparedTo"]["destination"]["namespace"] = "staging".into();
            application["status"]["resources"][0]["namespace"] = "staging".into();
            edit(application);
        }
    })
}

#[tokio::test]
async fn unprotected_release_is_sent_to_the_compared_commit_and_asks_no_one() {
    let scene = Scene::without_policy().await;
    let gate = &scene.gate;
    let policy = json!({ "scope": "environment", "conditions": { "unknownTrigger": "allow" } });
    gate.protect("Production", &CLUSTER_ACTIONS, policy).await;
    scene.set(json!({ "syncAccounts": [] })).await.unwrap();
    scene.start(staging_release()).await;
    let newest = "e".repeat(40);
    let advice = format!("sync with --revision={newest}.");
    let mut sync = late_staging_sync(|_| {});
    let stored = gate.stored().await;
    gate.send(&sync).await.expect_denied(&advice);
    assert!(gate.stored().await == stored, "the denial opens no request");

    requests::gated::freeze(gate.system(), &gate.cast.di, gate.cast.production, "").await.unwrap();
    gate.send(&sync).await.expect_denied(&advice);
    sync["request"]["object"]["operation"]["sync"]["revision"] = newest.into();
    gate.send(&sync).await.expect_allowed();
}

#[tokio::test]
async fn payload_that_no_one_approved_vouches_for_no_commit() {
    let scene = Scene::new().await;
    scene.start(staging_release()).await;
    for revision in [COMMIT, "main"] {
        let comparison = json!({ "status": "Unknown", "revision": revision });
        let uncompared = late_staging_sync(|application| application["status"]["sync"] = comparison.clone());
        scene.gate.send(&uncompared).await.expect_denied("hasn't compared this commit");
    }
    let mut astray =
        late_staging_sync(|application| application["status"]["resources"][0]["namespace"] = "shop".into());
    astray["request"]["object"]["operation"]["sync"]["revision"] = "e".repeat(40).into();
    scene.gate.send(&astray).await.expect_denied("covers no protected sync");
}

#[tokio::test]
async fn denial_names_the_compared_commit_only_for_the_sources_of_the_command() {
    let scene = Scene::new().await;
    let newest = "e".repeat(40);
    let mut sent = staging_release();
    sent["bound"]["command"] =
        json!(["argocd", "app", "sync", "shop", "--revisions", COMMIT, "--source-positions", "2"]);
    let mut sync = late_staging_sync(|application| {
        application["spec"]["sources"] = json!([{ "targetRevision": EARLIER_COMMIT }, { "targetRevision": "main" }]);
        application["status"]["sync"]["revisions"] = json!([EARLIER_COMMIT, newest]);
    });
    sync["request"]["object"]["operation"]["sync"] = json!({ "revisions": [EARLIER_COMMIT, COMMIT] });
    let denial = scene.try_sync(sent, &sync).await;
    assert!(denial.contains(&format!("sync with --revisions={newest} --source-positions=2.")), "{denial}");
}

#[tokio::test]
async fn named_namespace_counts_whatever_the_kind() {
    let scene = Scene::new().await;
    let mut stray = object("cluster.x-k8s.io/v1beta1", "ClusterClass", "orders");
    stray["metadata"]["namespace"] = "staging".into();
    let denial = scene.try_sync(release(&[checkout(2), stray]), &sync_with(&[], move_on)).await;
    assert!(denial.contains("can reach api / staging"), "{denial}");
}

#[tokio::test]
async fn policy_for_a_danger_judges_the_removals_and_applies_without_a_base() {
    let firewall = object("networking.k8s.io/v1", "NetworkPolicy", "closed");
    for (danger, removed) in [("destroy", claim()), ("exposure", firewall)] {
        let scene = Scene::new().await;
        let limited = json!({ "scope": "environment", "conditions": { "changes": [danger] } });
        scene.gate.protect("Dangers", &["cluster.sync"], limited).await;
        let whole = release(&[checkout(2), removed.clone()]);
        assert!(scene.try_sync(whole.clone(), &sync()).await.contains("policy \"Dangers\""), "{danger}");
        scene.deploy(&[checkout(1), removed]).await;
        assert_eq!(scene.try_sync(whole, &sync()).await, "", "{danger}");
        assert!(scene.try_sync(release(&[checkout(2)]), &sync()).await.contains("policy \"Dangers\""), "{danger}");
    }
}

#[tokio::test]
async fn private_release_with_a_secret_prunes_unless_it_was_approved_in_chat() {
    let scene = Scene::new().await;
    let gate = &scene.gate;
    let grants = json!([{ "team": "platform", "level": "request" }, { "serviceAccount": "robot", "level": "request" }]);
    resource_access::set(gate.system(), &gate.cast.di, gate.cast.api, json!({ "mode": "private", "grants": grants }))
        .await;
    let mut settings = object("v1", "ConfigMap", "settings");
    settings["data"] = json!({ "password": "made-up-1" });
    scene.deploy(&[checkout(1), settings.clone(), claim()]).await;
    let pruning = sync_with(&[listed("PersistentVolumeClaim", "data", "Synced")], |_| {});
    let without_claim = release(&[checkout(2), settings]);
    assert_eq!(scene.try_sync(without_claim.clone(), &pruning).await, "");

    scene.start(without_claim).await;
    run_sql(&connect(&gate.world).await, &["UPDATE reviews SET via = 'slack'"]).await;
    gate.send(&pruning).await.expect_denied("didn't show that");
}

#[tokio::test]
async fn hook_reaches_only_the_targets_of_the_running_sync() {
    let scene = Scene::new().await;
    scene.gate.protect("Cluster", &["cluster.sync", "release.deploy"], json!({})).await;
    let hook_in = |namespace: &str| {
        edited("argocd-real-hook-create", |request| {
            request["namespace"] = namespace.into();
            request["object"]["metadata"]["annotations"]["argocd.argoproj.io/tracking-id"] =
                "shop:/ConfigMap:hooked/migrate".into();
        })
    };
    let run = scene.start(release(&[checkout(2)])).await;
    scene.gate.send(&hook_in("hooked")).await.expect_denied("Sync again");
    scene.gate.send(&sync()).await.expect_allowed();
    scene.gate.send(&hook_in("hooked")).await.expect_allowed();
    scene.gate.send(&hook_in("staging")).await.expect_denied("Sync again");
    scene.fail(run).await;
    scene.gate.send(&hook_in("hooked")).await.expect_denied("Sync again");
}

#[tokio::test]
async fn gate_of_argo_cd_lets_a_release_sync_to_another_cluster() {
    let mut scene = Scene::new().await;
    let gate = &mut scene.gate;
    gate.cast.eu_1 = gate.world.create_cluster(&gate.cast.di, "hub", None).await;
    gate.connect(true).await;
    let remote = sync().to_string().replace(r#""server":"https://kubernetes.default.svc""#, r#""name":"eu-1""#);
    let remote: Value = serde_json::from_str(&remote).unwrap();
    scene.set(json!({ "users": { "ana": "robot" } })).await.unwrap();
    assert!(scene.try_sync(release(&[checkout(2)]), &remote).await.contains("can't cover a sync yet"));
    scene.set(json!({ "syncAccounts": ["robot"] })).await.unwrap();
    assert_eq!(scene.try_sync(release(&[checkout(2)]), &remote).await, "");
}
