//! Operations on policies and their versions.

mod analyses;
mod analysis;
mod archive;
pub(crate) mod change;
mod change_reason;
mod create;
mod create_bound;
pub mod files;
mod pending;
mod release;
mod restore;
mod save;
mod show;
mod studio;
mod versions;
mod view;

pub(crate) use analyses::Analyses;
pub(crate) use view::binding_view;

pub use analysis::{findings, findings_of_new};
pub use archive::archive;
pub use change_reason::ChangeReason;
pub use create::create;
pub use create_bound::{NewPolicy, create_bound};
pub use pending::{PendingChange, pending};
pub use release::{locking, release};
pub use restore::restore;
pub use save::{Saved, save, save_and_bind};
pub use show::{list, names, not_covering, show};
pub use studio::{check, preview, studio};
pub use versions::{compare, compare_draft, version, versions};
