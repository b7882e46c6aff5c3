//! Prints rows in aligned columns that fit the terminal.

use crate::output::{DIM, sanitize};
use anstyle::Style;
use std::io::{self, Write};
use unicode_width::UnicodeWidthStr;

const GAP: usize = 2;
/// The width for a pipe, and for a terminal that doesn't tell its own.
const DEFAULT_WIDTH: usize = 120;

/// The way in which a column gives up room.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Fit {
    Whole,
    /// Is cut below this width only if no optional column is left. Columns shrink in proportion to it.
    Cut(usize),
    /// Like `Cut`, and is left out if cutting isn't enough. The last such column goes first.
    Optional(usize),
}

pub struct Cell {
    text: String,
    style: Style,
}

impl Cell {
    /// Sanitizes the text.
    pub fn new(text: &str) -> Self {
        Self { text: sanitize(text), style: Style::new() }
    }

    pub fn styled(self, style: Style) -> Self {
        Self { style, ..self }
    }

    fn width(&self) -> usize {
        self.text.width()
    }
}

struct Column {
    index: usize,
    fit: Fit,
    width: usize,
}

impl Column {
    const fn fair_width(&self) -> usize {
        match self.fit {
            Fit::Whole => self.width,
            Fit::Cut(width) | Fit::Optional(width) => width,
        }
    }
}

/// Leaves out the columns that are empty in every row.
pub fn print<const N: usize>(titles: [(&str, Fit); N], rows: &[[Cell; N]], out: &mut dyn Write) -> io::Result<()> {
    let header = titles.map(|(title, _)| Cell::new(title).styled(DIM));
    let mut columns = Vec::new();
    for (index, (_, fit)) in titles.into_iter().enumerate() {
        let widest = rows.iter().map(|row| row[index].width()).max().unwrap_or(0);
        if widest > 0 {
            columns.push(Column { index, fit, width: widest.max(header[index].width()) });
        }
    }
    shrink(&mut columns, terminal_width());
    for row in [&header].into_iter().chain(rows) {
        let mut line = String::new();
        for column in &columns {
            let Cell { text, style } = &row[column.index];
            let text = cut(text, column.width);
            if !text.is_empty() {
                line += &format!("{style}{text}{style:#}");
            }
            line += &" ".repeat(column.width.saturating_sub(text.width()) + GAP);
        }
        writeln!(out, "{}", line.trim_end())?;
    }
    Ok(())
}

/// Shortens a text to at most `width` columns of the terminal, of which a Japanese character takes two.
fn cut(text: &str, width: usize) -> String {
    if text.width() <= width {
        return text.to_owned();
    }
    // Whole prefixes are measured, because an emoji of several characters is narrower than their sum.
    let prefixes = text.char_indices().map(|(end, _)| &text[..end]);
    let kept = prefixes.take_while(|prefix| prefix.width() < width).last().unwrap_or_default();
    format!("{kept}…")
}

fn terminal_width() -> usize {
    match rustix::termios::tcgetwinsize(io::stdout()) {
        Ok(size) if size.ws_col > 0 => size.ws_col.into(),
        _ => DEFAULT_WIDTH,
    }
}

fn shrink(columns: &mut Vec<Column>, line_width: usize) {
    // The last column needs no gap.
    let room = line_width + GAP;
    while columns.iter().map(|column| column.width.min(column.fair_width()) + GAP).sum::<usize>() > room {
        let Some(last) = columns.iter().rposition(|column| matches!(column.fit, Fit::Optional(_))) else { break };
        columns.remove(last);
    }
    let needed: usize = columns.iter().map(|column| column.width + GAP).sum();
    for _ in room..needed {
        let cuttable = columns.iter_mut().filter(|column| column.fit != Fit::Whole && column.width > 1);
        let Some(fullest) = cuttable.max_by_key(|column| column.width * 100 / column.fair_width()) else { break };
        fullest.width -= 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wide_and_combining_characters_keep_the_columns_aligned() {
        let rows = ["決済を修正", "Fix cafe\u{301}"].map(|reason| [Cell::new(reason), Cell::new("api")]);
        let mut out = Vec::new();
        print([("REASON", Fit::Whole), ("TARGET", Fit::Whole)], &rows, &mut out).unwrap();
        let out = String::from_utf8(out).unwrap();
        assert_eq!(out.lines().skip(1).collect::<Vec<_>>(), ["決済を修正  api", "Fix cafe\u{301}    api"]);
    }

    #[test]
    fn a_cut_text_fits_its_column() {
        assert_eq!([10, 6, 5, 1].map(|width| cut("決済を修正", width)), ["決済を修正", "決済…", "決済…", "…"]);
        assert_eq!(cut("Fix checkout", 6), "Fix c…");
    }
}
