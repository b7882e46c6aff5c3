//! Components of a resource's page, which lists the policies that apply to it.

mod facts;
mod level;

pub use facts::{RelatedResource, ResourceFacts};
pub use level::{ScopeBindings, ScopeBindingsCard};
