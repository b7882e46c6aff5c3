//! The macros, and the texts of all crates. `app/tests` renders texts in views.

mod files;
mod macros;
#[expect(dead_code, reason = "the macros use the rest")]
#[path = "../src/text.rs"]
mod text;
