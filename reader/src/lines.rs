//! A compact index of the lines in a text, which can be very large.

/// A line's ending, relative to the dominant ending in its text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum LineEnding {
    /// The ending that most lines in the text have.
    Usual,
    /// The less common of `\n` and `\r\n`.
    Other,
    /// The last line of a text that doesn't end with a line break.
    None,
}

/// A text with the byte offsets of its lines.
#[derive(Clone, Debug)]
pub struct LineIndex<'a> {
    text: &'a str,
    /// The start offset of each line, followed by the length of the text.
    starts: Vec<u32>,
    /// Whether most lines end with `\r\n`.
    is_mostly_crlf: bool,
    has_line_breaks: bool,
}

impl<'a> LineIndex<'a> {
    pub fn new(text: &'a str) -> Self {
        // Payloads are far smaller than 4 GB, so offsets fit in a `u32`.
        let to_offset = |at: usize| u32::try_from(at).unwrap_or(u32::MAX);
        let breaks = text.bytes().filter(|byte| *byte == b'\n').count();
        let mut starts = Vec::with_capacity(breaks + 2);
        starts.push(0);
        starts.extend(text.match_indices('\n').map(|(at, _)| to_offset(at + 1)));
        if !text.is_empty() && !text.ends_with('\n') {
            starts.push(to_offset(text.len()));
        }
        Self { text, starts, is_mostly_crlf: text.matches("\r\n").count() * 2 > breaks, has_line_breaks: breaks > 0 }
    }

    pub fn len(&self) -> usize {
        self.starts.len() - 1
    }

    /// Returns the byte offset of a 0-based line.
    pub fn start(&self, line: usize) -> usize {
        self.starts[line] as usize
    }

    pub(crate) fn line(&self, line: usize) -> (&'a str, LineEnding) {
        let whole = &self.text[self.start(line)..self.start(line + 1)];
        let Some(line) = whole.strip_suffix('\n') else { return (whole, LineEnding::None) };
        match (line.strip_suffix('\r'), self.is_mostly_crlf) {
            (Some(line), true) => (line, LineEnding::Usual),
            (Some(line), false) => (line, LineEnding::Other),
            (None, true) => (line, LineEnding::Other),
            (None, false) => (line, LineEnding::Usual),
        }
    }

    /// Returns the lines in a range, without their endings.
    pub fn texts(&self, range: std::ops::Range<usize>) -> Vec<&'a str> {
        range.map(|line| self.line(line).0).collect()
    }

    /// Returns "CRLF" or "LF", or `None` if the text has no line breaks.
    pub fn dominant_ending_name(&self) -> Option<&'static str> {
        self.has_line_breaks.then_some(if self.is_mostly_crlf { "CRLF" } else { "LF" })
    }

    pub fn minority_ending_name(&self) -> &'static str {
        if self.is_mostly_crlf { "LF" } else { "CRLF" }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_split_into_lines_and_endings() {
        let split = |text| {
            let lines = LineIndex::new(text);
            (0..lines.len()).map(|line| lines.line(line)).collect::<Vec<_>>()
        };
        assert_eq!(
            split("a\r\n\r\nb\nc"),
            [("a", LineEnding::Usual), ("", LineEnding::Usual), ("b", LineEnding::Other), ("c", LineEnding::None)]
        );
        assert_eq!(split("a\n"), [("a", LineEnding::Usual)]);
        assert_eq!(split(""), []);
        assert_eq!(
            ["a\r\n", "a\n", "a"].map(|text| LineIndex::new(text).dominant_ending_name()),
            [Some("CRLF"), Some("LF"), None]
        );
    }
}
