//! Demo requests that freeze and unfreeze environments. Countersign runs these requests itself.

use super::{DemoCalendar, DemoScenario};
use crate::demo::scenario::approve;

/// Returns one freeze that was later lifted, and one that is still active.
pub fn scenarios(calendar: &DemoCalendar) -> Vec<DemoScenario> {
    vec![
        DemoScenario::freeze(
            calendar.workday(10, 14, 0),
            "marcus",
            "checkout/production",
            "Card data review: no changes until Friday",
        )
        .then(9, approve("priya", ""))
        .then(15, approve("sofia", "Thank you.")),
        DemoScenario::unfreeze(
            calendar.workday(7, 15, 40),
            "marcus",
            "checkout/production",
            "The review is over, no findings",
        )
        .then(6, approve("olivia", "Well done, everybody."))
        .then(13, approve("aiko", "")),
        DemoScenario::freeze(
            calendar.workday(2, 10, 10),
            "marcus",
            "data-pipeline/production",
            "The warehouse moves to new storage this week",
        ),
    ]
}
