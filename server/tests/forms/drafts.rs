//! The comment box of the decision bar.

use serde_json::json;

use super::acme::{acme, deployment, merged, one_approval};
use super::steps::open_request;

#[tokio::test]
async fn one_box_comments_and_approves() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let bo = acme.join("Bo").await;
    let request = open_request(&acme.rest, deployment()).await;
    bo.open(&request.page).await;
    assert_eq!(bo.main().find("textarea, input:not([type=hidden])").shown().count(), 1);
    bo.fill("Comment", "Is the migration in?");
    bo.press("Comment").await;
    bo.assert_notice("Comment added.");
    bo.card("Activity").assert_shows("Is the migration in?");
    assert_eq!(bo.field("Comment").value(), "");
    assert_eq!(acme.rest.get(&format!("/requests/{}", request.id)).await["reviews"], json!([]));
}

#[tokio::test]
async fn unsent_comment_follows_to_another_view_of_the_payload() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let bo = acme.join("Bo").await;
    let payload = json!({ "mediaType": "text/plain", "text": "api 1.4.2\n", "before": "api 1.4.1\n" });
    let request = open_request(&acme.rest, merged(deployment(), json!({ "payload": payload }))).await;
    bo.open(&request.page).await;
    bo.fill("Comment", "Is the migration in?");
    bo.press("Side by side").await;
    assert_eq!(bo.url().query(), Some("diff=split"));
    assert_eq!(bo.field("Comment").value(), "Is the migration in?");
}
