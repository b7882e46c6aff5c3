//! A restore of the database from a backup (docs/reference/rules.md, section 8). The backup doesn't know what has run
//! or was cancelled since, so its approvals are held.

use crate::Timestamp;
use std::collections::BTreeSet;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Restore {
    pub at: Timestamp,
    /// The numbers of the requests that a person has confirmed since.
    pub confirmed: BTreeSet<u64>,
    /// Whether an admin has said that they checked tokens and members.
    pub is_checked: bool,
}

impl Restore {
    pub const fn new(at: Timestamp) -> Self {
        Self { at, confirmed: BTreeSet::new(), is_checked: false }
    }
}
