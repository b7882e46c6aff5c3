//! Review actions other than approving: reject, request changes, withdraw, comment, cancel and re-evaluate.

use serde_json::{Value, json};

use super::acme::{BoundPolicy, Installation, acme, deployment, merged, one_approval, two_approvals};
use super::steps::{OpenedRequest, approve_and_confirm, open_request, reject};

/// Binds the policy to production, and requests a deployment as the owner.
async fn request_under(acme: &Installation, policy: Value) -> OpenedRequest {
    acme.protect_production(policy).await;
    let payload = json!({ "mediaType": "text/plain", "text": "api 1.4.2" });
    open_request(&acme.owner().await.rest(), merged(deployment(), json!({ "payload": payload }))).await
}

#[tokio::test]
async fn one_rejection_closes_the_request_which_can_be_resubmitted() {
    let acme = acme().await;
    let OpenedRequest { number, page, .. } = request_under(&acme, two_approvals()).await;
    let bo = acme.join("Bo").await;
    bo.open(&page).await;
    reject(&bo, "Not on a Friday.").await;
    bo.assert_notice(&format!("You rejected #{number}. It is closed."));
    bo.main().assert_contains("Rejected by Bo · just now");
    bo.main().assert_contains("Not on a Friday.");

    let owner = acme.owner().await;
    owner.open("/notifications").await;
    owner.main().assert_contains("Not on a Friday.");
    owner.open(&page).await;
    owner.follow("Resubmit").await;
    assert_eq!(owner.heading().text(), format!("Resubmit #{number}"));
    assert_eq!(owner.field("Reason").value(), "Fix checkout");
    assert_eq!(owner.field("Payload").value(), "api 1.4.2");
    owner.fill("Reason", "Fix checkout, on Monday");
    owner.press("Open request").await;
    owner.assert_notice(&format!("You opened #{}. Waiting for approval.", number + 1));
    assert_eq!(owner.main().link(&format!("#{number}")).attribute("href"), page);
}

#[tokio::test]
async fn only_a_request_for_changes_needs_a_reason() {
    let acme = acme().await;
    let OpenedRequest { id, number, page } = request_under(&acme, two_approvals()).await;
    let bo = acme.join("Bo").await;
    bo.open(&page).await;
    let dialog = bo.open_dialog("Reject…", &format!("Reject #{number}?"));
    bo.save_for_axe();
    dialog.fill("Reason", " ");
    dialog.press("Request changes").await;
    bo.field("Reason").assert_described("Say what should change");
    assert_eq!(acme.rest.get(&format!("/requests/{id}")).await["state"], "pending");

    bo.press(&format!("Reject #{number}")).await;
    bo.assert_notice(&format!("You rejected #{number}. It is closed."));
}

#[tokio::test]
async fn typed_text_is_preserved_between_the_comment_and_the_rejection_reason() {
    let acme = acme().await;
    let OpenedRequest { id, number, page } = request_under(&acme, two_approvals()).await;
    let bo = acme.join("Bo").await;
    bo.open(&page).await;
    bo.fill("Comment", "Two replicas are enough.");
    let too_long = vec!["Not on a Friday."; 2000].join(" ");
    reject(&bo, &too_long).await;
    let both = format!("{too_long}\n\nTwo replicas are enough.");
    assert_eq!(bo.field("Reason").value(), both);
    bo.press("Cancel").await;
    assert_eq!(bo.field("Comment").value(), both);

    bo.fill("Comment", "Two replicas are enough.");
    reject(&bo, "").await;
    bo.assert_notice(&format!("You rejected #{number}. It is closed."));
    assert_eq!(acme.rest.get(&format!("/requests/{id}")).await["reviews"][0]["comment"], "Two replicas are enough.");
}

#[tokio::test]
async fn requesting_changes_notifies_the_requester_and_the_reviewer_can_still_decide() {
    let acme = acme().await;
    let OpenedRequest { id, number, page } = request_under(&acme, one_approval()).await;
    let bo = acme.join("Bo").await;
    bo.open(&page).await;
    let dialog = bo.open_dialog("Reject…", &format!("Reject #{number}?"));
    dialog.fill("Reason", "Use two replicas.");
    dialog.press("Request changes").await;
    bo.assert_notice(&format!("You requested changes to #{number}."));
    assert_eq!(acme.rest.get(&format!("/requests/{id}")).await["state"], "pending");

    let owner = acme.owner().await;
    owner.open("/notifications").await;
    owner.main().assert_contains("Bo requested changes");
    owner.open(&page).await;
    owner.main().assert_contains("Use two replicas.");
    assert_eq!(owner.link("Resubmit with changes").attribute("href"), format!("/requests/new?from={id}"));
    owner.save_for_axe();

    approve_and_confirm(&bo).await;
    bo.assert_notice(&format!("You approved #{number}."));
    owner.reload().await;
    owner.link("Resubmit with changes").assert_absent();
}

#[tokio::test]
async fn approval_can_be_withdrawn_while_the_request_is_pending() {
    let acme = acme().await;
    let OpenedRequest { number, page, .. } = request_under(&acme, two_approvals()).await;
    let bo = acme.join("Bo").await;
    bo.open(&page).await;
    bo.press("Approve #").await;
    bo.assert_notice(&format!("You approved #{number}."));
    bo.main().assert_contains("1 of 2");

    bo.press("Withdraw approval").await;
    bo.assert_notice(&format!("You withdrew your approval of #{number}."));
    bo.main().assert_contains("0 of 2");
    bo.main().assert_contains("withdrew their approval");
    bo.button("Approve #").assert_shown();
}

