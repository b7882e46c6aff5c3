//! A compact index of the lines in a text, which can be very large.

/// A line's ending, relative to the dominant ending in its text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum End {
    /// The ending that most lines in the text have.
    Usual,
    /// The less common of `\n` and `\r\n`.
    Other,
    /// The last line of a text that doesn't end with a line break.
    None,
}

/// A text with the byte offsets of its lines.
#[derive(Clone, Debug)]
pub struct Lines<'a> {
    text: &'a str,
    /// The start offset of each line, followed by the length of the text.
    starts: Vec<u32>,
    /// Whether most lines end with `\r\n`.
    windows: bool,
    ends: bool,
}

impl<'a> Lines<'a> {
    pub fn of(text: &'a str) -> Self {
        // Payloads are far smaller than 4 GB, so offsets fit in a `u32`.
        let place = |at: usize| u32::try_from(at).unwrap_or(u32::MAX);
        let breaks = text.bytes().filter(|byte| *byte == b'\n').count();
        let mut starts = Vec::with_capacity(breaks + 2);
        starts.push(0);
        starts.extend(text.match_indices('\n').map(|(at, _)| place(at + 1)));
        if !text.is_empty() && !text.ends_with('\n') {
            starts.push(place(text.len()));
        }
        Self { text, starts, windows: text.matches("\r\n").count() * 2 > breaks, ends: breaks > 0 }
    }

    pub fn len(&self) -> usize {
        self.starts.len() - 1
    }

    /// Returns the byte offset of a line.
    pub fn start(&self, line: usize) -> usize {
        self.starts[line] as usize
    }

    /// Returns a line's text and its ending.
    pub fn line(&self, line: usize) -> (&'a str, End) {
        let whole = &self.text[self.start(line)..self.start(line + 1)];
        let Some(line) = whole.strip_suffix('\n') else { return (whole, End::None) };
        match (line.strip_suffix('\r'), self.windows) {
            (Some(line), true) => (line, End::Usual),
            (Some(line), false) => (line, End::Other),
            (None, true) => (line, End::Other),
            (None, false) => (line, End::Usual),
        }
    }

    /// Returns the lines in a range, without their endings.
    pub fn texts(&self, range: std::ops::Range<usize>) -> Vec<&'a str> {
        range.map(|line| self.line(line).0).collect()
    }

    /// Returns "CRLF" or "LF", or `None` if the text has no line breaks.
    pub fn usual(&self) -> Option<&'static str> {
        self.ends.then_some(if self.windows { "CRLF" } else { "LF" })
    }

    pub fn other(&self) -> &'static str {
        if self.windows { "LF" } else { "CRLF" }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_its_lines_and_what_ends_them() {
        let told = |text| {
            let lines = Lines::of(text);
            (0..lines.len()).map(|line| lines.line(line)).collect::<Vec<_>>()
        };
        assert_eq!(told("a\r\n\r\nb\nc"), [("a", End::Usual), ("", End::Usual), ("b", End::Other), ("c", End::None)]);
        assert_eq!(told("a\n"), [("a", End::Usual)]);
        assert_eq!(told(""), []);
        assert_eq!(["a\r\n", "a\n", "a"].map(|text| Lines::of(text).usual()), [Some("CRLF"), Some("LF"), None]);
    }
}
