//! The private project, the limited webhook and the request for timed access that releases store since 0.4.0.

use chrono::TimeDelta;
use serde_json::json;

use super::data::{RELEASES, ReleaseFixture, get, list_all, log_in_as, open_release};
use super::integrations::post_admission_review;

/// The IDs and addresses that differ between the demos of releases.
pub(super) struct Demo {
    pub release: &'static ReleaseFixture,
    private_request: &'static str,
    access_request: &'static str,
    pub gate_request: &'static str,
    pub limited_webhook: &'static str,
    pub webhook_url: &'static str,
}

pub(super) const DEMOS: [Demo; RELEASES.len() - 3] = [
    Demo {
        release: &RELEASES[3],
        private_request: "01a2cb3b-cbfd-73b1-b4b8-e6c01e519a58",
        access_request: "01a2cb3c-30e2-73d2-a166-653a4f616631",
        gate_request: "01a2cb3c-21fb-73c1-9c84-e20f4c698024",
        limited_webhook: "01a2cb3c-2f8f-7454-9217-de0ea320a049",
        webhook_url: "http://127.0.0.1:50037/api",
    },
    Demo {
        release: &RELEASES[4],
        private_request: "01a2d00e-3e0a-764c-9c5e-82ab12836000",
        access_request: "01a2d00e-f261-7664-a01e-beece3c2c891",
        gate_request: "01a2d00e-e031-72b3-a24c-7840cf993709",
        limited_webhook: "01a2d00e-f131-774d-a0d3-c6a879a2fb02",
        webhook_url: "http://127.0.0.1:49823/api",
    },
    Demo {
        release: &RELEASES[5],
        private_request: "01a2dbcc-596a-711e-9ba6-b52c93e7bf14",
        access_request: "01a2dbcd-3489-7473-a8f4-3222973e3f6d",
        gate_request: "01a2dbcd-32ab-75c6-bc50-5cb7aa461ca8",
        limited_webhook: "01a2dbcd-3354-71a8-b59f-15d78474f14d",
        webhook_url: "http://127.0.0.1:34987/api",
    },
    Demo {
        release: &RELEASES[6],
        private_request: "01a2e107-8dd8-7207-a1df-9eb9121001b4",
        access_request: "01a2e107-a4e6-711d-afb9-ef398a0d63ba",
        gate_request: "01a2e107-983e-7661-a3ce-8d3da32ade40",
        limited_webhook: "01a2e107-a4d4-75a7-8f17-336b20f29e9d",
        webhook_url: "http://127.0.0.1:51459/api",
    },
    Demo {
        release: &RELEASES[7],
        private_request: "01a2e59d-642e-7577-b271-91971777e52c",
        access_request: "01a2e59d-b2e1-759e-9d15-4814737d054d",
        gate_request: "01a2e59d-a312-7591-b322-7e112fa78892",
        limited_webhook: "01a2e59d-b22c-761e-a5d5-06f368a13b44",
        webhook_url: "http://127.0.0.1:40001/api",
    },
];

#[tokio::test]
async fn a_private_project_stays_private_and_keeps_its_grants() {
    for Demo { release, private_request, .. } in DEMOS {
        let (site, ..) = open_release(release).await;
        let target = json!({ "project": "data-pipeline", "environment": "staging" });
        let deployment = json!({ "action": "release.deploy", "target": target, "reason": "Check" });
        // Daniel is in platform, Priya is in SRE, and Sofia is in neither.
        for (name, can_read, can_request) in [("daniel", true, true), ("priya", true, false), ("sofia", false, false)] {
            let member = log_in_as(&site, name).await;
            let listed = list_all(&member, "/requests").await;
            assert_eq!(listed.iter().any(|request| request["id"] == private_request), can_read, "{name}");
            let page = member.get(&format!("/approvals/{private_request}")).await;
            assert_eq!(page.status_code(), if can_read { 200 } else { 404 }, "{name}");
            let opened = member.post("/api/v1/requests").json(&deployment).await;
            assert_eq!(opened.status_code(), if can_request { 201 } else { 403 }, "{name}: {}", opened.text());
        }
    }
}

#[tokio::test]
async fn a_webhook_stays_limited_to_its_project() {
    for Demo { release, limited_webhook, .. } in DEMOS {
        let (_site, owner, _) = open_release(release).await;
        let webhook = get(&owner, &format!("/webhooks/{limited_webhook}")).await;
        assert_eq!((&webhook["projects"], &webhook["clusters"]), (&json!(["api"]), &json!([])));
    }
}

#[tokio::test]
async fn requested_access_opens_the_gate_for_its_30_minutes() {
    for Demo { release, access_request, .. } in DEMOS {
        let (site, owner, _) = open_release(release).await;
        let path = format!("/requests/{access_request}");
        let claim = json!({ "payloadDigest": get(&owner, &path).await["payload"]["digest"] });
        owner
            .post(&format!("/api/v1{path}/reviews"))
            .json(&json!({ "verdict": "approve" }))
            .await
            .assert_status_success();
        let ethan = log_in_as(&site, "ethan").await;
        ethan.post(&format!("/api/v1{path}/claim")).json(&claim).await.assert_status_success();

        site.clock.advance(TimeDelta::minutes(29));
        assert_eq!(post_admission_review(&site, release).await["allowed"], true);
        site.clock.advance(TimeDelta::minutes(2));
        assert_eq!(post_admission_review(&site, release).await["allowed"], false);
    }
}
