//! Approval policies: templates, their bindings, and the rules for when they match.

pub mod approval;
pub mod approvals;
pub mod approvers;
pub mod binding;
pub mod change;
pub mod clocks;
pub mod conditions;
pub mod describe;
pub mod draft;
pub mod guard;
pub mod labels;
pub mod next_days;
mod off_hours;
mod place;
pub mod presets;
pub mod production;
mod project_deletion;
pub mod protects;
pub mod quorum;
pub mod reminders;
pub mod requirements;
pub mod resolve;
mod sentence;
pub mod template;
pub mod ticket;
pub mod week;

pub use crate::resources::{Place, Scope};
pub use approval::Approval;
pub use approvers::{Approvers, Eligibility};
pub use binding::{Binding, Mode, PolicySet};
pub use change::{Change, ChangeSet};
pub use conditions::{Conditions, Hours, TimeMatch, UnknownTrigger, Weekday};
pub use draft::PolicyBody;
pub use labels::RequiredLabels;
pub use place::{describe_environments, describe_place};
pub use protects::RECOVERY_ACTIONS;
pub use quorum::Quorum;
pub use reminders::{Escalation, Reminders};
pub use requirements::PromotionRule;
pub(crate) use resolve::can_ever_apply;
pub use resolve::{PolicyMatch, Resolution, ResolveInput, resolve};
pub use template::{Policy, Template};
pub use ticket::TicketRule;
pub use week::Week;

#[doc(hidden)]
pub use crate::deprecated::policy::*;
