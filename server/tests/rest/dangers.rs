//! The summary of a payload, and policies with a `changes` condition.

use serde_json::{Value, json};

use crate::rest::api::{Api, TestAuth, api, id};
use crate::rest::command::{countersign, listen};
use crate::rest::examples::{deployment, simple_policy};

const PLAN: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../reader/tests/payloads/tofu/aws.txt");
const ROUTINE: &str = include_str!("../../../reader/tests/payloads/tofu/routine.txt");

fn policy_for_dangers() -> Value {
    let mut policy = simple_policy("Dangerous");
    policy["conditions"] = json!({ "changes": ["destroy", "privilege"] });
    policy
}

fn deployment_with(text: Option<&str>) -> Value {
    let mut body = deployment();
    body["payload"] = json!(text.map(|text| json!({ "text": text })));
    body
}

async fn open(api: &Api, by: &TestAuth, text: Option<&str>) -> Value {
    api.post(by, "/requests", deployment_with(text)).await.expect(201)
}

#[tokio::test]
async fn a_policy_applies_to_dangers_and_to_what_cannot_be_read() {
    let api = api().await;
    let (di, el) = (api.person("di").await, api.person("el").await);
    api.bind_policy(&di, policy_for_dangers()).await;
    let plan = std::fs::read_to_string(PLAN).unwrap();
    for (text, reason) in [
        (Some(ROUTINE), None),
        (Some(&plan), Some("the change destroys something and affects privileges")),
        (
            Some("make deploy"),
            Some("the payload's effect isn't fully known, so this kind of change can't be ruled out"),
        ),
        (Some("replicas: 2"), Some("the current version is missing, so removals can't be ruled out")),
        (None, Some("the request has no payload, so the change could have any danger")),
    ] {
        let gate = if reason.is_some() { "pending" } else { "allowed" };
        let opened = open(&api, &el, text).await;
        let stored = api.get(&el, &format!("/requests/{}", id(&opened))).await.expect(200);
        assert_eq!((&stored["gate"], stored["policies"][0]["appliesBecause"].as_str()), (&json!(gate), reason));
        assert_eq!(stored["payload"], opened["payload"]);
        assert_eq!(api.post(&el, "/simulations", deployment_with(text)).await.expect(200)["gate"], gate);
    }
}

#[tokio::test]
async fn a_replay_uses_the_dangers_of_past_requests() {
    let api = api().await;
    let (di, el) = (api.person("di").await, api.person("el").await);
    for text in [Some(ROUTINE), Some("DROP TABLE a;"), None] {
        open(&api, &el, text).await;
    }
    let replay = api.post(&di, "/replays", json!({ "policy": policy_for_dangers() })).await.expect(200);
    assert_eq!([&replay["requests"], &replay["gatedNow"], &replay["inDoubt"]], [3, 2, 1]);
}

#[tokio::test]
async fn the_command_and_the_api_have_the_same_summary() {
    let api = api().await;
    api.bind_policy(&api.person("di").await, policy_for_dangers()).await;
    let TestAuth::Token(token) = api.pipeline().await else { panic!("a pipeline has a token") };
    let url = listen(&api).await;
    let target = ["--action", "release.deploy", "--project", "api", "--environment", "production", "--payload", PLAN];
    let run =
        countersign(&url, &token, &[&["run"], &target[..], &["--timeout", "1s", "--", "true"]].concat()).await.unwrap();
    let show = countersign(&url, &token, &["request", "show", "2"]).await.unwrap().expect(0);

    let ana = api.person("ana").await;
    let listed = &api.get(&ana, "/requests").await.expect(200)["items"][0];
    assert_eq!(
        (&listed["payload"]["dangers"], listed["payload"].get("summary")),
        (&json!(["destroy", "privilege", "exposure"]), None)
    );
    let request = api.get(&ana, &format!("/requests/{}", id(listed))).await.expect(200);
    let summary = &request["payload"]["summary"];
    assert_eq!(summary["headline"], "Destroys 2, adds 2, changes 2");
    let first = json!({ "text": "Destroy aws_s3_bucket.reports", "dangers": ["destroy"], "line": "L112", "count": 1 });
    assert_eq!(summary["lines"][0], first);
    for output in [run.err, show] {
        for part in
            ["Destroys 2, adds 2, changes 2", "[destroy] Destroy aws_s3_bucket.reports", "because the change destroys"]
        {
            assert!(output.contains(part), "{output}");
        }
    }
}

#[tokio::test]
async fn an_approver_learns_whether_theirs_is_the_last_approval() {
    let api = api().await;
    let mut policy = simple_policy("Two");
    policy["quorum"]["minApprovals"] = json!(2);
    api.bind_policy(&api.person("di").await, policy).await;
    let (ana, bo) = (api.person("ana").await, api.person("bo").await);
    let request = id(&open(&api, &api.person("el").await, None).await);
    let is_last =
        async || api.get(&bo, &format!("/requests/{request}")).await.expect(200)["canApprove"]["last"] == true;
    assert!(!is_last().await);
    api.approve(&ana, &request).await;
    assert!(is_last().await);
}
