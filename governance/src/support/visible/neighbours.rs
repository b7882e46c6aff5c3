//! Decides from its neighbours whether a hidden character is legitimate.

use super::is_hidden;

/// The minimum length of a word that a soft hyphen can divide.
const MIN_HYPHENATED_WORD_LETTERS: usize = 6;
/// The maximum number of characters examined on each side of a soft hyphen.
const MAX_WORD_SCAN_CHARS: usize = 16;

/// The text on both sides of a hidden character, within its line.
pub(super) struct Neighbours<'a> {
    before: &'a str,
    after: &'a str,
    prev_char: Option<char>,
    next_char: Option<char>,
}

impl<'a> Neighbours<'a> {
    /// Splits `line` around the character `c` at byte offset `at`.
    pub(super) fn new(line: &'a str, at: usize, c: char) -> Self {
        let (before, after) = (&line[..at], &line[at + c.len_utf8()..]);
        Self { before, after, prev_char: before.chars().next_back(), next_char: after.chars().next() }
    }

    fn either_matches(&self, predicate: impl Fn(char) -> bool) -> bool {
        self.prev_char.into_iter().chain(self.next_char).any(predicate)
    }

    fn both_match(&self, predicate: impl Fn(char) -> bool) -> bool {
        self.prev_char.is_some_and(&predicate) && self.next_char.is_some_and(&predicate)
    }

    /// Returns whether both neighbours are ASCII letters, digits or underscores.
    pub(super) fn is_inside_identifier(&self) -> bool {
        self.both_match(|c| c.is_ascii_alphanumeric() || c == '_')
    }

    /// Returns whether the surrounding script or emoji needs the character `c`.
    pub(super) fn needs(&self, c: char) -> bool {
        let one = |is: fn(char) -> bool| self.prev_char.is_some_and(is);
        match c {
            '\u{ad}' => self.both_match(char::is_alphabetic) && self.divides_word(),
            '\u{34f}' => self.either_matches(|c| !c.is_ascii() && !is_hidden(c)),
            '\u{115f}' => matches!(self.next_char, Some('\u{1161}'..='\u{11a7}')),
            '\u{1160}' => matches!(self.prev_char, Some('\u{1100}'..='\u{115f}' | '\u{a960}'..='\u{a97c}')),
            '\u{180b}'..='\u{180f}' => matches!(self.prev_char, Some('\u{1820}'..='\u{18aa}')),
            '\u{200b}' => self.either_matches(is_unspaced_script),
            '\u{200d}' if one(ends_pictograph) && self.next_char.is_some_and(is_pictograph) => true,
            '\u{200c}' | '\u{200d}' => {
                self.prev_char != Some(c)
                    && self.either_matches(is_joining_script)
                    && !self.both_match(char::is_numeric)
            }
            '\u{fe0f}' if matches!(self.prev_char, Some('#' | '*' | '0'..='9')) => self.next_char == Some('\u{20e3}'),
            '\u{fe00}'..='\u{fe0f}' => one(has_variants),
            '\u{e0100}'..='\u{e01ef}' => one(is_ideograph),
            _ => false,
        }
    }

    /// Returns whether a soft hyphen divides a long word, and isn't inside an identifier.
    fn divides_word(&self) -> bool {
        let in_word = |c: &char| c.is_alphabetic() || *c == '\u{ad}';
        let letters = |part: &mut dyn Iterator<Item = char>| {
            let mut terminator = None;
            let letters = part.take(MAX_WORD_SCAN_CHARS).take_while(|c| {
                terminator = Some(*c).filter(|c| !in_word(c));
                terminator.is_none()
            });
            let letters = letters.filter(|c| *c != '\u{ad}').count();
            (letters, terminator.is_some_and(|c| c == '_' || c.is_numeric()))
        };
        let (left, right) = (letters(&mut self.before.chars().rev()), letters(&mut self.after.chars()));
        left.0 + right.0 >= MIN_HYPHENATED_WORD_LETTERS && !left.1 && !right.1
    }

    /// If this is the first tag of a flag emoji, returns the length in bytes of all its tags. Such a flag is a black
    /// flag, a subdivision code in tag characters, and a cancel tag.
    pub(super) fn flag_tags_len(&self) -> Option<usize> {
        let tag = |c: &char| matches!(c, '\u{e0030}'..='\u{e0039}' | '\u{e0061}'..='\u{e007a}');
        let count = self.after.chars().take(6).take_while(tag).count();
        let ends = self.after.chars().nth(count) == Some('\u{e007f}');
        (self.prev_char == Some('\u{1f3f4}') && (2..6).contains(&count) && ends).then_some(4 * (count + 2))
    }
}

/// Returns whether a letter is written from right to left, or `None` if the character isn't a letter.
pub(super) fn is_rtl_letter(c: char) -> Option<bool> {
    let right = matches!(
        c,
        '\u{590}'..='\u{8ff}' | '\u{fb1d}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}' | '\u{10800}'..='\u{10fff}'
            | '\u{1e800}'..='\u{1eeff}'
    );
    c.is_alphabetic().then_some(right)
}

/// Returns whether the character belongs to a script in which joiners control the shape of letters.
fn is_joining_script(c: char) -> bool {
    matches!(
        c,
        '\u{590}'..='\u{dff}' | '\u{f00}'..='\u{109f}' | '\u{1780}'..='\u{17ff}' | '\u{1820}'..='\u{18ff}'
            | '\u{1900}'..='\u{1cff}' | '\u{a800}'..='\u{ab2f}' | '\u{abc0}'..='\u{abff}' | '\u{fb1d}'..='\u{fdff}'
            | '\u{fe70}'..='\u{fefc}' | '\u{10800}'..='\u{11fff}' | '\u{1e900}'..='\u{1e95f}'
    ) && !is_hidden(c)
}

/// Returns whether the character belongs to a script without spaces between words: Thai, Lao, Tibetan, Burmese, Khmer,
/// related scripts, Japanese or Chinese.
fn is_unspaced_script(c: char) -> bool {
    matches!(
        c,
        '\u{e00}'..='\u{109f}' | '\u{1780}'..='\u{17ff}' | '\u{1950}'..='\u{1aaf}' | '\u{3001}'..='\u{30ff}'
            | '\u{a9e0}'..='\u{a9ff}' | '\u{aa60}'..='\u{aadf}'
    ) || is_ideograph(c)
}

fn is_ideograph(c: char) -> bool {
    matches!(c, '\u{3005}'..='\u{3007}' | '\u{3400}'..='\u{9fff}' | '\u{f900}'..='\u{faff}' | '\u{20000}'..='\u{3ffff}')
}

/// Returns whether the character is a symbol that emoji are made of.
fn is_pictograph(c: char) -> bool {
    matches!(c, '\u{2190}'..='\u{21ff}' | '\u{2300}'..='\u{23ff}' | '\u{25a0}'..='\u{27bf}' | '\u{2900}'..='\u{297f}'
        | '\u{2b00}'..='\u{2bff}' | '\u{1f000}'..='\u{1faff}')
}

/// Returns whether the character can end an emoji: a pictograph, a selector, a keycap or a flag's cancel tag.
fn ends_pictograph(c: char) -> bool {
    is_pictograph(c) || matches!(c, '\u{fe0f}' | '\u{20e3}' | '\u{e007f}')
}

/// Returns whether a variation selector can follow the character. Alphabetic letters have no variants.
fn has_variants(c: char) -> bool {
    matches!(c, '©' | '®')
        || (c >= '\u{900}' && !matches!(c, '\u{1e00}'..='\u{1fff}') && !c.is_whitespace() && !is_hidden(c))
}
