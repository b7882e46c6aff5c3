//! The compared release, the named production, the imported project and the narrowed doubt that releases store since
//! 0.5.0.

use sea_orm::EntityTrait;
use serde_json::json;
use service::store::entities::mails;

use super::data::{RELEASES, get, list_all, log_in_as, open_release, open_release_with};

/// These have one ID for each release.
const COMPARED_REQUESTS: [&str; RELEASES.len() - 4] = [
    "01a2d00e-8e23-7531-bc6f-74448ccdcc2c",
    "01a2dbcc-b41a-7661-837c-f971ca9fad96",
    "01a2e107-91ea-73d9-9141-6a7350c5748d",
    "01a2e59d-8c86-7273-a539-7ecb7371a4c6",
];
const DOUBTFUL_REQUESTS: [&str; RELEASES.len() - 4] = [
    "01a2d00e-f4c8-7075-933d-e859d4cafb1e",
    "01a2dbcd-373e-73e9-9620-500139370f26",
    "01a2e107-a507-7537-beef-385a9fb12423",
    "01a2e59d-b3c0-75fc-9d9d-aa10c500c3a9",
];

#[tokio::test]
async fn a_release_is_still_compared_with_its_last_deployment() {
    for (release, id) in RELEASES[4..].iter().zip(COMPARED_REQUESTS) {
        let (_site, owner, _) = open_release(release).await;
        let request = get(&owner, &format!("/requests/{id}")).await;
        let comparison = &request["comparison"];
        assert_eq!(comparison["base"]["number"], 32, "{request}");
        assert_eq!(comparison["image"]["to"], "api:1.5.0");
    }
}

#[tokio::test]
async fn an_environment_still_counts_as_production() {
    for release in &RELEASES[4..] {
        let (_site, owner, _) = open_release(release).await;
        let environments = list_all(&owner, "/environments").await;
        let environment = environments.iter().find(|environment| environment["name"] == "prod-eu").unwrap();
        assert_eq!(environment["countsAs"], "production", "{environment}");
    }
}

#[tokio::test]
async fn an_imported_project_stays_restricted_to_its_team() {
    for release in &RELEASES[4..] {
        let (site, ..) = open_release(release).await;
        let target = json!({ "project": "mailer", "environment": "production" });
        let deployment = json!({ "action": "release.deploy", "target": target, "reason": "Check" });
        // Priya is in SRE, and Daniel isn't.
        for (name, status) in [("priya", 201), ("daniel", 403)] {
            let member = log_in_as(&site, name).await;
            let opened = member.post("/api/v1/requests").json(&deployment).await;
            assert_eq!(opened.status_code(), status, "{name}: {}", opened.text());
        }
    }
}

#[tokio::test]
async fn a_doubt_stays_narrowed() {
    for (release, id) in RELEASES[4..].iter().zip(DOUBTFUL_REQUESTS) {
        let (_site, owner, _) = open_release(release).await;
        let request = get(&owner, &format!("/requests/{id}")).await;
        assert_eq!(request["possibleDangers"], json!(["destroy"]), "{request}");
    }
}

#[tokio::test]
async fn stored_headlines_are_reworded_once() {
    let (_site, owner, _) = open_release(&RELEASES[6]).await;
    let mut views = String::new();
    for request in list_all(&owner, "/requests").await {
        views += &get(&owner, &format!("/requests/{}", request["id"].as_str().unwrap())).await.to_string();
    }
    assert!(views.contains("1.5.0. No other setting changed."));
    assert!(!views.contains("Nothing else changed"));
}

#[tokio::test]
async fn follow_up_mails_are_removed_and_others_stay() {
    let mail = |id: &str, occasion: &str| {
        format!(
            "INSERT INTO mails (id, organization_id, member_id, occasion, state, attempts, created_at) \
             SELECT {id}, organization_id, requester_id, '{occasion}', 'sent', 1, opened_at FROM requests WHERE number = 4 \
             AND reason LIKE 'Switch the loader%';"
        )
    };
    let rows = ["DELETE FROM mails;", &mail("id", "handled"), &mail("requester_id", "alert")].concat();
    let (site, ..) = open_release_with(&RELEASES[4], &rows, &[]).await;
    let tx = site.system.store.read().await.unwrap();
    let left = mails::Entity::find().all(&*tx).await.unwrap();
    assert_eq!(Vec::from_iter(left.iter().map(|mail| mail.occasion.as_str())), ["alert"]);
}
