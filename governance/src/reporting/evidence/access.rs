//! The counts of the changes that passed under approved access. The changes themselves are purged with the payload.

use super::Evidence;
use crate::payloads::danger::{Danger, Dangers};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct PassedCounts {
    changes: usize,
    /// The number of changes that have each danger.
    dangers: BTreeMap<Danger, usize>,
}

impl PassedCounts {
    pub fn describe(&self) -> String {
        let changes = t!(access.passed_changes, count = self.changes);
        let dangers =
            Vec::from_iter(self.dangers.iter().map(|(danger, count)| format!("{} {count}", danger.into_str())));
        if dangers.is_empty() { changes } else { t!(access.passed_dangers, changes, dangers = dangers.join(", ")) }
    }
}

impl Evidence {
    /// Counts the changes of access that ends with this event. `changes` has the dangers of each.
    pub fn count_passed(&mut self, changes: &[Dangers]) {
        let mut dangers = BTreeMap::new();
        for danger in changes.iter().flat_map(|change| change.iter()) {
            *dangers.entry(danger).or_default() += 1;
        }
        self.passed = Some(Box::new(PassedCounts { changes: changes.len(), dangers }));
    }
}
