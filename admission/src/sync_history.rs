//! Tells a rollback from a sync. Nothing marks one, so it's read from the Application's history.

use crate::application::repeats;
use crate::change::Change;
use crate::json::items;
use governance::Action;
use serde_json::Value;

/// The limit on the entries that count. Argo CD keeps 10 by default, and each is compared with each.
const MAX_ENTRIES: usize = 200;

/// The place of a sync's revisions among the earlier syncs.
pub(crate) struct SyncHistory {
    /// For each entry, the position at which its revisions were first synced. In `A B A`, that's `0 1 0`.
    ages: Vec<usize>,
    /// The last entry with this sync's revisions.
    last: Option<usize>,
}

impl SyncHistory {
    pub fn new(change: &Change) -> Self {
        let all = items(&change.old, &["status", "history"]);
        let last = all.iter().rposition(repeats(&change.new["operation"]["sync"], &change.new["spec"]));
        let skipped = all.len().saturating_sub(MAX_ENTRIES);
        let first = |entry: &Value| all[skipped..].iter().position(repeats(entry, entry)).map_or(0, |at| skipped + at);
        let ages = (0..skipped).chain(all[skipped..].iter().map(first)).collect();
        Self { ages, last }
    }

    /// After `A B`, `A` is a rollback. After `A B A`, `B` is a sync again, but only with the gate's tolerance, because
    /// a sync can need fewer approvals.
    pub fn action(&self, has_sync_tolerances: bool) -> Action {
        let is_rollback = match (self.last, self.ages.last()) {
            (Some(last), Some(current)) if has_sync_tolerances => self.ages[last] < *current,
            (Some(last), _) => last + 1 < self.ages.len(),
            (None, _) => false,
        };
        if is_rollback { Action::ClusterRollback } else { Action::ClusterSync }
    }

    /// Whether the Application went back to older revisions after it last had this sync's.
    pub fn was_rolled_back(&self) -> bool {
        self.last.is_some_and(|last| self.ages[last..].iter().any(|later| *later < self.ages[last]))
    }
}
