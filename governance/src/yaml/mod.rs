//! Reads and writes YAML and JSON files that people edit. Errors include the line, column and field. The output means
//! the same to every YAML parser.

mod node;
mod path;
mod problem;
mod read;
mod scalars;
mod tree;
mod write;
mod wrong;

pub(crate) use path::{Path, locate};
pub use problem::Problem;
pub(crate) use read::documents;
pub(crate) use scalars::truth;
pub(crate) use tree::Tree;
pub(crate) use write::write;
