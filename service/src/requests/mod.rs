//! Operations on requests, as specified in docs/rules.md, sections 6 to 8.

mod allow_older;
mod bound_inputs;
mod brief;
mod cancel;
mod checked_payload;
mod claim;
mod comment;
mod counts;
mod discussions;
pub(crate) mod execute;
pub mod export;
mod filter;
mod gate;
pub mod gated;
mod large_payload;
mod lines;
mod list;
mod nudge;
mod older_versions;
pub(crate) mod open;
mod payload_digest;
mod reevaluate;
mod reminders;
mod request_changes;
mod result;
mod resume;
mod review;
mod review_many;
mod show;
pub(crate) mod summarize;
mod superseding;
mod transition;
mod trigger;
pub mod upkeep;
mod view;
mod wait;
pub(crate) mod waits;
mod watcher;

pub use crate::store::search::Order;
pub use allow_older::allow_older;
pub use bound_inputs::bound_inputs;
pub(crate) use brief::{load_brief, load_brief_with_summary, load_session_brief, load_shown_summary};
pub use cancel::cancel;
pub use claim::claim;
pub use comment::comment;
pub(crate) use counts::ids_needing_approval;
pub use counts::{InboxCounts, counts};
pub(crate) use discussions::load_discussions;
pub use discussions::{Discussion, discussions};
pub use filter::{OpenedIn, RequestListFilter, StatusFilter};
pub use gate::gate;
pub use large_payload::has_large_payload;
pub use lines::{RequestLine, lines};
pub(crate) use list::find;
pub use list::{list, list_opened_in, list_opened_in_with_counts};
pub use nudge::nudge;
pub use older_versions::count_on_older_versions;
pub use open::{OpenedRequest, open, open_with_options};
pub use reevaluate::reevaluate;
pub use request_changes::request_changes;
pub use result::report;
pub use resume::resume;
pub use review::{retract, review};
pub use review_many::{review_many, show_all, show_for_bulk_review};
pub use show::{
    PreviewPolicy, RequestDetail, RequestPreview, ResubmittedRequest, detail, payload, preview, preview_with_options,
    show,
};
pub(crate) use transition::record_outcome;
pub use wait::{KnownState, MAX_WAIT, wait};
pub(crate) use watcher::LongPollWatcher;

pub use crate::deprecated::requests::*;
