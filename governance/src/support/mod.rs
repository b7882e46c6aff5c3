//! Small tools without rules of their own, such as names and text.
//! Also the few types that several subjects share, which would otherwise close an import cycle.

pub mod fields;
pub(crate) mod glob;
pub mod letters;
pub mod list;
pub mod machine_text;
pub mod markdown;
pub(crate) mod memo;
pub(crate) mod mode;
pub mod names;
pub mod nearest;
pub mod numbers;
#[cfg(feature = "openapi")]
mod openapi;
pub(crate) mod scope;
pub mod search_terms;
pub(crate) mod sessions;
pub mod shared;
pub(crate) mod state;
pub mod terminal;
pub mod visible;
#[cfg(feature = "cases")]
pub mod yaml;
