//! Resource limits for one validator run. The validator library has no limits and can't be interrupted, so each access
//! to the payload is charged to a budget, and the thread unwinds when the budget runs out.

use std::cell::Cell;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::time::{Duration, Instant};

/// A step is one access to a value. Counting steps gives the same answer on a slow machine and a fast one.
const BASE_STEPS: u64 = 1_000_000;
const STEPS_PER_PAYLOAD_BYTE: u64 = 20;

/// Wall-clock limit, which covers slow steps such as pattern matching.
const TIMEOUT: Duration = Duration::from_secs(10);
const STEPS_BETWEEN_CLOCK_READS: u64 = 4096;

/// Limit for a single pattern match, which can't be interrupted. The worst-case cost is the text length times the
/// pattern size.
const MAX_MATCH_COST: u64 = 200_000_000;

/// Number of bytes of text that count as one step.
pub(super) const BYTES_PER_STEP: u64 = 64;

/// Memory limit for validation errors. Besides its paths, each error can hold payload keys and part of the schema.
const MAX_ERROR_BYTES: u64 = 16 * 1024 * 1024;
const ERROR_OVERHEAD_BYTES: u64 = 8 * 1024;

/// Stack limit for a validator run.
const MAX_STACK_BYTES: usize = super::STACK_BYTES / 4;

#[derive(Clone, Copy)]
pub(super) struct Budget {
    steps_left: u64,
    errors_left: u64,
    /// The size of the schema's largest pattern.
    pattern_size: u64,
    deadline: Instant,
    stack_start: usize,
}

/// The error for a run that exceeded its budget. Also the value that the thread unwinds with.
#[derive(Debug)]
pub(super) struct OverBudget;

thread_local! {
    static BUDGET: Cell<Option<Budget>> = const { Cell::new(None) };
}

impl Budget {
    pub(super) fn new(payload_bytes: usize, schema_bytes: usize, pattern_size: u64) -> Self {
        let (payload_bytes, schema_bytes) = (payload_bytes as u64, schema_bytes as u64);
        Self {
            steps_left: BASE_STEPS + STEPS_PER_PAYLOAD_BYTE * payload_bytes,
            errors_left: MAX_ERROR_BYTES / (payload_bytes + schema_bytes + ERROR_OVERHEAD_BYTES),
            pattern_size,
            deadline: Instant::now() + TIMEOUT,
            stack_start: stack_position(),
        }
    }

    /// Runs `work` with this budget's full step count. All runs share the same deadline.
    pub(super) fn run<T>(self, work: impl FnOnce() -> T) -> Result<T, OverBudget> {
        BUDGET.set(Some(self));
        let result = catch_unwind(AssertUnwindSafe(work));
        BUDGET.set(None);
        result.map_err(|panic| if panic.is::<OverBudget>() { OverBudget } else { resume_unwind(panic) })
    }
}

fn stack_position() -> usize {
    let marker = 0_u8;
    std::ptr::from_ref(std::hint::black_box(&marker)).addr()
}

/// Unwinds to [`Budget::run`]. Unlike `panic!`, this logs nothing.
fn abort_run() -> ! {
    resume_unwind(Box::new(OverBudget))
}

pub(super) fn charge(steps: u64) {
    let Some(budget) = BUDGET.get() else { return };
    let Some(left) = budget.steps_left.checked_sub(steps) else { abort_run() };
    let reads_clock = left / STEPS_BETWEEN_CLOCK_READS != budget.steps_left / STEPS_BETWEEN_CLOCK_READS;
    if stack_position().abs_diff(budget.stack_start) > MAX_STACK_BYTES
        || reads_clock && Instant::now() > budget.deadline
    {
        abort_run();
    }
    BUDGET.set(Some(Budget { steps_left: left, ..budget }));
}

/// Charges for a text that might be matched against the schema's largest pattern. Most matches cost far less than the
/// worst case, so the worst case limits only a single match, and the deadline limits the total.
pub(super) fn charge_text(text: &str) {
    let Some(budget) = BUDGET.get() else { return };
    let worst_cost = budget.pattern_size.saturating_mul(text.len() as u64);
    if worst_cost > MAX_MATCH_COST || worst_cost > 0 && Instant::now() > budget.deadline {
        abort_run();
    }
    charge(1 + text.len() as u64 / BYTES_PER_STEP);
}

pub(super) fn charge_error() {
    let Some(budget) = BUDGET.get() else { return };
    let Some(errors) = budget.errors_left.checked_sub(1) else { abort_run() };
    BUDGET.set(Some(Budget { errors_left: errors, ..budget }));
}
