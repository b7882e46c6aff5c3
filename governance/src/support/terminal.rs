//! Parses terminal output: ANSI colour codes, and progress updates that overwrite their line.

use std::borrow::Cow;

/// The maximum length of a recognized ANSI escape sequence.
const MAX_CODE_BYTES: usize = 64;

const ERASE_TO_END: &str = "\u{1b}[K";

/// A terminal colour. Black and white have no variant, because they're shown in the default text colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Colour {
    Grey,
    Red,
    Green,
    Yellow,
    Blue,
    Magenta,
    Cyan,
}

/// The colour and weight of terminal text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TerminalStyle {
    pub colour: Option<Colour>,
    pub bold: bool,
}

/// Returns the length in bytes of the style code at the start of `text`: `ESC [ … m`, or the `ESC ( B` that `tput`
/// writes with it. Codes that erase or move the cursor don't count, except for an `ESC [ K` right after a colour, which
/// `grep` and `gcc` use to paint the rest of the line.
pub fn style_code_len(text: &str) -> Option<usize> {
    if text.starts_with("\u{1b}(B") {
        return Some(3);
    }
    let numbers = text.strip_prefix("\u{1b}[")?;
    let length = numbers.bytes().take(MAX_CODE_BYTES).position(|byte| !matches!(byte, b'0'..=b'9' | b';' | b':'))?;
    let rest = numbers[length..].strip_prefix('m')?;
    Some(text.len() - rest.strip_prefix(ERASE_TO_END).unwrap_or(rest).len())
}

pub fn strip_colours(text: &str) -> Cow<'_, str> {
    if !text.contains('\u{1b}') {
        return text.into();
    }
    let mut plain = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(at) = rest.find('\u{1b}') {
        let length = style_code_len(&rest[at..]);
        plain.push_str(&rest[..at + usize::from(length.is_none())]);
        rest = &rest[at + length.unwrap_or(1)..];
    }
    plain.push_str(rest);
    plain.into()
}

/// Puts each progress update that overwrote its line (`\r`) on a line of its own. Keeps only the last of consecutive
/// updates that differ just in digits, bars and spaces. All line breaks become `\n`.
pub fn collapse_progress(text: &str) -> Cow<'_, str> {
    if !text.contains('\r') {
        return text.into();
    }
    let mut lines: Vec<&str> = Vec::new();
    for line in text.split('\n') {
        let first = lines.len();
        for update in line.trim_end_matches('\r').split('\r') {
            if lines.len() > first
                && lines
                    .last()
                    .is_some_and(|last| last.is_empty() || significant_chars(last).eq(significant_chars(update)))
            {
                lines.pop();
            }
            lines.push(update);
        }
    }
    lines.join("\n").into()
}

/// Returns the letters and control characters, which distinguish one progress message from another.
fn significant_chars(update: &str) -> impl Iterator<Item = char> {
    let words: Vec<char> = strip_colours(update).chars().filter(|c| c.is_alphabetic() || c.is_control()).collect();
    words.into_iter()
}

impl TerminalStyle {
    /// Returns the style after applying one escape code.
    #[must_use]
    pub fn apply_code(self, code: &str) -> Self {
        let code = code.strip_suffix(ERASE_TO_END).unwrap_or(code);
        let Some(numbers) = code.strip_prefix("\u{1b}[").and_then(|rest| rest.strip_suffix('m')) else { return self };
        let mut numbers = numbers.split([';', ':']).map(|number| number.parse().unwrap_or(0));
        let mut style = self;
        while let Some(number) = numbers.next() {
            match number {
                0 => style = Self::default(),
                1 => style.bold = true,
                22 => style.bold = false,
                30..=37 => style.colour = basic_colour(number - 30),
                90..=97 => style.colour = basic_colour(number - 82),
                38 => style.colour = extended_colour(&mut numbers),
                39 => style.colour = None,
                // Background and underline colours take the same arguments, which must be skipped.
                48 | 58 => _ = extended_colour(&mut numbers),
                _ => {}
            }
        }
        style
    }

    /// Returns the style after applying all escape codes in `text`.
    #[must_use]
    pub fn apply_codes_in(self, text: &str) -> Self {
        let codes = text.match_indices('\u{1b}').filter_map(|(at, _)| text.get(at..at + style_code_len(&text[at..])?));
        codes.fold(self, Self::apply_code)
    }
}

