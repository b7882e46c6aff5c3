//! Splits a line into styled segments for syntax colours, changed text, invisible characters and masked secrets.

use std::ops::Range;

use governance::difference::DOTS;
use governance::terminal::Ink;
use governance::visible::is_hidden;

use super::syntax::{LINE_MOST, Token};
use crate::components::plain_text;
use crate::components::requests::visible::{code, signs};

/// A run of text with one style.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Segment {
    pub text: String,
    /// The CSS class for the colour, or empty.
    pub class: &'static str,
    /// Whether the text is highlighted as a change.
    pub marked: bool,
}

/// The CSS class of an invisible character that is shown as its code point.
pub const HIDDEN: &str = "h";

/// The inputs for styling a line. Each list is sorted, and its ranges are byte offsets in the line.
#[derive(Clone, Copy, Default)]
pub struct Known<'a> {
    pub tokens: &'a [Token],
    /// The ranges that differ from the other side of the diff.
    pub marks: &'a [Range<usize>],
    /// The ranges to mask.
    pub secrets: &'a [Range<usize>],
    /// The ANSI style in effect at the start of the line.
    pub ink: Ink,
}

/// Returns the styled segments of `line[piece]`.
pub fn segments(line: &str, piece: Range<usize>, known: Known<'_>) -> Vec<Segment> {
    let mut segments: Vec<Segment> = Vec::new();
    let mut draw = |class, marked, text: &str| match segments.last_mut() {
        Some(last) if last.class == class && last.marked == marked => last.text.push_str(text),
        _ => segments.push(Segment { text: text.to_owned(), class, marked }),
    };
    // For a very long line, scan only this piece for escape sequences.
    let around = if line.len() > LINE_MOST { piece.clone() } else { 0..line.len() };
    let signs = signs(&line[around.clone()], &mut { known.ink });
    let mut signs =
        signs.into_iter().map(|sign| (sign.range.start + around.start..sign.range.end + around.start, sign.ink));
    let (mut sign, mut ink) = (signs.next(), known.ink);
    let (mut tokens, mut marks, mut secrets) = (known.tokens.iter(), known.marks.iter(), known.secrets.iter());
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
                draw("x", mark.is_some_and(|mark| mark.start < secret.end), DOTS);
            }
            continue;
        }
        let here = sign.as_ref().filter(|(range, _)| range.start <= at);
        if here.is_some_and(|(_, ink)| ink.is_some()) {
            continue;
        }
        // Some scripts need invisible characters, so reveal those only if they are the entire change.
        let alone = is_hidden(c) && marked.is_some_and(|mark| line[mark.clone()].chars().all(is_hidden));
        if here.is_some() || alone {
            draw(HIDDEN, marked.is_some(), &code(c));
            continue;
        }
        let coloured = token.filter(|token| token.range.start <= at).map_or("", |token| token.kind.class());
        let class = Some(plain_text::class(ink)).filter(|class| !class.is_empty()).unwrap_or(coloured);
        draw(class, marked.is_some(), c.encode_utf8(&mut [0; 4]));
    }
    segments
}

#[cfg(test)]
mod tests {
    use super::super::syntax::Kind;
    use super::*;
    use std::slice::from_ref;

    #[test]
    fn a_hidden_character_shows_in_a_coloured_token_and_in_a_mark() {
        let line = "\"a\u{202e}b\" 1";
        let tokens = [Token { range: 0..7, kind: Kind::Text }, Token { range: 8..9, kind: Kind::Number }];
        let mark = 2..6;
        let drawn =
            segments(line, 0..line.len(), Known { tokens: &tokens, marks: from_ref(&mark), ..Known::default() });
        let told: Vec<(&str, &str, bool)> =
            drawn.iter().map(|segment| (segment.text.as_str(), segment.class, segment.marked)).collect();
        let wanted = [
            ("\"a", "s", false),
            ("⟨U+202E⟩", "h", true),
            ("b", "s", true),
            ("\"", "s", false),
            (" ", "", false),
            ("1", "n", false),
        ];
        assert_eq!(told, wanted);
    }

    #[test]
    fn a_piece_of_a_line_has_the_colours_of_its_place() {
        let tokens = [Token { range: 2..6, kind: Kind::Key }];
        let drawn = segments("abcdefgh", 4..8, Known { tokens: &tokens, ..Known::default() });
        assert_eq!(drawn[0], Segment { text: "ef".into(), class: "k", marked: false });
        assert_eq!(drawn[1].text, "gh");
    }
    fn told(line: &str, piece: Range<usize>, known: Known<'_>) -> Vec<(String, &'static str, bool)> {
        let drawn = segments(line, piece, known);
        drawn.into_iter().map(|segment| (segment.text, segment.class, segment.marked)).collect()
    }

    #[test]
    fn colours_of_a_terminal_are_drawn_also_in_a_later_piece() {
        let line = "\u{1b}[32m+\u{1b}[0m a\u{1b}[2K\u{1b}[31mbcd";
        let wanted = [("+", "ink-green"), (" a", ""), ("⟨U+001B⟩", "h"), ("[2K", ""), ("bcd", "ink-red")];
        let wanted = wanted.map(|(text, class)| (text.to_owned(), class, false));
        assert_eq!(told(line, 0..line.len(), Known::default()), wanted);
        assert_eq!(told(line, line.len() - 2..line.len(), Known::default()), [("cd".to_owned(), "ink-red", false)]);
    }

    #[test]
    fn a_secret_is_dots_of_one_length_and_marked_where_it_changes() {
        let (secret, mark) = (2..9, 4..5);
        let known = Known { secrets: from_ref(&secret), marks: from_ref(&mark), ..Known::default() };
        let wanted = [("a:", "", false), (DOTS, "x", true), (",", "", false)];
        assert_eq!(
            told("a:hunter2,", 0..10, known),
            wanted.map(|(text, class, marked)| (text.to_owned(), class, marked))
        );
    }

    #[test]
    fn what_is_invisible_shows_where_nothing_else_changes() {
        let line = "می\u{200c}خواهم";
        let mark = 4..7;
        let known = Known { marks: from_ref(&mark), ..Known::default() };
        assert_eq!(told(line, 0..line.len(), known)[1], ("⟨U+200C⟩".to_owned(), "h", true));
        assert_eq!(told(line, 0..line.len(), Known::default()).len(), 1);
    }
}
