//! Line-by-line syntax highlighting. It doesn't validate: unrecognized text stays uncoloured.

mod json;
mod yaml;

use std::ops::Range;

use governance::payloads::payload::quoted_string_end;
use reader::Language;

pub use yaml::BlockScalarTracker;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SyntaxTokenKind {
    Key,
    Text,
    Number,
    /// A literal such as `true` or `null`, or a YAML anchor or tag.
    Keyword,
    Comment,
}

impl SyntaxTokenKind {
    /// Returns the CSS class. Class names are short, because a page can have thousands of tokens.
    pub fn class(self) -> &'static str {
        match self {
            Self::Key => "k",
            Self::Text => "s",
            Self::Number => "n",
            Self::Keyword => "w",
            Self::Comment => "c",
        }
    }
}

/// A highlighted byte range of a line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SyntaxToken {
    pub range: Range<usize>,
    pub kind: SyntaxTokenKind,
}

/// Longer lines aren't highlighted.
pub const MAX_HIGHLIGHTED_LINE_BYTES: usize = 64 * 1024;

/// Returns a line's tokens in order. `in_block_scalar` is true for lines inside a YAML block scalar.
pub fn tokenize(language: Language, line: &str, in_block_scalar: bool) -> Vec<SyntaxToken> {
    if line.len() > MAX_HIGHLIGHTED_LINE_BYTES {
        return Vec::new();
    }
    match language {
        Language::Json => json::tokenize(line),
        Language::Yaml if in_block_scalar => vec![SyntaxToken { range: 0..line.len(), kind: SyntaxTokenKind::Text }],
        Language::Yaml => yaml::tokenize(line),
        Language::Patch | Language::Text => Vec::new(),
    }
}

/// Classifies an unquoted word as a number or a keyword. Returns `None` for other words.
fn classify_unquoted(word: &str) -> Option<SyntaxTokenKind> {
    let digits = word.strip_prefix(['-', '+']).unwrap_or(word);
    if digits.starts_with(|c: char| c.is_ascii_digit())
        && word.chars().all(|c| c.is_ascii_hexdigit() || "+-.eExoX_".contains(c))
        && digits.matches('.').count() < 2
        && digits.matches('-').count() < 2
    {
        return Some(SyntaxTokenKind::Number);
    }
    matches!(word, "true" | "false" | "null" | "~" | "yes" | "no" | "on" | "off" | "True" | "False")
        .then_some(SyntaxTokenKind::Keyword)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        /// For any line, tokens are ordered, don't overlap and end on character boundaries.
        #[test]
        fn tokens_are_ordered_and_never_split_a_character(line in "\\PC{0,60}|[-:#\"'|>{}\\[\\], \\\\a1é]{0,40}") {
            for language in [Language::Json, Language::Yaml] {
                let mut end = 0;
                for token in tokenize(language, &line, false) {
                    prop_assert!(token.range.start >= end && token.range.start < token.range.end, "{line:?} {token:?}");
                    prop_assert!(line.get(token.range.clone()).is_some(), "{line:?} {token:?}");
                    end = token.range.end;
                }
            }
        }
    }
}
