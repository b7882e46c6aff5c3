//! Splits a line into styled segments for syntax colours, changed text, invisible characters and masked secrets.

use std::ops::Range;

use governance::support::terminal::TerminalStyle;
use governance::support::visible::is_hidden;
use reader::SECRET_MASK;

use super::syntax::{MAX_HIGHLIGHTED_LINE_BYTES, SyntaxToken};
use crate::components::plain_text;
use crate::components::requests::hidden_chars::{find_special_sequences, format_code_point};

/// A run of text with one style.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StyledSegment {
    pub text: String,
    /// The CSS class for the colour, or empty.
    pub class: &'static str,
    /// Whether the text is highlighted as a change.
    pub is_changed: bool,
}

/// The CSS class of an invisible character that is shown as its code point.
pub const INVISIBLE_CHAR_CLASS: &str = "h";

/// The inputs for styling a line. Each list is sorted, and its ranges are byte offsets in the line.
#[derive(Clone, Copy, Default)]
pub struct LineAnnotations<'a> {
    pub tokens: &'a [SyntaxToken],
    /// The ranges that differ from the other side of the diff.
    pub changes: &'a [Range<usize>],
    /// The ranges to mask.
    pub secrets: &'a [Range<usize>],
    /// The ANSI style in effect at the start of the line.
    pub ink: TerminalStyle,
}

/// Returns the styled segments of `line[piece]`.
pub fn styled_segments(line: &str, piece: Range<usize>, annotations: LineAnnotations<'_>) -> Vec<StyledSegment> {
    let mut segments: Vec<StyledSegment> = Vec::new();
    let mut draw = |class, marked, text: &str| match segments.last_mut() {
        Some(last) if last.class == class && last.is_changed == marked => last.text.push_str(text),
        _ => segments.push(StyledSegment { text: text.to_owned(), class, is_changed: marked }),
    };
    // For a very long line, scan only this piece for escape sequences.
    let scan_range = if line.len() > MAX_HIGHLIGHTED_LINE_BYTES { piece.clone() } else { 0..line.len() };
    let signs = find_special_sequences(&line[scan_range.clone()], &mut { annotations.ink });
    let mut signs = signs
        .into_iter()
        .map(|sign| (sign.range.start + scan_range.start..sign.range.end + scan_range.start, sign.ink));
    let (mut sign, mut ink) = (signs.next(), annotations.ink);
    let (mut tokens, mut marks, mut secrets) =
        (annotations.tokens.iter(), annotations.changes.iter(), annotations.secrets.iter());
    let (mut token, mut mark, mut secret) = (tokens.next(), marks.next(), secrets.next());
    let start = piece.start;
    for (index, c) in line[piece].char_indices() {
        let at = start + index;
        while let Some((_, next)) = sign.take_if(|(range, _)| range.end <= at) {
            ink = next.unwrap_or(ink);
            sign = signs.next();
        }
        while token.is_some_and(|token| token.range.end <= at) {
            token = tokens.next();
        }
        while mark.is_some_and(|mark| mark.end <= at) {
            mark = marks.next();
        }
        while secret.is_some_and(|secret| secret.end <= at) {
            secret = secrets.next();
        }
        let marked = mark.filter(|mark| mark.start <= at);
        if let Some(secret) = secret.filter(|secret| secret.start <= at) {
            if at == secret.start.max(start) {
                draw("x", mark.is_some_and(|mark| mark.start < secret.end), SECRET_MASK);
            }
            continue;
        }
        let current_sign = sign.as_ref().filter(|(range, _)| range.start <= at);
        if current_sign.is_some_and(|(_, ink)| ink.is_some()) {
            continue;
        }
        // Some languages need invisible characters, so reveal those characters only if they are the entire change.
        let is_only_change = is_hidden(c) && marked.is_some_and(|mark| line[mark.clone()].chars().all(is_hidden));
        if current_sign.is_some() || is_only_change {
            draw(INVISIBLE_CHAR_CLASS, marked.is_some(), &format_code_point(c));
            continue;
        }
        let coloured = token.filter(|token| token.range.start <= at).map_or("", |token| token.kind.class());
        let class = Some(plain_text::ansi_class(ink)).filter(|class| !class.is_empty()).unwrap_or(coloured);
        draw(class, marked.is_some(), c.encode_utf8(&mut [0; 4]));
    }
    segments
}

