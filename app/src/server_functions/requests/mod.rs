//! Server functions that open, review and run requests.

mod access;
mod allow_older;
mod ask;
mod cancel;
mod comment;
mod finish;
mod keep_draft;
mod next;
mod nudge;
mod open;
mod options;
mod preview;
mod reason;
mod reevaluate;
mod resume;
mod retract;
mod review;
mod review_conflict;
mod review_many;
mod review_steps;
mod run_now;
mod start;

pub use access::{EndAccess, RequestAccess};
pub use allow_older::AllowOlderRequest;
pub use ask::AskApprover;
pub use cancel::CancelRequest;
pub use comment::CommentOnRequest;
pub use finish::FinishRun;
pub use keep_draft::KeepDraft;
pub use nudge::NudgeRequest;
pub use open::OpenRequest;
pub use options::OptionFields;
pub use preview::{GatePreview, PreviewRequest, PreviewedPolicy, load_gate_preview};
pub use reason::join_reason_and_comment;
pub use reevaluate::ReevaluateRequest;
pub use resume::ResumeExecution;
pub use retract::RetractApproval;
pub use review::{ReviewChoice, ReviewRequest};
pub use review_many::ReviewRequests;
pub use run_now::RunRequestNow;
pub use start::StartRun;

pub(crate) fn request_url(id: governance::ids::RequestId) -> String {
    format!("/approvals/{id}")
}

/// Returns the URL of the page that reviews these requests together.
pub(crate) fn bulk_review_url(ids: &[governance::ids::RequestId]) -> String {
    let query: Vec<_> = ids.iter().map(|id| format!("request={id}")).collect();
    format!("/approvals/bulk?{}", query.join("&"))
}
