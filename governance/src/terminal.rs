//! What programs write for a terminal: codes for colours, and progress that overwrites its own line.

use std::borrow::Cow;

/// The longest code that is understood, in bytes.
const CODE_MOST: usize = 64;

const ERASE_TO_END: &str = "\u{1b}[K";

/// A colour, as terminals name it. Black and white are the colour of text and have no name.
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

/// How a terminal draws text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Ink {
    pub colour: Option<Colour>,
    pub bold: bool,
}

/// The length of the code that a text begins with, in bytes, where it changes nothing but how the text after it looks
/// (`ESC [ … m`, and `ESC ( B`, which `tput` writes with it). What erases or moves the cursor is none, except for the
/// `ESC [ K` right after a colour, with which `grep` and `gcc` paint the rest of the line.
pub fn code(text: &str) -> Option<usize> {
    if text.starts_with("\u{1b}(B") {
        return Some(3);
    }
    let numbers = text.strip_prefix("\u{1b}[")?;
    let length = numbers.bytes().take(CODE_MOST).position(|byte| !matches!(byte, b'0'..=b'9' | b';' | b':'))?;
    let rest = numbers[length..].strip_prefix('m')?;
    Some(text.len() - rest.strip_prefix(ERASE_TO_END).unwrap_or(rest).len())
}

/// A text without its codes for colours.
pub fn uncoloured(text: &str) -> Cow<'_, str> {
    if !text.contains('\u{1b}') {
        return text.into();
    }
    let mut plain = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(at) = rest.find('\u{1b}') {
        let length = code(&rest[at..]);
        plain.push_str(&rest[..at + usize::from(length.is_none())]);
        rest = &rest[at + length.unwrap_or(1)..];
    }
    plain.push_str(rest);
    plain.into()
}

/// A text in which each state of a progress that overwrote its line (`\r`) stands on a line of its own; of states that
/// differ in digits, bars and spaces alone, only the last. All line breaks are `\n`.
pub fn settled(text: &str) -> Cow<'_, str> {
    if !text.contains('\r') {
        return text.into();
    }
    let mut lines: Vec<&str> = Vec::new();
    for line in text.split('\n') {
        let first = lines.len();
        for state in line.trim_end_matches('\r').split('\r') {
            if lines.len() > first && lines.last().is_some_and(|last| last.is_empty() || words(last).eq(words(state))) {
                lines.pop();
            }
            lines.push(state);
        }
    }
    lines.join("\n").into()
}

/// What tells one progress from another.
fn words(state: &str) -> impl Iterator<Item = char> {
    let words: Vec<char> = uncoloured(state).chars().filter(|c| c.is_alphabetic() || c.is_control()).collect();
    words.into_iter()
}

impl Ink {
    /// After this code.
    #[must_use]
    pub fn after(self, code: &str) -> Self {
        let code = code.strip_suffix(ERASE_TO_END).unwrap_or(code);
        let Some(numbers) = code.strip_prefix("\u{1b}[").and_then(|rest| rest.strip_suffix('m')) else { return self };
        let mut numbers = numbers.split([';', ':']).map(|number| number.parse().unwrap_or(0));
        let mut ink = self;
        while let Some(number) = numbers.next() {
            match number {
                0 => ink = Self::default(),
                1 => ink.bold = true,
                22 => ink.bold = false,
                30..=37 => ink.colour = named(number - 30),
                90..=97 => ink.colour = named(number - 82),
                38 => ink.colour = mixed(&mut numbers),
                39 => ink.colour = None,
                // A ground and the colour of an underline have the same numbers behind them.
                48 | 58 => _ = mixed(&mut numbers),
                _ => {}
            }
        }
        ink
    }

    /// After all codes of a text.
    #[must_use]
    pub fn through(self, text: &str) -> Self {
        let codes = text.match_indices('\u{1b}').filter_map(|(at, _)| text.get(at..at + code(&text[at..])?));
        codes.fold(self, Self::after)
    }
}

/// A colour by its number among the first sixteen.
fn named(number: u16) -> Option<Colour> {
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

/// The nearest of ours to one of 256 colours (`5;n`) or to a mixture (`2;r;g;b`).
fn mixed(numbers: &mut impl Iterator<Item = u16>) -> Option<Colour> {
    let mixture = match numbers.next()? {
        2 => [numbers.next()?, numbers.next()?, numbers.next()?],
        5 => match numbers.next()? {
            number @ 0..16 => return named(number),
            number @ 16..232 => [(number - 16) / 36, (number - 16) / 6 % 6, (number - 16) % 6].map(|part| part * 51),
            number @ 232..256 => [(number - 232) * 10; 3],
            _ => return None,
        },
        _ => return None,
    };
    let (least, most) = (mixture.into_iter().min()?, mixture.into_iter().max()?);
    if most - least < 48 {
        return (64..192).contains(&most).then_some(Colour::Grey);
    }
    match mixture.map(|part| part > least.midpoint(most)) {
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
    fn the_colours_of_grep_are_understood() {
        let line = "\u{1b}[01;31m\u{1b}[Kerror\u{1b}[m\u{1b}[K: full";
        assert_eq!(uncoloured(line), "error: full");
        assert_eq!(Ink::default().through("\u{1b}[01;31m\u{1b}[K"), Ink { colour: Some(Colour::Red), bold: true });
    }

    #[test]
    fn codes_for_colours_are_told_from_those_that_erase_or_move() {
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
            assert_eq!(code(text), length, "{text:?}");
        }
        assert_eq!(uncoloured("\u{1b}[31m-\u{1b}[0m/\u{1b}[32m+\u{1b}[0m a\u{1b}[2Kb\u{1b}"), "-/+ a\u{1b}[2Kb\u{1b}");
    }

    #[test]
    fn a_code_changes_what_it_names_and_every_colour_is_one_of_ours() {
        let ink = |codes: &str| Ink::default().through(codes);
        let coloured = |colour| Ink { colour: Some(colour), bold: false };
        assert_eq!(ink("\u{1b}[1m\u{1b}[31m"), Ink { colour: Some(Colour::Red), bold: true });
        assert_eq!(ink("\u{1b}[1;31mx\u{1b}[22m"), coloured(Colour::Red));
        assert_eq!(ink("\u{1b}[1;31mx\u{1b}[m"), Ink::default());
        assert_eq!(ink("\u{1b}[90m"), coloured(Colour::Grey));
        assert_eq!(ink("\u{1b}[38;5;220m"), coloured(Colour::Yellow));
        assert_eq!(ink("\u{1b}[38;2;30;200;60;1m"), Ink { colour: Some(Colour::Green), bold: true });
        assert_eq!(ink("\u{1b}[94;48;5;1m"), coloured(Colour::Blue));
        assert_eq!(ink("\u{1b}[38;5;244m"), coloured(Colour::Grey));
        assert_eq!(ink("\u{1b}[38;5;65535m"), Ink::default(), "there is no such colour");
    }

    #[test]
    fn of_a_progress_the_last_state_is_told_and_nothing_else_is_lost() {
        let log = "Get 10% [=>  ]\rGet 55% [==> ]\rGet 100% [====]\rdone\r\nnext\n";
        assert_eq!(settled(log), "Get 100% [====]\ndone\nnext\n");
        assert_eq!(settled("rm -rf /\rls\r\r\n"), "rm -rf /\nls\n");
    }
}