#[cfg(test)]
mod tests {
    use super::super::syntax::SyntaxTokenKind;
    use super::*;
    use std::slice::from_ref;

    #[test]
    fn invisible_character_is_revealed_inside_a_token_and_a_change() {
        let line = "\"a\u{202e}b\" 1";
        let tokens = [
            SyntaxToken { range: 0..7, kind: SyntaxTokenKind::Text },
            SyntaxToken { range: 8..9, kind: SyntaxTokenKind::Number },
        ];
        let mark = 2..6;
        let drawn = styled_segments(
            line,
            0..line.len(),
            LineAnnotations { tokens: &tokens, changes: from_ref(&mark), ..LineAnnotations::default() },
        );
        let actual: Vec<(&str, &str, bool)> =
            drawn.iter().map(|segment| (segment.text.as_str(), segment.class, segment.is_changed)).collect();
        let expected = [
            ("\"a", "s", false),
            ("⟨U+202E⟩", "h", true),
            ("b", "s", true),
            ("\"", "s", false),
            (" ", "", false),
            ("1", "n", false),
        ];
        assert_eq!(actual, expected);
    }

    #[test]
    fn piece_is_coloured_by_the_tokens_of_the_whole_line() {
        let tokens = [SyntaxToken { range: 2..6, kind: SyntaxTokenKind::Key }];
        let drawn =
            styled_segments("abcdefgh", 4..8, LineAnnotations { tokens: &tokens, ..LineAnnotations::default() });
        assert_eq!(drawn[0], StyledSegment { text: "ef".into(), class: "k", is_changed: false });
        assert_eq!(drawn[1].text, "gh");
    }
    fn segment_tuples(
        line: &str,
        piece: Range<usize>,
        annotations: LineAnnotations<'_>,
    ) -> Vec<(String, &'static str, bool)> {
        let drawn = styled_segments(line, piece, annotations);
        drawn.into_iter().map(|segment| (segment.text, segment.class, segment.is_changed)).collect()
    }

    #[test]
    fn ansi_colours_carry_over_to_later_pieces() {
        let line = "\u{1b}[32m+\u{1b}[0m a\u{1b}[2K\u{1b}[31mbcd";
        let expected = [("+", "ink-green"), (" a", ""), ("⟨U+001B⟩", "h"), ("[2K", ""), ("bcd", "ink-red")];
        let expected = expected.map(|(text, class)| (text.to_owned(), class, false));
        assert_eq!(segment_tuples(line, 0..line.len(), LineAnnotations::default()), expected);
        assert_eq!(
            segment_tuples(line, line.len() - 2..line.len(), LineAnnotations::default()),
            [("cd".to_owned(), "ink-red", false)]
        );
    }

    #[test]
    fn secret_is_masked_with_fixed_dots_and_highlighted_if_changed() {
        let (secret, mark) = (2..9, 4..5);
        let annotations =
            LineAnnotations { secrets: from_ref(&secret), changes: from_ref(&mark), ..LineAnnotations::default() };
        let expected = [("a:", "", false), (SECRET_MASK, "x", true), (",", "", false)];
        assert_eq!(
            segment_tuples("a:hunter2,", 0..10, annotations),
            expected.map(|(text, class, marked)| (text.to_owned(), class, marked))
        );
    }

    #[test]
    fn invisible_character_is_revealed_if_it_is_the_only_change() {
        let line = "می\u{200c}خواهم";
        let mark = 4..7;
        let annotations = LineAnnotations { changes: from_ref(&mark), ..LineAnnotations::default() };
        assert_eq!(segment_tuples(line, 0..line.len(), annotations)[1], ("⟨U+200C⟩".to_owned(), "h", true));
        assert_eq!(segment_tuples(line, 0..line.len(), LineAnnotations::default()).len(), 1);
    }
}
