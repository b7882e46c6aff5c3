//! A work limit for approver searches.

use std::cell::Cell;

/// The number of steps for a search that doesn't share its budget.
const DEFAULT_SEARCH_STEPS: usize = 4_000_000;

/// The remaining steps for all searches of one query. A step examines one group of interchangeable members. Searches
/// stop early when no steps are left, which bounds the query's running time.
#[derive(Debug)]
pub struct SearchBudget(Cell<usize>);

impl SearchBudget {
    pub const fn new(steps: usize) -> Self {
        Self(Cell::new(steps))
    }

    /// Uses up `steps`, saturating at zero.
    pub fn consume(&self, steps: usize) {
        self.0.set(self.0.get().saturating_sub(steps));
    }

    /// Runs `search` with a default budget of its own. Returns its result, and the steps that it took.
    pub(crate) fn measure<T>(search: impl FnOnce(&Self) -> T) -> (T, usize) {
        let budget = Self::default();
        let found = search(&budget);
        (found, DEFAULT_SEARCH_STEPS - budget.0.get())
    }

    pub fn is_exhausted(&self) -> bool {
        self.0.get() == 0
    }
}

impl Default for SearchBudget {
    fn default() -> Self {
        Self::new(DEFAULT_SEARCH_STEPS)
    }
}
