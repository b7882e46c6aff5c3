//! Quorum evaluation: whether a quorum is met and why, whether it can be met at all, and whose approvals would meet it.

pub mod evaluate;
pub mod feasibility;
pub mod finish;
pub mod matching;
mod needed;
mod needs;
pub mod part;
pub mod smallest;
mod supply;

pub use crate::finding::{Finding, Rule};
pub use evaluate::{Missing, PolicyVerdict, evaluate};
pub use feasibility::{Feasibility, Outlook, feasibility, for_every_requester, outlook};
pub use finish::{Finish, Slot, finish};
pub use needed::Needed;
pub use needs::Need;
pub use part::{takes_part, taking_part};
pub use smallest::{Few, Looks, Smallest, few_enough, smallest, smallest_within};
pub(crate) use supply::Supply;
