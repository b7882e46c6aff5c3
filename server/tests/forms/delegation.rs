//! Approving for someone who is away.

use axum::http::Method;
use serde_json::json;

use super::acme::{Installation, acme, deployment, merged, one_approval};
use super::steps::{OpenedRequest, open_request};

/// Returns the day in the organization's time zone, which is UTC.
fn today(acme: &Installation) -> String {
    acme.site.system.now().date_naive().to_string()
}

/// Opens a request that one of these users, or their delegate, must approve.
async fn request_approval_from(acme: &Installation, users: &[&str]) -> OpenedRequest {
    let policy = merged(one_approval(), json!({ "approvers": { "users": users }, "allowDelegates": true }));
    acme.protect_production(policy).await;
    open_request(&acme.rest, deployment()).await
}

#[tokio::test]
async fn delegate_approves_for_an_absent_member_and_the_request_shows_for_whom() {
    let acme = acme().await;
    let ana = acme.join("Ana").await;
    let bo = acme.join("Bo").await;
    let OpenedRequest { number, page, .. } = request_approval_from(&acme, &["ana@acme.example"]).await;

    ana.open("/account").await;
    let delegation = ana.card("Delegation");
    delegation.assert_contains("These policies accept delegates: One approval.");
    delegation.press("Add delegation").await;
    delegation.field("Delegate").assert_described("Choose someone");
    delegation.select("Delegate", "Bo");
    delegation.fill("First day", &today(&acme));
    delegation.fill("Last day", &today(&acme));
    delegation.press("Add delegation").await;
    ana.assert_notice("Bo can approve for you");
    delegation.assert_contains("Bo approves for you");
    ana.save_for_axe();

    bo.open("/approvals").await;
    bo.main().find("li").containing(&format!("#{number}")).assert_shows("For Ana");
    bo.open(&page).await;
    bo.main().assert_contains("You decide for Ana, who is away.");
    bo.main().expand("1 policy");
    bo.find("#check-policies").assert_shows("Bo can approve for Ana.");
    bo.save_for_axe();
    bo.press("Approve #").await;
    bo.assert_notice(&format!("You approved #{number} for Ana."));

    let owner = acme.owner().await;
    owner.open(&page).await;
    owner.main().assert_contains("approved for Ana");

    bo.open("/account").await;
    bo.card("Delegation").press("End delegation: You approve for Ana").await;
    bo.assert_notice("The delegation has ended.");
    bo.card("Delegation").assert_lacks("You approve for Ana");
}

#[tokio::test]
async fn delegate_who_is_also_an_approver_chooses_whom_to_decide_for() {
    let acme = acme().await;
    let ana = acme.join("Ana").await;
    let bo = acme.join("Bo").await;
    let request = request_approval_from(&acme, &["ana@acme.example", "bo@acme.example"]).await;
    let delegation = json!({ "delegate": "Bo", "firstDay": today(&acme), "lastDay": today(&acme) });
    let (status, _) = ana.rest().call(Method::POST, "/delegations", Some(delegation)).await;
    assert_eq!(status, 201);

    bo.open(&request.page).await;
    assert_eq!(bo.field("Decide for").find("option[selected]").text(), "For myself");
    bo.select("Decide for", "For Ana");
    bo.press("Approve #").await;
    bo.assert_notice(&format!("You approved #{} for Ana.", request.number));
}

#[tokio::test]
async fn a_delegate_cant_be_away_and_their_deactivation_names_what_it_blocks() {
    let acme = acme().await;
    let ana = acme.join("Ana").await;
    let bo = acme.join("Bo").await;
    let OpenedRequest { number, .. } = request_approval_from(&acme, &["ana@acme.example"]).await;
    let to = |delegate| json!({ "delegate": delegate, "firstDay": today(&acme), "lastDay": today(&acme) });
    ana.rest().post("/delegations", to("bo@acme.example")).await;

    let (status, refusal) = bo.rest().call(Method::POST, "/delegations", Some(to("olivia@acme.example"))).await;
    assert_eq!(status, 422);
    assert!(refusal["errors"][0]["message"].as_str().unwrap().starts_with("Bo approves for Ana until"), "{refusal}");

    let owner = acme.owner().await;
    owner.open("/settings/members").await;
    owner.main().link("Bo").click().await;
    owner.follow("Deactivate member…").await;
    owner.main().find("li").containing(&format!("#{number}")).assert_shows("Ana is away until");
    owner.main().assert_lacks("won't block");
    owner.save_for_axe();
    owner.press("Deactivate anyway").await;
    ana.open("/notifications/alerts").await;
    ana.main().assert_shows("delegation");
}
