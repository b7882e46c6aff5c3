//! Helm, Argo CD and `countersign run`, whose one approval covers many calls.

use super::{CLUSTER_ACTIONS, GateFixture, capture, captures, edited, open_gate, protected_gate, sent_by};
use governance::request::Verdict;
use governance::wire::requests::{ClaimBody, RequestView};
use governance::{Action, StateName};
use serde_json::{Value, json};
use service::requests;

/// Sends every call of an approved Helm command.
async fn run_helm(gate: &GateFixture, command: &str) {
    for (name, review) in captures(&format!("{command}.try2")) {
        let reply = gate.send(&review).await;
        assert!(reply.allowed, "{name}: {reply:?}");
    }
}

fn actions(request: &RequestView) -> String {
    let others = request.admission.iter().flat_map(|admission| &admission.other_actions);
    [&request.action].into_iter().chain(others).map(Action::key).collect::<Vec<_>>().join(" ")
}

#[tokio::test]
async fn helm_install_upgrade_and_rollback_each_take_one_approval() {
    let gate = protected_gate().await;
    let mut headlines = Vec::new();
    for command in ["helm4-install", "helm4-upgrade", "helm4-rollback"] {
        let request = gate.get_approved(&capture(&format!("{command}.try1-denied"))).await;
        run_helm(&gate, command).await;
        assert_eq!(gate.result(request.id).await, "succeeded: Let through: 1 of 1. The release or sync succeeded.");
        assert_eq!(request.payload.doubt, None, "{command}");
        headlines.push(format!("{}: {}", actions(&request), request.payload.summary.unwrap().headline));
    }
    assert_eq!(
        headlines,
        [
            "manifest.apply: Adds 13",
            "manifest.apply resource.delete: Destroys 1, adds 1, changes 1",
            "cluster.rollback resource.delete: Destroys 1, adds 1, changes 1"
        ]
    );
    gate.replay("helm4-rollback.try2-allowed-12").await.expect_denied("needs 1 approval");
    assert!(!gate.stored().await.contains("hunter2"));
}

#[tokio::test]
async fn unknown_earlier_release_is_applied_whole_and_deletes_nothing() {
    let gate = protected_gate().await;
    let upgrade = gate.ask(&capture("helm4-upgrade.try1-denied")).await;
    assert_eq!(actions(&upgrade), "manifest.apply");
    assert_eq!(gate.texts(upgrade.id).await.0, None);
    let rollback = gate.ask(&capture("helm4-rollback.try1-denied")).await;
    assert_eq!(actions(&rollback), "cluster.rollback manifest.apply");
}

#[tokio::test]
async fn release_serves_only_its_user_and_its_objects() {
    let gate = protected_gate().await;
    let deployment = "helm4-install.try2-allowed-13";
    let id = gate.get_approved(&capture("helm4-install.try1-denied")).await.id;
    gate.replay("helm4-install.try2-allowed-01").await.expect_allowed();
    gate.send(&sent_by(deployment, "cy@example.com")).await.expect_denied("needs 1 approval");
    let on_host =
        edited(deployment, |request| request["object"]["spec"]["template"]["spec"]["hostNetwork"] = true.into());
    gate.send(&on_host).await.expect_denied("approved Helm release at spec.template.spec.hostNetwork.");
    let taken_over = edited(deployment, |request| {
        request["operation"] = "UPDATE".into();
        request["oldObject"] = json!({ "kind": "Deployment", "metadata": { "name": request["name"] } });
    });
    gate.send(&taken_over).await.expect_denied("needs 1 approval");
    let unannounced = edited("helm4-upgrade.try2-allowed-18", |request| request["name"] = "left-over".into());
    gate.send(&unannounced).await.expect_denied("needs 1 approval");

    gate.replay(deployment).await.expect_allowed();
    gate.wait(3599).await;
    gate.replay(deployment).await.expect_denied("needs 1 approval");
    gate.replay("helm4-install.try2-allowed-12").await.expect_allowed();
    gate.wait(1).await;
    gate.replay("helm4-install.try2-allowed-11").await.expect_denied("needs 1 approval");
    assert!(gate.result(id).await.starts_with("failed: Let through: 1 of 1. The release or sync reported no end"));
}

