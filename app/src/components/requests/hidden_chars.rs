//! Reveals invisible and deceptive characters in text.
//!
//! Approvers decide by reading a payload, so nothing in it must be able to hide or reorder text, as direction marks do
//! in CVE-2021-42574. Deceptive characters are shown as their code points. ANSI colour codes are removed or rendered as
//! colours.

use std::ops::Range;

use governance::support::terminal::{self, TerminalStyle};
use governance::support::visible::find_deceptive;

/// An ANSI colour code or a hidden character in a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SpecialSequence {
    pub range: Range<usize>,
    /// The text style after a colour code, or `None` for a hidden character.
    pub ink: Option<TerminalStyle>,
}

/// Finds colour codes and hidden characters, in order. `ink` is the style at the start, and is updated to the style at
/// the end.
pub fn find_special_sequences(text: &str, ink: &mut TerminalStyle) -> Vec<SpecialSequence> {
    let mut signs: Vec<SpecialSequence> = Vec::new();
    if text.bytes().all(|byte| matches!(byte, b' '..=b'~' | b'\n' | b'\t')) {
        return signs;
    }
    let mut deceiving = find_deceptive(text).into_iter().peekable();
    for (at, c) in text.char_indices() {
        let hidden = deceiving.next_if_eq(&at).is_some() || (c.is_control() && !matches!(c, '\n' | '\t'));
        let rest = &text[at..];
        // The `\r` of a CRLF line break isn't a hidden character.
        if !hidden || rest.starts_with("\r\n") {
            continue;
        }
        let code = terminal::style_code_len(rest).map(|length| at..at + length);
        let next = code.as_ref().map(|code| ink.apply_code(&text[code.clone()]));
        let (range, next) = match (code, next) {
            // Reveal a colour code that has no effect and is inside a word, because it only disguises the word.
            (Some(code), Some(next)) if next != *ink || !is_inside_word(text, &code) => (code, Some(next)),
            _ => (at..at + c.len_utf8(), None),
        };
        *ink = next.unwrap_or(*ink);
        signs.push(SpecialSequence { range, ink: next });
    }
    signs
}

fn is_inside_word(text: &str, range: &Range<usize>) -> bool {
    let letter = |c: char| c.is_alphanumeric() || c == '_';
    text[..range.start].ends_with(letter) && text[range.end..].starts_with(letter)
}

/// Formats a character as its code point, such as `⟨U+202E⟩`.
pub fn format_code_point(c: char) -> String {
    format!("⟨U+{:04X}⟩", u32::from(c))
}

pub fn count_hidden_chars(text: &str) -> usize {
    find_special_sequences(text, &mut TerminalStyle::default()).iter().filter(|sign| sign.ink.is_none()).count()
}

/// Replaces hidden characters with their code points, and returns the text and the number replaced. Also removes colour
/// codes and converts CRLF to LF.
pub fn reveal_hidden(text: &str) -> (String, usize) {
    let mut output = String::with_capacity(text.len());
    let (mut at, mut hidden) = (0, 0);
    for SpecialSequence { range, ink } in find_special_sequences(text, &mut TerminalStyle::default()) {
        output.push_str(&text[at..range.start]);
        at = range.end;
        if ink.is_none() {
            output.extend(text[range].chars().map(format_code_point));
            hidden += 1;
        }
    }
    output.push_str(&text[at..]);
    (if output.contains('\r') { output.replace("\r\n", "\n") } else { output }, hidden)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn direction_marks_and_invisible_characters_are_revealed() {
        let (output, hidden) = reveal_hidden("if admin\u{202e} \u{2066}// check\u{200b}\u{1b}[2K");
        assert_eq!(output, "if admin⟨U+202E⟩ ⟨U+2066⟩// check⟨U+200B⟩⟨U+001B⟩[2K");
        assert_eq!(hidden, 4);
        assert_eq!(super::count_hidden_chars("a\r\nb\rc\u{200b}\n"), 2);
    }

    #[test]
    fn ordinary_text_is_unchanged() {
        let text = "größe:\t42\nشكرا 你好 🚀 🧑‍💻 نیم‌فاصله\n";
        assert_eq!(reveal_hidden(text), (text.to_owned(), 0));
        assert_eq!(reveal_hidden("a\r\nb"), ("a\nb".to_owned(), 0));
    }

    #[test]
    fn colour_codes_are_removed_unless_they_only_disguise_a_word() {
        assert_eq!(reveal_hidden("\u{1b}[32m+\u{1b}[0m\u{1b}[0m create"), ("+ create".to_owned(), 0));
        assert_eq!(reveal_hidden("ad\u{1b}[0mmin"), ("ad⟨U+001B⟩[0mmin".to_owned(), 1));
        let mut ink = TerminalStyle::default();
        let first = find_special_sequences("\u{1b}[1mbold", &mut ink);
        assert_eq!((first[0].ink, ink.bold), (Some(ink), true));
    }
}
