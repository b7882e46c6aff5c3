//! Data for the home page: a new organization's setup progress, recent failures, and the caller's follow-ups from
//! break-glass reviews.

mod follow_ups;
mod set_up;
mod troubles;

pub use follow_ups::{OwnFollowUp, follow_ups};
pub use set_up::{SetUp, set_up};
pub use troubles::troubles;
