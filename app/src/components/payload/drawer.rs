//! Converts diff rows into highlighted cells.

use std::ops::Range;

use governance::difference::{Row, Rows, Side, marks};

use super::parts::{piece, pieces};
use super::reading::{Place, Reading};
use super::segments::{HIDDEN, Known, Segment, segments};
use super::shown::{Cell, Drawn};
use super::syntax::tokens;

type Ranges = Vec<Range<usize>>;

/// Renders diff rows. Caches the changed ranges of the last row, because a long row is rendered in many pieces.
pub struct Drawer<'a> {
    reading: &'a Reading,
    /// The side and number of the line that the URL points to.
    wanted: Option<(char, usize)>,
    /// The secrets to mask in the old and the new text.
    secrets: [Ranges; 2],
    /// The index of the last changed row, and the ranges that differ in its old and new line.
    marked: Option<(usize, (Ranges, Ranges))>,
}

impl<'a> Drawer<'a> {
    pub fn new(reading: &'a Reading, wanted: Option<(char, usize)>, secrets: [Ranges; 2]) -> Self {
        Self { reading, wanted, secrets, marked: None }
    }

    /// Renders piece `index` of a row.
    pub fn draw(&mut self, rows: &Rows<'_>, row: usize, index: usize) -> Drawn {
        match rows.row(row) {
            Row::Same(one, other) => {
                Drawn::Same(self.cell(&ended(one), index, &[]), self.cell(&ended(other), index, &[]))
            }
            Row::Note(side) => Drawn::Note(Cell { number: None, ..self.cell(&ended(side), index, &[]) }),
            Row::Changed(Some(one), Some(other)) => {
                // Lines of a patch include their line endings. Ignore a carriage return that both lines have.
                let same_end = one.text.ends_with('\r') && other.text.ends_with('\r');
                let (one, other) = if same_end { (ended(one), ended(other)) } else { (one, other) };
                if self.marked.as_ref().is_none_or(|(marked, _)| *marked != row) {
                    self.marked = Some((row, marks(one.text, other.text)));
                }
                let (old, new) = self.marked.clone().map(|(_, marks)| marks).unwrap_or_default();
                Drawn::Changed(self.some(&one, index, &old), self.some(&other, index, &new))
            }
            Row::Changed(one, other) => {
                let cell = |side: Option<Side<'_>>| side.and_then(|side| self.some(&side, index, &[]));
                Drawn::Changed(cell(one), cell(other))
            }
        }
    }

    /// Returns `None` if the line is too short to have this piece.
    fn some(&self, side: &Side<'_>, index: usize, marks: &[Range<usize>]) -> Option<Cell> {
        (index < pieces(side.text.len())).then(|| self.cell(side, index, marks))
    }

    fn cell(&self, side: &Side<'_>, index: usize, marks: &[Range<usize>]) -> Cell {
        let tokens = tokens(side.language, side.text, false);
        let secrets = side.secrets(&self.secrets);
        let known = Known { tokens: &tokens, marks, secrets: &secrets, ..Known::default() };
        let mut segments = segments(side.text, piece(side.text, index), known);
        if let Some(end) = side.end.filter(|_| index + 1 == pieces(side.text.len())) {
            segments.push(Segment { text: format!("⟨{end}⟩"), class: HIDDEN, marked: true });
        }
        let (of, line) = side.anchor;
        Cell {
            number: (index == 0).then_some(side.number),
            id: (index == 0).then(|| self.reading.id(of, line)),
            segments,
            looked_for: index == 0 && self.wanted == Some(side.anchor),
        }
    }

    /// Renders a placeholder for omitted unchanged rows, with a link that shows them.
    pub fn gap(&self, rows: &Rows<'_>, first: usize, count: usize) -> Drawn {
        let anchor = rows.row(first).sides().last().map(|side| side.anchor);
        let line = anchor.map(|(of, line)| Place { of, line });
        let mut reading = self.reading.part(0);
        (reading.all, reading.line) = (true, line);
        Drawn::Gap(count, reading.href())
    }
}

fn ended(side: Side<'_>) -> Side<'_> {
    Side { text: side.text.strip_suffix('\r').unwrap_or(side.text), ..side }
}
