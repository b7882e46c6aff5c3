//! Paginates a payload into parts with a limited number of rows and bytes.

use std::ops::Range;

use reader::Row;

/// Longer lines are split into pieces of this size, one per row.
pub const MAX_PIECE_BYTES: usize = 2_048;
/// A row takes about 400 bytes of HTML, and a page should stay below 300 KB.
pub const MAX_ROWS_PER_PART: usize = 400;
/// For a further payload on the same page.
pub const MAX_ROWS_PER_SECOND_PAYLOAD: usize = 100;
pub const MAX_BYTES_PER_PART: usize = 32 * 1024;

/// Returns the number of pieces that a line of this length is split into, at least one.
pub fn piece_count(bytes: usize) -> usize {
    bytes.div_ceil(MAX_PIECE_BYTES).max(1)
}

/// Returns the byte range of a line's piece, aligned to character boundaries.
pub fn piece_range(line: &str, index: usize) -> Range<usize> {
    let at = |index: usize| line.floor_char_boundary(index.saturating_mul(MAX_PIECE_BYTES));
    at(index)..at(index + 1)
}

/// The size of a line. A diff row can have two sides, the old and the new line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LineSize {
    pub longest_side_bytes: usize,
    pub total_bytes: usize,
    /// Whether it has an old and a new line that differ, which take two rows.
    pub is_replaced: bool,
}

impl LineSize {
    pub fn from_text(text: &str) -> Self {
        Self { longest_side_bytes: text.len(), total_bytes: text.len(), is_replaced: false }
    }

    pub fn from_row(row: &Row<'_>) -> Self {
        let lengths = || row.sides().map(|side| side.text.len());
        let is_replaced = matches!(row, Row::Changed(Some(_), Some(_)));
        Self { longest_side_bytes: lengths().max().unwrap_or(0), total_bytes: lengths().sum(), is_replaced }
    }
}

/// The zero-based line and piece that a displayed row shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RowPosition {
    pub line: usize,
    pub piece: usize,
}

/// The boundaries of the parts that a text is split into.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartBoundaries {
    /// The start of each part, followed by the end of the text.
    starts: Vec<RowPosition>,
}

impl PartBoundaries {
    /// Groups lines into parts. There is always at least one part.
    pub fn from_line_sizes(sizes: impl Iterator<Item = LineSize>, max_rows: usize) -> Self {
        let mut starts = vec![RowPosition { line: 0, piece: 0 }];
        let (mut rows, mut bytes, mut lines) = (0, 0, 0);
        for (line, size) in sizes.enumerate() {
            let pieces = piece_count(size.longest_side_bytes);
            let bytes_per_piece = size.total_bytes.div_ceil(pieces);
            for piece in 0..pieces {
                if rows > 0 && (rows >= max_rows || bytes + bytes_per_piece > MAX_BYTES_PER_PART) {
                    starts.push(RowPosition { line, piece });
                    (rows, bytes) = (0, 0);
                }
                rows += 1 + usize::from(size.is_replaced);
                bytes += bytes_per_piece;
            }
            lines = line + 1;
        }
        starts.push(RowPosition { line: lines, piece: 0 });
        Self { starts }
    }

    pub fn count(&self) -> usize {
        self.starts.len() - 1
    }

    /// Returns the rows of the one-based `part`. `pieces` returns the number of pieces in a line.
    pub fn rows(&self, part: usize, pieces: impl Fn(usize) -> usize) -> Vec<RowPosition> {
        let part = part.clamp(1, self.count());
        let (mut at, end) = (self.starts[part - 1], self.starts[part]);
        let mut rows = Vec::new();
        while at < end {
            rows.push(at);
            at = if at.piece + 1 < pieces(at.line) {
                RowPosition { piece: at.piece + 1, ..at }
            } else {
                RowPosition { line: at.line + 1, piece: 0 }
            };
        }
        rows
    }

    /// Returns the one-based number of the part in which `line` starts.
    pub fn part_for_line(&self, line: usize) -> usize {
        let at = RowPosition { line, piece: 0 };
        self.starts.partition_point(|start| *start <= at).clamp(1, self.count())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parts(lines: &[&str]) -> PartBoundaries {
        PartBoundaries::from_line_sizes(lines.iter().map(|line| LineSize::from_text(line)), MAX_ROWS_PER_PART)
    }

    fn all_rows(lines: &[&str]) -> Vec<Vec<RowPosition>> {
        let parts = parts(lines);
        (1..=parts.count()).map(|part| parts.rows(part, |line| piece_count(lines[line].len()))).collect()
    }

    #[test]
    fn every_line_is_in_exactly_one_part_and_parts_are_bounded() {
        let lines = vec!["image: api"; 1_000];
        let rows = all_rows(&lines);
        assert_eq!(rows.iter().map(Vec::len).collect::<Vec<_>>(), [400, 400, 200]);
        assert_eq!(rows[1][0], RowPosition { line: 400, piece: 0 });
        let parts = parts(&lines);
        assert_eq!([0, 399, 400, 999, 9_999].map(|line| parts.part_for_line(line)), [1, 1, 2, 3, 3]);
        assert_eq!(all_rows(&[]), [vec![]]);
    }

    #[test]
    fn long_line_is_split_into_pieces_without_loss() {
        let line = "é".repeat(100_000);
        let read: String = (0..piece_count(line.len())).map(|index| &line[piece_range(&line, index)]).collect();
        assert_eq!(read, line);
        let rows = all_rows(&["a", &line, "b"]);
        assert!(
            rows.len() > 3 && rows.iter().all(|rows| rows.len() <= MAX_BYTES_PER_PART / MAX_PIECE_BYTES + 2),
            "{}",
            rows.len()
        );
        let flat: Vec<RowPosition> = rows.into_iter().flatten().collect();
        assert_eq!(flat.len(), 2 + piece_count(line.len()));
        assert!(flat.is_sorted());
    }
}
