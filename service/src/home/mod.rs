//! Data for the home page: a new organization's setup progress, recent runs, and the caller's follow-ups from
//! break-glass reviews.

mod follow_ups;
mod policy_to_enforce;
mod production;
mod safety;
mod setup_progress;

pub use follow_ups::{OwnFollowUp, follow_ups};
pub use policy_to_enforce::policy_to_enforce;
pub use production::recent_in_production;
pub use safety::{Safety, safety};
pub use setup_progress::{ApproverShortage, SetupProgress, setup_progress};
