//! The inbox: its tabs, filters, order and pages.

use serde_json::json;

use super::acme::{Installation, acme, deployment, merged, one_approval, two_approvals};
use super::steps::{OpenedRequest, open_request};
use crate::driver::Page;

/// The numbers of three requests of the owner, oldest first.
struct MixedRequests {
    staging: u64,
    /// A cluster command, whose risk is critical.
    command: u64,
    production: u64,
    /// The ID of the policy for the two deployments.
    policy: String,
}

async fn open_mixed_requests(acme: &Installation) -> MixedRequests {
    let policy = acme.protect_production(one_approval()).await.policy;
    acme.create("/policy-bindings", json!({ "policy": policy, "environment": "api/staging" })).await;
    acme.create("/clusters", json!({ "slug": "eu-1", "name": "Frankfurt" })).await;
    let commands = json!({ "name": "Commands", "scope": "cluster", "actions": ["command.execute"] });
    acme.bind(merged(one_approval(), commands), json!({ "cluster": "eu-1" })).await;
    let staging = merged(deployment(), json!({ "target": { "project": "api", "environment": "staging" } }));
    let command =
        json!({ "action": "command.execute", "target": { "cluster": "eu-1" }, "reason": "Rotate certificates" });
    let production = merged(deployment(), json!({ "reason": "The newest" }));
    MixedRequests {
        staging: open_request(&acme.rest, staging).await.number,
        command: open_request(&acme.rest, command).await.number,
        production: open_request(&acme.rest, production).await.number,
        policy,
    }
}

/// Returns the request numbers in the order of the rows.
fn numbers(page: &Page) -> Vec<u64> {
    let texts = page.find("#inbox-list").find(".row .row-meta > span").texts();
    texts.iter().filter_map(|text| text.strip_prefix('#')?.parse().ok()).collect()
}

fn chips(page: &Page) -> Page {
    page.main().find("ul").named("Active filters").find("a")
}

/// Returns the URL's parameters without the empty ones, which a form also sends.
fn parameters(page: &Page) -> Vec<String> {
    let url = page.url();
    url.query().unwrap().split('&').filter(|pair| !pair.ends_with('=')).map(str::to_owned).collect()
}

#[tokio::test]
async fn filters_appear_in_the_url_and_as_removable_chips_and_persist_across_tabs() {
    let acme = acme().await;
    let MixedRequests { staging, command, production, .. } = open_mixed_requests(&acme).await;
    let bo = acme.join("Bo").await;
    bo.open("/approvals").await;
    assert_eq!(numbers(&bo), [production, command, staging]);
    bo.expand("Filter");
    bo.select("Type", "Release");
    bo.select("Project", "api");
    bo.select("Requester", "olivia");
    let requester = format!("requester={}", bo.field("Requester").value());
    bo.press("Apply").await;
    assert_eq!(parameters(&bo), ["type=release", "project=api", &requester]);
    assert_eq!(numbers(&bo), [production, staging]);
    assert_eq!(chips(&bo).count(), 3);
    chips(&bo).nth(0).assert_contains("Type: Release");
    bo.expand("Filter");
    assert_eq!(bo.field("Type").value(), "release");
    bo.save_for_axe();

    // Shared filters persist across tabs. Tab-specific filters don't.
    let tabs = bo.main().find("nav").named("Approvals");
    tabs.follow("All pending").await;
    assert_eq!(parameters(&bo), ["view=pending", "type=release", "project=api", &requester]);
    tabs.follow("My requests").await;
    assert_eq!(parameters(&bo), ["view=mine", "type=release", "project=api"]);
    tabs.follow("Needs you").await;
    chips(&bo).containing("Type: Release").click().await;
    assert_eq!(chips(&bo).count(), 1);
    assert_eq!(numbers(&bo), [production, staging]);
    bo.follow("Clear all").await;
    assert_eq!(bo.path(), "/approvals");
}

#[tokio::test]
async fn filters_can_be_typed_into_the_url() {
    let acme = acme().await;
    let MixedRequests { staging, command, production, policy } = open_mixed_requests(&acme).await;
    let bo = acme.join("Bo").await;
    for (query, expected) in [
        ("type=cluster", vec![command]),
        ("cluster=eu-1", vec![command]),
        ("environment=production", vec![production]),
        (&format!("policy={policy}"), vec![production, staging]),
        ("stale=true", vec![]),
        ("q=newest", vec![production]),
        (&format!("q=%23{command}"), vec![command]),
        ("type=nonsense", vec![production, command, staging]),
    ] {
        bo.open(&format!("/approvals?{query}")).await;
        assert_eq!(numbers(&bo), expected, "{query}");
    }

    bo.open("/approvals?requester=me").await;
    assert!(numbers(&bo).is_empty());
    chips(&bo).assert_contains("Requester: Me");
    bo.follow("Search all pending").await;
    assert_eq!(bo.path(), "/approvals?view=pending&requester=me");

    // A value that isn't among the options survives a change to another filter.
    bo.open("/approvals?environment=nowhere").await;
    bo.expand("Filter");
    bo.select("Type", "Release");
    bo.press("Apply").await;
    assert_eq!(parameters(&bo), ["type=release", "environment=nowhere"]);
}

