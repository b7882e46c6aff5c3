//! A side-by-side line diff of two texts.

use std::collections::HashMap;
use std::ops::Range;
use std::time::Instant;

use similar::{Algorithm, DiffOp, capture_diff_slices_deadline};

use super::language::Language;
use super::lines::{End, Lines};
use super::pairs::{COMPARISONS_MOST, pairs};
use super::secrets::on_line;

/// A line on one side of a diff.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Side<'a> {
    /// The 1-based line number.
    pub number: usize,
    /// The parts of the line's HTML id: the source (`B` for before, `A` for after, `L` for a patch) and the line number
    /// in it.
    pub anchor: (char, usize),
    /// The byte offset of the line in its text.
    pub start: usize,
    pub text: &'a str,
    pub language: Language,
    /// The name of the line ending, if it differs from the paired line or from the rest of the text.
    pub end: Option<&'static str>,
}

impl Side<'_> {
    /// Returns the ranges of this line's secrets. `all` holds the secrets of the old and the new text. A patch's
    /// secrets go in the second slot.
    pub fn secrets(&self, all: &[Vec<Range<usize>>; 2]) -> Vec<Range<usize>> {
        on_line(&all[usize::from(self.anchor.0 != 'B')], self.start, self.text)
    }
}

/// A row of a side-by-side diff.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Row<'a> {
    Same(Side<'a>, Side<'a>),
    /// A removed line, an added line, or both.
    Changed(Option<Side<'a>>, Option<Side<'a>>),
    /// A metadata line of a patch, such as a file or hunk header.
    Note(Side<'a>),
}

impl<'a> Row<'a> {
    /// Returns the row's lines, the old one first.
    pub fn sides(&self) -> impl Iterator<Item = Side<'a>> + use<'a> {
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
    Texts(Texts<'a>),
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
pub struct Texts<'a> {
    old: Lines<'a>,
    new: Lines<'a>,
    language: Language,
    /// Whether exactly one of the texts ends with a line break.
    unended: bool,
    rows: Vec<Beside>,
}

/// The 0-based indexes of the old and the new line in a row.
#[derive(Clone, Copy, Debug)]
struct Beside {
    old: u32,
    new: u32,
    same: bool,
}

/// The index for the empty side of a row.
const NONE: u32 = u32::MAX;

impl<'a> Texts<'a> {
    /// Returns the names of the old and the new line ending, if the texts' dominant line endings differ.
    pub fn ends(&self) -> Option<(&'static str, &'static str)> {
        self.old.usual().zip(self.new.usual()).filter(|(old, new)| old != new)
    }

    /// Whether any line differs, ignoring a change of the dominant line ending.
    pub fn any_change(&self) -> bool {
        self.rows.iter().any(|row| !row.same)
    }

    /// Returns the value by which a line is compared. Endings are relative to the text's dominant one, so converting
    /// all of them doesn't change every line.
    fn key(&self, lines: &Lines<'a>, line: usize) -> (&'a str, End) {
        match lines.line(line) {
            (text, End::None) if !self.unended => (text, End::Usual),
            key => key,
        }
    }

    fn row(&self, Beside { old, new, same }: Beside) -> Row<'a> {
        let side = |of: char, lines: &Lines<'a>, line: u32| {
            (line != NONE).then(|| {
                let line = line as usize;
                let (text, end) = self.key(lines, line);
                let end = match end {
                    End::Usual => None,
                    End::Other => Some(lines.other()),
                    End::None => Some(t!(payloads.no_line_break)),
                };
                let (number, start) = (line + 1, lines.start(line));
                Side { number, anchor: (of, number), start, text, language: self.language, end }
            })
        };
        match (side('B', &self.old, old), side('A', &self.new, new)) {
            (Some(old), Some(new)) if same || old.end == new.end => {
                let (old, new) = (Side { end: None, ..old }, Side { end: None, ..new });
                if same { Row::Same(old, new) } else { Row::Changed(Some(old), Some(new)) }
            }
            (old, new) => Row::Changed(old, new),
        }
    }

    fn same(&mut self, old: usize, new: usize, count: usize) {
        self.rows.extend((0..count).map(|at| Beside { old: place(old + at), new: place(new + at), same: true }));
    }

