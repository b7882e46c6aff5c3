//! What follows a restore from a backup: nothing from before it runs by itself (docs/operation/backups.md).

mod check;
mod confirm;
mod failover;
mod inspect;
mod record;
mod show;

pub use check::mark_checked;
pub use confirm::confirm;
pub use failover::record_if_log_went_back;
pub use inspect::{BackupContents, inspect_backup};
pub use record::{mark_backup, mark_file, record, record_if_restored};
pub use show::{HeldRequest, RestoreOverview, count_held, show, unchecked_since};
