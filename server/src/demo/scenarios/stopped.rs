//! Demo requests that were rejected, cancelled or expired.

use governance::wire::requests::ResultStatus::Succeeded;
use serde_json::json;

use super::{DemoCalendar, DemoScenario, cluster_target, production};
use crate::demo::payloads::{command, image, promotion, replicas, settings};
use crate::demo::scenario::ScenarioStep::{Cancel, Claim, Comment, Expire, Report};
use crate::demo::scenario::{approve, reject};

const REQUEST_TTL_MINUTES: i64 = 7 * 24 * 60;

pub fn scenarios(calendar: &DemoCalendar) -> Vec<DemoScenario> {
    let deploy = |at, by, target, reason| DemoScenario::request(at, by, "release.deploy", target, reason);
    vec![
        deploy(
            calendar.workday(22, 15, 30),
            "ethan",
            production("checkout"),
            "Try the new payment form on all customers",
        )
        .with_payload(settings(
            json!({ "flags": { "new-payment-form": { "rollout": 5 } } }),
            json!({ "flags": { "new-payment-form": { "rollout": 100 } } }),
        ))
        .then(17, Comment("grace", "Five to a hundred is a big step. What about a week at 25?"))
        .then(29, reject("sofia", "Not before the card data review next week. 25 % is fine after it.")),
        DemoScenario::request(
            calendar.workday(20, 10, 0),
            "marcus",
            "resource.delete",
            cluster_target("us-1"),
            "Remove the old warehouse volume",
        )
        .with_payload(command("kubectl delete pvc warehouse-data-old --namespace data-pipeline"))
        .then(12, reject("tomas", "The nightly export still reads from it, see the job warehouse-export.")),
        DemoScenario::request(
            calendar.workday(17, 14, 0),
            "ethan",
            "command.execute",
            cluster_target("eu-1"),
            "Look at the environment of a pod",
        )
        .with_payload(command("kubectl exec deploy/checkout -- env"))
        .then(8, reject("priya", "That prints the payment keys into the log. Ask for the one variable you need.")),
        deploy(calendar.workday(12, 9, 45), "lena", production("api"), "Release 1.3.1: nicer error pages")
            .with_payload(image("api", "1.3.0", "1.3.1"))
            .then(30, approve("daniel", "Nice."))
            .then(95, Cancel("lena", "1.4.0 goes first and contains it.")),
        DemoScenario::request(
            calendar.workday(13, 16, 40),
            "pipeline",
            "promotion.execute",
            production("checkout"),
            "Nightly promotion, build 1911",
        )
        .with_payload(promotion("checkout", "5.12.0-rc.7", "staging", "production"))
        .then(20, Cancel("grace", "The nightly job must not promote to production. It is switched off now.")),
        DemoScenario::request(
            calendar.workday(12, 13, 15),
            "aiko",
            "cluster.scale",
            production("checkout"),
            "Fewer replicas in the quiet weeks",
        )
        .with_payload(replicas("checkout", "5.11.3", 8, 6))
        .then(45, approve("tomas", "Fine from the load's side."))
        .then(REQUEST_TTL_MINUTES + 1, Expire),
        // Approved during working hours but claimed after them. The claim is refused, because the approval didn't cover
        // the off-hours policy.
        deploy(calendar.workday(5, 17, 10), "daniel", production("api"), "Index for the search in orders")
            .named("index")
            .with_artifact("api:1.4.0")
            .with_payload(settings(
                json!({ "migrations": ["0041_orders"] }),
                json!({ "migrations": ["0041_orders", "0042_orders_search_index"] }),
            ))
            .then(20, approve("tomas", "Created concurrently, so no lock. Good."))
            .then(44, approve("aiko", ""))
            .then(75, Claim("daniel"))
            .then(80, Cancel("daniel", "Too late for today, I ask again tomorrow.")),
        deploy(calendar.workday(4, 9, 20), "daniel", production("api"), "Index for the search in orders")
            .resubmitting("index")
            .with_artifact("api:1.4.0")
            .with_payload(settings(
                json!({ "migrations": ["0041_orders"] }),
                json!({ "migrations": ["0041_orders", "0042_orders_search_index"] }),
            ))
            .then(10, approve("tomas", "As yesterday."))
            .then(12, approve("aiko", ""))
            .then(14, Claim("daniel"))
            .then(36, Report("daniel", Succeeded, "Index built in 19 minutes, no lock held")),
    ]
}
