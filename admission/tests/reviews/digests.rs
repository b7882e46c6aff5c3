use crate::{actions, another, capture, change, classify, edited, leaves, names};
use admission::Classified;
use governance::Digest;
use serde_json::{Value, json};

fn digest(review: &Value) -> Option<Digest> {
    match classify(review) {
        Classified::Change(change) => Some(change.digest()),
        _ => None,
    }
}

#[test]
fn second_try_of_a_command_has_the_same_digest() {
    let mut compared = 0;
    for first in names("") {
        let Some((command, _)) = first.split_once(".try1-denied") else { continue };
        if let Some(second) = names("").iter().find(|name| name.starts_with(&format!("{command}.try2"))) {
            assert_eq!(digest(&capture(&first)), digest(&capture(second)), "{first}");
            compared += 1;
        }
    }
    assert_eq!(compared, 43);
}

#[test]
fn call_that_is_repeated_after_a_conflict_has_the_same_digest() {
    for command in ["apply", "delete", "restart", "scale", "server-side"] {
        let [first, second] = ["01", "02"].map(|call| change(&capture(&format!("conflict-{command}-{call}"))).digest());
        assert_eq!(first, second, "{command}");
    }
}

/// Changes each value of each captured object in turn. This lists all that an approval leaves open.
#[test]
fn every_other_value_has_another_digest() {
    let open = [
        "/metadata/uid",
        "/metadata/resourceVersion",
        "/metadata/generation",
        "/metadata/creationTimestamp",
        "/metadata/managedFields",
        "last-applied-configuration",
        "/spec/clusterIP",
        "/nodePort",
        "/lastUpdateTime",
        "/lastTransitionTime",
    ];
    let is_whole_object = |name: &&String| {
        let request = &capture(name)["request"];
        let has_tool = name.starts_with("helm") || name.starts_with("argocd");
        name.contains(".try1") && !has_tool && request["subResource"] != "token" && request["operation"] != "CONNECT"
    };
    let mut tried = 0;
    for name in names("").iter().filter(is_whole_object).filter(|name| !capture(name)["request"]["object"].is_null()) {
        let review = capture(name);
        let approved = digest(&review);
        for pointer in leaves(&review["request"]["object"], "/request/object") {
            if open.iter().any(|part| pointer.contains(part)) {
                continue;
            }
            let mut other = review.clone();
            let value = other.pointer_mut(&pointer).unwrap();
            *value = another(value);
            assert_ne!(digest(&other), approved, "{name} {pointer}");
            tried += 1;
        }
    }
    assert!(tried > 500, "{tried}");
}

#[test]
fn digest_covers_the_object_the_options_and_added_fields() {
    let cases = [
        ("delete.try1-denied", "/oldObject/metadata", "uid", json!("a later object")),
        ("delete.try1-denied", "/options", "gracePeriodSeconds", json!(0)),
        ("delete.try1-denied", "/options", "orphanDependents", json!(true)),
        ("eviction", "/object", "deleteOptions", json!({ "gracePeriodSeconds": 0 })),
        ("scale.try1-denied", "", "namespace", json!("shop")),
        ("scale.try1-denied", "", "name", json!("web")),
        ("exec.try2-allowed", "/object", "command", json!(["ls /"])),
        ("exec.try2-allowed", "/object", "stdin", json!(true)),
        ("create-token.try1-denied", "/object/spec", "expirationSeconds", json!(7201)),
        ("create-token.try1-denied", "/object/spec", "audiences", json!(["vault"])),
        ("apply-create.try1-denied", "/object/spec/template/spec", "hostNetwork", json!(true)),
        ("apply-update.try1-denied", "/object/spec/template/spec", "affinity", json!({})),
        ("apply-update.try1-denied", "/oldObject/spec/template/spec/containers/0", "image", json!("api:9")),
        ("create-service-nodeport.try1-denied", "/object/spec", "clusterIP", json!("None")),
        (
            "rollout-restart.try1-denied",
            "/oldObject/spec/template/metadata",
            "annotations",
            json!({ "kubectl.kubernetes.io/restartedAt": "2026-01-01T00:00:00Z" }),
        ),
    ];
    for (name, parent, key, value) in cases {
        let other = edited(name, |request| request.pointer_mut(parent).unwrap()[key] = value);
        assert_ne!(change(&other).digest(), change(&capture(name)).digest(), "{name} {key}");
    }
}

#[test]
fn large_integers_keep_their_digits() {
    let with =
        |number: u64| digest(&edited("patch.try1-denied", |request| request["object"]["spec"]["id"] = number.into()));
    assert_ne!(with(9_007_199_254_740_992), with(9_007_199_254_740_993));
}

#[test]
fn scaling_by_someone_else_voids_no_approval() {
    let scaled = edited("apply-update.try1-denied", |request| {
        request["oldObject"]["spec"]["replicas"] = 9.into();
        request["object"]["spec"]["replicas"] = 9.into();
    });
    assert_eq!(digest(&scaled), digest(&capture("apply-update.try1-denied")));
    let scaled = edited("scale.try1-denied", |request| request["oldObject"]["spec"]["replicas"] = 4.into());
    assert_eq!(digest(&scaled), digest(&capture("scale.try1-denied")));
    assert_eq!(
        actions(&edited("scale.try1-denied", |request| request["oldObject"]["spec"]["replicas"] = 7.into())),
        "exempt"
    );
}