/// Maps one of the 16 basic ANSI colour numbers to a colour.
fn basic_colour(number: u16) -> Option<Colour> {
    match number {
        8 => Some(Colour::Grey),
        1 | 9 => Some(Colour::Red),
        2 | 10 => Some(Colour::Green),
        3 | 11 => Some(Colour::Yellow),
        4 | 12 => Some(Colour::Blue),
        5 | 13 => Some(Colour::Magenta),
        6 | 14 => Some(Colour::Cyan),
        _ => None,
    }
}

/// Maps a 256-colour code (`5;n`) or an RGB code (`2;r;g;b`) to the nearest [`Colour`].
fn extended_colour(numbers: &mut impl Iterator<Item = u16>) -> Option<Colour> {
    let rgb = match numbers.next()? {
        2 => [numbers.next()?, numbers.next()?, numbers.next()?],
        5 => match numbers.next()? {
            number @ 0..16 => return basic_colour(number),
            number @ 16..232 => [(number - 16) / 36, (number - 16) / 6 % 6, (number - 16) % 6].map(|part| part * 51),
            number @ 232..256 => [(number - 232) * 10; 3],
            _ => return None,
        },
        _ => return None,
    };
    let (darkest, brightest) = (rgb.into_iter().min()?, rgb.into_iter().max()?);
    if brightest - darkest < 48 {
        return (64..192).contains(&brightest).then_some(Colour::Grey);
    }
    match rgb.map(|part| part > darkest.midpoint(brightest)) {
        [true, false, false] => Some(Colour::Red),
        [true, true, _] => Some(Colour::Yellow),
        [false, true, false] => Some(Colour::Green),
        [false, true, true] => Some(Colour::Cyan),
        [true, false, true] => Some(Colour::Magenta),
        [false, false, _] => Some(Colour::Blue),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_grep_colour_codes() {
        let line = "\u{1b}[01;31m\u{1b}[Kerror\u{1b}[m\u{1b}[K: full";
        assert_eq!(strip_colours(line), "error: full");
        assert_eq!(
            TerminalStyle::default().apply_codes_in("\u{1b}[01;31m\u{1b}[K"),
            TerminalStyle { colour: Some(Colour::Red), bold: true }
        );
    }

    #[test]
    fn erase_and_cursor_codes_are_not_style_codes() {
        for (text, length) in [
            ("\u{1b}[32m+", Some(5)),
            ("\u{1b}[m", Some(3)),
            ("\u{1b}[38;5;208m", Some(11)),
            ("\u{1b}(B\u{1b}[m", Some(3)),
            ("\u{1b}[2K", None),
            ("\u{1b}[1A", None),
            ("\u{1b}[31é", None),
            ("\u{1b}[31", None),
            ("\u{1b}]0;title\u{7}", None),
        ] {
            assert_eq!(style_code_len(text), length, "{text:?}");
        }
        assert_eq!(
            strip_colours("\u{1b}[31m-\u{1b}[0m/\u{1b}[32m+\u{1b}[0m a\u{1b}[2Kb\u{1b}"),
            "-/+ a\u{1b}[2Kb\u{1b}"
        );
    }

    #[test]
    fn codes_update_the_style_and_map_to_the_nearest_colour() {
        let ink = |codes: &str| TerminalStyle::default().apply_codes_in(codes);
        let coloured = |colour| TerminalStyle { colour: Some(colour), bold: false };
        assert_eq!(ink("\u{1b}[1m\u{1b}[31m"), TerminalStyle { colour: Some(Colour::Red), bold: true });
        assert_eq!(ink("\u{1b}[1;31mx\u{1b}[22m"), coloured(Colour::Red));
        assert_eq!(ink("\u{1b}[1;31mx\u{1b}[m"), TerminalStyle::default());
        assert_eq!(ink("\u{1b}[90m"), coloured(Colour::Grey));
        assert_eq!(ink("\u{1b}[38;5;220m"), coloured(Colour::Yellow));
        assert_eq!(ink("\u{1b}[38;2;30;200;60;1m"), TerminalStyle { colour: Some(Colour::Green), bold: true });
        assert_eq!(ink("\u{1b}[94;48;5;1m"), coloured(Colour::Blue));
        assert_eq!(ink("\u{1b}[38;5;244m"), coloured(Colour::Grey));
        assert_eq!(ink("\u{1b}[38;5;65535m"), TerminalStyle::default(), "there is no such colour");
    }

    #[test]
    fn progress_collapses_to_its_last_update_and_keeps_other_text() {
        let log = "Get 10% [=>  ]\rGet 55% [==> ]\rGet 100% [====]\rdone\r\nnext\n";
        assert_eq!(collapse_progress(log), "Get 100% [====]\ndone\nnext\n");
        assert_eq!(collapse_progress("rm -rf /\rls\r\r\n"), "rm -rf /\nls\n");
    }
}
