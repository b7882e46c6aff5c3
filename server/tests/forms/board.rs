//! The board of versions, and the same on the pages of a project and an environment.

use serde_json::json;

use super::acme::{acme, merged, one_approval};
use super::releases::{deploy, release};
use super::steps::open_request;

#[tokio::test]
async fn says_what_runs_and_what_is_on_its_way_and_leads_to_both() {
    let acme = acme().await;
    acme.protect_production(merged(one_approval(), json!({ "actions": governance::request::RELEASE_ACTIONS }))).await;
    let bo = acme.join("Bo").await;
    deploy(&acme, &bo, release("1.0")).await;
    let current = deploy(&acme, &bo, release("1.1")).await;
    let next = open_request(&acme.rest, release("1.2")).await;

    bo.open("/environments").await;
    assert_eq!(bo.find("thead th").texts(), ["Project", "Staging", "Production"]);
    let cell = bo.find("tbody td").last();
    cell.assert_contains("production queue 1.1 just now");
    cell.find("[role=img]").named("Needs 1 approval").assert_shown();
    assert_eq!(cell.link("queue 1.2 needs you 0 of 1").attribute("href"), next.page);
    bo.save_for_axe();

    bo.find("tbody th").follow("api").await;
    bo.find("#board").assert_contains("queue 1.2 needs you");
    bo.save_for_axe();
    bo.find("#board").follow("production queue 1.1").await;
    let rows = bo.card("Releases").find("li");
    assert_eq!(rows.find("a").texts(), ["queue 1.2 needs you", "queue 1.1 succeeded", "queue 1.0 succeeded"]);
    assert_eq!(rows.containing("Latest").find("a").attribute("href"), current.page);
    bo.card("What needs approval").find("tr").containing("Deployments, promotions, rollbacks").assert_shown();
    bo.save_for_axe();

    let owner = acme.owner().await;
    owner.open("/environments").await;
    owner.main().assert_shows("queue 1.2 waits for approval");
    owner.main().follow("Protection").await;
    owner.field("Select api / production").assert_shown();
}
