use crate::{actions, another, capture, change, classify, edited, leaves, names};
use admission::{Classified, Obstacle, Proposal, Release, ReleaseHistory, Tool};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use flate2::Compression;
use flate2::read::{GzDecoder, GzEncoder};
use governance::payloads::danger::Danger;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::io::Read;

/// The update that marks the upgrade as deployed.
const LAST_CALL: &str = "helm4-upgrade.try2-allowed-20";

fn release(review: &Value) -> Release {
    let Some(Tool::Helm(release)) = change(review).tool else { panic!("not a release") };
    release
}

/// Returns the release of a review as it follows the one that `earlier` has deployed.
fn following(earlier: &str, review: &Value) -> Release {
    let mut last = release(&capture(&format!("{earlier}.try1-denied")));
    last.revision = release(review).revision - 1;
    let mut history = ReleaseHistory::default();
    history.record(last);
    change(review).with_history(&history, &BTreeMap::new()).release().unwrap().clone()
}

pub fn edit_release(secret: &mut Value, edit: impl FnOnce(&mut Value)) {
    let stored = STANDARD.decode(STANDARD.decode(secret["data"]["release"].as_str().unwrap()).unwrap()).unwrap();
    let mut release: Value = serde_json::from_reader(GzDecoder::new(stored.as_slice())).unwrap();
    edit(&mut release);
    let mut stored = Vec::new();
    GzEncoder::new(release.to_string().as_bytes(), Compression::fast()).read_to_end(&mut stored).unwrap();
    secret["data"]["release"] = STANDARD.encode(STANDARD.encode(stored)).into();
}

#[test]
fn one_approval_covers_every_call_of_a_command() {
    for (earlier, command, action) in [
        ("helm4-install", "helm4-install", "manifest.apply"),
        ("helm4-install", "helm4-upgrade", "manifest.apply"),
        ("helm3-install", "helm3-upgrade", "manifest.apply"),
        ("helm4-upgrade", "helm4-rollback", "cluster.rollback"),
    ] {
        let asked = capture(&format!("{command}.try1-denied"));
        assert_eq!(actions(&asked), action, "{command}");
        // The permit is stored between the calls.
        let approved: Release = serde_json::from_value(json!(following(earlier, &asked))).unwrap();
        let calls = names(&format!("{command}.try2"));
        for name in &calls[1..] {
            if let Classified::Change(change) = classify(&capture(name)) {
                assert!(approved.covers(&change, &BTreeSet::new()), "{name}");
            }
        }
        assert_eq!(actions(&capture(calls.last().unwrap())), "succeeded", "{command}");
    }
}

#[test]
fn release_covers_no_other_value() {
    let approved = release(&capture("helm4-install.try1-denied"));
    // The API server sets these, or Helm does.
    let open = [
        "/uid",
        "/generation",
        "/creationTimestamp",
        "/managedFields",
        "/status",
        "template.generation",
        "meta.helm.sh",
        "/clusterIP",
        "/ipFamilies",
    ];
    let mut tried = 0;
    for number in 5..=16 {
        let review = capture(&format!("helm4-install.try2-allowed-{number:02}"));
        for pointer in leaves(&review["request"]["object"], "/request/object") {
            let identifies = ["apiVersion", "metadata/name", "metadata/namespace"]
                .iter()
                .any(|key| pointer == format!("/request/object/{key}"));
            if identifies || open.iter().any(|part| pointer.contains(part)) {
                continue;
            }
            let mut other = review.clone();
            let value = other.pointer_mut(&pointer).unwrap();
            *value = another(value);
            assert!(!approved.covers(&change(&other), &BTreeSet::new()), "{number} {pointer}");
            tried += 1;
        }
    }
    assert!(tried > 150, "{tried}");
}

