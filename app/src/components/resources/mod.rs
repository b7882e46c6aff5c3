//! Components of a resource's page, which lists the policies that apply to it.

mod facts;
mod level;

pub use facts::{ResourceFacts, Sight};
pub use level::{Level, LevelCard};
