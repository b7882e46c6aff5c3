//! What the recommended setup promises: with every default kept, no one changes production alone.

mod calls;
mod first_change;
mod lone_owner;
mod promise;

use serde_json::{Value, json};

use super::acme::{Installation, acme};
use crate::driver::Page;

/// Follows the checklist's pages, and keeps their defaults. The project is `till`, and the cluster is `prod-us`.
async fn follow_checklist() -> Installation {
    let acme = acme().await;
    let owner = acme.owner().await.main();
    add_project_and_cluster(&owner).await;

    owner.open("/approval-policies").await;
    owner.link("Use example").containing("Production Deploy Gate").click().await;
    owner.press("Create policy").await;

    acme.join_as("Ada", &["admin"], &[]).await;
    acme.join_as("Sam", &["member"], &["SRE"]).await;
    acme.join_as("Mel", &["member"], &[]).await;

    owner.open("/").await;
    owner.follow("Require approval").await;
    owner.press("Create policy").await;
    acme
}

async fn add_project_and_cluster(owner: &Page) {
    owner.open("/settings/projects/new").await;
    owner.fill("Name", "Till");
    owner.fill("Slug", "till");
    owner.press("Create project").await;

    owner.open("/settings/clusters/new").await;
    owner.fill("Name", "US");
    owner.fill("Slug", "prod-us");
    owner.press("Create cluster").await;
}

fn request_body(action: &str, target: Value) -> Value {
    json!({ "action": action, "target": target, "reason": "Try it" })
}

fn deployment() -> Value {
    request_body("release.deploy", json!({ "project": "till", "environment": "production" }))
}

async fn list(acme: &Installation, path: &str) -> Vec<Value> {
    acme.rest.get(path).await["items"].as_array().unwrap().clone()
}

fn id_of(item: &Value) -> &str {
    item["id"].as_str().unwrap()
}
