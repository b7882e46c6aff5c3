//! Reads and writes YAML and JSON files that people edit. Errors include the line, column and field. The output means
//! the same to every YAML parser.

mod error;
mod node;
mod path;
mod positions;
mod problem;
mod read;
mod scalars;
mod tree;
mod write;

pub(crate) use path::Path;
pub use positions::Positions;
pub use problem::Problem;
pub(crate) use read::parse_documents;
pub use read::{parse_as_json, parse_as_json_within};
pub(crate) use scalars::parse_bool;
pub(crate) use tree::Tree;
pub use write::write;
