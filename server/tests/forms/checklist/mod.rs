//! What the recommended setup promises: with every default kept, no one changes production alone.

mod brief;
mod calls;
mod first_change;
mod lone_admin;
mod lone_owner;
mod promise;
mod resources;
mod stranded;
mod waiting;

use serde_json::{Value, json};

use super::acme::{Installation, acme, merged};
use crate::driver::{Page, Rest};
use crate::site::PASSWORD;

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

/// Puts `till / production` on a new cluster `eu-1`, which counts as nothing. Returns the environment's path.
async fn host_production(acme: &Installation) -> String {
    acme.create("/clusters", json!({ "slug": "eu-1", "name": "Europe" })).await;
    let path = production_path(acme).await;
    acme.rest.put(&path, json!({ "name": "production", "cluster": "eu-1" })).await;
    path
}

async fn production_path(acme: &Installation) -> String {
    let environments = list(acme, "/environments").await;
    format!("/environments/{}", id_of(environments.iter().find(|one| one["name"] == "production").unwrap()))
}

fn command_on(cluster: &str) -> Value {
    request_body("command.execute", json!({ "cluster": cluster }))
}

async fn member(acme: &Installation, name: &str) -> Rest {
    acme.logged_in(&format!("{name}@acme.example"), PASSWORD).await.rest()
}

/// Returns the request of a change that waits.
async fn waiting_request(acme: &Installation, change: &Value) -> Value {
    assert_eq!(change["outcome"], "pending", "{change}");
    acme.rest.get(&format!("/requests/{}", change["request"].as_str().unwrap())).await
}

/// Approves a waiting change, and returns the state that it then has.
async fn approve_change(acme: &Installation, change: &Value, names: &[&str]) -> Value {
    let reviews = format!("/requests/{}/reviews", id_of(&waiting_request(acme, change).await));
    for name in names {
        member(acme, name).await.post(&reviews, json!({ "verdict": "approve" })).await;
    }
    waiting_request(acme, change).await["state"].clone()
}

/// Saves the next version of a policy, with these top-level fields replaced.
async fn save_policy(acme: &Installation, id: &str, changes: Value) -> Value {
    let current = acme.rest.get(&format!("/approval-policies/{id}")).await;
    let policy = merged(current["policy"].clone(), changes);
    acme.rest.post(&format!("/approval-policies/{id}/versions"), json!({ "policy": policy })).await
}

async fn only_policy(acme: &Installation) -> String {
    id_of(&list(acme, "/approval-policies").await[0]).to_owned()
}

/// Returns the command's exit code and its output.
async fn countersign(arguments: &[&str]) -> (u8, String) {
    let command = [&["countersign"], arguments].concat();
    let command = Vec::from_iter(command.into_iter().map(str::to_owned));
    let run = move || {
        let (mut out, mut err) = (Vec::new(), Vec::new());
        let status = cli::run(command, &mut out, &mut err);
        (status, String::from_utf8([out, err].concat()).unwrap())
    };
    tokio::task::spawn_blocking(run).await.unwrap()
}