#[tokio::test]
async fn hook_deletes_no_other_object_of_its_name() {
    let gate = protected_gate().await;
    gate.get_approved(&capture("helm4-install.try1-denied")).await;
    let calls = captures("helm4-install.try2");
    gate.send(&calls[0].1).await.expect_allowed();
    let is_hook = |review: &&Value| !review["request"]["object"]["metadata"]["annotations"]["helm.sh/hook"].is_null();
    let mut deletion = calls.iter().map(|(_, review)| review).find(is_hook).unwrap().clone();
    deletion["request"]["operation"] = "DELETE".into();
    deletion["request"]["oldObject"] = deletion["request"]["object"].take();
    gate.send(&deletion).await.expect_allowed();
    deletion["request"]["oldObject"]["metadata"]["annotations"].take();
    gate.send(&deletion).await.expect_denied("needs 1 approval");
}

#[tokio::test]
async fn application_is_judged_at_its_destination() {
    let gate = open_gate().await;
    gate.protect("Production", &CLUSTER_ACTIONS, json!({ "scope": "environment" })).await;
    let deletion = edited("argocd-sync.try1-denied", |request| {
        request["operation"] = "DELETE".into();
        request["userInfo"] = json!({ "username": "ana@example.com" });
        request["object"].take();
    });
    gate.send(&deletion).await.expect_allowed();
    gate.change(json!({ "namespaces": { "shop": "api/production" } })).await.unwrap();
    gate.send(&deletion).await.expect_denied("needs 1 approval");

    gate.world.create_cluster(&gate.cast.di, "us-1", None).await;
    let america = gate.world.create_environment(&gate.cast.di, "api", "america", Some("us-1")).await;
    requests::gated::freeze(gate.system(), &gate.cast.di, america, "").await.unwrap();
    let to_cluster_without_gate = edited("argocd-sync.try1-denied", |request| {
        for object in ["object", "oldObject"] {
            request[object]["spec"]["destination"]["name"] = "us-1".into();
        }
    });
    gate.send(&to_cluster_without_gate).await.expect_denied("america is frozen");
}

/// Adds the status that Argo CD writes after it has compared the synced commit, whose objects are in these namespaces.
fn add_comparison(request: &mut Value, namespaces: &[&str]) {
    let (spec, revision) =
        (request["object"]["spec"].clone(), request["object"]["operation"]["sync"]["revision"].clone());
    let compared = json!({ "source": spec["source"], "destination": spec["destination"] });
    for object in ["object", "oldObject"] {
        let status = &mut request[object]["status"];
        status["sync"] = json!({ "status": "OutOfSync", "revision": revision, "comparedTo": compared });
        status["resources"] =
            namespaces.iter().map(|name| json!({ "kind": "Deployment", "namespace": name })).collect();
    }
}

