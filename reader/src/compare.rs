//! A side-by-side line diff of two texts.

use std::collections::HashMap;
use std::ops::Range;
use std::time::Instant;

use similar::{Algorithm, DiffOp, capture_diff_slices_deadline};

use super::changes::secrets_in_line;
use super::language::Language;
use super::lines::{LineEnding, LineIndex};
use super::pairs::{MAX_COMPARISONS_PER_DIFF, pair_lines};

/// A line on one side of a diff.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DiffLine<'a> {
    /// The 1-based line number.
    pub number: usize,
    /// The parts of the line's HTML id: its text (`B` before, `A` after, `L` a patch) and its line number in that text.
    pub anchor: (char, usize),
    /// The byte offset of the line in its text.
    pub start: usize,
    pub text: &'a str,
    pub language: Language,
    /// The name of the line ending, such as "CRLF", if it differs from the paired line or from the rest of the text.
    pub end: Option<&'static str>,
}

impl DiffLine<'_> {
    /// Returns the ranges of this line's secrets. `all` holds the secrets of the old text, then those of the new text
    /// or the patch.
    pub fn secrets(&self, all: &[Vec<Range<usize>>; 2]) -> Vec<Range<usize>> {
        secrets_in_line(&all[usize::from(self.anchor.0 != 'B')], self.start, self.text)
    }
}

/// A row of a side-by-side diff.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Row<'a> {
    Same(DiffLine<'a>, DiffLine<'a>),
    /// A removed line, an added line, or both.
    Changed(Option<DiffLine<'a>>, Option<DiffLine<'a>>),
    /// A metadata line of a patch, such as a file or hunk header.
    Note(DiffLine<'a>),
}

impl<'a> Row<'a> {
    /// Returns the row's lines, the old one first.
    pub fn sides(&self) -> impl Iterator<Item = DiffLine<'a>> + use<'a> {
        let (one, other) = match *self {
            Row::Same(one, other) => (Some(one), Some(other)),
            Row::Changed(one, other) => (one, other),
            Row::Note(side) => (Some(side), None),
        };
        one.into_iter().chain(other)
    }
}

/// The rows of a diff.
#[derive(Clone, Debug)]
pub enum Rows<'a> {
    /// Parsed from an existing patch.
    Patch(Vec<Row<'a>>),
    /// Computed from two texts.
    Texts(TextComparison<'a>),
}

impl<'a> Rows<'a> {
    pub fn count(&self) -> usize {
        match self {
            Self::Patch(rows) => rows.len(),
            Self::Texts(texts) => texts.rows.len(),
        }
    }

    pub fn row(&self, at: usize) -> Row<'a> {
        match self {
            Self::Patch(rows) => rows[at],
            Self::Texts(texts) => texts.row(texts.rows[at]),
        }
    }

    pub fn is_same(&self, at: usize) -> bool {
        match self {
            Self::Patch(rows) => matches!(rows[at], Row::Same(..)),
            Self::Texts(texts) => texts.rows[at].same,
        }
    }
}

/// Two texts and the pairing of their lines. Rows are built on demand, because there can be hundreds of thousands.
#[derive(Clone, Debug)]
pub struct TextComparison<'a> {
    old: LineIndex<'a>,
    new: LineIndex<'a>,
    language: Language,
    /// Whether exactly one of the texts ends with a line break.
    final_newline_differs: bool,
    rows: Vec<LinePair>,
}

/// The 0-based indexes of the old and the new line in a row.
#[derive(Clone, Copy, Debug)]
struct LinePair {
    old: u32,
    new: u32,
    same: bool,
}

/// The index for the empty side of a row.
const NO_LINE: u32 = u32::MAX;

impl<'a> TextComparison<'a> {
    /// Returns the names of the old and the new line ending, if the texts' dominant line endings differ.
    pub fn line_ending_change(&self) -> Option<(&'static str, &'static str)> {
        self.old.dominant_ending_name().zip(self.new.dominant_ending_name()).filter(|(old, new)| old != new)
    }

    /// Whether any line differs, ignoring a change of the dominant line ending.
    pub fn has_changes(&self) -> bool {
        self.rows.iter().any(|row| !row.same)
    }

    /// Returns the value by which a line is compared. Endings are relative to the text's dominant one, so converting
    /// all of them doesn't change every line.
    fn comparison_key(&self, lines: &LineIndex<'a>, line: usize) -> (&'a str, LineEnding) {
        match lines.line(line) {
            (text, LineEnding::None) if !self.final_newline_differs => (text, LineEnding::Usual),
            key => key,
        }
    }

    fn row(&self, LinePair { old, new, same }: LinePair) -> Row<'a> {
        let side = |source: char, lines: &LineIndex<'a>, line: u32| {
            (line != NO_LINE).then(|| {
                let line = line as usize;
                let (text, end) = self.comparison_key(lines, line);
                let end = match end {
                    LineEnding::Usual => None,
                    LineEnding::Other => Some(lines.minority_ending_name()),
                    LineEnding::None => Some(t!(fields.no_line_break)),
                };
                let (number, start) = (line + 1, lines.start(line));
                DiffLine { number, anchor: (source, number), start, text, language: self.language, end }
            })
        };
        match (side('B', &self.old, old), side('A', &self.new, new)) {
            (Some(old), Some(new)) if same || old.end == new.end => {
                let (old, new) = (DiffLine { end: None, ..old }, DiffLine { end: None, ..new });
                if same { Row::Same(old, new) } else { Row::Changed(Some(old), Some(new)) }
            }
            (old, new) => Row::Changed(old, new),
        }
    }

    fn push_unchanged(&mut self, old: usize, new: usize, count: usize) {
        self.rows.extend((0..count).map(|at| LinePair {
            old: to_line_index(old + at),
            new: to_line_index(new + at),
            same: true,
        }));
    }

    fn push_changed(&mut self, old: Range<usize>, new: Range<usize>, budget: &mut usize) {
        let paired = pair_lines(&self.old.texts(old.clone()), &self.new.texts(new.clone()), budget);
        let at = |start: usize, line: Option<usize>| line.map_or(NO_LINE, |line| to_line_index(start + line));
        let paired = paired.into_iter().map(|(a, b)| (at(old.start, a), at(new.start, b)));
        self.rows.extend(paired.map(|(old, new)| LinePair { old, new, same: false }));
    }
}

