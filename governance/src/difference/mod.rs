//! What differs between two texts, line by line, and which of it is secret. Pages show all of it, messages the few most
//! telling changes.
//!
//! | file | what it decides |
//! |---|---|
//! | [`Language`] | what a text is written in |
//! | [`laid_out`] | JSON with every value on a line |
//! | [`compare()`], [`patch`] | the lines of two texts beside each other; a text that is a difference itself |
//! | [`marks()`] | which words of a changed line differ |
//! | [`secrets()`] | what is hidden until somebody asks for it |
//! | [`telling_changes`] | a summary without secrets, for email and chat |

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
