//! Tests of picking the deployment that a release is compared with.

use super::{JSON, YAML, payload};
use governance::ids::RequestId;
use governance::payloads::change_summary::ReleaseOutline;
use governance::payloads::comparison::{BaseDoubt, LegsInReasons, PastRelease, choose_base};
use reader::read_changes;
use uuid::Uuid;

fn outline(media_type: &str, text: &str) -> ReleaseOutline {
    read_changes(&payload(media_type, None, text)).outline().clone()
}

/// Reads "eu: web worker v2" as the leg, the workloads and the version of manifests with a shared namespace and ConfigMap.
fn release(words: &str) -> ReleaseOutline {
    let (leg, words) = words.split_once(": ").map_or((None, words), |(leg, words)| (Some(leg.to_owned()), words));
    let (workloads, version) = words.rsplit_once(' ').unwrap_or(("", words));
    let object =
        |kind: &str, name: &str| format!("---\nkind: {kind}\nmetadata: {{ name: {name} }}\nversion: {version}\n");
    let mut text = object("Namespace", "shop") + &object("ConfigMap", "shared");
    text.extend(workloads.split_whitespace().map(|name| object("Deployment", name)));
    ReleaseOutline { leg, ..outline(YAML, &text) }
}

/// `past` has the oldest first. Returns the indexes of the base and of a later deployment of the same payload.
fn choose(past: Vec<ReleaseOutline>, release: &ReleaseOutline) -> Result<(u128, Option<u128>), BaseDoubt> {
    let mut past = Vec::from_iter(
        (0..).zip(past).map(|(id, outline)| PastRelease { id: RequestId(Uuid::from_u128(id)), outline }),
    );
    past.reverse();
    choose_base(release, &past).map(|base| (base.id.0.as_u128(), base.same_as.map(|id| id.0.as_u128())))
}

#[test]
fn base_is_the_last_success_of_the_same_part_and_leg() {
    for (past, new, expected) in [
        (&["web v1", "web v2"][..], "web v3", Ok((1, None))),
        (&["web v1", "worker v1"], "web v2", Ok((0, None))),
        (&["web v1"], "worker v1", Err(BaseDoubt::OtherPart)),
        (&["web v1", "worker v1"], "web worker v2", Err(BaseDoubt::SeveralParts)),
        // A workload that leaves a release stays a loss, also if it was the only one.
        (&["web worker v1"], "web v2", Ok((0, None))),
        (&["web v1"], "v2", Ok((0, None))),
        (&["web worker v1", "web v2"], "web worker v3", Ok((1, None))),
        (&["v1", "web v1"], "v2", Ok((0, None))),
        (&["eu: web v1", "us: web v1", "eu: web v2"], "us: web v2", Ok((1, None))),
        (&["eu: web v1", "us: web v2"], "us: web v2", Ok((1, None))),
        (&["eu: web v1"], "us: web v1", Err(BaseDoubt::OtherLeg)),
        (&["web v1", "eu: web v2"], "web v2", Err(BaseDoubt::OtherLeg)),
        (&["web v1", "eu: web v2"], "us: web v2", Ok((0, None))),
        (&["web v1", "web v2", "web v2"], "web v2", Ok((0, Some(2)))),
        (&["web v1", "web v2"], "us: web v2", Ok((0, Some(1)))),
        (&["eu: web v1", "web v2"], "web v2", Err(BaseDoubt::SamePayload)),
        (&["eu: web v2", "web v1"], "eu: web v2", Err(BaseDoubt::WithoutLeg)),
        (&["eu: web v1", "web v2"], "eu: web v2", Ok((0, None))),
    ] {
        let chosen = choose(past.iter().copied().map(release).collect(), &release(new));
        assert_eq!(chosen, expected, "{new} after {past:?}");
    }
}

#[test]
fn a_renamed_workload_is_known_by_its_service() {
    let shop = |kind: &str, tag: u32| {
        outline(
            YAML,
            &format!(
                "kind: Service\nmetadata: {{ name: shop }}\n---\nkind: {kind}\nmetadata: {{ name: shop }}\ntag: {tag}\n"
            ),
        )
    };
    assert_eq!(choose(vec![shop("Deployment", 1)], &shop("StatefulSet", 2)), Ok((0, None)));
    // The same workload is the better base, even after a canary behind the same Service.
    assert_eq!(choose(vec![shop("Deployment", 1), shop("Rollout", 2)], &shop("Deployment", 3)), Ok((0, None)));
}

#[test]
fn task_definitions_go_by_their_family_and_compose_files_by_their_services() {
    let task = |family: &str, cpu: u32| outline(JSON, &format!(r#"{{"family": "{family}", "cpu": {cpu}}}"#));
    assert_eq!(choose(vec![task("web", 1), task("worker", 1)], &task("web", 2)), Ok((0, None)));
    let compose = |name: &str, tag: u32| outline(YAML, &format!("services:\n  {name}:\n    image: app:{tag}\n"));
    assert_eq!(choose(vec![compose("web", 1), compose("worker", 1)], &compose("web", 2)), Ok((0, None)));
}

#[test]
fn prefix_of_a_reason_is_a_leg_only_if_its_message_has_another_one() {
    let past = [
        "[eu] Fix",
        "[us] Fix",
        "[EU-1] Fix",
        "[OPS-17] Tidy",
        "[OPS-18] Tidy",
        "[skip ci] Bump",
        "[1] Retry",
        "[2] Retry",
    ];
    let legs = LegsInReasons::from_reasons(past);
    for (reason, leg) in [
        ("[eu] Something new", Some("eu")),
        ("[us] [OPS-9] Something new", Some("us")),
        ("[EU-1] Again", Some("EU-1")),
        ("[OPS-17] Again", None),
        ("[skip ci] Bump", None),
        ("[2] Retry", None),
        ("eu", None),
    ] {
        assert_eq!(legs.find(reason), leg, "{reason}");
    }
}