    fn changed(&mut self, old: Range<usize>, new: Range<usize>, budget: &mut usize) {
        let beside = pairs(&self.old.texts(old.clone()), &self.new.texts(new.clone()), budget);
        let at = |start: usize, line: Option<usize>| line.map_or(NONE, |line| place(start + line));
        let beside = beside.into_iter().map(|(a, b)| (at(old.start, a), at(new.start, b)));
        self.rows.extend(beside.map(|(old, new)| Beside { old, new, same: false }));
    }
}

fn place(line: usize) -> u32 {
    u32::try_from(line).unwrap_or(NONE)
}

/// Diffs two texts. Once the deadline `until` has passed, settles for a diff that isn't minimal.
pub fn compare<'a>(before: &'a str, after: &'a str, language: Language, until: Option<Instant>) -> Texts<'a> {
    let (old, new) = (Lines::of(before), Lines::of(after));
    let (old_count, new_count) = (old.len(), new.len());
    let unended = before.ends_with('\n') != after.ends_with('\n');
    let mut texts = Texts { old, new, language, unended, rows: Vec::with_capacity(old_count.max(new_count)) };
    // Skip the common prefix and suffix, which usually contain most lines.
    let least = old_count.min(new_count);
    let (of_old, of_new) = (|line| texts.key(&texts.old, line), |line| texts.key(&texts.new, line));
    let first = (0..least).take_while(|line| of_old(*line) == of_new(*line)).count();
    let last = (1..=least - first).take_while(|line| of_old(old_count - line) == of_new(new_count - line)).count();
    let mut known: HashMap<(&str, End), u32> = HashMap::new();
    let mut number = |key| {
        let next = place(known.len());
        *known.entry(key).or_insert(next)
    };
    let old: Vec<u32> = (first..old_count - last).map(|line| number(of_old(line))).collect();
    let new: Vec<u32> = (first..new_count - last).map(|line| number(of_new(line))).collect();
    drop(known);
    let ops = capture_diff_slices_deadline(Algorithm::Myers, &old, &new, until);
    let mut budget = COMPARISONS_MOST;
    texts.same(0, 0, first);
    for op in ops {
        match op {
            DiffOp::Equal { old_index, new_index, len } => texts.same(first + old_index, first + new_index, len),
            op => {
                let moved = |range: Range<usize>| range.start + first..range.end + first;
                texts.changed(moved(op.old_range()), moved(op.new_range()), &mut budget);
            }
        }
    }
    texts.same(old_count - last, new_count - last, last);
    texts
}

#[cfg(test)]
mod tests {
    use super::*;

    fn told(before: &str, after: &str) -> Vec<String> {
        let say = |side: Side<'_>| {
            format!("{}{}{}", side.anchor.1, side.text, side.end.map(|end| format!("<{end}>")).unwrap_or_default())
        };
        let tell = |row: Row<'_>| match row {
            Row::Same(one, _) => say(one),
            Row::Changed(one, other) => {
                format!("-{} +{}", one.map_or(String::new(), say), other.map_or(String::new(), say))
            }
            Row::Note(side) => side.text.to_owned(),
        };
        let rows = Rows::Texts(compare(before, after, Language::Text, None));
        (0..rows.count()).map(|at| tell(rows.row(at))).collect()
    }

    #[test]
    fn a_changed_line_stands_beside_what_it_was() {
        assert_eq!(told("a\nx 1\nb\n", "a\nx 2\nb\n"), ["1a", "-2x 1 +2x 2", "3b"]);
        assert_eq!(told("a\n", "a\nb\n"), ["1a", "- +2b"]);
        assert_eq!(told("", ""), Vec::<String>::new());
    }

    #[test]
    fn a_line_break_is_a_difference_but_not_where_both_lack_it() {
        assert_eq!(told("a\n", "a"), ["-1a +1a<no line break>"]);
        assert_eq!(told("a", "b"), ["-1a +1b"]);
    }

    #[test]
    fn that_all_lines_end_otherwise_is_no_change_of_each_but_that_one_does_is() {
        let (before, after) = ("a\nb\nc\n", "a\r\nB\r\nc\r\n");
        assert_eq!(told(before, after), ["1a", "-2b +2B", "3c"]);
        assert_eq!(compare(before, after, Language::Text, None).ends(), Some(("LF", "CRLF")));
        assert_eq!(told("a\nb\nc\n", "a\nb\r\nc\n"), ["1a", "-2b +2b<CRLF>", "3c"]);
        assert!(!compare("a\nb", "a\r\nb", Language::Text, None).any_change());
    }
}
