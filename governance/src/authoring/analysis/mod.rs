//! Policy analysis over every request that could be opened within a year. The analysis is exhaustive and reuses the
//! evaluator's own functions instead of heuristics.
//!
//! | module | purpose |
//! |---|---|
//! | [`space`] | the finite set of requests that policies can tell apart: times × targets × actions |
//! | [`coverage`] | the part of the space that a bound template matches |
//! | `implies` | checks whether satisfying one policy always satisfies another |
//! | [`compare`](mod@compare) | checks whether an edit is weaker or stronger, with an example |
//! | [`ProtectionAnalysis`] | says whether an action on a target always needs someone else's approval |
//! | [`findings`](mod@findings) | finds problems in a set of policies |
//!
//! Findings compare policies in pairs. A policy that only several others together make redundant isn't reported.

pub mod compare;
mod condition_terms;
pub mod coverage;
mod example;
mod finding;
pub mod findings;
mod implies;
mod moments;
mod protection;
mod reach;
pub(crate) mod replacement;
mod restricted;
pub mod space;
mod targets;
mod teams;

pub use compare::{Change, Comparison, compare, compare_within};
pub use coverage::Coverage;
pub use example::Example;
pub use finding::{PolicyFinding, PolicyFlaw};
pub use findings::{findings, findings_about};
pub(crate) use protection::why_unsatisfiable;
pub use protection::{ApprovalNeed, BoundPolicy, Gap, Protection, ProtectionAnalysis, targets_of};
pub use reach::protected_actions;
pub use space::{Cell, Space};
pub(crate) use targets::targets_in;