#[tokio::test]
async fn sort_order_can_be_changed_and_persists_across_pages() {
    let acme = acme().await;
    let MixedRequests { staging, command, production, .. } = open_mixed_requests(&acme).await;
    let bo = acme.join("Bo").await;
    bo.open("/approvals").await;
    assert_eq!(numbers(&bo), [production, command, staging]);
    bo.expand("Filter");
    bo.select("Order", "Oldest first");
    bo.press("Apply").await;
    assert_eq!(parameters(&bo), ["order=oldest"]);
    assert_eq!(numbers(&bo), [staging, command, production]);
    bo.open("/approvals?order=risk").await;
    assert_eq!(numbers(&bo)[0], command);
    bo.expand("Filter");
    assert_eq!(bo.field("Order").value(), "risk");

    for _ in 0..50 {
        open_request(&acme.rest, deployment()).await;
    }
    bo.open("/approvals?view=pending&order=oldest&type=release").await;
    assert_eq!(numbers(&bo).len(), 50);
    bo.follow("Newer").await;
    assert!(bo.path().contains("type=release&order=oldest&after="), "{bo}");
    assert_eq!(numbers(&bo).len(), 2);
    bo.follow("Oldest").await;
    assert_eq!(numbers(&bo)[0], staging);
}

#[tokio::test]
async fn empty_list_says_why_it_is_empty() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    open_request(&acme.rest, deployment()).await;
    let owner = acme.owner().await;
    owner.open("/approvals").await;
    owner.main().assert_contains("Nothing needs your approval. 1 request is waiting for other people");
    owner.open("/approvals?view=decided&status=rejected").await;
    owner.main().assert_contains("No requests match these filters");
}

#[tokio::test]
async fn request_leaves_the_inbox_of_members_whose_approval_can_no_longer_help() {
    let acme = acme().await;
    acme.create("/teams", json!({ "name": "SRE", "members": [] })).await;
    let bo = acme.join("Bo").await;
    let cy = acme.join("Cy").await;
    let ana = acme.join_as("Ana", &["member"], &["SRE"]).await;
    let quorum = json!({ "minApprovals": 2, "requiredTeamIds": ["SRE"] });
    acme.protect_production(merged(two_approvals(), json!({ "quorum": quorum }))).await;
    let OpenedRequest { id, number, .. } = open_request(&acme.rest, deployment()).await;
    bo.open("/approvals").await;
    assert_eq!(numbers(&bo), [number]);
    bo.find("nav").named("Main").assert_contains("1 needing your approval");

    cy.rest().post(&format!("/requests/{id}/reviews"), json!({ "verdict": "approve" })).await;
    bo.reload().await;
    bo.main().assert_contains("Nothing needs your approval");
    bo.open("/approvals?view=pending").await;
    assert_eq!(numbers(&bo), [number]);
    ana.open("/approvals").await;
    assert_eq!(numbers(&ana), [number]);
}

#[tokio::test]
async fn keyboard_shortcuts_can_be_turned_off() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    open_request(&acme.rest, deployment()).await;
    let owner = acme.owner().await;
    owner.open("/account").await;
    let shortcuts = owner.card("Keyboard shortcuts");
    shortcuts.press("Off").await;
    assert_eq!(shortcuts.button("Off").attribute("aria-pressed"), "true");
    owner.save_for_axe();
    owner.open("/approvals?view=pending").await;
    owner.main().assert_lacks("Keyboard shortcuts");

    owner.open("/account").await;
    shortcuts.press("On").await;
    assert_eq!(shortcuts.button("On").attribute("aria-pressed"), "true");
    owner.open("/approvals?view=pending").await;
    owner.main().assert_contains("Keyboard shortcuts");
}

#[tokio::test]
async fn the_filter_rollback_finds_both_kinds_and_hides_the_totals() {
    let acme = acme().await;
    let bo = acme.join("Bo").await;
    open_mixed_requests(&acme).await;
    let policy =
        json!({ "name": "Back", "scope": "organization", "actions": ["rollback.execute", "cluster.rollback"] });
    acme.bind(policy, json!({ "organization": true })).await;
    let release = open_request(&acme.rest, merged(deployment(), json!({ "action": "rollback.execute" }))).await;
    let cluster =
        open_request(&acme.rest, json!({ "action": "cluster.rollback", "target": { "cluster": "eu-1" } })).await;
    let tab = bo.find("#inbox-tabs [aria-current]");
    for view in ["", "view=pending"] {
        bo.open(&format!("/approvals?{view}")).await;
        let rows = bo.find("#inbox > li");
        tab.assert_contains(&rows.count().to_string());
        let marked = if view.is_empty() { 0 } else { rows.count() };
        assert_eq!(rows.containing("You can approve").count(), marked);
        bo.open(&format!("/approvals?{view}&type=rollback")).await;
        assert_eq!(numbers(&bo), [cluster.number, release.number]);
        assert!(!tab.text().contains(char::is_numeric));
    }
    assert_eq!(acme.rest.get("/requests?type=rollback").await["items"].as_array().unwrap().len(), 1);

    bo.rest().post(&format!("/requests/{}/reviews", cluster.id), json!({ "verdict": "reject" })).await;
    bo.open("/approvals?view=decided&type=rollback").await;
    assert!(bo.download("Export").await.text().contains(&cluster.id));
}

#[tokio::test]
async fn only_all_pending_marks_the_requests_that_you_can_approve() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    open_request(&acme.rest, deployment()).await;
    let bo = acme.join("Bo").await;

    bo.open("/approvals").await;
    bo.find("#inbox li").assert_lacks("You can approve");
    bo.main().follow("All pending").await;
    bo.find("#inbox li").assert_shows("You can approve");
}
