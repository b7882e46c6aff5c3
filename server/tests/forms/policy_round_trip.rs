//! Random policies: opening one in the editor and saving it changes nothing.

use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use super::acme::{OWNER_EMAIL, acme, merged};

fn one_of(random: &mut StdRng, values: &Value) -> Value {
    values.as_array().unwrap().choose(random).unwrap().clone()
}

/// Merges one random value of each list, or none.
fn some_of(random: &mut StdRng, mut base: Value, lists: &[Value]) -> Value {
    for list in lists {
        if random.random_bool(0.6) {
            base = merged(base, one_of(random, list));
        }
    }
    base
}

fn random_conditions(random: &mut StdRng) -> Value {
    let environments = json!([
        ["production"],
        ["Production"],
        ["prod", "production"],
        ["staging"],
        ["qa"],
        ["production", "staging"],
        ["eu, west"],
        ["production,staging"],
        ["all"],
        ["chosen"],
        ["named:qa"],
    ]);
    let lists = [
        json!([{ "environments": one_of(random, &environments) }]),
        json!([{ "labels": { "tier": "critical" } }, { "labels": { "tier": ["high", "low"], "team": "a-b" } }]),
        json!([{ "weekdays": ["sat", "sun"] }, { "weekdays": ["mon"] }]),
        json!([{ "startHour": 18, "endHour": 9 }, { "startHour": 0, "endHour": 24 }]),
        json!([{ "timeMatch": "any" }]),
        json!([{ "timezone": "Europe/Istanbul" }, { "timezone": "UTC" }]),
        json!([{ "changes": ["destroy", "secret"] }]),
        json!([{ "requireReason": true }]),
        json!([{ "unknownTrigger": "allow" }, { "unknownTrigger": "block" }, { "unknownTrigger": "block-unproved" }]),
        json!([{ "during": "Holidays" }]),
        json!([
            { "requireTicket": { "prefixes": ["OPS", "CHG"] } },
            { "requireTicket": { "prefixes": ["OPS"], "link": "https://tickets.example/{ticket}" } },
        ]),
    ];
    some_of(random, json!({}), &lists)
}

fn random_policy(random: &mut StdRng, name: &str, scope: &str) -> Value {
    let quorum_parts = [
        json!([{ "minApprovals": 3 }]),
        json!([{ "minDistinctTeams": 2 }]),
        json!([{ "requiredTeamIds": ["SRE"] }, { "requiredTeamIds": ["SRE", "platform", "Sales, Europe"] }]),
        json!([{ "requiredOrgRoles": ["tech-lead"] }]),
        json!([{ "requiredUserIds": [OWNER_EMAIL] }]),
    ];
    let quorum = some_of(random, json!({ "minApprovals": 1 }), &quorum_parts);
    let lists = [
        json!([{ "description": "One line" }, { "description": "From\r\na browser" }, { "description": "Two\n\nparagraphs with <b> & “quotes”" }]),
        json!([
            { "actions": ["release.deploy"] },
            { "actions": ["release.deploy", "promotion.execute", "rollback.execute"] },
            { "actions": ["cluster.scale", "command.execute"] },
            { "actions": ["dns.change"] },
            { "actions": [], "exceptActions": ["environment.policy_update", "break_glass.initiate"] },
            { "actions": [], "exceptActions": ["environment.policy_update", "dns.change"] },
        ]),
        json!([
            { "approvers": {} },
            { "approvers": { "teams": ["Sales, Europe"], "orgRoles": ["admin"], "users": [OWNER_EMAIL] } },
        ]),
        json!([{ "requesterCanApprove": true }]),
        json!([{ "requireStepUp": true }]),
        json!([{ "allowDelegates": true }]),
        json!([{ "allowChatApproval": true }]),
        json!([
            { "reminders": { "remindAfterHours": 4 } },
            { "reminders": { "escalateAfterHours": 24, "escalateTo": "SRE" } },
        ]),
        json!([{ "stage": 2 }]),
        json!([{ "waitMinutes": 90 }]),
        json!([
            { "requireSuccessIn": { "environments": ["staging"] } },
            { "requireSuccessIn": { "environments": ["staging", "qa"], "soakMinutes": 60 } },
        ]),
    ];
    let conditions = random_conditions(random);
    let base = json!({ "name": name, "scope": scope, "actions": ["rollback.execute"], "quorum": quorum, "conditions": conditions });
    some_of(random, base, &lists)
}

#[tokio::test]
async fn saving_an_untouched_policy_changes_nothing() {
    let acme = acme().await;
    acme.create_api_project().await;
    acme.create_teams_and_role().await;
    acme.create("/teams", json!({ "name": "Sales, Europe" })).await;
    acme.create("/environments", json!({ "project": "api", "name": "prod" })).await;
    acme.create("/clusters", json!({ "slug": "eu-1", "name": "Europe" })).await;
    acme.rest.post("/actions", json!({ "key": "dns.change" })).await;
    let windows = json!([{ "kind": "deny", "start": "2020-12-24T00:00", "end": "2020-12-27T00:00" }]);
    acme.create("/schedules", json!({ "schedule": { "name": "Holidays", "windows": windows }, "bindings": [] })).await;
    let places = [
        ("organization", json!({ "organization": true })),
        ("project", json!({ "project": "api" })),
        ("environment", json!({ "environment": "api/production" })),
        ("cluster", json!({ "cluster": "eu-1" })),
    ];
    let owner = acme.owner().await;
    let mut random = StdRng::seed_from_u64(1);
    for number in 0..48 {
        let (scope, place) = &places[number % places.len()];
        let policy = random_policy(&mut random, &format!("Policy {number}"), scope);
        let id = acme.create("/approval-policies", policy.clone()).await;
        if random.random_bool(0.6) {
            acme.create("/policy-bindings", merged(place.clone(), json!({ "policy": id }))).await;
        }
        let before = acme.rest.get(&format!("/approval-policies/{id}")).await;

        owner.open(&format!("/approval-policies/{id}/edit")).await;
        owner.press("Save new version").await;

        assert_eq!(acme.rest.get(&format!("/approval-policies/{id}")).await, before, "{policy}");
        owner.assert_notice("Nothing was changed.");
    }
}
