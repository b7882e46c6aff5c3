//! Opens releases with payloads of several sizes, and views each once.

use super::Timings;
use super::company::Company;
use crate::client::json_of;
use crate::demo::{Demo, id_of};
use anyhow::Result;
use hyper::Method;
use serde_json::json;

/// Each size has its own environments. The largest is just below the limit.
const SIZES: [(&str, usize); 3] = [("50 KB", 50_000), ("500 KB", 500_000), ("5 MB", 5_000_000)];

pub async fn measure(demo: &Demo, company: &mut Company, round: usize, timings: &mut Timings) -> Result<()> {
    let Company { client, owner, .. } = company;
    for (position, (size, bytes)) in SIZES.into_iter().enumerate() {
        let kinds = [
            ("manifests", "application/yaml", manifests(round, bytes)),
            ("a plan", "application/json", plan(round, bytes)),
        ];
        for (offset, (kind, media_type, text)) in kinds.into_iter().enumerate() {
            let target = json!({ "project": "api", "environment": format!("bench-{}", 3 + 2 * position + offset) });
            let payload = json!({ "mediaType": media_type, "text": text });
            let body =
                json!({ "action": "release.deploy", "target": target, "reason": "Fix checkout", "payload": payload });
            let open = client.post("/api/v1/requests", Some(&demo.token), &body);
            let opened = timings.time(&format!("open {size} of {kind}"), open).await?;
            let id = id_of(&opened)?;
            let page = format!("/approvals/{id}");
            let view = client.send(Method::GET, &page, Some(owner), false, None);
            timings.time(&format!("/approvals/:id, first view of {size} of {kind}"), view).await?;

            // The next round's manifests are compared with these.
            for person in ["priya", "sofia"] {
                demo.review(client, &id, person, "approve").await?;
            }
            let claim = demo.claim(client, &json_of(&opened)?).await?;
            demo.report(client, &id, &claim).await?;
        }
    }
    Ok(())
}

fn manifests(version: usize, bytes: usize) -> String {
    let manifest = |number| {
        format!(
            "---\napiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: worker-{number:05}\n  namespace: shop\nspec:\n  replicas: 2\n  \
             template:\n    spec:\n      containers:\n      - name: worker\n        image: registry.example/shop:1.{version}.0\n        \
             env:\n        - name: QUEUE\n          value: queue-{number:05}\n"
        )
    };
    (0..bytes / manifest(0).len()).map(manifest).collect()
}

fn plan(version: usize, bytes: usize) -> String {
    let change = |number: usize| {
        let state = |size: usize| json!({ "ami": "ami-0c55b159", "monitoring": true, "tags": { "team": "shop" }, "volume_size": size });
        json!({ "address": format!("aws_instance.worker_{number:05}"), "mode": "managed", "type": "aws_instance",
            "change": { "actions": ["update"], "before": state(version + 10), "after": state(version + 11) } })
    };
    let changes = Vec::from_iter((0..bytes / (change(0).to_string().len() + 1)).map(change));
    json!({ "format_version": "1.2", "terraform_version": "1.9.0", "resource_changes": changes }).to_string()
}
