//! Cached quorum results stay correct when members, teams or delegations change.

use serde_json::{Value, json};
use service::requests::{counts, upkeep};

use crate::rest::api::{api, id};
use crate::rest::examples::simple_policy;

fn policy_requiring_sre() -> Value {
    let mut policy = simple_policy("SRE");
    policy["quorum"]["requiredTeamIds"] = json!(["SRE"]);
    policy
}

#[tokio::test]
async fn superseded_request_with_quorum_is_approved_when_the_newer_one_ends() {
    let api = api().await;
    let (system, di, el) = (&api.world.system, api.person("di").await, api.person("el").await);
    api.bind_policy(&di, policy_requiring_sre()).await;
    let older = id(&api.deploy(&el).await);
    api.approve(&api.person("cy").await, &older).await;
    let newer = id(&api.deploy(&el).await);
    assert_eq!(upkeep::run(system).await.unwrap(), 0);
    api.patch(&di, &format!("/members/{}", api.cast.cy.member), json!({ "teams": ["SRE"] })).await.expect(200);
    assert_eq!(upkeep::run(system).await.unwrap(), 0);

    // The cancellation records no event about the older request, but must still invalidate its cached quorum.
    api.post(&el, &format!("/requests/{newer}/cancellation"), json!({})).await.expect(200);
    assert_eq!(upkeep::run(system).await.unwrap(), 1);
    assert_eq!(api.get(&el, &format!("/requests/{older}")).await.expect(200)["state"], "approved");
}

#[tokio::test]
async fn needed_approvers_reflect_team_and_delegation_changes() {
    let api = api().await;
    let (system, di) = (&api.world.system, api.person("di").await);
    let mut policy = policy_requiring_sre();
    policy["allowDelegates"] = json!(true);
    api.bind_policy(&di, policy).await;
    let path = format!("/requests/{}", id(&api.deploy(&api.person("el").await).await));
    let seen = async || {
        let needed = async |who| counts(system, who).await.unwrap().waiting_for_me;
        let says = api.get(&di, &path).await.expect(200)["finish"]["says"].clone();
        (needed(&api.cast.di).await, needed(&api.cast.cy).await, says)
    };
    assert_eq!(seen().await, (0, 0, json!("Ana or Bo")));
    let away = json!({ "delegate": "Cy", "firstDay": "2026-01-07", "lastDay": "2026-01-09" });
    api.post(&api.person("ana").await, "/delegations", away).await.expect(201);
    assert_eq!(seen().await, (0, 1, json!("Ana or Bo")));
    api.patch(&di, &format!("/members/{}", api.cast.di.member), json!({ "teams": ["SRE"] })).await.expect(200);
    assert_eq!(seen().await, (1, 1, json!("one of Ana, Bo or Di")));
}
