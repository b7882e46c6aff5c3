//! A review from a page that is out of date.

use super::acme::{acme, deployment, one_approval};
use super::steps::{open_request, reject};

#[tokio::test]
async fn a_late_review_shows_who_decided_first_and_keeps_its_text() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let (ana, bo) = (acme.join("Ana").await, acme.join("Bo").await);
    let request = open_request(&acme.rest, deployment()).await;
    ana.open(&request.page).await;
    bo.open(&request.page).await;
    reject(&bo, "Not today.").await;
    assert!(bo.main().find("span").shown().texts().contains(&"Rejected".into()), "{bo}");

    ana.fill("Comment", "Ship it");
    ana.card("Your review").press("Approve #").await;
    ana.find("[role=alert]").shown().assert_shows("Bo rejected this request just now. Your text is still here");
    assert_eq!(ana.field("Add a comment").value(), "Ship it");
}
