//! The current version of an Application shows all that a sync changes, and as little else as possible.

use admission::live::{current_version, earlier_hooks, find_hook, hook_flags, last_sync_flags};
use serde_json::{Value, json};

fn object(kind: &str, spec: Value) -> Value {
    json!({ "apiVersion": "v1", "kind": kind, "metadata": { "name": "api" }, "spec": spec })
}

fn pod(container: Value) -> Value {
    object("Pod", json!({ "containers": [container] }))
}

fn manager(name: &str, operation: &str, spec: Value) -> Value {
    json!({ "manager": name, "operation": operation, "fieldsV1": { "f:spec": spec } })
}

/// `edited` has the fields of `spec` that someone wrote afterwards.
fn applied_on_client(mut live: Value, applied: &Value, edited: Value) -> Value {
    live["metadata"]["annotations"] =
        json!({ "kubectl.kubernetes.io/last-applied-configuration": applied.to_string() });
    live["metadata"]["managedFields"] = json!([manager("kubectl-edit", "Update", edited)]);
    live["status"] = json!({ "phase": "Running" });
    live
}

fn applied_on_server(mut live: Value, applied: Value) -> Value {
    live["metadata"]["managedFields"] = json!([manager("argocd-controller", "Apply", applied)]);
    live
}

fn current(live: Value, wanted: &Value) -> Value {
    current_version(vec![live], std::slice::from_ref(wanted), &Value::Null).remove(0)
}

