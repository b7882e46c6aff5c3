//! A demo artifact that has run in staging, and waits for approval in production.

use governance::wire::requests::ResultStatus;

use super::{DemoCalendar, DemoScenario, environment_target, production};
use crate::demo::payloads::promotion;
use crate::demo::scenario::ScenarioStep::{Claim, Report};

const ARTIFACT: &str = "api:1.6.0";

pub fn scenarios(calendar: &DemoCalendar) -> Vec<DemoScenario> {
    let promote = |hour, target, reason| {
        DemoScenario::request(calendar.workday(1, hour, 20), "lena", "promotion.execute", target, reason)
            .with_artifact(ARTIFACT)
    };
    vec![
        promote(10, environment_target("api", "staging"), "Try the new rate limiter")
            .with_payload(promotion("api", "1.6.0", "development", "staging"))
            .then(2, Claim("lena"))
            .then(6, Report("lena", ResultStatus::Succeeded, "2 of 2 pods are ready")),
        promote(13, production("api"), "The new rate limiter has run in staging without errors")
            .with_payload(promotion("api", "1.6.0", "staging", "production")),
    ]
}
