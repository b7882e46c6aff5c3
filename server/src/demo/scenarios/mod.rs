//! The scenarios that make up the demo's request history.

mod break_glass;
mod executed;
mod freezes;
mod open;
mod promotions;
mod releases;
mod stopped;

use governance::wire::requests::TargetBody;

use super::calendar::DemoCalendar;
use super::scenario::DemoScenario;

/// Returns all scenarios, unsorted.
pub fn all(calendar: &DemoCalendar) -> Vec<DemoScenario> {
    let mut scenarios = executed::scenarios(calendar);
    scenarios.extend(stopped::scenarios(calendar));
    scenarios.extend(freezes::scenarios(calendar));
    scenarios.extend(open::scenarios(calendar));
    scenarios.extend(promotions::scenarios(calendar));
    scenarios.extend(releases::scenarios(calendar));
    scenarios.extend(break_glass::scenarios(calendar));
    scenarios
}

fn environment_target(project: &str, name: &str) -> TargetBody {
    TargetBody { project: Some(project.to_owned()), environment: Some(name.to_owned()), cluster: None }
}

/// Returns the target for a project's production environment.
fn production(project: &str) -> TargetBody {
    environment_target(project, "production")
}

fn cluster_target(slug: &str) -> TargetBody {
    TargetBody { cluster: Some(slug.to_owned()), ..TargetBody::default() }
}
