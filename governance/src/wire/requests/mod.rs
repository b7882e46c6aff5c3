//! API types for requests.

mod approver_names;
mod bodies;
mod context;
mod conversions;
mod counting;
mod empty_plan;
mod gate;
mod history;
mod policy_change;
mod progress;
mod reading;
mod seats;
mod views;

pub use bodies::*;
pub use context::{
    ArtifactRejection, AskBody, EarlierRejection, IncludedRejection, JobView, PolicyNote, RequestContext,
    RequestWithContext, RunView,
};
pub use conversions::{request_url, target_body};
pub use empty_plan::{EmptyPlanBody, EmptyPlanView};
pub use gate::{GateAnswer, GateData};
pub use policy_change::PolicyChangeSummary;
pub use progress::{ProgressSlot, RequestProgress};
pub use reading::{CommentView, DiscussionView, PayloadText, find_change_request, requests_changes};
pub use seats::{Seat, Seats};
pub use views::*;
