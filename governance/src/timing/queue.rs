//! A request's place among the requests that waited with it for one target (docs/reference/timing.md, "The queue").
//! [`Request::find_queue_position`](crate::Request::find_queue_position) finds it.

use crate::Timestamp;
use crate::organization::action::Action;
use crate::support::state::State;

/// The requests that keep an approved request from running. The default is none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct QueuePosition {
    /// The number of the newest request that can run in its place.
    pub(crate) replaced_by: Option<u64>,
    pub(crate) behind: Option<Predecessor>,
    /// Whether nothing in the queue has started or become ready for a long time.
    pub(crate) is_stalled: bool,
}

impl QueuePosition {
    /// Whether another request holds this one back, or runs in its place.
    pub const fn is_held(self) -> bool {
        self.behind.is_some() || self.replaced_by.is_some()
    }

    /// Whether the request only waits for its executor. That doesn't make it part of the queue, where a failure would hold it.
    pub const fn is_at_executor(self) -> bool {
        matches!(self.behind, Some(Predecessor::AtExecutor(_)))
    }

    /// Lets a request that nothing else holds wait for the one that its executor gets first.
    #[must_use]
    pub const fn behind_at_executor(self, number: u64) -> Self {
        Self { behind: Some(Predecessor::AtExecutor(number)), ..self }
    }

    /// An executor's rollback goes before the requests that only wait.
    #[must_use]
    pub fn for_executor(self, action: Action) -> Self {
        let goes_first = action == Action::RollbackExecute && matches!(self.behind, Some(Predecessor::Waiting(_)));
        if goes_first { Self { behind: None, ..self } } else { self }
    }
}

/// The order in which an executor gets an environment's requests, the lowest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ExecutorTurn {
    is_ordinary: bool,
    is_no_rollback: bool,
    number: u64,
}

impl ExecutorTurn {
    pub fn new(number: u64, action: Action, is_break_glass: bool) -> Self {
        Self { is_ordinary: !is_break_glass, is_no_rollback: action != Action::RollbackExecute, number }
    }

    pub const fn number(self) -> u64 {
        self.number
    }
}

/// A request of the queue that was claimed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QueueRun {
    pub(crate) number: u64,
    pub(crate) state: State,
    /// Its supersede key, or else its action's key.
    pub(crate) kind: String,
    pub(crate) skipped_turn_at: Option<Timestamp>,
}

impl QueueRun {
    pub const fn new(number: u64, state: State, kind: String, skipped_turn_at: Option<Timestamp>) -> Self {
        Self { number, state, kind, skipped_turn_at }
    }
}

/// The number of a request that goes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Predecessor {
    Waiting(u64),
    Running(u64),
    Failed(u64),
    /// An executor gets one request at a time for an environment.
    AtExecutor(u64),
}
