//! Renders comments with a safe subset of Markdown. Reasons and results are [plain text](super::plain_text).
//!
//! Supports only paragraphs, line breaks, bold, italics, code, lists, quotes, and web or email links. Headings become
//! bold lines, images become links, and HTML is shown as text. Views are built from parser events, never from
//! user-written HTML. Invisible characters are shown as their code points. If a link's text hides its destination, the
//! destination is appended.

mod links;
mod parse;
mod view;

pub(in crate::components) use links::find_urls;
pub use parse::to_plain_text;
pub use view::Markdown;

/// The field hint that lists the supported syntax.
pub const SYNTAX_HINT: &str = t!(text.markdown_hint);
