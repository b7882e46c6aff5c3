//! Listing the requests that a statistic in Insights counts.

use chrono::TimeDelta;
use serde_json::json;
use service::{insights, requests};

use crate::rest::api::{api, id};
use crate::rest::examples::simple_policy;

#[tokio::test]
async fn requests_are_filtered_by_expiry_or_by_requester_and_approver() {
    let api = api().await;
    let (di, el, bo) = (api.person("di").await, api.person("el").await, api.person("bo").await);
    api.bind_policy(&di, simple_policy("Light")).await;
    let approved = id(&api.deploy(&el).await);
    api.approve(&bo, &approved).await;
    let expired = id(&api.deploy(&el).await);
    api.world.clock.advance(TimeDelta::days(8));
    requests::upkeep::run(&api.world.system).await.unwrap();
    insights::upkeep::run(&api.world.system).await.unwrap();

    // Log in again, because advancing the clock also expired Di's browser session.
    let di = api.person("di").await;
    let get = async |query: &str| api.get(&di, &format!("/insights/requests?{query}")).await;
    let listed = async |query: &str| {
        let page = get(query).await.expect(200);
        page["items"].as_array().unwrap().iter().map(id).collect::<Vec<_>>()
    };
    let (el, bo) = (api.cast.el.member, api.cast.bo.member);
    assert_eq!(listed("expired=true").await, [expired]);
    assert_eq!(listed(&format!("requester={el}&approver={bo}")).await, [approved]);
    assert!(listed(&format!("requester={bo}&approver={el}")).await.is_empty());

    for (given, missing) in [("requester", "approver"), ("approver", "requester")] {
        let refused = get(&format!("{given}={el}")).await.expect(422);
        assert_eq!(refused["errors"], json!([{ "field": missing, "message": format!("is required with `{given}`") }]));
    }
    let refused = get(&format!("expired=true&requester={el}&approver={bo}")).await.expect(422);
    assert_eq!(refused["errors"], json!([{ "field": "requester", "message": "can't be combined with `expired`" }]));
}
