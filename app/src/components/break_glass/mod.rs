//! Break-glass components. To be hard to miss, they all use black on hazard yellow, an icon and the word "Break-glass".

mod band;
mod bar;
mod bypassed;
mod ending;
mod follow_ups;
mod limits;
mod marks;
mod obstacle;
mod requested_session;
mod review;

pub use band::HazardBand;
pub use bar::{SessionBar, SessionsLine};
pub use bypassed::BypassedList;
pub use ending::EndForm;
pub use follow_ups::{FollowUps, open_follow_ups};
pub use limits::{LimitsCard, LimitsForm};
pub use marks::{BypassBadge, BypassNotice, ReviewBadge, SessionBadge, ended_by_holder};
pub use obstacle::Obstacle;
pub use requested_session::RequestedSession;
pub use review::ReviewForm;
