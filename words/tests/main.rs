//! Tests of the text macros and of every crate's text files. Texts in views are tested in `app/tests`.

mod files;
mod macros;
#[expect(dead_code, reason = "the macros use the rest")]
#[path = "../src/text.rs"]
mod text;
