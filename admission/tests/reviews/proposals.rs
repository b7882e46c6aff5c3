use crate::{capture, change, classify, edited, names};
use admission::{Change, Classified, Proposal, ReleaseHistory};
use governance::payloads::danger::{Danger, Doubt};
use serde_json::json;

fn propose(change: &Change) -> Proposal {
    Proposal::new(change, Default::default(), &ReleaseHistory::default())
}

#[test]
fn every_change_is_a_readable_payload_without_hashes() {
    for name in names("") {
        let Classified::Change(change) = classify(&capture(&name)) else { continue };
        let proposal = propose(&change);
        let (payload, summary) = (proposal.payload(), proposal.summary());
        assert!(!format!("{payload:?}").contains("hidden:"), "{name}");
        assert!(!summary.lines.is_empty() || summary.headline == change.title(), "{name}");
        let reasons = ["a command, a token or a sync", "depends on what Argo CD deploys", "An operator decides"];
        let is_opaque = summary.notes.iter().any(|note| reasons.iter().any(|reason| note.contains(reason)));
        assert!(is_opaque || summary.doubt != Some(Doubt::Unreadable), "{name}: {:?}", summary.notes);
    }
}

#[test]
fn name_cannot_add_lines_to_the_payload() {
    let review = edited("delete.try1-denied", |request| request["name"] = "a\nkind: Secret\u{2028}b: c".into());
    let text = propose(&change(&review)).payload().text();
    assert!(text.lines().skip(1).all(|line| line.starts_with("# ")) && !text.contains('\u{2028}'), "{text}");
}

#[test]
fn secret_shows_which_keys_change_and_other_kinds_hide_nothing() {
    let update = |kind: &str, new: &str| {
        let review = edited("apply-update.try1-denied", |request| {
            let object = |value| json!({ "kind": kind, "data": { "kept": "YQ==", "changed": value } });
            (request["oldObject"], request["object"]) = (object("YQ=="), object(new));
            request["kind"]["kind"] = kind.into();
        });
        propose(&change(&review)).payload()
    };
    let secret = update("Secret", "Yg==");
    assert!(secret.before().unwrap().contains("changed: (hidden)\n"));
    assert!(secret.text().contains("changed: (hidden, new value)\n") && !secret.text().contains("kept"));
    assert!(update("ConfigMap", "hidden:abcd").text().contains("changed: hidden:abcd"));
}

#[test]
fn new_port_of_a_load_balancer_is_an_exposure() {
    let review = edited("apply-update.try1-denied", |request| {
        let service =
            |port| json!({ "kind": "Service", "spec": { "type": "LoadBalancer", "ports": [{ "port": port }] } });
        (request["oldObject"], request["object"]) = (service(443), service(22));
        (request["kind"]["kind"], request["resource"]) =
            ("Service".into(), json!({ "group": "", "resource": "services" }));
    });
    assert_eq!(propose(&change(&review)).summary().dangers, Danger::Exposure.into());
}