#[tokio::test]
async fn comment_appears_in_the_timeline_and_is_not_a_decision() {
    let acme = acme().await;
    let request = request_under(&acme, one_approval()).await;
    let bo = acme.join("Bo").await;
    bo.open(&request.page).await;
    bo.fill("Comment", "Which build is it?\u{202e}<script>");
    bo.press("Comment").await;
    bo.assert_notice("Comment added.");
    bo.card("Activity").assert_contains("Which build is it?");
    bo.card("Activity").assert_contains("<script>");
    // The right-to-left override character is shown as an escape.
    bo.main().assert_lacks("\u{202e}");
    bo.main().assert_contains("0 of 1");
}

#[tokio::test]
async fn after_the_requester_cancels_no_one_can_approve() {
    let acme = acme().await;
    let OpenedRequest { number, page, .. } = request_under(&acme, one_approval()).await;
    let bo = acme.join("Bo").await;
    bo.open(&page).await;
    bo.main().assert_lacks("Cancel request…");

    let owner = acme.owner().await;
    owner.open(&page).await;
    owner.press("More actions").await;
    let dialog = owner.open_dialog("Cancel request…", &format!("Cancel request #{number}?"));
    owner.save_for_axe();
    dialog.press("Keep request").await;
    dialog.assert_absent();
    owner.press("Cancel request…").await;
    dialog.fill("Why", "Another release comes first.");
    dialog.press(&format!("Cancel request #{number}")).await;
    owner.assert_notice(&format!("Request #{number} is cancelled."));
    owner.main().assert_contains("Another release comes first.");

    bo.reload().await;
    bo.button("Approve #").assert_absent();
    bo.open("/approvals").await;
    bo.main().assert_contains("No pending requests");
}

#[tokio::test]
async fn reevaluating_moves_a_request_to_the_newer_version_of_its_policy() {
    let acme = acme().await;
    let bo = acme.join("Bo").await;
    acme.join("Cy").await;
    let policy = acme.protect_production(one_approval()).await.policy;
    let request = open_request(&acme.rest, deployment()).await;
    super::acme::approve_as(
        &bo,
        acme.rest.post(&format!("/approval-policies/{policy}/versions"), json!({ "policy": two_approvals() })).await,
    )
    .await;
    let owner = acme.owner().await;
    owner.open(&request.page).await;
    owner.expand("A policy has a newer version");
    owner.main().assert_shows("is at version 2. This request uses version 1.");
    owner.main().assert_shows("0 of 1");
    owner.main().assert_shows("is then missing 2 approvals.");

    owner.press("Re-evaluate").await;
    owner.assert_notice("Re-evaluated. The request uses the current versions of its policies.");
    owner.main().assert_shows("0 of 2");
    owner.button("Re-evaluate").assert_absent();
}

#[tokio::test]
async fn resubmitting_ones_own_pending_request_cancels_it() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    acme.join("Bo").await;
    let owner = acme.owner().await;
    let first = open_request(&owner.rest(), deployment()).await;
    owner.open(&format!("/requests/new?from={}", first.id)).await;
    owner.press("Open request").await;
    assert_eq!(acme.rest.get(&format!("/requests/{}", first.id)).await["state"], "cancelled");
}

#[tokio::test]
async fn request_of_a_job_points_to_a_new_run_and_stays_if_it_is_resubmitted_anyway() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let (owner, bo) = (acme.owner().await, acme.join("Bo").await);
    let job = open_request(&acme.rest, deployment()).await;
    let changes = json!({ "comment": "Keep the bucket.", "changesRequested": true });
    bo.rest().post(&format!("/requests/{}/comments", job.id), changes).await;
    owner.open(&job.page).await;
    owner.main().assert_contains("start a new run");
    owner.link("Resubmit with changes").assert_absent();

    owner.open(&format!("/requests/new?from={}", job.id)).await;
    owner.press("Open request").await;
    assert_eq!(acme.rest.get(&format!("/requests/{}", job.id)).await["state"], "pending");
}

#[tokio::test]
async fn cancelling_a_cancelled_request_says_so() {
    let acme = acme().await;
    let OpenedRequest { id, number, page } = request_under(&acme, one_approval()).await;
    let owner = acme.owner().await;
    owner.open(&page).await;
    acme.rest.post(&format!("/requests/{id}/cancellation"), json!({})).await;
    owner.press("More actions").await;
    owner.open_dialog("Cancel request…", "Cancel request #").press("Cancel request #").await;
    owner.main().assert_contains(&format!("#{number} is already cancelled."));
}

#[tokio::test]
async fn decision_in_a_filtered_list_opens_no_request_outside_it() {
    let acme = acme().await;
    let BoundPolicy { policy, .. } = acme.protect_production(one_approval()).await;
    acme.rest.post("/policy-bindings", json!({ "policy": policy, "environment": "api/staging" })).await;
    let bo = acme.join("Bo").await;
    let request = open_request(&acme.rest, deployment()).await;
    open_request(&acme.rest, merged(deployment(), json!({ "target": { "environment": "api/staging" } }))).await;
    bo.open("/approvals?environment=production").await;
    bo.find(".row-title > a").click().await;
    bo.press("Approve #").await;
    assert_eq!(bo.url().path(), request.page);
}

#[tokio::test]
async fn home_lists_no_superseded_request() {
    let acme = acme().await;
    request_under(&acme, one_approval()).await;
    let bo = acme.join("Bo").await;
    open_request(&acme.rest, deployment()).await;
    bo.open("/").await;
    assert_eq!(bo.card("Needs you").find(".row").count(), 1);
}
