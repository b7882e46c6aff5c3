//! API types for break-glass sessions.

mod bodies;
mod conversions;
mod incidents;
mod scope;
mod views;

pub use crate::support::sessions::StatedPeriod;
pub use bodies::{FollowUpBody, LetThroughBody, ReviewBody, RevokeBody, StartBody};
pub use conversions::SessionParts;
pub use incidents::{AdditionBody, RecordBody, SessionPurpose};
pub use scope::ScopeBody;
pub use views::{
    BypassStep, BypassView, BypassedRequest, BypassedView, Debt, FollowUpView, LimitsBody, PlaceView, ReviewView,
    SessionPayload, SessionState, SessionView, SkippedView, Started,
};
