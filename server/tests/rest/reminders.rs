//! A policy's reminder and escalation settings over REST.

use serde_json::{Value, json};

use crate::rest::api::{api, id};
use crate::rest::examples::simple_policy;

fn policy_with_reminders(remind_hours: i64, escalate_hours: i64, team: &str) -> Value {
    let mut policy = simple_policy("Told");
    policy["reminders"] =
        json!({ "remindAfterHours": remind_hours, "escalateAfterHours": escalate_hours, "escalateTo": team });
    policy
}

#[tokio::test]
async fn reminders_are_versioned_with_the_policy_and_round_trip() {
    let api = api().await;
    let di = api.person("di").await;
    let created = api.post(&di, "/approval-policies", policy_with_reminders(4, 24, "SRE")).await.expect(201);
    let address = format!("/approval-policies/{}", id(&created));
    let sre = api.cast.sre.to_string();
    let expected = json!({ "remindAfterHours": 4, "escalateAfterHours": 24, "escalateTo": sre });
    assert_eq!(created["policy"]["reminders"], expected, "a team by its id");
    let shown = api.get(&di, &address).await.expect(200);
    assert_eq!(shown["policy"]["reminders"], expected);
    assert_eq!(shown["remindersSay"], "after 4 hours approvers are reminded, after 24 hours SRE is notified");

    let compared =
        api.post(&di, &format!("{address}/comparison"), policy_with_reminders(8, 24, "SRE")).await.expect(200);
    assert_eq!(compared["change"], "same", "who may approve stays as it is: {compared}");
    api.post(&di, &format!("{address}/versions"), json!({ "policy": policy_with_reminders(8, 24, "SRE") }))
        .await
        .expect(201);
    let versions = api.get(&di, &format!("{address}/versions")).await.expect(200);
    let newest = &versions["items"].as_array().or(versions.as_array()).unwrap()[0];
    assert_eq!(newest["changes"], json!([{ "field": "Reminder", "was": "After 4 hours", "is": "After 8 hours" }]));
    assert_eq!(newest["policy"]["reminders"]["remindAfterHours"], 8);
    let plain = api.post(&di, "/approval-policies", simple_policy("Plain")).await.expect(201);
    assert_eq!(plain["policy"].get("reminders"), None);
}

#[tokio::test]
async fn invalid_reminders_get_field_errors() {
    let api = api().await;
    let di = api.person("di").await;
    let refused = api.post(&di, "/approval-policies", policy_with_reminders(0, 400, "galaxy")).await.expect(422);
    let fields: Vec<&str> =
        refused["errors"].as_array().unwrap().iter().map(|error| error["field"].as_str().unwrap()).collect();
    assert_eq!(fields, ["reminders.remindAfterHours", "reminders.escalateAfterHours", "reminders.escalateTo"]);
    let mut typed = simple_policy("Typed");
    typed["reminders"] = json!({ "remindAfter": 4 });
    api.post(&di, "/approval-policies", typed).await.expect(422);
}

#[tokio::test]
async fn pending_request_shows_its_next_reminder_time() {
    let api = api().await;
    let (di, el) = (api.person("di").await, api.person("el").await);
    api.bind_policy(&di, policy_with_reminders(4, 24, "SRE")).await;
    let request = id(&api.deploy(&el).await);
    let shown = api.get(&el, &format!("/requests/{request}")).await.expect(200);
    assert_eq!(shown["upcoming"], json!({ "at": "2026-01-07T16:00:00Z" }));
    api.approve(&di, &request).await;
    assert_eq!(api.get(&el, &format!("/requests/{request}")).await.expect(200).get("upcoming"), None);
}
