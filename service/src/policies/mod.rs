//! Operations on policies and their versions.

mod analysis;
mod analysis_runner;
mod archive;
pub(crate) mod change;
mod change_reason;
pub(crate) mod consequences;
mod create;
mod create_bound;
mod editor;
pub mod files;
mod history;
mod lockout_recovery;
mod pending;
mod restore;
mod save;
mod show;
mod versions;
mod view;

pub(crate) use analysis_runner::AnalysisRunner;
pub(crate) use view::binding_view;

pub use analysis::{findings, findings_for_new_policy};
pub use archive::archive;
pub use change_reason::ChangeReason;
pub use create::create;
pub use create_bound::{NewPolicy, create_bound};
pub use editor::{check, editor_data, editor_facts, summarize_draft};
pub use history::history;
pub use lockout_recovery::{find_locking_policies, force_unbind};
pub use pending::{ChangeSubject, PendingChange, pending_changes};
pub use restore::restore;
pub use save::{PolicySaveResult, save};
pub use show::{list, names, show};
pub use versions::{compare, compare_draft, version, versions};
