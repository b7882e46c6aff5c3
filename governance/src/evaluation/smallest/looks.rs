//! A work limit for approver searches.

use std::cell::Cell;

/// The number of steps for a search that doesn't share its budget.
const ONE_SEARCH: usize = 4_000_000;

/// The remaining steps for all searches of one query. A step examines one group of interchangeable members. Searches
/// stop early when no steps are left, which bounds the query's running time.
#[derive(Debug)]
pub struct Looks(Cell<usize>);

impl Looks {
    pub const fn new(count: usize) -> Self {
        Self(Cell::new(count))
    }

    /// Uses up `steps`, saturating at zero.
    pub fn take(&self, count: usize) {
        self.0.set(self.0.get().saturating_sub(count));
    }

    pub fn spent(&self) -> bool {
        self.0.get() == 0
    }
}

impl Default for Looks {
    fn default() -> Self {
        Self::new(ONE_SEARCH)
    }
}
