//! Quorum evaluation: whether a quorum is met and why, whether it can be met at all, and whose approvals would meet it.

mod approval_need;
pub mod contributors;
pub mod evaluate;
pub mod feasibility;
mod grouped_needs;
mod guards;
pub mod matching;
mod pool;
pub mod smallest;
mod stages;
pub mod suggestion;
mod supply;

pub use crate::authoring::finding::{Finding, Rule};
pub use approval_need::ApprovalNeedCheck;
pub use contributors::{can_contribute, possible_contributors};
pub use evaluate::{MissingRequirement, PolicyVerdict, evaluate};
pub use feasibility::{Feasibility, FeasibilityOutlook, blocked_requesters, feasibility, outlook};
pub use grouped_needs::GroupedNeed;
pub use pool::ApproverPool;
pub use smallest::{BoundedSearchResult, SearchBudget, SmallestApproverSet, find_at_most, smallest, smallest_within};
pub use stages::open_stage;
pub use suggestion::{ApproverSlot, ApproverSuggestion, suggest_approvers};
pub(crate) use supply::ApproverSupply;