#[test]
fn drift_and_removed_fields_stay_and_untouched_ones_go() {
    let wanted = pod(json!({ "name": "app", "image": "new" }));
    let expected = pod(json!({ "name": "app", "image": "by-hand", "args": ["old"] }));
    let mut live = expected.clone();
    live["spec"]["containers"][0]["imagePullPolicy"] = "Always".into();
    live["spec"]["nodeName"] = "a".into();
    let applied = pod(json!({ "name": "app", "args": ["old"] }));
    let fields = json!({ "f:containers": { r#"k:{"name":"app"}"#: { ".": {}, "f:args": {} } } });
    let on_client = applied_on_client(live.clone(), &applied, fields.clone());
    assert_eq!(current(on_client.clone(), &wanted), expected);
    assert_eq!(current(applied_on_server(live.clone(), fields), &wanted), expected);

    assert_eq!(current(live.clone(), &wanted), live, "no one is known to have applied it");
    let replacing = json!({ "spec": { "syncPolicy": { "syncOptions": ["Replace=true"] } } });
    assert_eq!(current_version(vec![on_client], &[wanted], &replacing), [live]);
}

#[test]
fn restriction_in_a_list_stays_because_the_sync_lifts_it() {
    let wanted = object("NetworkPolicy", json!({ "ingress": [{ "ports": [{ "port": 80 }] }] }));
    let mut expected = wanted.clone();
    expected["spec"]["ingress"][0]["from"] = json!([{ "ipBlock": { "cidr": "10.0.0.0/8" } }]);
    let mut live = expected.clone();
    live["spec"]["ingress"][0]["ports"][0]["protocol"] = "TCP".into();
    let by_hand = applied_on_client(live.clone(), &wanted, json!({ "f:ingress": {} }));
    let by_last_commit = applied_on_server(live, json!({ "f:ingress": {} }));
    let mut by_webhook = by_hand.clone();
    by_webhook["metadata"]["managedFields"][0]["manager"] = "argocd-controller".into();
    assert_eq!(current(by_webhook, &wanted), expected);
    assert_eq!(current(by_hand, &wanted), expected);
    assert_eq!(current(by_last_commit, &wanted), expected);
}

#[test]
fn list_of_a_custom_resource_loses_only_known_defaults() {
    let listener = |api_version: &str, listener: Value| {
        let mut gateway = object("Gateway", json!({ "listeners": [listener] }));
        gateway["apiVersion"] = api_version.into();
        gateway
    };
    let routes = |from: &str| json!({ "name": "web", "allowedRoutes": { "namespaces": { "from": from } } });
    for (api_version, live, is_same) in [
        ("gateway.networking.k8s.io/v1", routes("Same"), true),
        ("gateway.networking.k8s.io/v1", routes("Selector"), false),
        ("gateway.networking.k8s.io/v1", json!({ "name": "web", "hostname": "added.by.webhook" }), false),
        ("acme.example/v1", routes("Same"), false),
    ] {
        let wanted = listener(api_version, json!({ "name": "web" }));
        let live = listener(api_version, live);
        let fields = json!({ "f:listeners": { r#"k:{"name":"web"}"#: { "f:name": {} } } });
        let mut synced = applied_on_client(live.clone(), &wanted, fields);
        synced["metadata"]["managedFields"][0]["manager"] = "argocd-controller".into();
        assert_eq!(current(synced, &wanted), if is_same { wanted } else { live });
    }
}

#[test]
fn rules_of_kyverno_and_database_plugins_keep_only_what_isnt_a_default() {
    for (api_version, list, field) in
        [("kyverno.io/v1", "rules", "skipBackgroundRequests"), ("postgresql.cnpg.io/v1", "plugins", "enabled")]
    {
        let mut wanted = object("Custom", json!({ list: [{ "name": "a" }] }));
        wanted["apiVersion"] = api_version.into();
        let mut live = wanted.clone();
        live["spec"][list][0][field] = true.into();
        assert_eq!(current(live.clone(), &wanted), wanted);
        live["spec"][list][0][field] = false.into();
        assert_eq!(current(live.clone(), &wanted), live);
    }
}

#[test]
fn edits_go_only_where_a_sync_merges() {
    let keyed = json!({ r#"k:{"name":"a"}"#: { "f:name": {} } });
    let reloaded = json!([{ "name": "a" }, { "name": "RELOADED" }]);
    for (api_version, name, fields, live, wanted, is_merged) in [
        ("v1", "env", &keyed, reloaded.clone(), json!([{ "name": "a" }]), true),
        ("v1", "env", &json!({}), reloaded.clone(), json!([{ "name": "a" }]), false),
        ("acme.example/v1", "env", &keyed, reloaded, json!([{ "name": "a" }]), false),
        ("v1", "volumes", &keyed, json!([{ "name": "a", "nfs": {} }]), json!([{ "name": "a", "emptyDir": {} }]), false),
        ("v1", "selector", &json!({}), json!({ "app": "a", "track": "b" }), json!({ "app": "a" }), false),
    ] {
        let [live, wanted] = [live, wanted].map(|value| {
            let mut whole = object("Pod", json!({ name: value }));
            whole["apiVersion"] = api_version.into();
            whole
        });
        let edited = applied_on_client(live.clone(), &wanted, json!({ format!("f:{name}"): fields }));
        assert_eq!(current(edited, &wanted), if is_merged { wanted } else { live });
    }
}

#[test]
fn only_values_that_mean_the_same_take_the_spelling_of_the_commit() {
    let cpu = |amount: Value| json!({ "resources": { "limits": { "cpu": amount } } });
    for (live, wanted, is_same) in [
        (cpu(json!("500m")), cpu(json!(0.5)), true),
        (cpu(json!("500m")), cpu(json!(5)), false),
        (json!({}), json!({ "hostNetwork": false, "affinity": null, "tolerations": [] }), true),
        (json!({ "selector": {} }), json!({ "selector": { "track": "" } }), false),
        (json!({}), json!({ "runAsNonRoot": false }), false),
        (json!({}), json!({ "namespaceSelector": {} }), false),
        (json!({ "volumeMode": "Filesystem" }), json!({}), true),
        (json!({ "storageClassName": "encrypted" }), json!({}), false),
    ] {
        let live = object("Pod", live);
        let wanted = object("Pod", wanted);
        assert_eq!(current(live.clone(), &wanted), if is_same { wanted } else { live });
    }
}

#[test]
fn map_that_the_commit_drops_keeps_what_others_put_in_it() {
    let expected = object("Pod", json!({ "securityContext": { "runAsNonRoot": true } }));
    let applied = object("Pod", json!({ "securityContext": {} }));
    let live = applied_on_client(expected.clone(), &applied, json!({ "f:securityContext": { "f:runAsNonRoot": {} } }));
    assert_eq!(current(live.clone(), &object("Pod", json!({}))), expected);
    assert_eq!(current(live, &applied), applied);
}

#[test]
fn only_server_side_apply_removes_a_label_from_the_selector_of_a_service() {
    let wanted = object("Service", json!({ "selector": { "app": "a" } }));
    let live = object("Service", json!({ "selector": { "app": "a", "rollouts-pod-template-hash": "b" } }));
    let edited = applied_on_client(live.clone(), &wanted, json!({ "f:selector": {} }));
    assert_eq!(current(edited.clone(), &wanted), wanted);
    let on_server = json!({ "spec": { "syncPolicy": { "syncOptions": ["ServerSideApply=true"] } } });
    assert_eq!(current_version(vec![edited], &[wanted], &on_server), [live]);
}

#[test]
fn ignored_field_goes_only_if_the_sync_respects_its_rule() {
    let live = vec![object("Pod", json!({ "replicas": 9 }))];
    for (is_respected, rule, is_ignored) in [
        (true, json!({ "kind": "Pod", "jsonPointers": ["/spec/replicas"] }), true),
        (true, json!({ "group": "*", "kind": "*", "name": "api", "jqPathExpressions": [".spec.replicas"] }), true),
        (false, json!({ "kind": "Pod", "jsonPointers": ["/spec/replicas"] }), false),
        (true, json!({ "kind": "Pod", "name": "web", "jsonPointers": ["/spec/replicas"] }), false),
        (true, json!({ "kind": "Pod", "namespace": "web", "jsonPointers": ["/spec/replicas"] }), false),
        (true, json!({ "kind": "Pod", "group": "apps", "jsonPointers": ["/spec/replicas"] }), false),
        (true, json!({ "kind": "Pod", "jqPathExpressions": [".spec | select(.paused)", "."] }), false),
    ] {
        let policy = json!({ "syncOptions": [format!("RespectIgnoreDifferences={is_respected}")] });
        let application = json!({ "spec": { "syncPolicy": policy, "ignoreDifferences": [rule] } });
        for spec in [json!({ "replicas": 2 }), json!({})] {
            let wanted = vec![object("Pod", spec)];
            let expected = if is_ignored { &wanted } else { &live };
            assert_eq!(&current_version(live.clone(), &wanted, &application), expected, "{application}");
        }
    }
}

#[test]
fn rule_for_a_namespace_ignores_nothing_outside_of_namespaces() {
    let live = vec![object("Grant", json!("read"))];
    let wanted = vec![object("Grant", json!("write"))];
    let spec = json!({
        "destination": { "namespace": "shop" },
        "syncPolicy": { "syncOptions": ["RespectIgnoreDifferences=true"] },
        "ignoreDifferences": [{ "kind": "Grant", "namespace": "shop", "jsonPointers": ["/spec"] }],
    });
    for (namespace, expected) in [("shop", &wanted), ("", &live)] {
        let status = json!({ "resources": [{ "kind": "Grant", "namespace": namespace, "name": "api" }] });
        assert_eq!(&current_version(live.clone(), &wanted, &json!({ "spec": spec, "status": status })), expected);
    }
}

#[test]
fn object_shows_as_removed_until_a_sync_declines_to_prune_it() {
    for (option, message, count) in
        [("Prune=false", "ignored (no prune)", 0), ("Prune=false", "unchanged", 1), ("", "ignored (no prune)", 1)]
    {
        let mut live = pod(json!({}));
        live["metadata"]["annotations"] = json!({ "argocd.argoproj.io/sync-options": option });
        let result = json!({ "kind": "Pod", "namespace": "shop", "name": "api", "message": message });
        let status = json!({ "operationState": { "syncResult": { "resources": [result] } } });
        let application = json!({ "spec": { "destination": { "namespace": "shop" } }, "status": status });
        assert_eq!(current_version(vec![live], &[], &application).len(), count, "{option}, {message}");
    }
}

#[test]
fn last_sync_counts_only_if_it_ran_its_hooks_with_the_same_sources() {
    let flags = |path: &str, phase: &str, sync: Value| {
        let history = json!([{ "revision": "abc", "source": { "path": "api" } }]);
        let state = json!({ "phase": phase, "operation": { "sync": sync } });
        let status = json!({ "history": history, "operationState": state });
        last_sync_flags(&json!({ "spec": { "source": { "path": path } }, "status": status }))
    };
    assert_eq!(flags("api", "Succeeded", json!({})).unwrap(), ["--revision=abc"]);
    assert_eq!(flags("other", "Succeeded", json!({})), None);
    // The history has only successful syncs.
    assert_eq!(flags("api", "Failed", json!({})).unwrap(), ["--revision=abc"]);
    assert_eq!(flags("api", "Succeeded", json!({ "dryRun": true })).unwrap(), ["--revision=abc"]);
    assert_eq!(flags("api", "Succeeded", json!({ "syncStrategy": { "apply": {} } })), None);
}

fn hook(kind: &str, phases: &str, delete_policies: &str) -> Value {
    let annotations = json!({ "helm.sh/hook": phases, "helm.sh/hook-delete-policy": delete_policies });
    json!({ "kind": kind, "metadata": { "name": "migrate", "annotations": annotations } })
}

#[test]
fn hook_comes_from_the_cluster_if_it_stays_there_and_otherwise_from_the_last_sync() {
    for (hook, stays) in [
        (hook("Role", "pre-upgrade", "before-hook-creation"), true),
        (hook("Role", "test, pre-upgrade", "hook-failed"), true),
        (hook("Role", "pre-upgrade", "HookSucceeded"), true),
        (hook("Role", "pre-upgrade", "before-hook-creation, hook-succeeded"), false),
        (hook("Role", "test,pre-delete", ""), false),
        (hook("Job", "pre-upgrade", ""), false),
    ] {
        assert_eq!(hook_flags(&hook).is_some(), stays, "{hook}");
        let rendered = vec![hook];
        assert_eq!(earlier_hooks(rendered.clone(), &rendered, &[]).is_empty(), stays, "{rendered:?}");
    }
}

#[test]
fn earlier_hook_stands_in_only_for_one_that_runs_alike() {
    let job = hook("Job", "pre-upgrade", "");
    let deleted_by_hand = pod(json!({}));
    for (synced, rendered, count) in [
        (job.clone(), vec![], 1),
        (hook("Job", "test", ""), vec![job], 0),
        (hook("Role", "pre-upgrade", "hook-succeeded"), vec![hook("Role", "pre-upgrade", "")], 0),
        (deleted_by_hand.clone(), vec![deleted_by_hand], 0),
    ] {
        assert_eq!(earlier_hooks(vec![synced], &rendered, &[]).len(), count, "{rendered:?}");
    }
}

#[test]
fn hook_counts_as_renamed_only_if_just_its_version_changes() {
    let [old, dropped, new] = ["migrate-1", "backup", "migrate-2"].map(|name| {
        let mut job = hook("Job", "pre-upgrade", "");
        job["metadata"]["name"] = name.into();
        job
    });
    let rendered = [new];
    assert!(earlier_hooks(vec![old.clone()], &rendered, &[]).is_empty());
    let lost = vec![dropped.clone()];
    assert_eq!(earlier_hooks(vec![dropped, old], &rendered, &[]), lost);
    assert_eq!(earlier_hooks(lost.clone(), &rendered, &[]), lost);
}

#[test]
fn live_hook_keeps_its_edits_and_has_no_namesake() {
    let wanted = hook("ServiceAccount", "pre-upgrade", "");
    let mut edited = wanted.clone();
    edited["automountServiceAccountToken"] = false.into();
    assert_eq!(current(applied_on_server(edited.clone(), json!({})), &wanted), edited);

    let mut elsewhere = wanted.clone();
    elsewhere["metadata"]["namespace"] = "other".into();
    let mut running = edited.clone();
    running["metadata"]["finalizers"] = json!(["argocd.argoproj.io/hook-finalizer"]);
    let printed = vec![elsewhere, running];
    assert_eq!(find_hook(printed.clone(), &wanted, &[]), Some(edited));
    assert_eq!(find_hook(printed.clone(), &wanted, &printed), None);
}
