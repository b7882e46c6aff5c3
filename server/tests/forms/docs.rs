//! The built-in manual.

use super::acme::acme;

#[tokio::test]
async fn help_opens_the_manual() {
    let acme = acme().await;
    let owner = acme.owner().await;
    owner.open("/simulator").await;
    owner.find("header.frame-bar").follow("Help").await;
    assert_eq!((owner.status(), owner.path().as_str()), (200, "/docs/protection"));
}

#[tokio::test]
async fn visitors_can_read_the_manual_and_come_back_to_it_after_they_log_in() {
    let acme = acme().await;
    let visitor = acme.visitor();
    visitor.open("/docs/policies").await;
    visitor.main().heading().assert_shows("Policies");
    visitor.save_for_axe();

    visitor.find("header.frame-bar").follow("Log in").await;
    assert_eq!(visitor.path(), "/login?next=%2Fdocs%2Fpolicies");
}
