//! The API's last release, and the next one, which has run in staging and waits for approval in production.

use governance::wire::requests::ResultStatus::Succeeded;

use super::{DemoCalendar, DemoScenario, environment_target, production};
use crate::demo::payloads::api_release;
use crate::demo::pipeline::{JOB, PipelineRun};
use crate::demo::scenario::ScenarioStep::{Claim, Comment, Report};
use crate::demo::scenario::approve;

const LAST_RUN: PipelineRun = PipelineRun { id: 1951, commit: "9c1d07be52a34f68b0e7d2c5a41f3986e0b7d4a2", history: "" };
const NEXT_RUN: PipelineRun = PipelineRun {
    id: 1987,
    commit: "e9f43b0263f4702d2011fd0b5320c0dca12ff7c7",
    history: include_str!("../files/commits.txt"),
};

pub fn scenarios(calendar: &DemoCalendar) -> Vec<DemoScenario> {
    let release = |at, target, version, run, reason| {
        DemoScenario::request(at, JOB, "release.deploy", target, reason)
            .with_payload(api_release(version))
            .with_artifact(&format!("api:{version}"))
            .in_run(run)
    };
    let (last, next) = ("Release 1.4.1: fix the rounding of refunds", "Release 1.5.0: webhooks for orders");
    vec![
        release(calendar.workday(3, 14, 10), production("api"), "1.4.1", LAST_RUN, last)
            .then(8, approve("tomas", "Checked against yesterday's refunds."))
            .then(21, approve("lena", ""))
            .then(24, Claim(JOB))
            .then(31, Report(JOB, Succeeded, "4/4 pods ready, refunds reconciled")),
        release(calendar.workday(1, 16, 40), environment_target("api", "staging"), "1.5.0", NEXT_RUN, next)
            .then(1, Claim(JOB))
            .then(5, Report(JOB, Succeeded, "2/2 pods ready")),
        // The newest pending deployment, so that the demo's job waits for it.
        release(calendar.minutes_ago(6), production("api"), "1.5.0", NEXT_RUN, next)
            .then(2, approve("daniel", "Reviewed with the team."))
            .then(4, Comment("priya", "I look at the memory profile first, then I approve.")),
    ]
}
