//! The brief's three policies mean the same over REST, in a file and in the editor.

use axum::http::Method;
use serde_json::{Value, json};

use super::{id_of, list};
use crate::forms::acme::{Installation, OWNER_EMAIL, acme, merged};

fn off_hours() -> Value {
    let conditions = json!({
        "startHour": 18, "endHour": 9, "weekdays": ["saturday", "sunday"], "timezone": "Europe/Istanbul", "requireReason": true,
    });
    json!({ "name": "Off-Hours Change Gate", "scope": "organization", "conditions": conditions, "quorum": { "minApprovals": 1 } })
}

fn policies_and_places() -> [(Value, Value); 3] {
    let deploy = json!({
        "name": "Production Deploy Gate", "scope": "environment", "requesterCanApprove": false,
        "quorum": { "minApprovals": 2, "requiredTeamIds": ["SRE"] },
    });
    let release = json!({
        "name": "Production Release Approval", "scope": "project", "requesterCanApprove": false,
        "conditions": { "environments": ["production"] }, "quorum": { "minApprovals": 2, "requiredTeamIds": ["security"] },
    });
    [
        (off_hours(), json!({ "organization": true })),
        (deploy, json!({ "environment": "api/production" })),
        (release, json!({ "project": "api" })),
    ]
}

async fn with_teams() -> Installation {
    let acme = acme().await;
    acme.create_api_project().await;
    for name in ["SRE", "security"] {
        acme.create("/teams", json!({ "name": name, "members": [] })).await;
    }
    acme
}

async fn assert_means_the_brief(acme: &Installation) {
    let matched = async |action: &str, target: Value, at: &str| {
        let body = json!({ "actor": OWNER_EMAIL, "action": action, "target": target, "reason": "Try it", "at": at });
        let policies = acme.rest.post("/simulations", body).await["policies"].clone();
        policies.as_array().unwrap().iter().filter(|policy| policy["matched"] == true).count()
    };
    let to = |environment| json!({ "project": "api", "environment": environment });
    let [tuesday_noon, tuesday_night, saturday_noon, saturday_night] = [
        "2026-01-06T12:00:00+03:00",
        "2026-01-06T22:00:00+03:00",
        "2026-01-10T12:00:00+03:00",
        "2026-01-10T22:00:00+03:00",
    ];
    for (at, off_hours) in [(tuesday_noon, 0), (tuesday_night, 1), (saturday_noon, 1), (saturday_night, 1)] {
        assert_eq!(matched("release.deploy", to("staging"), at).await, off_hours, "{at}");
        assert_eq!(matched("release.deploy", to("production"), at).await, off_hours + 2, "{at}");
        assert_eq!(matched("break_glass.initiate", json!({}), at).await, 0, "{at}");
    }
}

#[tokio::test]
async fn over_rest_and_in_a_file_they_cover_nights_and_weekends_but_not_break_glass() {
    let over_rest = with_teams().await;
    for (policy, place) in policies_and_places() {
        over_rest.bind(policy, place).await;
    }
    assert_means_the_brief(&over_rest).await;

    let from_file = with_teams().await;
    let policies = policies_and_places().map(|(policy, _)| policy);
    let bindings = policies_and_places().map(|(policy, place)| merged(place, json!({ "policy": policy["name"] })));
    let file = json!({ "policies": policies, "bindings": bindings });
    from_file.rest.put("/policy-set", file.clone()).await;
    assert_eq!(from_file.rest.get("/policy-set").await, over_rest.rest.get("/policy-set").await);
    assert_eq!(from_file.rest.post("/policy-set/plan", file).await["changes"], json!([]));
}

#[tokio::test]
async fn the_editor_has_the_same_defaults() {
    let acme = with_teams().await;
    let owner = acme.owner().await.main();
    owner.open("/approval-policies/new").await;
    owner.fill("Name", "Typed");
    owner.expand("Days and hours");
    owner.check("Sat");
    owner.check("Sun");
    owner.fill("From hour", "18");
    owner.fill("To hour", "9");
    owner.press("Create policy").await;

    let typed = list(&acme, "/approval-policies").await.remove(0)["policy"].clone();
    let sent = acme.rest.post("/approval-policies", off_hours()).await["policy"].clone();
    assert_eq!(typed["conditions"]["timeMatch"], "any");
    assert_eq!(
        (&typed["exceptActions"], &typed["conditions"]["timeMatch"]),
        (&sent["exceptActions"], &sent["conditions"]["timeMatch"])
    );
}

#[tokio::test]
async fn a_default_never_changes_a_stored_policy() {
    let acme = with_teams().await;
    let mut stored = merged(off_hours(), json!({ "exceptActions": [] }));
    stored["conditions"]["timeMatch"] = json!("all");
    let created = acme.rest.post("/approval-policies", stored).await;
    let export = acme.rest.get("/policy-set").await;
    assert_eq!(acme.rest.post("/policy-set/plan", export).await["changes"], json!([]));

    for (method, path, body) in [
        (Method::POST, format!("/approval-policies/{}/versions", id_of(&created)), json!({ "policy": off_hours() })),
        (Method::PUT, "/policy-set".to_owned(), json!({ "policies": [off_hours()], "bindings": [] })),
    ] {
        let (status, refusal) = acme.rest.call(method, &path, Some(body)).await;
        assert_eq!(status, 422, "{refusal}");
        for line in ["add `exceptActions: []`", "add `timeMatch: all`"] {
            assert!(refusal.to_string().contains(line), "{refusal}");
        }
    }
}