#[tokio::test]
async fn sync_counts_every_namespace_that_it_can_reach() {
    let gate = open_gate().await;
    gate.change(json!({ "namespaces": { "payments": "api/production" } })).await.unwrap();
    requests::gated::freeze(gate.system(), &gate.cast.di, gate.cast.production, "").await.unwrap();
    let sync = |namespaces: &[&str], edit: fn(&mut Value)| {
        edited("argocd-sync.try1-denied", |request| {
            add_comparison(request, namespaces);
            edit(request);
        })
    };
    gate.send(&sync(&["shop", ""], |_| ())).await.expect_allowed();
    gate.send(&sync(&["shop", "payments"], |_| ())).await.expect_denied("production is frozen");
    gate.replay("argocd-sync.try1-denied").await.expect_denied("production is frozen");

    let unknown: [fn(&mut Value); 4] = [
        |request| request["object"]["operation"]["sync"]["revision"] = "d".repeat(40).into(),
        |request| request["object"]["operation"]["sync"]["source"]["path"] = "other".into(),
        |request| {
            ["object", "oldObject"].iter().for_each(|key| request[key]["status"]["sync"]["status"] = "Unknown".into())
        },
        |request| {
            request["userInfo"] = json!({ "username": "ana@example.com" });
            request["object"].as_object_mut().unwrap().remove("operation");
            request["oldObject"]["status"]["resources"][0]["namespace"] = "payments".into();
        },
    ];
    for edit in unknown {
        gate.send(&sync(&["shop"], edit)).await.expect_denied("production is frozen");
    }
    let create = |request: &mut Value| {
        (request["operation"], request["oldObject"]) = ("CREATE".into(), Value::Null);
        request["object"].as_object_mut().unwrap().remove("operation");
        request["object"]["status"] = json!({ "sync": { "status": "", "comparedTo": { "destination": {} } } });
    };
    gate.send(&sync(&[], create)).await.expect_allowed();
    let delete = |request: &mut Value| {
        (request["operation"], request["object"]) = ("DELETE".into(), Value::Null);
        request["userInfo"] = json!({ "username": "ana@example.com" });
    };
    gate.send(&sync(&["shop"], delete)).await.expect_allowed();
    gate.send(&sync(&["payments"], delete)).await.expect_denied("production is frozen");
}

#[tokio::test]
async fn release_under_break_glass_stops_when_its_session_ends() {
    let gate = protected_gate().await;
    gate.break_glass(&CLUSTER_ACTIONS).await;
    let calls: Vec<_> =
        captures("helm4-install.try2").iter().map(|(name, _)| sent_by(name, "di@example.com")).collect();
    for call in &calls[..2] {
        gate.send(call).await.expect_allowed();
    }
    let session = service::break_glass::active_sessions(gate.system(), &gate.cast.di).await.unwrap().mine.unwrap().id;
    service::break_glass::revoke(gate.system(), &gate.cast.di, session, &Default::default()).await.unwrap();
    gate.send(&calls[2]).await.expect_denied("needs 1 approval");
}

#[tokio::test]
async fn marking_a_release_as_superseded_needs_its_successor() {
    protected_gate().await.replay("helm4-upgrade.try2-allowed-19").await.expect_denied("needs 1 approval");
}

#[tokio::test]
async fn unprotected_rollback_to_a_deployed_release_is_not_stopped_halfway() {
    let gate = open_gate().await;
    gate.protect("Manifests", &["manifest.apply"], json!({})).await;
    for command in ["helm4-install", "helm4-upgrade"] {
        gate.get_approved(&capture(&format!("{command}.try1-denied"))).await;
        run_helm(&gate, command).await;
    }
    run_helm(&gate, "helm4-rollback").await;
}

#[tokio::test]
async fn argo_cd_sync_is_requested_by_the_person_who_started_it() {
    let gate = protected_gate().await;
    gate.change(json!({ "namespaces": { "shop": "api/production" } })).await.unwrap();
    let request =
        gate.get_approved(&edited("argocd-sync.try1-denied", |request| add_comparison(request, &["shop"]))).await;
    assert_eq!((request.action, request.requester.name.as_str()), (Action::ClusterSync, "Ana"));
    assert_eq!(request.target.name, "api / production on eu-1");

    let by_cy = edited("argocd-sync.try2-allowed", |request| {
        request["object"]["operation"]["initiatedBy"]["username"] = "cy@example.com".into();
    });
    gate.send(&by_cy).await.expect_denied("Ana has request");
    gate.replay("argocd-sync.try2-allowed").await.expect_allowed();
    assert_eq!(gate.request(request.id).await.state, StateName::Executing);
    gate.replay("argocd-sync-finished").await.expect_allowed();
    assert_eq!(gate.request(request.id).await.state, StateName::Succeeded);
    assert_eq!(gate.ask(&capture("argocd-rollback")).await.action, Action::ClusterRollback);
}

