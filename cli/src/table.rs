//! Prints rows in aligned columns, for a terminal.

use crate::output::{DIM, sanitize};
use anstyle::Style;
use governance::visible::cut;
use std::io::{self, Write};

pub struct Cell {
    text: String,
    style: Style,
}

impl Cell {
    /// Sanitizes the text, and cuts it to `max_chars`.
    pub fn new(text: &str, max_chars: usize) -> Self {
        Self { text: cut(&sanitize(text), max_chars), style: Style::new() }
    }

    pub fn styled(self, style: Style) -> Self {
        Self { style, ..self }
    }

    fn width(&self) -> usize {
        self.text.chars().count()
    }
}

/// Leaves out the columns that are empty in every row.
pub fn print<const N: usize>(titles: [&str; N], rows: &[[Cell; N]], out: &mut dyn Write) -> io::Result<()> {
    let header = titles.map(|title| Cell::new(title, usize::MAX).styled(DIM));
    let used = (0..N).filter(|column| rows.iter().any(|row| row[*column].width() > 0));
    let all = || [&header].into_iter().chain(rows);
    let columns = Vec::from_iter(used.map(|column| (column, all().map(|row| row[column].width()).max().unwrap_or(0))));
    for row in all() {
        let mut line = String::new();
        let mut gap = 0;
        for &(column, width) in &columns {
            let cell @ Cell { text, style } = &row[column];
            if !text.is_empty() {
                line += &format!("{}{style}{text}{style:#}", " ".repeat(std::mem::take(&mut gap)));
            }
            gap += width - cell.width() + 2;
        }
        writeln!(out, "{line}")?;
    }
    Ok(())
}
