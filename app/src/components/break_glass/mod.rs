//! Break-glass components. To be hard to miss, they all use black on hazard yellow, an icon and the word "Break-glass".

mod badges;
mod band;
mod bar;
mod bypassed;
mod end_form;
mod follow_ups;
mod initiators;
mod limits;
mod requested_session;
mod review;
mod session_actions;
mod start_refusal;

pub use badges::{BypassBadge, BypassNotice, ReviewBadge, SessionBadge, session_link, was_ended_by_holder};
pub use band::HazardBand;
pub use bar::{OtherSessionsLine, SessionBar};
pub use bypassed::BypassedList;
pub use end_form::{EndSessionForm, hidden_bypasses};
pub use follow_ups::{FollowUps, open_follow_ups_summary};
pub use initiators::describe_initiators;
pub use limits::{LimitsCard, LimitsForm};
pub use requested_session::{RequestedSession, requested_session_title};
pub use review::{ReviewForm, UNSENT_REVIEW_ID, UnsentReview};
pub use session_actions::{SessionAction, SessionActionButtons};
pub use start_refusal::StartRefusalNotice;
