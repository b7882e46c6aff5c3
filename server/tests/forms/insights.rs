//! The insights page.

use axum::http::header::CONTENT_DISPOSITION;
use serde_json::json;

use super::acme::{acme, deployment, one_approval};
use super::outgoing::run_workers_until;
use super::steps::open_request;

#[tokio::test]
async fn a_decision_is_counted_within_seconds_and_each_statistic_links_to_its_requests() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let request = open_request(&acme.rest, deployment()).await;
    let bo = acme.join("Bo").await;
    bo.rest().post(&format!("/requests/{}/reviews", request.id), json!({ "verdict": "approve" })).await;
    run_workers_until(&acme, async || acme.rest.get("/insights").await["waits"]["decided"] == 1).await;

    let owner = acme.owner().await;
    owner.open("/insights").await;
    let decided = owner.main().link("Decided");
    assert_eq!(decided.find(".stat-value").text(), "1");
    owner.main().expand("Show as table");
    owner.main().find("table").named("How long requests waited").assert_shown();
    owner.main().link("One approval").assert_shown();
    owner.save_for_axe();

    let disposition = owner.main().download("Export CSV").await.header(CONTENT_DISPOSITION);
    let disposition = disposition.to_str().unwrap();
    assert!(disposition.starts_with("attachment; filename=\"countersign-insights-"), "{disposition}");
    assert!(disposition.ends_with(".csv\""), "{disposition}");

    decided.click().await;
    assert_eq!(owner.heading().text(), "Decided requests");
    for column in ["Time to first review", "Time to decision"] {
        owner.main().find("thead th").named(column).assert_shown();
    }
    owner.main().follow(&format!("#{} ", request.number)).await;
    assert_eq!(owner.path(), request.page);
    assert_eq!(bo.try_open("/insights").await, 403, "Bo can't read the audit log");
}
