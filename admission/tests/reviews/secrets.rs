use crate::{KEY, MAX_BYTES, capture, change, classify, edited, names};
use admission::{Allowance, ArgoCdAccounts, Classified, Context, Manifest, Review, SecretKey};
use serde_json::json;

/// The password in the captures, in plain text and in base64, and the start of each Helm release.
const SECRET_TEXTS: [&str; 3] = ["not-a-real-one", "bm90LWEtcmVhbC1vbmU", "SDRzSUFBQUFBQUFD"];

#[track_caller]
fn assert_hidden(result: impl std::fmt::Debug) {
    let text = format!("{result:?}");
    assert!(!SECRET_TEXTS.iter().any(|secret| text.contains(secret)), "{text}");
}

#[test]
fn no_capture_leaves_a_secret_value_behind() {
    assert!(SECRET_TEXTS.iter().all(|secret| names("").iter().any(|name| capture(name).to_string().contains(secret))));
    for name in names("") {
        assert_hidden(classify(&capture(&name)));
    }
}

#[test]
fn copies_in_annotations_are_hidden() {
    let review = edited("create-secret.try1-denied", |request| {
        request["object"]["metadata"]["annotations"]["kapp.k14s.io/original"] = "password: not-a-real-one".into();
    });
    assert_hidden(change(&review));
}

#[test]
fn approvers_see_which_keys_change() {
    let review = edited("create-secret.try1-denied", |request| {
        request["operation"] = "UPDATE".into();
        request["object"]["data"]["user"] = "YXBw".into();
        request["oldObject"] = request["object"].clone();
        request["object"]["data"]["password"] = "bmV3".into();
    });
    let change = change(&review);
    for side in [&change.before, &change.after] {
        assert_eq!(Vec::from_iter(side["data"].as_object().unwrap().keys()), ["password"]);
    }
    assert_ne!(change.before, change.after);
}

#[test]
fn hash_depends_on_the_key() {
    let review = capture("create-secret.try1-denied");
    let context = Context {
        secret_key: &SecretKey::new([8; 32]),
        has_tolerances: true,
        has_release_tolerances: true,
        has_sync_tolerances: true,
        now: super::now(),
        argocd: &ArgoCdAccounts::for_gate(&Default::default()),
        allowance: &Allowance::new(MAX_BYTES),
    };
    let other = admission::classify(&Review::parse(review.to_string().as_bytes()).unwrap(), context);
    let Classified::Change(other) = other else { panic!("{other:?}") };
    assert_ne!(other.after["data"], change(&review).after["data"]);
}

#[test]
fn faulty_input_is_not_quoted() {
    let review = edited("create-secret.try1-denied", |request| request["dryRun"] = "not-a-real-one".into());
    assert_hidden(Review::parse(review.to_string().as_bytes()).err().unwrap());
    let secret = json!({ "kind": "Secret", "stringData": { "password": "not-a-real-one" } });
    for manifest in [
        json!({ "kind": "List", "items": [secret] }).to_string(),
        json!({ "kind": "List", "items": [{ "kind": "List", "items": [secret] }] }).to_string(),
        json!({ "kind": "SecretList", "items": [{ "stringData": { "password": "not-a-real-one" } }] }).to_string(),
        "kind: Secret\nstringdata: { password: not-a-real-one }".to_owned(),
        "kind: ConfigMap\nmetadata: { name: sh.helm.release.v1.a.v1 }\ndata: { release: not-a-real-one }".to_owned(),
        "kind: Secret\ndata: not-a-real-one".to_owned(),
        "kind: Secret\ndata: { password: [not-a-real-one] }".to_owned(),
        "kind: Secret\nstringData: { password: *not-a-real-one }".to_owned(),
    ] {
        assert_hidden(Manifest::parse(&manifest, &KEY, MAX_BYTES));
    }
}
