//! Global search, and the filters of lists.

use serde_json::json;

use super::acme::{acme, deployment, merged};
use super::steps::open_request;

#[tokio::test]
async fn a_search_finds_requests_people_and_pages() {
    let acme = acme().await;
    acme.create_api_project().await;
    acme.join("Webster").await;
    let request = open_request(&acme.rest, merged(deployment(), json!({ "reason": "Retry failed webhooks" }))).await;
    let owner = acme.owner().await;
    owner.open("/approvals").await;
    assert_eq!(owner.find("header.frame-bar").link("Search").attribute("href"), "/search");

    owner.open("/search?q=web").await;
    let found = owner.main().find("#found");
    assert_eq!(found.link(&format!("#{}", request.number)).attribute("href"), request.page);
    found.link("Webster").assert_shown();
    assert!(found.link("Notifications").containing("webhooks").text().starts_with("Notifications"));
    owner.save_for_axe();

    owner.open("/search?q=nothing+like+it").await;
    found.assert_shows("No results");
}

#[tokio::test]
async fn a_select_and_a_button_filter_a_list() {
    let acme = acme().await;
    acme.create_api_project().await;
    open_request(&acme.rest, deployment()).await;
    let page = acme.owner().await.main();
    for (path, label, option, query) in [
        ("/approvals?view=mine", "Type", "Release", "type=release"),
        ("/audit", "Target", "api", "resource=project"),
        ("/break-glass", "Review", "Needs review", "status=owing"),
    ] {
        page.open(path).await;
        page.expand("Filter");
        page.select(label, option);
        page.press("Apply").await;
        assert!(page.path().contains(query), "{page}");
        assert_eq!(page.find("ul").named("Active filters").find("a").count(), 1);

        page.follow("Clear all").await;
        assert_eq!(page.path(), path);
    }
}

#[tokio::test]
async fn member_filters_apply_and_can_be_removed() {
    let acme = acme().await;
    acme.create("/teams", json!({ "name": "SRE", "members": [] })).await;
    acme.join_as("Bo", &["member"], &["SRE"]).await;
    acme.join("Cy").await;
    let page = acme.owner().await.main();
    page.open("/settings/members").await;
    page.select("Team", "SRE");
    page.press("Filter").await;
    let members = page.find("table").named("Members");
    members.link("Bo").assert_shown();
    members.link("Cy").assert_absent();
    assert!(page.path().starts_with("/settings/members?") && page.path().contains("team="), "{page}");
    page.save_for_axe();

    page.follow("Team: SRE").await;
    members.link("Cy").assert_shown();
}
