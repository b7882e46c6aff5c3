//! Demo requests that are pending, approved or running, and one that failed recently.

use governance::wire::requests::ResultStatus::Failed;
use serde_json::json;

use super::{DemoCalendar, DemoScenario, cluster_target, environment_target, production};
use crate::demo::payloads::{
    cleanup_manifests, command, image, manifest, promotion, replicas, settings, terraform_plan,
};
use crate::demo::scenario::ScenarioStep::{ApproveIfPending, Claim, Comment, Report};
use crate::demo::scenario::approve;

const RUNNING_AGE_MINUTES: i64 = 16;

pub fn scenarios(calendar: &DemoCalendar) -> Vec<DemoScenario> {
    let mut stories = pending_requests(calendar);
    stories.extend(approved_requests(calendar));
    stories
}

fn pending_requests(calendar: &DemoCalendar) -> Vec<DemoScenario> {
    let deploy = |at, by, target, reason| DemoScenario::request(at, by, "release.deploy", target, reason);
    vec![
        // These requests are older than a day, so they're shown as stale.
        DemoScenario::request(
            calendar.workday(4, 11, 5),
            "lena",
            "promotion.execute",
            production("checkout"),
            "Promote the new receipt layout",
        )
        .with_payload(promotion("checkout", "5.13.0", "staging", "production"))
        .with_artifact("checkout:5.13.0")
        .then(40, Comment("jonas", "Is the tax number still on it?"))
        .then(55, approve("tomas", "")),
        DemoScenario::request(
            calendar.workday(3, 15, 20),
            "aiko",
            "resource.delete",
            cluster_target("eu-1"),
            "Remove the namespace of last year's campaign",
        )
        .with_payload(command("kubectl delete namespace campaign-2025")),
        DemoScenario::request(
            calendar.workday(2, 16, 30),
            "daniel",
            "manifest.apply",
            cluster_target("eu-1"),
            "Pod disruption budget for the API",
        )
        .with_payload(manifest(
            "apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: api
  namespace: api
spec:
  minAvailable: 75%
  selector:
    matchLabels:
      app.kubernetes.io/name: api
",
        ))
        .then(30, approve("tomas", "Should have been there long ago.")),
        // These requests were opened in the last few hours.
        deploy(
            calendar.minutes_ago(5 * 60 + 20),
            "grace",
            production("checkout"),
            "Release 5.13.1: wallets for two more countries",
        )
        .with_payload(image("checkout", "5.12.1", "5.13.1"))
        .then(50, approve("aiko", "Canary is clean.")),
        DemoScenario::request(
            calendar.minutes_ago(3 * 60),
            "priya",
            "command.execute",
            cluster_target("us-1"),
            "Rotate the certificates of the ingress; they end on Friday",
        )
        .with_payload(command("kubectl rollout restart deployment/ingress --namespace ingress")),
        deploy(calendar.minutes_ago(95), "ethan", production("checkout"), "Raise the payment form to 25 %, as agreed")
            .with_artifact("checkout:5.13.2")
            .with_payload(settings(
                json!({ "flags": { "new-payment-form": { "rollout": 5 } } }),
                json!({ "flags": { "new-payment-form": { "rollout": 25 } } }),
            )),
        DemoScenario::request(
            calendar.minutes_ago(48),
            "tomas",
            "cluster.rollback",
            production("api"),
            "The exporter restarts every ten minutes since this morning",
        )
        .with_payload(settings(json!({ "exporter": "2.4.0" }), json!({ "exporter": "2.3.2" }))),
        DemoScenario::request(
            calendar.minutes_ago(44),
            "daniel",
            "manifest.apply",
            cluster_target("us-1"),
            "Release 1.5.1, and some tidying up",
        )
        .with_payload(cleanup_manifests())
        .then(4, Comment("tomas", "Careful: this drops the customer-uploads volume.")),
        DemoScenario::freeze(
            calendar.minutes_ago(35),
            "marcus",
            "api/production",
            "Quarter-end close: no changes from tonight on",
        ),
        DemoScenario::request(
            calendar.minutes_ago(12),
            "sofia",
            "cluster.scale",
            production("checkout"),
            "Two more replicas for the campaign that starts tonight",
        )
        .with_payload(replicas("checkout", "5.12.1", 6, 8)),
        // The newest pending request, so that it's the first in the inbox.
        DemoScenario::request(
            calendar.minutes_ago(4),
            "lena",
            "terraform.apply",
            production("checkout"),
            "Encrypt the orders database",
        )
        .with_payload(terraform_plan())
        .then(2, Comment("jonas", "Is there a snapshot of the database from today?")),
    ]
}

fn approved_requests(calendar: &DemoCalendar) -> Vec<DemoScenario> {
    let window_end = calendar.stable_window_end(RUNNING_AGE_MINUTES);
    vec![
        // Approved, but not claimed yet.
        DemoScenario::request(
            calendar.minutes_ago(4 * 60),
            "ethan",
            "cluster.scale",
            production("api"),
            "Ready to add replicas if tonight's campaign needs them",
        )
        .with_payload(replicas("api", "1.4.1", 3, 6))
        .then(20, approve("priya", "Good to have."))
        .then(33, approve("grace", "")),
        // Claimed and still running.
        DemoScenario::request(
            window_end - chrono::TimeDelta::minutes(RUNNING_AGE_MINUTES),
            "lena",
            "cluster.restart",
            production("api"),
            "Pick up the rotated database password",
        )
        .then(3, approve("tomas", ""))
        .then(5, approve("daniel", "Go."))
        .then(7, Claim("lena")),
        DemoScenario::request(
            calendar.workday(1, 11, 0),
            "ethan",
            "release.deploy",
            environment_target("checkout", "development"),
            "Wallets, behind a flag",
        )
        .with_payload(image("checkout", "5.13.0", "5.14.0"))
        .then(1, Claim("ethan"))
        .then(5, Report("ethan", Failed, "The migration of wallets timed out")),
        DemoScenario::request(
            calendar.minutes_ago(3),
            "grace",
            "release.deploy",
            environment_target("checkout", "staging"),
            "Release 5.13.3: faster receipts",
        )
        .with_payload(image("checkout", "5.13.0", "5.13.3"))
        .then(0, ApproveIfPending("daniel"))
        .then(0, Claim("grace")),
    ]
}
