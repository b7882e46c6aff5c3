use crate::{actions, capture, change, edited, names};
use admission::{Obstacle, Reuse, Tool};
use serde_json::json;

#[test]
fn commands_have_their_actions() {
    let table: [(&str, &[&str]); 9] = [
        (
            "manifest.apply",
            &[
                "apply-create",
                "apply-update",
                "apply-server-side-create",
                "apply-server-side-update",
                "apply-twelve",
                "cordon",
                "create-generate-name",
                "create-job",
                "create-namespace",
                "create-pod",
                "create-secret.",
                "create-service",
                "edit",
                "patch",
                "put-",
                "rollout-undo",
                "conflict-apply",
                "diff",
            ],
        ),
        ("cluster.scale manifest.apply", &["replace."]),
        ("cluster.restart", &["rollout-restart", "conflict-restart"]),
        ("cluster.scale", &["scale", "apply-replicas-only", "conflict-scale"]),
        ("resource.delete", &["delete", "drain-dry-run", "eviction", "remove-finalizer", "conflict-delete"]),
        ("command.execute", &["exec", "attach", "cp-", "port-forward", "node-proxy", "debug."]),
        ("manifest.apply command.execute", &["debug-node"]),
        ("token.issue", &["create-token", "create-secret-account-token", "certificate-approve"]),
        (
            "exempt",
            &[
                "can-i",
                "whoami",
                "system-apiserver-update-leases",
                "apply-server-side-unchanged",
                "apply-server-side-after-client-side",
            ],
        ),
    ];
    for (expected, prefixes) in table {
        for name in prefixes.iter().flat_map(|prefix| names(prefix)) {
            assert_eq!(actions(&capture(&name)), expected, "{name}");
        }
    }
}

#[test]
fn update_has_the_action_of_each_of_its_parts() {
    for (name, expected) in [
        ("apply-replicas-only.try2-allowed", "cluster.scale manifest.apply"),
        ("rollout-restart.try2-allowed", "cluster.restart manifest.apply"),
        ("remove-finalizer.try2-allowed", "manifest.apply resource.delete"),
    ] {
        let labelled = edited(name, |request| request["object"]["metadata"]["labels"] = json!({ "tier": "free" }));
        assert_eq!(actions(&labelled), expected, "{name}");
    }
}

#[test]
fn new_owner_is_a_deletion_too() {
    let owner = json!([{ "apiVersion": "v1", "kind": "ConfigMap", "name": "gone", "uid": "0" }]);
    let owned = edited("patch.try2-allowed", |request| request["object"]["metadata"]["ownerReferences"] = owner);
    assert_eq!(actions(&owned), "manifest.apply resource.delete");
}

#[test]
fn restart_annotation_must_be_a_time() {
    let review = edited("rollout-restart.try2-allowed", |request| {
        request["object"]["spec"]["template"]["metadata"]["annotations"]["kubectl.kubernetes.io/restartedAt"] =
            "$(id)".into();
    });
    assert_eq!(actions(&review), "manifest.apply");
}

#[test]
fn approvers_see_what_the_digest_covers() {
    let shown = |name| {
        let change = change(&capture(name));
        (change.before, change.after)
    };
    assert_eq!(shown("scale-to-zero.try1-denied"), (json!(null), json!({ "spec": { "replicas": 0 } })));
    assert_eq!(shown("patch.try1-denied"), (json!({ "spec": {} }), json!({ "spec": { "minReadySeconds": 3 } })));
    assert_eq!(
        shown("delete-force-orphan.try1-denied").1,
        json!({ "gracePeriodSeconds": 0, "propagationPolicy": "Orphan" })
    );
    assert_eq!(shown("exec.try2-allowed").1["command"], json!(["ls", "/"]));
    assert_eq!(
        shown("certificate-approve.try1-denied").1["spec"],
        capture("certificate-approve.try1-denied")["request"]["object"]["spec"]
    );
}

#[test]
fn object_of_a_deleted_collection_has_its_name() {
    let review = capture("delete-collection-denied");
    assert_eq!(change(&review).object.name, review["request"]["oldObject"]["metadata"]["name"]);
}

#[test]
fn dry_runs_are_those_that_change_nothing() {
    let dry_runs = ["apply-dry-run-server", "delete-dry-run", "diff", "drain-dry-run", "eviction-dry-run-in-body"];
    for name in names("").iter().filter(|name| !matches!(&*actions(&capture(name)), "exempt" | "succeeded")) {
        assert_eq!(change(&capture(name)).is_dry_run, dry_runs.contains(&name.as_str()), "{name}");
    }
    assert_eq!(change(&capture("create-token-dry-run")).obstacle, Some(Obstacle::TokenDryRun));
    assert_eq!(change(&capture("create-token.try1-denied")).obstacle, None);
}

#[test]
fn calls_with_an_effect_of_their_own_pass_once() {
    for (expected, captures) in [
        (Reuse::Once, &["create-token.", "create-generate-name", "exec", "debug"][..]),
        (Reuse::Briefly, &["apply-create", "scale", "rollout-restart", "delete."]),
        (Reuse::WhilePermitted, &["eviction"]),
    ] {
        for name in captures.iter().flat_map(|prefix| names(prefix)) {
            assert_eq!(change(&capture(&name)).reuse, expected, "{name}");
        }
    }
}

#[test]
fn debug_names_the_container_to_attach_to() {
    let debug = |pod: &str, container: &str| Some(Tool::Debug { pod: pod.into(), container: container.into() });
    assert_eq!(change(&capture("debug.try2-allowed")).tool, debug("p1", "debugger-zvbm7"));
    assert_eq!(change(&capture("debug-node.try2-allowed")).tool, debug("node-debugger-n1-mgb9k", "debugger"));
}
