//! One pipeline run releases to two regions, whose manifests differ.

use serde_json::{Value, json};

use super::acme::{Installation, acme_with, deployment, merged, two_approvals};
use super::steps::{OpenedRequest, approve_and_confirm, open_request, reject};
use crate::driver::Page;
use crate::pipelines::{MockIssuer, start_mock_issuer};

const COMMIT: &str = "4f2a91c6d83b05e7a19c4d2f60b8e375c9a1d04e";

struct Regions {
    acme: Installation,
    issuer: MockIssuer,
    ana: Page,
    bo: Page,
}

impl Regions {
    async fn new() -> Self {
        let issuer = start_mock_issuer().await;
        let acme = acme_with(&["--webhook-networks", "127.0.0.0/8"]).await;
        let policy = acme.protect_production(two_approvals()).await.policy;
        for name in ["eu", "us"] {
            let region = acme.create("/environments", json!({ "project": "api", "name": name })).await;
            acme.create("/policy-bindings", json!({ "policy": policy, "environment": region })).await;
        }
        let account = acme.create("/service-accounts", json!({ "name": "CI", "scopes": ["requests.open"] })).await;
        let trust = json!({ "host": "github", "issuer": issuer.url, "repository": "acme/shop" });
        acme.rest.post(&format!("/service-accounts/{account}/pipelines"), trust).await;
        acme.owner().await.rest().put("/code-host-names", json!({ "github": "octocat" })).await;
        Self { ana: acme.join("Ana").await, bo: acme.join("Bo").await, acme, issuer }
    }

    async fn release(&self, run: u32, region: &str, payload: Value) -> OpenedRequest {
        let id_token =
            self.issuer.id_token(&self.acme.site, &format!("{run}-{region}"), &json!({ "run_id": run.to_string() }));
        let session = self.acme.visitor().rest().post("/session/pipeline", json!({ "idToken": id_token })).await;
        let target = json!({ "environment": format!("api/{region}") });
        let fields =
            json!({ "target": target, "payload": payload, "artifact": COMMIT, "command": ["./deploy.sh", region] });
        open_request(&self.acme.rest_with(session["token"].as_str().unwrap()), merged(deployment(), fields)).await
    }

    async fn state(&self, request: &OpenedRequest) -> Value {
        self.acme.rest.get(&format!("/requests/{}", request.id)).await["state"].take()
    }
}

fn service(region: &str, kind: &str) -> Value {
    let manifest = |kind| {
        format!(
            "apiVersion: v1\nkind: Service\nmetadata: {{ name: api, labels: {{ region: {region} }} }}\nspec: {{ type: {kind} }}\n"
        )
    };
    json!({ "mediaType": "application/yaml", "text": manifest(kind), "before": manifest("ClusterIP") })
}

async fn open_together(page: &Page, request: &OpenedRequest) {
    page.open(&request.page).await;
    page.main().assert_shows("1 other request of this run needs you");
    page.main().follow("Review together").await;
}

#[tokio::test]
async fn ten_releases_to_two_regions_take_twenty_decisions() {
    let regions = Regions::new().await;
    for run in 1..=10 {
        let eu = regions.release(run, "eu", service("eu", "ClusterIP")).await;
        let us = regions.release(run, "us", service("us", "ClusterIP")).await;
        for approver in [&regions.ana, &regions.bo] {
            open_together(approver, &eu).await;
            approver.press("Approve all 2").await;
        }
        assert_eq!([regions.state(&eu).await, regions.state(&us).await], ["approved"; 2]);
    }
}

#[tokio::test]
async fn each_region_shows_its_command_and_a_danger_in_the_second_needs_a_confirmation() {
    let regions = Regions::new().await;
    let eu = regions.release(1, "eu", service("eu", "ClusterIP")).await;
    let us = regions.release(1, "us", service("us", "LoadBalancer")).await;
    let ana = &regions.ana;
    open_together(ana, &eu).await;
    for command in ["./deploy.sh eu", "./deploy.sh us"] {
        ana.main().assert_shows(command);
    }
    ana.save_for_axe();
    let dialog = ana.open_dialog("Approve all 2", "Approve all 2 requests?");
    dialog.assert_contains(&format!("#{} api / us", us.number));
    dialog.assert_contains("exposes");
}

#[tokio::test]
async fn payload_that_was_not_read_gets_only_a_link_and_other_runs_stay_apart() {
    let regions = Regions::new().await;
    let eu = regions.release(1, "eu", service("eu", "ClusterIP")).await;
    let script = regions.release(1, "us", json!({ "mediaType": "text/plain", "text": "./migrate --all" })).await;
    let ana = &regions.ana;
    open_together(ana, &eu).await;
    ana.card("Left out").assert_contains("can't show all of its changes");
    ana.press("Approve").await;
    assert_eq!(regions.acme.rest.get(&format!("/requests/{}", script.id)).await["reviews"], json!([]));

    let later = regions.release(2, "us", service("us", "ClusterIP")).await;
    regions.bo.open(&format!("/approvals/bulk?request={}&request={}", eu.id, later.id)).await;
    regions.bo.main().assert_contains("You can't review these together");
}

#[tokio::test]
async fn rejection_for_one_region_must_be_confirmed_for_the_other_even_on_an_open_page() {
    let regions = Regions::new().await;
    let eu = regions.release(1, "eu", service("eu", "ClusterIP")).await;
    let us = regions.release(1, "us", service("us", "ClusterIP")).await;
    let (ana, bo) = (&regions.ana, &regions.bo);
    bo.open(&us.page).await;
    ana.open(&eu.page).await;
    reject(ana, "Breaks invoices").await;

    let objection = format!("Ana rejected this commit for eu in #{}.", eu.number);
    bo.press("Approve #").await;
    bo.assert_notice(&objection);
    bo.main().assert_shows("Breaks invoices");
    approve_and_confirm(bo).await;
    let shown = regions.acme.rest.get(&format!("/requests/{}", us.id)).await;
    assert_eq!((shown["reviews"].as_array().unwrap().len(), &shown["objections"]), (1, &json!([objection])));
}
