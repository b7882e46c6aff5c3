//! Components that show the protection of environments, clusters, projects and the organization.

mod actions;
mod bindings;
mod facts;
mod frame;
mod names;
mod protection;
pub(crate) mod releases;

pub use actions::ActionsCard;
pub use bindings::BindingsCard;
pub use facts::{RelatedResource, ResourceFacts};
pub use frame::{BelowEnvironments, EnvironmentFrame, ProjectFrame, ResourceTab};
pub use names::cluster_label;
pub use protection::{frozen_label, protection_badge, unused_protection_badge};
