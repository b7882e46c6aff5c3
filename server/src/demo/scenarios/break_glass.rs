//! Demo break-glass sessions: two that were reviewed, one whose review is overdue, and one that ended yesterday.

use chrono::TimeDelta;
use governance::wire::requests::ResultStatus::Succeeded;

use super::{DemoCalendar, DemoScenario, cluster_target, production};
use crate::demo::payloads::{command, image};
use crate::demo::scenario::Emergency;
use crate::demo::scenario::ScenarioStep::{Claim, EndSession, Expire, Report, ReviewSession};

/// Each request that is made during a session is a separate scenario, timed to fall within the session.
pub fn scenarios(calendar: &DemoCalendar) -> Vec<DemoScenario> {
    let mut stories = payments_down(calendar);
    stories.extend(full_disks(calendar));
    stories.extend(stuck_nodes(calendar));
    stories.extend(bad_certificate(calendar));
    stories
}

/// Card payments fail while the environment is frozen.
fn payments_down(calendar: &DemoCalendar) -> Vec<DemoScenario> {
    let session = Emergency {
        reason: "Card payments fail for every customer since 11:02 (INC-2291). The rollback cannot wait for two approvals.",
        actions: &["rollback.execute", "release.deploy"],
        environments: &["checkout/production"],
        clusters: &[],
        minutes: 60,
    };
    let summary = "The payment provider rotated its certificates an hour early. Priya rolled back and then \
                   deployed the fix while nobody of security could be reached. Both changes were right.";
    vec![
        DemoScenario::break_glass(calendar.workday(9, 11, 15), "priya", session)
            .then(41, EndSession("priya", "Payments work again."))
            .then(1440, ReviewSession("ruth", summary, true, &[("A second pager for security", "marcus", 14)])),
        DemoScenario::request(
            calendar.workday(9, 11, 18),
            "priya",
            "rollback.execute",
            production("checkout"),
            "Back to 5.11.3 (INC-2291)",
        )
        .with_payload(image("checkout", "5.12.0", "5.11.3"))
        .then(1, Claim("priya"))
        .then(6, Report("priya", Succeeded, "5.11.3 serves; half of the payments work")),
        DemoScenario::request(
            calendar.workday(9, 11, 44),
            "priya",
            "release.deploy",
            production("checkout"),
            "New certificates (INC-2291)",
        )
        .with_payload(image("checkout", "5.11.3", "5.11.4"))
        .then(1, Claim("priya"))
        .then(7, Report("priya", Succeeded, "No failed payment for five minutes")),
    ]
}

/// An unjustified session for a deletion that could have waited for approval. It always falls in the previous month.
fn full_disks(calendar: &DemoCalendar) -> Vec<DemoScenario> {
    let session = Emergency {
        reason: "A runaway job fills the disks in Virginia (INC-2274).",
        actions: &["resource.delete"],
        environments: &[],
        clusters: &["us-1"],
        minutes: 30,
    };
    let summary = "The disks had room for another day, and two approvers were online. Aiko knows that now.";
    let at = calendar.last_month(14, 20);
    vec![
        DemoScenario::break_glass(at, "aiko", session)
            .then(14, EndSession("aiko", "The job is gone."))
            .then(95, ReviewSession("ruth", summary, false, &[])),
        DemoScenario::request(
            at + TimeDelta::minutes(3),
            "aiko",
            "resource.delete",
            cluster_target("us-1"),
            "Delete the runaway job (INC-2274)",
        )
        .with_payload(command("kubectl delete job backfill-orders"))
        .then(1, Claim("aiko"))
        .then(2, Report("aiko", Succeeded, "The disks are at 61 %")),
    ]
}

/// A session for hanging nodes that no one has reviewed.
fn stuck_nodes(calendar: &DemoCalendar) -> Vec<DemoScenario> {
    let session = Emergency {
        reason: "Nodes in Virginia hang and jobs pile up (INC-2294); whoever could approve is on a flight.",
        actions: &["command.execute", "cluster.restart"],
        environments: &[],
        clusters: &["us-1"],
        minutes: 30,
    };
    vec![
        DemoScenario::break_glass(calendar.workday(8, 9, 35), "aiko", session).then(31, Expire),
        DemoScenario::request(
            calendar.workday(8, 9, 39),
            "aiko",
            "command.execute",
            cluster_target("us-1"),
            "Drain the hanging nodes (INC-2294)",
        )
        .with_payload(command("kubectl drain -l pool=batch --ignore-daemonsets"))
        .then(1, Claim("aiko"))
        .then(8, Report("aiko", Succeeded, "3 nodes drained, the queue moves")),
    ]
}

/// A session on the previous working day that ended without bypassing any approval.
fn bad_certificate(calendar: &DemoCalendar) -> Vec<DemoScenario> {
    let session = Emergency {
        reason: "The public certificate of the API expires at five and its renewal failed (INC-2301).",
        actions: &["release.deploy"],
        environments: &["api/production"],
        clusters: &[],
        minutes: 60,
    };
    vec![
        DemoScenario::break_glass(calendar.workday(1, 16, 40), "priya", session)
            .then(12, EndSession("priya", "The renewal went through by itself.")),
    ]
}