#[test]
fn release_covers_no_other_object() {
    let (install, upgrade) =
        (release(&capture("helm4-install.try1-denied")), release(&capture("helm4-upgrade.try1-denied")));
    let deployment = "helm4-install.try2-allowed-13";
    assert!(!upgrade.covers(&change(&capture(deployment)), &BTreeSet::new()), "the earlier image");
    assert!(
        !install.covers(&change(&edited(deployment, |request| request["namespace"] = "shop".into())), &BTreeSet::new())
    );
    let renamed = edited(deployment, |request| {
        request["name"] = "five".into();
        request["object"]["metadata"]["name"] = "five".into();
    });
    assert!(!install.covers(&change(&renamed), &BTreeSet::new()));

    let dropped = change(&capture("helm4-upgrade.try2-allowed-18"));
    assert!(!upgrade.covers(&dropped, &BTreeSet::new()), "the earlier release is unknown");
    let upgrade = following("helm4-install", &capture("helm4-upgrade.try1-denied"));
    assert!(upgrade.covers(&dropped, &BTreeSet::new()) && !install.covers(&dropped, &BTreeSet::new()));
    for other in ["helm3-upgrade.try2-allowed-13", "delete.try1-denied", "exec.try2-allowed", "scale.try1-denied"] {
        assert!(!upgrade.covers(&change(&capture(other)), &BTreeSet::new()), "{other}");
    }
}

#[test]
fn release_deletes_a_hook_with_data_only_if_it_is_temporary_or_shown_as_replaced() {
    let claim = "PersistentVolumeClaim";
    for (kind, phase, [old_policy, new_policy], operation, is_covered) in [
        (claim, "pre-install", ["", ""], "DELETE", false),
        ("Namespace", "pre-install", ["", ""], "DELETE", false),
        (claim, "pre-install", ["", "hook-succeeded"], "DELETE", false),
        (claim, "pre-install", ["", "hook-succeeded"], "UPDATE", false),
        (claim, "pre-install", ["", "hook-failed"], "UPDATE", true),
        (claim, "pre-install", ["hook-succeeded"; 2], "DELETE", true),
        (claim, "pre-install,pre-upgrade", ["", ""], "DELETE", true),
        ("ConfigMap", "pre-install", ["", ""], "DELETE", true),
    ] {
        let hook = |policy: &str| {
            let annotations = json!({ "helm.sh/hook": phase, "helm.sh/hook-delete-policy": policy });
            json!({ "apiVersion": "v1", "kind": kind, "metadata": { "name": "data", "annotations": annotations } })
        };
        let hooks = json!([{ "manifest": hook(new_policy).to_string(), "events": ["pre-install"] }]);
        let install = edited("helm4-install.try1-denied", |request| {
            edit_release(&mut request["object"], |release| release["hooks"] = hooks.clone());
        });
        let call = edited("helm4-upgrade.try2-allowed-18", |request| {
            request["name"] = "data".into();
            request["kind"] = json!({ "group": "", "version": "v1", "kind": kind });
            request["resource"] =
                json!({ "group": "", "version": "v1", "resource": format!("{kind}s").to_lowercase() });
            request["operation"] = operation.into();
            request["oldObject"] = hook(old_policy);
            request["object"] = if operation == "UPDATE" { hook(new_policy) } else { Value::Null };
        });
        assert_eq!(release(&install).covers(&change(&call), &BTreeSet::new()), is_covered, "{call}");
        if operation == "DELETE" {
            let mut uninstall = release(&install);
            uninstall.is_uninstall = true;
            assert!(uninstall.covers(&change(&call), &BTreeSet::new()), "{call}");
            let way_back = release(&install).way_back(&uninstall, false, &ReleaseHistory::default()).unwrap();
            assert_eq!(way_back.covers(&change(&call), &BTreeSet::new()), is_covered, "{call}");
        }
    }
}

#[test]
fn other_manifest_or_hook_needs_another_approval() {
    let name = "helm4-upgrade.try1-denied";
    for pointer in ["/manifest", "/hooks/0/manifest"] {
        let other = edited(name, |request| {
            edit_release(&mut request["object"], |release| *release.pointer_mut(pointer).unwrap() = "kind: Pod".into());
        });
        assert_ne!(change(&other).digest(), change(&capture(name)).digest(), "{pointer}");
    }
}

#[test]
fn release_secret_is_exempt_only_while_it_keeps_its_manifest() {
    let update =
        |edit: &dyn Fn(&mut Value)| actions(&edited(LAST_CALL, |request| edit_release(&mut request["object"], edit)));
    assert_eq!(update(&|release| release["info"]["status"] = "failed".into()), "failed");
    assert_eq!(update(&|release| release["manifest"] = "kind: Pod".into()), "manifest.apply");
    assert_eq!(
        actions(&edited(LAST_CALL, |request| request["object"]["data"]["more"] = "eA==".into())),
        "manifest.apply"
    );

    let delete = |name| {
        actions(&edited(name, |request| {
            request["operation"] = "DELETE".into();
            request["oldObject"] = request["object"].take();
        }))
    };
    assert_eq!(delete("helm4-upgrade.try2-allowed-19"), "exempt");
    assert_eq!(delete(LAST_CALL), "resource.delete");
}

