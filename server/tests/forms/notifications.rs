//! In-app notifications: the bell's menu, the lists and the preferences.

use serde_json::json;

use super::acme::{acme, deployment, one_approval};
use super::steps::open_request;
use crate::driver::Page;

fn rows(page: &Page) -> Page {
    page.main().find("li.notification").shown()
}

#[tokio::test]
async fn approvers_are_notified_and_their_notification_is_resolved_when_someone_else_decides() {
    let acme = acme().await;
    let bo = acme.join("Bo").await;
    bo.open("/notifications").await;
    bo.main().assert_shows("No notifications yet");
    bo.save_for_axe();

    acme.protect_production(one_approval()).await;
    let cy = acme.join("Cy").await;
    let request = open_request(&acme.rest, deployment()).await;
    bo.open("/approvals").await;
    bo.find("header").press("Notifications, 1 unread").await;
    bo.save_for_axe();
    let menu = bo.group("Notifications, 1 unread");
    menu.assert_shows(&format!("#{} Deploy", request.number));
    menu.follow("requested your approval").await;
    assert_eq!(bo.path(), request.page);
    // Opening the request marked the notification as read.
    bo.find("header").button("Notifications").assert_shown();
    bo.find("header").button("unread").assert_absent();

    bo.press("Approve #").await;
    bo.assert_notice(&format!("You approved #{}", request.number));
    cy.open("/notifications").await;
    assert_eq!(rows(&cy).count(), 1);
    rows(&cy).assert_shows("Approved by Bo. No action needed");
    cy.main().assert_lacks("Mark all as read");

    let owner = acme.owner().await;
    owner.open("/notifications").await;
    rows(&owner).nth(0).assert_shows("Your request is approved");
    owner.save_for_axe();
}

#[tokio::test]
async fn notifications_are_marked_as_read_one_by_one_or_all_at_once() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let bo = acme.join("Bo").await;
    let first = open_request(&acme.rest, deployment()).await;
    open_request(&acme.rest, deployment()).await;
    open_request(&acme.rest, deployment()).await;
    bo.open("/notifications?unread=true").await;
    assert_eq!(rows(&bo).count(), 3);
    assert_eq!(rows(&bo).containing("Unread").count(), 3);
    bo.save_for_axe();

    bo.button("Mark as read: ").named(&format!("#{} ", first.number)).click().await;
    assert_eq!(rows(&bo).count(), 2);
    assert_eq!(bo.path(), "/notifications?unread=true");
    bo.press("Mark all as read").await;
    bo.assert_notice("Notifications marked as read.");
    bo.main().assert_shows("You're up to date");
    bo.main().follow("All notifications").await;
    assert_eq!(rows(&bo).count(), 3);
}

#[tokio::test]
async fn alerts_are_marked_as_read_one_by_one_or_all_at_once() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    acme.create("/org-roles", json!({ "name": "watch", "permissions": ["security.alerts", "audit.read"] })).await;
    let bo = acme.join_as("Bo", &["watch"], &[]).await;
    let owner = acme.owner().await.rest();
    let session = json!({
        "reason": "Checkout is down",
        "actions": ["release.deploy"],
        "scope": { "organization": true },
        "minutes": 30,
        "understood": true,
    });
    owner.post("/break-glass-sessions", session).await;
    open_request(&owner, deployment()).await;
    bo.open("/notifications/alerts").await;
    let unread = rows(&bo).containing("Unread");
    assert_eq!(unread.count(), 2);

    unread.containing("skipped One approval").press("Mark as read: ").await;
    unread.assert_shows("started break-glass");
    bo.press("Mark all as read").await;
    bo.assert_notice("Alerts marked as read.");
    unread.assert_absent();
    assert_eq!(rows(&bo).count(), 2);
}

#[tokio::test]
async fn a_member_can_turn_off_a_kind_of_notification() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let bo = acme.join("Bo").await;
    bo.open("/account").await;
    let preferences = bo.card("Notifications");
    assert!(preferences.field("A request needs my approval").is_checked());
    preferences.uncheck("A request needs my approval");
    bo.press("Save notifications").await;
    bo.assert_notice("Notification settings saved.");
    assert!(!preferences.field("A request needs my approval").is_checked());
    bo.save_for_axe();

    open_request(&acme.rest, deployment()).await;
    bo.open("/notifications").await;
    rows(&bo).assert_absent();
}
