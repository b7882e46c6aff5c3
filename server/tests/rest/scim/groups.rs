//! Teams and access granted by SCIM groups, alone and combined with a login's group claim.

use serde_json::{Value, json};

use super::{scim, scim_with};

const FI: &str = "fi@example.com";

fn gives_sre(group: &str) -> Value {
    json!({ "groups": [{ "group": group, "teams": ["SRE"] }] })
}

#[tokio::test]
async fn every_way_to_leave_a_group_counts_at_once_even_if_the_last_login_named_it() {
    let scim = scim().await;
    scim.rules("", &gives_sre("sre")).await.expect(200);
    let (fi, gus) = (scim.user(FI).await, scim.user("gus@example.com").await);
    let group = scim.group("sre", &[&gus]).await;
    for leave in [
        json!({ "op": "remove", "path": format!("members[value eq \"{fi}\"]") }),
        json!({ "op": "Remove", "path": "members", "value": [{ "$ref": null, "value": fi.to_uppercase() }] }),
        json!({ "op": "replace", "path": "members", "value": [{ "value": gus, "display": "Gus" }, { "value": "gone" }] }),
    ] {
        scim.patch(&group, json!([{ "op": "Add", "path": "members", "value": [{ "value": fi }] }])).await.expect(200);
        assert_eq!(scim.held(FI, "teams").await, ["SRE"]);
        scim.log_in("fi", FI, &["sre"]).await.unwrap();
        scim.patch(&group, json!([leave])).await.expect(200);
        assert!(scim.held(FI, "teams").await.is_empty(), "{leave}");
        assert_eq!(scim.held("gus@example.com", "teams").await, ["SRE"], "{leave}");
    }
    // A later login's group claim takes precedence.
    scim.log_in("fi", FI, &["sre"]).await.unwrap();
    assert_eq!(scim.held(FI, "teams").await, ["SRE"]);

    let none = json!([{ "op": "remove", "path": "members", "value": [] }]);
    assert_eq!(scim.patch(&group, none).await.expect(200)["members"][0]["value"], gus);
    scim.delete(&group).await.expect(204);
    assert!(scim.held("gus@example.com", "teams").await.is_empty());
}

#[tokio::test]
async fn a_provider_that_sends_only_users_leaves_teams_alone() {
    let scim = scim().await;
    scim.rules("", &gives_sre("sre")).await.expect(200);
    scim.user("ana@example.com").await;
    assert_eq!(scim.held("ana@example.com", "teams").await, ["SRE"]);
}

#[tokio::test]
async fn a_rule_needs_no_group_claim_and_outlasts_renaming() {
    let scim = scim_with(false).await;
    let group = scim.group("sre", &[&scim.user(FI).await]).await;
    let rules =
        json!({ "groups": [{ "group": "id-of-sre", "teams": ["SRE"] }, { "group": "sre", "teams": ["platform"] }] });
    let asked = scim.rules("", &rules).await.expect(409);
    scim.rules(&format!("?confirm={}", asked["confirm"].as_str().unwrap()), &rules).await.expect(200);
    assert_eq!(scim.held(FI, "teams").await.len(), 2);
    scim.by_hand(FI, json!({ "teams": [] })).await.expect(422);

    let renamed = json!([{ "op": "replace", "value": { "id": "any", "displayName": "reliability" } }]);
    scim.patch(&group, renamed).await.expect(200);
    assert_eq!(scim.held(FI, "teams").await.len(), 2);
    assert!(scim.log().await.contains("the Okta group sre, which is now called reliability"));

    // After SCIM is turned off, rules can still be removed one by one, and teams can be changed manually.
    scim.api.delete(&scim.di, "/single-sign-on/scim").await.expect(204);
    scim.rules("", &gives_sre("id-of-sre")).await.expect(200);
    scim.by_hand(FI, json!({ "teams": [] })).await.expect(200);
}

#[tokio::test]
async fn an_old_login_does_not_bring_back_the_groups_of_a_deleted_user() {
    let scim = scim().await;
    scim.rules("", &gives_sre("sre")).await.expect(200);
    let user = scim.user(FI).await;
    scim.log_in("fi", FI, &["sre"]).await.unwrap();
    scim.delete(&format!("/Users/{user}")).await.expect(204);
    assert!(scim.held(FI, "teams").await.is_empty());
    scim.user(FI).await;
    assert!(scim.held(FI, "teams").await.is_empty());
    scim.api.delete(&scim.di, "/single-sign-on/scim").await.expect(204);
    scim.rules("", &gives_sre("sre")).await.expect(200);
    assert!(scim.held(FI, "teams").await.is_empty());
}

#[tokio::test]
async fn a_joining_rule_follows_its_renamed_group() {
    let scim = scim().await;
    let group = scim.group("sre", &[]).await;
    scim.rules("", &json!({ "joining": [{ "group": "sre", "orgRole": "member" }] })).await.expect(200);
    scim.patch(&group, json!([{ "op": "replace", "path": "displayName", "value": "platform" }])).await.expect(200);
    assert!(scim.log_in("gus", "gus@example.com", &["sre"]).await.is_err());
    scim.log_in("fi", FI, &["platform"]).await.unwrap();
}
