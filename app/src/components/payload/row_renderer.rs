//! Converts diff rows into highlighted cells.

use std::ops::Range;

use reader::{DiffLine, Row, Rows, changed_ranges};

use super::options::{LineRef, ViewerOptions};
use super::parts::{piece_count, piece_range};
use super::rendered::{DiffCell, RenderedDiffRow};
use super::segments::{INVISIBLE_CHAR_CLASS, LineAnnotations, StyledSegment, styled_segments};
use super::syntax::tokenize;

type ByteRanges = Vec<Range<usize>>;

/// Renders diff rows. Caches the changed ranges of the last row, because a long row is rendered in many pieces.
pub struct DiffRowRenderer<'a> {
    options: &'a ViewerOptions,
    /// The side and number of the line that the URL points to.
    target_line: Option<(char, usize)>,
    /// The secrets to mask in the old and the new text.
    secrets: [ByteRanges; 2],
    /// The index of the last changed row, and the ranges that differ in its old and new line.
    cached_changes: Option<(usize, (ByteRanges, ByteRanges))>,
}

impl<'a> DiffRowRenderer<'a> {
    pub fn new(options: &'a ViewerOptions, target_line: Option<(char, usize)>, secrets: [ByteRanges; 2]) -> Self {
        Self { options, target_line, secrets, cached_changes: None }
    }

    /// Renders piece `index` of a row. A long line is split into pieces of limited length.
    pub fn render_piece(&mut self, rows: &Rows<'_>, row: usize, index: usize) -> RenderedDiffRow {
        match rows.row(row) {
            Row::Same(one, other) => RenderedDiffRow::Same(
                self.cell(&strip_carriage_return(one), index, &[]),
                self.cell(&strip_carriage_return(other), index, &[]),
            ),
            Row::Note(side) => {
                RenderedDiffRow::Note(DiffCell { number: None, ..self.cell(&strip_carriage_return(side), index, &[]) })
            }
            Row::Changed(Some(one), Some(other)) => {
                // Lines of a patch include their line endings. Ignore a carriage return that both lines have.
                let same_end = one.text.ends_with('\r') && other.text.ends_with('\r');
                let (one, other) =
                    if same_end { (strip_carriage_return(one), strip_carriage_return(other)) } else { (one, other) };
                if self.cached_changes.as_ref().is_none_or(|(marked, _)| *marked != row) {
                    self.cached_changes = Some((row, changed_ranges(one.text, other.text)));
                }
                let (old, new) = self.cached_changes.clone().map(|(_, marks)| marks).unwrap_or_default();
                RenderedDiffRow::Changed(self.optional_cell(&one, index, &old), self.optional_cell(&other, index, &new))
            }
            Row::Changed(one, other) => {
                let cell = |side: Option<DiffLine<'_>>| side.and_then(|side| self.optional_cell(&side, index, &[]));
                RenderedDiffRow::Changed(cell(one), cell(other))
            }
        }
    }

    /// Like [`Self::cell`], but returns `None` if the line is too short to have piece `index`.
    fn optional_cell(&self, side: &DiffLine<'_>, index: usize, marks: &[Range<usize>]) -> Option<DiffCell> {
        (index < piece_count(side.text.len())).then(|| self.cell(side, index, marks))
    }

    fn cell(&self, side: &DiffLine<'_>, index: usize, marks: &[Range<usize>]) -> DiffCell {
        let tokens = tokenize(side.language, side.text, false);
        let secrets = side.secrets(&self.secrets);
        let known =
            LineAnnotations { tokens: &tokens, changes: marks, secrets: &secrets, ..LineAnnotations::default() };
        let mut segments = styled_segments(side.text, piece_range(side.text, index), known);
        if let Some(end) = side.end.filter(|_| index + 1 == piece_count(side.text.len())) {
            segments
                .push(StyledSegment { text: format!("⟨{end}⟩"), class: INVISIBLE_CHAR_CLASS, is_changed: true });
        }
        let (of, line) = side.anchor;
        DiffCell {
            number: (index == 0).then_some(side.number),
            id: (index == 0).then(|| self.options.line_id(of, line)),
            segments,
            is_target: index == 0 && self.target_line == Some(side.anchor),
        }
    }

    /// Renders a placeholder for omitted unchanged rows, with a link that shows them.
    pub fn render_gap(&self, rows: &Rows<'_>, first: usize, count: usize) -> RenderedDiffRow {
        let anchor = rows.row(first).sides().last().map(|side| side.anchor);
        let line = anchor.map(|(of, line)| LineRef { side: of, line });
        let mut reading = self.options.with_part(0);
        (reading.show_all_lines, reading.line) = (true, line);
        RenderedDiffRow::Gap(count, reading.href())
    }
}

fn strip_carriage_return(side: DiffLine<'_>) -> DiffLine<'_> {
    DiffLine { text: side.text.strip_suffix('\r').unwrap_or(side.text), ..side }
}