#[tokio::test]
async fn argo_cd_controller_heals_but_starts_no_sync_unasked() {
    let gate = protected_gate().await;
    let first = gate.replay("argocd-sync.try1-denied").await.link();
    assert_ne!(gate.replay("argocd-rollback").await.link(), first, "only one of them can run");
    gate.replay("argocd-self-heal").await.expect_allowed();
    let automatic = edited("argocd-auto-sync", |request| add_comparison(request, &["shop"]));
    gate.send(&automatic).await.expect_denied("argocd-application-controller");
    let edit = |edit: fn(&mut Value)| edited("argocd-sync.try1-denied", edit);
    gate.send(&edit(|request| request["object"]["operation"]["sync"]["revision"] = "main".into()))
        .await
        .expect_denied("Sync a commit");
    let elsewhere = edit(|request| {
        for object in ["object", "oldObject"] {
            request[object]["spec"]["destination"] = json!({ "server": "https://10.0.0.1" });
        }
    });
    gate.send(&elsewhere).await.expect_denied("doesn't know this Application's destination");
}

const CREATE: &str = "apply-create.try2-allowed";

/// Opens, approves and claims a request whose payload is the file that [`CREATE`] applies.
async fn start_run(gate: &GateFixture, action: &str) -> RequestView {
    let review = capture(CREATE);
    let mut file: Value = serde_json::from_str(
        review["request"]["object"]["metadata"]["annotations"]["kubectl.kubernetes.io/last-applied-configuration"]
            .as_str()
            .unwrap(),
    )
    .unwrap();
    file["metadata"].as_object_mut().unwrap().remove("namespace");
    let target = json!({ "project": "api", "environment": "production" });
    let body = json!({ "action": action, "target": target, "payload": { "text": file.to_string() } });
    let opened = requests::open(
        gate.system(),
        &gate.cast.ana,
        requests::Submission::new(serde_json::from_value(body).unwrap()),
        None,
    )
    .await;
    let request = opened.unwrap().request;
    if request.state == StateName::Pending {
        gate.decide(&gate.cast.bo, request.id, Verdict::Approve).await.unwrap();
    }
    requests::claim(
        gate.system(),
        &gate.cast.ana,
        request.id,
        requests::ClaimCall::new(ClaimBody::new(request.payload.digest), None),
        None,
    )
    .await
    .unwrap();
    request.view
}

#[tokio::test]
async fn running_request_covers_its_manifest_once_for_its_claimant() {
    let gate = open_gate().await;
    gate.protect("Cluster", &[&CLUSTER_ACTIONS[..], &["release.deploy"]].concat(), json!({})).await;
    gate.change(json!({ "namespaces": { "test": "api/staging", "other": "api/production" } })).await.unwrap();
    let number = start_run(&gate, "release.deploy").await.number;
    let in_namespace = |name: &str| edited(CREATE, |request| request["namespace"] = name.into());
    let on_host = edited(CREATE, |request| request["object"]["spec"]["template"]["spec"]["hostNetwork"] = true.into());
    gate.send(&on_host)
        .await
        .expect_denied(&format!("differs from the payload of request #{number} at spec.template.spec.hostNetwork."));
    gate.send(&sent_by(CREATE, "cy@example.com")).await.expect_denied("needs 1 approval");
    for elsewhere in ["test", "kube-system"] {
        gate.send(&in_namespace(elsewhere)).await.expect_denied("is for api / production");
    }
    for _ in 0..2 {
        gate.replay(CREATE).await.expect_allowed();
    }
    gate.send(&in_namespace("other")).await.expect_denied("has already applied this object");
    gate.wait(60).await;
    gate.replay(CREATE).await.expect_denied("has already applied this object");
}

#[tokio::test]
async fn unprotected_action_opens_no_door() {
    let gate = protected_gate().await;
    start_run(&gate, "release.deploy").await;
    gate.replay(CREATE).await.expect_denied("wasn't approved under the policy \"Cluster\"");
}

#[tokio::test]
async fn running_request_is_a_permit_for_an_hour() {
    let gate = protected_gate().await;
    start_run(&gate, "manifest.apply").await;
    gate.wait(3600).await;
    assert!(gate.replay(CREATE).await.expect_denied("needs").text.starts_with("This change needs"));
}
