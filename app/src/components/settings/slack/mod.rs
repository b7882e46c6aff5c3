//! The cards of the Slack app's settings page.

mod members;
mod setup;
mod status;

pub use members::{MemberFilter, MembersCard};
pub use setup::SetupSteps;
pub use status::StatusCard;