#[test]
fn uninstall_covers_only_deleting_its_objects() {
    let review = edited("helm4-install.try2-allowed-17", |request| {
        edit_release(&mut request["object"], |release| release["info"]["status"] = json!("uninstalling"));
    });
    assert_eq!(actions(&review), "resource.delete");
    let uninstall = release(&review);
    assert!(uninstall.covers(&change(&capture("helm4-upgrade.try2-allowed-18")), &BTreeSet::new()));
    assert!(!uninstall.covers(&change(&capture("helm4-install.try2-allowed-13")), &BTreeSet::new()));
}

#[test]
fn release_must_belong_to_its_secret() {
    for key in ["name", "namespace"] {
        let review = edited("helm4-install.try1-denied", |request| {
            edit_release(&mut request["object"], |release| release[key] = "shop".into());
        });
        let change = change(&review);
        assert_eq!((change.obstacle, change.tool), (Some(Obstacle::UnreadableRelease), None), "{key}");
    }
}

#[test]
fn dry_run_finishes_no_release() {
    assert_eq!(actions(&edited(LAST_CALL, |request| request["dryRun"] = true.into())), "exempt");
}

#[test]
fn upgrade_deletes_nothing_that_helm_keeps() {
    let kept = edited("helm4-upgrade.try2-allowed-18", |request| {
        request["oldObject"]["metadata"]["annotations"]["helm.sh/resource-policy"] = "keep".into();
    });
    assert!(
        !following("helm4-install", &capture("helm4-upgrade.try1-denied")).covers(&change(&kept), &BTreeSet::new())
    );
}

#[test]
fn joined_releases_name_helm_first_if_one_has_a_hook_job() {
    let propose = |kind: &str| {
        let hook = json!({ "apiVersion": "v1", "kind": kind, "metadata": { "name": "migrate" } });
        let hooks = json!([{ "manifest": hook.to_string(), "events": ["pre-install"] }]);
        let install = edited("helm4-install.try1-denied", |request| {
            edit_release(&mut request["object"], |release| release["hooks"] = hooks.clone());
        });
        Proposal::new(&change(&install), BTreeSet::new(), &ReleaseHistory::default())
    };
    for kinds in [["Job", "Pod"], ["Pod", "Job"], ["Pod", "Pod"]] {
        let payload = Proposal::join(kinds.map(propose)).unwrap().payload();
        for text in [payload.before().unwrap(), payload.text()] {
            assert_eq!(text.starts_with("# Applied by Helm\n"), kinds.contains(&"Job"), "{kinds:?}");
        }
    }
}

/// Proposes an upgrade that replaces a Job with the hook `NAME-2`. `is_hook` says whether Helm ran the old Job as a hook.
fn renaming_job(name: &str, is_hook: bool) -> Proposal {
    let job = |version: u8| {
        let metadata = json!({ "name": format!("{name}-{version}"), "annotations": { "helm.sh/hook": "pre-upgrade" } });
        json!({ "apiVersion": "batch/v1", "kind": "Job", "metadata": metadata })
    };
    let with_job = |version, is_hook| {
        let (items, hooks) = if is_hook {
            (json!([]), json!([{ "manifest": job(version).to_string(), "events": ["pre-upgrade"] }]))
        } else {
            (json!([job(version)]), json!([]))
        };
        edited("helm4-upgrade.try1-denied", |request| {
            edit_release(&mut request["object"], |release| {
                release["manifest"] = json!({ "apiVersion": "v1", "kind": "List", "items": items }).to_string().into();
                release["hooks"] = hooks;
            });
        })
    };
    let mut last = release(&with_job(1, is_hook));
    last.revision -= 1;
    let mut history = ReleaseHistory::default();
    history.record(last);
    let upgrade = change(&with_job(2, true)).with_history(&history, &BTreeMap::new());
    Proposal::new(&upgrade, BTreeSet::new(), &history)
}

#[test]
fn renamed_hook_hides_no_deleted_job_of_a_joined_release() {
    for is_hook in [true, false] {
        let joined = Proposal::join([renaming_job("migrate", true), renaming_job("seed", is_hook)]).unwrap();
        assert_eq!(joined.summary().dangers.contains(Danger::Destroy), !is_hook, "{is_hook}");
    }
}
