//! Says what a restore of a SQLite file brings back, and what it sets aside.

use crate::store::database::backup_files;
use governance::Timestamp;
use std::path::Path;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BackupContents {
    pub newest_event: Option<Timestamp>,
    /// The number of events that only the replaced database has. `None` if there is none, or it's damaged.
    pub set_aside: Option<u64>,
}

/// Nothing may write to either file meanwhile. A failure to read one is no reason to stop a restore.
pub async fn inspect_backup(backup: &Path, replaced: Option<&Path>) -> BackupContents {
    let newest_event = backup_files::find_newest_event(backup).await.ok().flatten();
    let set_aside = match replaced {
        Some(replaced) => backup_files::count_events_missing_in(replaced, backup).await.ok(),
        None => None,
    };
    BackupContents { newest_event, set_aside }
}
