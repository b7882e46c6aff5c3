//! A brute-force reference implementation of docs/reference/rules.md. It's written to be obviously correct, not fast.

mod people;
mod places;
mod time;

pub use people::{can_be_satisfied, counted, eligible, max_distinct_teams, satisfied};
pub use places::{gate, hosted_targets, matched, places};
pub use time::conditions_hold;
