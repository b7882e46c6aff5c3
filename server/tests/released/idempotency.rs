//! An idempotency key that the last release stored, so that a job can be re-run across an upgrade.

use serde_json::{Value, json};

use super::data::{RELEASES, open_release_with};

/// The fingerprint that 0.8.0 stores for the body below. It hashes the JSON in the order of the fields.
const FINGERPRINT: &str = "f7801642db4a1d2d2b0e42126e0f792bb9f1ac588e40beedb331212ce002d01c";
const REQUEST: &str = "01a2e59d-8c86-7273-a539-7ecb7371a4c6";

#[tokio::test]
async fn a_full_body_keeps_its_fingerprint() {
    let row = format!(
        "INSERT INTO idempotency_keys (organization_id, caller, idempotency_key, fingerprint, resource_id, created_at) \
         SELECT organization_id, X'01a2e59d5ade71bc8e1ed14837f6e874', 'run-7', '{FINGERPRINT}', id, opened_at \
         FROM requests WHERE id = X'{}'",
        REQUEST.replace('-', "")
    );
    let (_site, owner, _) = open_release_with(&RELEASES[7], &row, &[]).await;
    let mut body = json!({
        "action": "release.deploy",
        "target": { "project": "api", "environment": "production", "cluster": "eu-1" },
        "reason": "Fix checkout",
        "payload": { "mediaType": "application/yaml", "text": "image: api:2", "before": "image: api:1" },
        "resubmissionOf": "01a2e59d-8485-766d-8398-731d218b30b3",
        "triggeredBy": "priya@northwind.example",
        "bound": {
            "files": [{ "path": "chart", "digest": format!("sha256:{}", "ab".repeat(32)), "fileCount": 3 }],
            "command": ["helm", "upgrade"],
        },
        "notBefore": "2027-01-06T08:00:00Z",
        "notAfter": "2027-01-07T08:00:00Z",
        "artifact": "api:2",
        "ticket": "CHG-1234",
        "commits": "AAAA",
    });
    let open = |body: &Value| owner.post("/api/v1/requests").add_header("idempotency-key", "run-7").json(body);

    let repeated = open(&body).await;
    repeated.assert_status_ok();
    assert_eq!(repeated.json::<Value>()["id"], REQUEST);

    body["ticket"] = "CHG-1235".into();
    open(&body).await.assert_status_conflict();
}