fn to_line_index(line: usize) -> u32 {
    u32::try_from(line).unwrap_or(NO_LINE)
}

/// Diffs two texts. Once the deadline `until` has passed, settles for a diff that isn't minimal.
pub fn compare<'a>(before: &'a str, after: &'a str, language: Language, until: Option<Instant>) -> TextComparison<'a> {
    let (old, new) = (LineIndex::new(before), LineIndex::new(after));
    let (old_count, new_count) = (old.len(), new.len());
    let unended = before.ends_with('\n') != after.ends_with('\n');
    let mut texts = TextComparison {
        old,
        new,
        language,
        final_newline_differs: unended,
        rows: Vec::with_capacity(old_count.max(new_count)),
    };
    // Skip the common prefix and suffix, which usually contain most lines.
    let shorter_count = old_count.min(new_count);
    let (of_old, of_new) =
        (|line| texts.comparison_key(&texts.old, line), |line| texts.comparison_key(&texts.new, line));
    let prefix_len = (0..shorter_count).take_while(|line| of_old(*line) == of_new(*line)).count();
    let suffix_len = (1..=shorter_count - prefix_len)
        .take_while(|line| of_old(old_count - line) == of_new(new_count - line))
        .count();
    let mut line_ids: HashMap<(&str, LineEnding), u32> = HashMap::new();
    let mut intern = |key| {
        let next = to_line_index(line_ids.len());
        *line_ids.entry(key).or_insert(next)
    };
    let old: Vec<u32> = (prefix_len..old_count - suffix_len).map(|line| intern(of_old(line))).collect();
    let new: Vec<u32> = (prefix_len..new_count - suffix_len).map(|line| intern(of_new(line))).collect();
    drop(line_ids);
    let ops = capture_diff_slices_deadline(Algorithm::Myers, &old, &new, until);
    let mut budget = MAX_COMPARISONS_PER_DIFF;
    texts.push_unchanged(0, 0, prefix_len);
    for op in ops {
        match op {
            DiffOp::Equal { old_index, new_index, len } => {
                texts.push_unchanged(prefix_len + old_index, prefix_len + new_index, len)
            }
            op => {
                let moved = |range: Range<usize>| range.start + prefix_len..range.end + prefix_len;
                texts.push_changed(moved(op.old_range()), moved(op.new_range()), &mut budget);
            }
        }
    }
    texts.push_unchanged(old_count - suffix_len, new_count - suffix_len, suffix_len);
    texts
}

#[cfg(test)]
mod tests {
    use super::*;

    fn render_diff(before: &str, after: &str) -> Vec<String> {
        let render_line = |side: DiffLine<'_>| {
            format!("{}{}{}", side.anchor.1, side.text, side.end.map(|end| format!("<{end}>")).unwrap_or_default())
        };
        let render_row = |row: Row<'_>| match row {
            Row::Same(one, _) => render_line(one),
            Row::Changed(one, other) => {
                format!("-{} +{}", one.map_or(String::new(), render_line), other.map_or(String::new(), render_line))
            }
            Row::Note(side) => side.text.to_owned(),
        };
        let rows = Rows::Texts(compare(before, after, Language::Text, None));
        (0..rows.count()).map(|at| render_row(rows.row(at))).collect()
    }

    #[test]
    fn changed_line_is_paired_with_its_old_version() {
        assert_eq!(render_diff("a\nx 1\nb\n", "a\nx 2\nb\n"), ["1a", "-2x 1 +2x 2", "3b"]);
        assert_eq!(render_diff("a\n", "a\nb\n"), ["1a", "- +2b"]);
        assert_eq!(render_diff("", ""), Vec::<String>::new());
    }

    #[test]
    fn missing_final_newline_is_a_change_unless_both_texts_lack_it() {
        assert_eq!(render_diff("a\n", "a"), ["-1a +1a<no line break>"]);
        assert_eq!(render_diff("a", "b"), ["-1a +1b"]);
    }

    #[test]
    fn line_ending_changes_are_shown_only_if_they_affect_some_lines() {
        let (before, after) = ("a\nb\nc\n", "a\r\nB\r\nc\r\n");
        assert_eq!(render_diff(before, after), ["1a", "-2b +2B", "3c"]);
        assert_eq!(compare(before, after, Language::Text, None).line_ending_change(), Some(("LF", "CRLF")));
        assert_eq!(render_diff("a\nb\nc\n", "a\nb\r\nc\n"), ["1a", "-2b +2b<CRLF>", "3c"]);
        assert!(!compare("a\nb", "a\r\nb", Language::Text, None).has_changes());
    }
}
