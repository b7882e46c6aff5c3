//! Server functions that open, review and run requests.

mod allow_older;
mod cancel;
mod carry_out;
mod comment;
mod finish;
mod foresee;
mod next;
mod nudge;
mod open;
mod overtaken;
mod reason;
mod reevaluate;
mod resume;
mod retract;
mod review;
mod review_many;
mod start;

pub use allow_older::AllowOlderRequest;
pub use cancel::CancelRequest;
pub use carry_out::CarryOut;
pub use comment::CommentOnRequest;
pub use finish::FinishRun;
pub use foresee::{ForeseeRequest, Foreseen, ForeseenPolicy, foreseen};
pub use nudge::NudgeRequest;
pub use open::OpenRequest;
pub use reason::all_typed;
pub use reevaluate::ReevaluateRequest;
pub use resume::ResumeExecution;
pub use retract::RetractApproval;
pub use review::{ReviewChoice, ReviewRequest};
pub use review_many::ReviewRequests;
pub use start::StartRun;

pub(crate) fn page_of(id: governance::ids::RequestId) -> String {
    format!("/approvals/{id}")
}

/// Returns the URL of the page that reviews these requests together.
pub(crate) fn page_of_many(ids: &[governance::ids::RequestId]) -> String {
    let query: Vec<_> = ids.iter().map(|id| format!("request={id}")).collect();
    format!("/approvals/bulk?{}", query.join("&"))
}
