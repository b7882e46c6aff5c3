//! Reviewing a restore from a backup.

use chrono::TimeDelta;
use serde_json::json;

use super::acme::{acme, deployment, one_approval};
use super::steps::open_request;

const BANNER: &str = "Countersign was restored from a backup";

#[tokio::test]
async fn after_a_restore_an_admin_confirms_a_held_request_and_checks_the_rest() {
    let acme = acme().await;
    acme.protect_production(one_approval()).await;
    let bo = acme.join("Bo").await;
    let request = open_request(&bo.rest(), deployment()).await;
    let path = format!("/requests/{}", request.id);
    acme.owner().await.rest().post(&format!("{path}/reviews"), json!({ "verdict": "approve" })).await;
    acme.site.clock.advance(TimeDelta::minutes(1));
    service::restores::record(&acme.site.system).await.unwrap();
    acme.site.clock.advance(TimeDelta::minutes(1));
    assert_eq!(acme.rest.get(&path).await["blockedBy"][0]["code"], "restored");

    let owner = acme.owner().await;
    owner.open(&request.page).await;
    owner.assert_shows(BANNER);
    owner.main().follow("Show held requests").await;
    owner.main().assert_shows("1 request is held");
    owner.save_for_axe();
    owner.press(&format!("Confirm #{} and let it run", request.number)).await;
    owner.assert_notice(&format!("You confirmed #{}.", request.number));
    assert_eq!(acme.rest.get(&path).await["blockedBy"].get(0), None);

    owner.press("Mark as checked").await;
    owner.assert_notice("You marked the restore as checked.");
    owner.open("/audit").await;
    owner.main().assert_contains("recorded a restore from a backup");
    owner.assert_lacks(BANNER);
}
