//! Line diffs of payloads, with secret redaction. Pages show the full diff, and notifications show a short summary.
//!
//! | item | purpose |
//! |---|---|
//! | [`Language`] | the syntax of a text |
//! | [`pretty_print_json`] | formats JSON with one value per line |
//! | [`compare()`], [`patch`] | diffs two texts side by side, or parses an existing diff |
//! | [`changed_ranges`] | finds the changed words within a line |
//! | [`find_secrets`] | finds secrets, which stay masked until someone reveals them |
//! | [`summarize_changes`] | builds a summary without secrets, for email and chat |

mod compare;
mod language;
mod layout;
mod lines;
mod marks;
mod pairs;
pub mod patch;
mod secrets;
mod summary;
mod terraform;

pub use compare::{Row, Rows, Side, Texts, compare};
pub use language::{Language, quoted};
pub use layout::{laid_out, laid_out_alike};
pub use marks::marks;
pub use secrets::{DOTS, on_line, secrets};
pub use summary::telling_changes;
