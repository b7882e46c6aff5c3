//! Operations on requests, as specified in docs/reference/rules.md, sections 6 to 8.
//!
//! The folders follow a request's life. `transition` has the steps that they share, and `upkeep` what time changes.

pub(crate) mod deciding;
pub(crate) mod deleted_target;
pub(crate) mod lists;
pub(crate) mod opening;
pub(crate) mod reading;
pub(crate) mod running;
mod transition;
pub mod upkeep;

pub use crate::store::requests::search::Order;
pub use deciding::ask::{Asked, ask};
pub use deciding::cancel::cancel;
pub use deciding::comment::comment;
pub use deciding::nudge::nudge;
pub use deciding::reevaluate::reevaluate;
pub use deciding::request_changes::request_changes;
pub use deciding::review::{retract, review};
pub use deciding::review_many::{review_many, show_all};
pub use lists::bases::bases;
pub(crate) use lists::counts::NeededRequests;
pub use lists::counts::{InboxCounts, counts};
pub use lists::discussions::{Discussion, discussions};
pub use lists::export;
pub use lists::filter::{OpenedIn, RequestDate, RequestQuery, StatusFilter};
pub(crate) use lists::list::find;
pub use lists::list::{list, list_as_json, list_with_context};
pub use lists::older_versions::count_on_older_versions;
pub use lists::unknown_names::unknown_names;
pub use opening::empty_plan::record_empty_plan;
pub use opening::gated;
pub use opening::open::{OpenedRequest, Submission, open};
pub use opening::requestable::requestable;
pub use reading::bound_inputs::bound_inputs;
pub(crate) use reading::brief::{ShownChanges, load_brief, load_brief_without_changes, load_session_brief};
pub use reading::bypass::{BypassReview, BypassSession};
pub(crate) use reading::context::has_objections;
pub use reading::context::show_with_context;
pub use reading::large_payload::reserve_for_payload;
pub use reading::overview::{RequestOverview, overview};
pub use reading::payload_text::payload_text;
pub use reading::show::{
    PreviewPolicy, RequestDetail, RequestPreview, ResubmittedRequest, detail, payload, preview, show,
};
pub use running::allow_older::allow_older;
pub use running::claim::{ClaimCall, claim};
pub use running::end_access::end_access;
pub use running::gate::gate;
pub use running::renew_tokens::renew_tokens;
pub use running::result::report;
pub use running::resume::resume;
pub(crate) use running::resume::retry_execution;
pub use running::wait::{KnownState, MAX_WAIT, wait};
pub(crate) use running::watcher::LongPollWatcher;
pub(crate) use transition::{commit_with_view, record_outcome};
