//! The current version of an Application shows all that a sync changes, and as little else as possible.

use admission::live::{current_version, earlier_hooks, last_sync_flags};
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
    let on_client = applied_on_client(live.clone(), &applied, json!({ "f:nodeName": {} }));
    assert_eq!(current(on_client.clone(), &wanted), expected);
    let fields = json!({ "f:containers": { r#"k:{"name":"app"}"#: { ".": {}, "f:args": {} } } });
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
    assert_eq!(current(by_hand, &wanted), expected);
    assert_eq!(current(by_last_commit, &wanted), expected);
}

#[test]
fn only_values_that_mean_the_same_take_the_spelling_of_the_commit() {
    let cpu = |amount: Value| json!({ "resources": { "limits": { "cpu": amount } } });
    for (live, wanted, is_same) in [
        (cpu(json!("500m")), cpu(json!(0.5)), true),
        (cpu(json!("500m")), cpu(json!(5)), false),
        (json!({}), json!({ "hostNetwork": false, "affinity": null, "tolerations": [] }), true),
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
fn hooks_come_from_the_last_sync_unless_its_sources_have_changed() {
    let history = json!([{ "revision": "abc", "source": { "path": "api" } }]);
    let flags = |path: &str| {
        last_sync_flags(&json!({ "spec": { "source": { "path": path } }, "status": { "history": history } }))
    };
    assert_eq!(flags("api").unwrap(), ["--revision=abc"]);
    assert_eq!(flags("other"), None);

    let hook = |name: &str, phase: &str| json!({ "metadata": { "generateName": name, "annotations": { "helm.sh/hook": phase } } });
    let deleted_by_hand = pod(json!({}));
    let synced = vec![
        hook("migrate", "pre-upgrade"),
        hook("gone", "pre-upgrade"),
        hook("never-ran", "test"),
        deleted_by_hand.clone(),
    ];
    let rendered = [hook("migrate", "pre-upgrade"), hook("never-ran", "pre-upgrade"), deleted_by_hand];
    assert_eq!(earlier_hooks(synced, &rendered, &[]), [hook("migrate", "pre-upgrade"), hook("gone", "pre-upgrade")]);
}
