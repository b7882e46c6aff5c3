//! Selects the diff rows to show: the changes and a few lines of context.

use std::collections::HashMap;

use reader::{Rows, Section};

/// The number of unchanged lines shown before and after a change.
const CONTEXT_LINES: usize = 3;
/// Longer runs of unchanged lines are omitted and replaced by a link, instead of being folded.
const MAX_FOLDED_LINES: usize = 100;

/// An item in the displayed diff. Rows are identified by their index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DiffEntry {
    Row(usize),
    /// A row in a folded run of unchanged lines.
    Folded(usize),
    /// A run of `count` unchanged rows that is omitted, starting at row `first`.
    Gap {
        first: usize,
        count: usize,
    },
}

/// Folds or omits the unchanged rows that aren't near a change. With `show_all`, returns every row.
pub fn diff_entries(rows: &Rows<'_>, show_all: bool) -> Vec<DiffEntry> {
    if show_all {
        return (0..rows.count()).map(DiffEntry::Row).collect();
    }
    let mut entries = Vec::new();
    let mut at = 0;
    while at < rows.count() {
        let same = rows.is_same(at);
        let end = (at..rows.count()).find(|row| rows.is_same(*row) != same).unwrap_or(rows.count());
        if same {
            let first = if at == 0 { 0 } else { at + CONTEXT_LINES };
            let last = if end == rows.count() { end } else { end.saturating_sub(CONTEXT_LINES) };
            let count = last.saturating_sub(first);
            // Folding a single line saves no space.
            let (first, last) = if count > 1 { (first, last) } else { (end, end) };
            entries.extend((at..first).map(DiffEntry::Row));
            if last - first > MAX_FOLDED_LINES {
                entries.push(DiffEntry::Gap { first, count: last - first });
            } else {
                entries.extend((first..last).map(DiffEntry::Folded));
            }
            entries.extend((last..end).map(DiffEntry::Row));
        } else {
            entries.extend((at..end).map(DiffEntry::Row));
        }
        at = end;
    }
    entries
}

/// Returns the names of objects by the index of the entry that they stand above. That's the first visible row of each
/// object, because the row with its name can be folded away.
pub fn row_headings<'a>(rows: &Rows<'_>, entries: &[DiffEntry], sections: &'a [Section]) -> HashMap<usize, &'a str> {
    let titles: HashMap<_, _> =
        sections.iter().map(|section| ((section.line.side, section.line.number), &*section.title)).collect();
    let (mut headings, mut waiting) = (HashMap::new(), None);
    for (index, entry) in entries.iter().enumerate().filter(|_| !titles.is_empty()) {
        let covered = match *entry {
            DiffEntry::Row(row) | DiffEntry::Folded(row) => row..row + 1,
            DiffEntry::Gap { first, count } => first..first + count,
        };
        let starts = covered.flat_map(|row| rows.row(row).sides()).filter_map(|side| titles.get(&side.anchor));
        waiting = starts.last().copied().or(waiting);
        headings.extend(waiting.take_if(|_| matches!(entry, DiffEntry::Row(_))).map(|title| (index, title)));
    }
    headings
}

#[cfg(test)]
mod tests {
    use super::*;
    use reader::{Language, compare};

    #[test]
    fn unchanged_lines_far_from_a_change_are_folded_or_left_out() {
        let text = |changed: usize, lines: usize| -> String {
            (1..=lines).map(|line| if line == changed { "changed\n".to_owned() } else { format!("{line}\n") }).collect()
        };
        let (before, after) = (text(0, 300), text(20, 300));
        let rows = Rows::Texts(compare(&before, &after, Language::Text, None));
        let entries = diff_entries(&rows, false);
        assert_eq!(entries[..16], (0..16).map(DiffEntry::Folded).collect::<Vec<_>>());
        assert_eq!(entries[16..23], (16..23).map(DiffEntry::Row).collect::<Vec<_>>());
        assert_eq!(entries[23..], [DiffEntry::Gap { first: 23, count: 277 }]);
        assert_eq!(super::diff_entries(&rows, true).len(), 300);
        let near = Rows::Texts(compare("1\n2\n3\n4\n5\n", "1\n2\n3\n4\nfive\n", Language::Text, None));
        assert!(
            super::diff_entries(&near, false).iter().all(|entry| matches!(entry, DiffEntry::Row(_))),
            "one line does not fold"
        );
    }
}
