//! Comments by people: a safe part of Markdown. Reasons and results are [plain text](super::plain_text).
//!
//! Paragraphs, line breaks, bold, italics, code, lists, quotes and links to the web or an email address; nothing
//! else. A heading is a bold line, an image a link to it, HTML is text. Views are made of events, never of HTML
//! that somebody wrote. Characters that would be invisible are shown as their code, and a link whose words do not
//! show where it leads says so behind them.

mod links;
mod read;
mod view;

pub(in crate::components) use links::addresses;
pub use read::plain;
pub use view::Markdown;

/// What is understood, for the hints of fields.
pub const HINT: &str = t!(text.markdown_hint);
