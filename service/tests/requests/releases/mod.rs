//! Releases: their comparison with the last deployment, their origin, and what a newer one does to them.

mod asking;
mod board;
mod bots;
mod commits;
mod comparing;
mod doubts;
mod empty_plans;
mod jobs;
mod legs;
mod matrix;
mod newest_plans;
mod order;
mod order_property;
mod origin;
mod overtaking;
mod plans_without_proof;
mod rejections;
mod reruns;
mod rollbacks;
mod stacks;
mod starters;

use crate::organization::resource_access::{approvals, approve, body, world_with};
use crate::support::{SampleOrganization, World};
use chrono::TimeDelta;
use governance::ids::RequestId;
use governance::payloads::comparison::Comparison;
use governance::wire::requests::{OpenBody, RequestContext, RequestView};
use serde_json::{Value, json};
use service::{Caller, System, requests};

/// Returns manifests with this version of an image, and a load balancer.
pub fn manifests(version: &str) -> Value {
    let text = format!(
        "apiVersion: apps/v1
kind: Deployment
metadata: {{ name: queue }}
spec: {{ template: {{ spec: {{ containers: [{{ name: queue, image: \"queue:{version}\" }}] }} }} }}
---
apiVersion: v1
kind: Service
metadata: {{ name: queue }}
spec: {{ type: LoadBalancer }}
"
    );
    json!({ "mediaType": "application/yaml", "text": text })
}

/// Claims an approved request, and reports this status unless it's `running`.
pub async fn run(system: &System, caller: &Caller, id: RequestId, status: &str) {
    let digest = requests::show(system, caller, id).await.unwrap().payload.digest;
    let claim = body(json!({ "payloadDigest": digest }));
    let claim =
        requests::claim(system, caller, id, requests::ClaimCall::new(claim, None), None).await.unwrap().claim_id;
    if status != "running" {
        requests::report(system, caller, id, body(json!({ "claimId": claim, "status": status }))).await.unwrap();
    }
}

fn request_body(action: &str, environment: &str, payload: Value) -> OpenBody {
    body(json!({ "action": action, "target": { "project": "api", "environment": environment }, "payload": payload }))
}

/// The sample organization, in which El deploys and production needs one approval.
struct Releases {
    world: World,
    cast: SampleOrganization,
}

impl Releases {
    async fn new() -> Self {
        Self::with_policy(approvals(1)).await
    }

    async fn with_policy(policy: Value) -> Self {
        let (world, cast) = world_with(policy).await;
        Self { world, cast }
    }

    fn system(&self) -> &System {
        &self.world.system
    }

    async fn open_as(&self, action: &str, environment: &str, payload: Value) -> RequestView {
        self.world.clock.advance(TimeDelta::minutes(1));
        let body = request_body(action, environment, payload);
        requests::open(self.system(), &self.cast.el, requests::Submission::new(body), None).await.unwrap().request.view
    }

    async fn open(&self, version: &str) -> RequestView {
        self.open_as("release.deploy", "production", manifests(version)).await
    }

    async fn approve_and_run(&self, request: &RequestView, status: &str) {
        approve(self.system(), &self.cast.ana, request.id).await.unwrap();
        run(self.system(), &self.cast.el, request.id, status).await;
    }

    async fn deploy(&self, version: &str) -> RequestView {
        let request = self.open(version).await;
        self.approve_and_run(&request, "succeeded").await;
        request
    }

    async fn context(&self, request: &RequestView) -> RequestContext {
        requests::show_with_context(self.system(), &self.cast.ana, request.id).await.unwrap().context
    }

    async fn gist(&self, request: &RequestView) -> Option<String> {
        self.context(request).await.comparison.as_ref().map(Comparison::gist)
    }
}
