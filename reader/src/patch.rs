//! Parses payloads that are already diffs: unified diffs, and output of `diff` or helm without hunk headers.

use super::compare::{DiffLine, Row};
use super::language::Language;
use super::pairs::{MAX_COMPARISONS_PER_DIFF, pair_lines};

#[derive(Clone, Copy)]
struct PatchLine<'a> {
    /// The 1-based line number.
    number: usize,
    /// The byte offset in the text.
    start: usize,
    text: &'a str,
}

fn split_lines(text: &str) -> impl Iterator<Item = PatchLine<'_>> {
    let mut next = 0;
    text.strip_suffix('\n').unwrap_or(text).split('\n').enumerate().map(move |(index, text)| {
        let start = next;
        next += text.len() + 1;
        PatchLine { number: index + 1, start, text }
    })
}

/// Parses a diff into rows, or returns `None` if the text isn't a diff. Set `strict` if the text isn't declared to be a
/// diff: it must then contain file names or a diff tool's headings.
pub fn parse(text: &str, strict: bool) -> Option<Vec<Row<'_>>> {
    if text.starts_with("@@ -") || text.contains("\n@@ -") {
        parse_unified(text, strict)
    } else {
        parse_without_hunks(text, strict)
    }
}

/// Parses a unified diff. Returns `None` if a hunk's length doesn't match its header.
fn parse_unified(text: &str, strict: bool) -> Option<Vec<Row<'_>>> {
    let mut reader = PatchParser::default();
    let mut lines = split_lines(text);
    let (mut hunks, mut files) = (0, 0);
    while let Some(line) = lines.next() {
        if let Some(path) = line.text.strip_prefix("+++ ") {
            reader.language = Language::from_path(path.split('\t').next().unwrap_or_default().trim_end());
            files += 1;
        }
        reader.push_note(line);
        if line.text.starts_with("@@ -") {
            let place = parse_hunk_header(line.text)?;
            reader.read_hunk(place, &mut lines)?;
            hunks += 1;
        }
    }
    (hunks > 0 && (files > 0 || !strict)).then_some(reader.rows)
}

/// Parses helm output (headings, then whole objects with a sign on each line) or the default format of `diff` (`12c12`,
/// then old lines after `<` and new lines after `>`).
fn parse_without_hunks(text: &str, strict: bool) -> Option<Vec<Row<'_>>> {
    // Don't parse Terraform plans: their signs are indented, and `-/+` isn't a removed line.
    if super::changes::is_text_plan(&governance::support::terminal::strip_colours(text)) {
        return None;
    }
    let is_helm_heading = |line: &str| {
        let phrases = ["has changed", "has been added", "has been removed", "changed ownership"];
        line.ends_with(':') && phrases.iter().any(|phrases| line.contains(phrases))
    };
    let has_file_headers =
        split_lines(text).zip(split_lines(text).skip(1)).any(|(old, new)| is_file_header(old.text, new.text));
    let (mut helm, mut plain, mut arrow, mut has_signs) = (false, false, false, false);
    for PatchLine { text, .. } in split_lines(text) {
        helm |= is_helm_heading(text.trim_end());
        plain |= is_change_command(text.trim_end());
        arrow |= text.starts_with("< ") || text.starts_with("> ");
        has_signs |= text.starts_with(['+', '-']);
    }
    // In helm output, `<` and `>` are part of the objects' text.
    let arrows = plain && arrow && !helm;
    if !(helm || arrows || has_file_headers || (has_signs && !strict)) {
        return None;
    }
    let mut reader =
        PatchParser { language: if helm { Language::Yaml } else { Language::Text }, ..PatchParser::default() };
    let (mut removed, mut added) = (Vec::new(), Vec::new());
    let mut rest = split_lines(text).peekable();
    while let Some(line) = rest.next() {
        if let Some(new) = rest.next_if(|next| !arrows && is_file_header(line.text, next.text)) {
            reader.flush_run(&mut removed, &mut added);
            reader.push_note(line);
            reader.push_note(new);
            continue;
        }
        let (sign, length) = match line.text.chars().next() {
            Some('<') if arrows => ('-', line.text.len().min(2)),
            Some('>') if arrows => ('+', line.text.len().min(2)),
            Some(sign @ ('+' | '-' | ' ')) if !arrows => (sign, 1),
            None if !arrows => (' ', 0),
            _ => ('@', 0),
        };
        let side = reader.diff_line(line, line.number, length);
        match sign {
            '-' => {
                if !added.is_empty() {
                    reader.flush_run(&mut removed, &mut added);
                }
                removed.push(side);
            }
            '+' => added.push(side),
            // Skip the separator between old and new lines.
            _ if arrows && line.text.trim_end() == "---" => {}
            sign => {
                reader.flush_run(&mut removed, &mut added);
                if sign == ' ' { reader.rows.push(Row::Same(side, side)) } else { reader.push_note(line) }
            }
        }
    }
    reader.flush_run(&mut removed, &mut added);
    Some(reader.rows)
}

/// Whether two lines are a file header, such as `--- a/app.conf` followed by `+++ b/app.conf`.
fn is_file_header(old: &str, new: &str) -> bool {
    old.starts_with("--- ") && new.starts_with("+++ ")
}

/// Whether a line is a `diff` change command, such as `12c12`, `3,4d2` or `7a8,9`.
pub(super) fn is_change_command(line: &str) -> bool {
    let range = |text: &str| {
        let mut numbers = text.split(',');
        let number = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
        numbers.by_ref().take(2).all(number) && numbers.next().is_none()
    };
    line.split_once(['a', 'c', 'd']).is_some_and(|(old, new)| range(old) && range(new))
}

/// The first line number and the line count of a hunk, in the old and the new text.
#[derive(Clone, Copy)]
struct HunkHeader {
    old: (usize, usize),
    new: (usize, usize),
}

/// Parses a line such as `@@ -1,4 +1,5 @@ context`.
fn parse_hunk_header(line: &str) -> Option<HunkHeader> {
    let (old, rest) = line.strip_prefix("@@ -")?.split_once(" +")?;
    let (new, _) = rest.split_once(" @@")?;
    let range = |text: &str| -> Option<(usize, usize)> {
        let (from, count) = text.split_once(',').unwrap_or((text, "1"));
        Some((from.parse().ok()?, count.parse().ok()?))
    };
    Some(HunkHeader { old: range(old)?, new: range(new)? })
}

struct PatchParser<'a> {
    rows: Vec<Row<'a>>,
    language: Language,
    /// The number of line comparisons left for pairing lines.
    budget: usize,
}

impl Default for PatchParser<'_> {
    fn default() -> Self {
        Self { rows: Vec::new(), language: Language::Text, budget: MAX_COMPARISONS_PER_DIFF }
    }
}

impl<'a> PatchParser<'a> {
    /// Builds a diff line without its leading sign, such as `+`, which is `sign_len` bytes long.
    fn diff_line(&self, line: PatchLine<'a>, number: usize, sign_len: usize) -> DiffLine<'a> {
        let (start, text) = (line.start + sign_len, line.text.get(sign_len..).unwrap_or_default());
        DiffLine { number, anchor: ('L', line.number), start, text, language: self.language, end: None }
    }

    fn push_note(&mut self, line: PatchLine<'a>) {
        let side = DiffLine { language: Language::Text, ..self.diff_line(line, 0, 0) };
        self.rows.push(Row::Note(side));
    }

    /// Reads the lines of one hunk. Returns `None` if they don't match the header.
    fn read_hunk(&mut self, header: HunkHeader, lines: &mut impl Iterator<Item = PatchLine<'a>>) -> Option<()> {
        let (mut old, mut new) = (header.old.0, header.new.0);
        let old_end = old.checked_add(header.old.1)?;
        let new_end = new.checked_add(header.new.1)?;
        let (mut removed, mut added) = (Vec::new(), Vec::new());
        while old < old_end || new < new_end {
            let line = lines.next()?;
            let sign = line.text.split_at_checked(1).map_or(" ", |(sign, _)| sign);
            match sign {
                "-" => {
                    // A removed line after an added one starts a new block of changes, to preserve their order.
                    if !added.is_empty() {
                        self.flush_run(&mut removed, &mut added);
                    }
                    removed.push(self.diff_line(line, old, 1));
                    old += 1;
                }
                "+" => {
                    added.push(self.diff_line(line, new, 1));
                    new += 1;
                }
                "\\" => {
                    self.flush_run(&mut removed, &mut added);
                    self.push_note(line);
                }
                " " => {
                    self.flush_run(&mut removed, &mut added);
                    self.rows.push(Row::Same(self.diff_line(line, old, 1), self.diff_line(line, new, 1)));
                    (old, new) = (old + 1, new + 1);
                }
                _ => return None,
            }
        }
        self.flush_run(&mut removed, &mut added);
        (old == old_end && new == new_end).then_some(())
    }

    /// Pairs the pending removed and added lines, appends them as rows, and clears both lists.
    fn flush_run(&mut self, removed: &mut Vec<DiffLine<'a>>, added: &mut Vec<DiffLine<'a>>) {
        let texts = |sides: &[DiffLine<'a>]| sides.iter().map(|side| side.text).collect::<Vec<_>>();
        let paired = pair_lines(&texts(removed), &texts(added), &mut self.budget);
        self.rows.extend(
            paired.into_iter().map(|(old, new)| Row::Changed(old.map(|at| removed[at]), new.map(|at| added[at]))),
        );
        removed.clear();
        added.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PATCH: &str = "diff --git a/x.yaml b/x.yaml\n--- a/x.yaml\n+++ b/x.yaml\n@@ -1,3 +1,3 @@ spec\n a: 1\n-b: 2\n+b: 3\n c: 4\n\\ No newline at end of file\n";

    #[test]
    fn rows_have_file_line_numbers_and_patch_line_anchors() {
        let rows = parse(PATCH, true).unwrap();
        assert_eq!(rows.len(), 8);
        let Row::Changed(Some(old), Some(new)) = rows[5] else { panic!("{rows:?}") };
        assert_eq!((old.number, old.anchor, old.text), (2, ('L', 6), "b: 2"));
        assert_eq!((new.number, new.anchor, new.text), (2, ('L', 7), "b: 3"));
        assert_eq!(new.language, Language::Yaml);
        let Row::Same(old, _) = rows[6] else { panic!("{rows:?}") };
        assert_eq!((old.number, old.text), (3, "c: 4"));
        assert!(matches!(rows[7], Row::Note(_)));
    }

    #[test]
    fn diffs_without_hunks_are_recognized_by_their_headings() {
        let render = |text: &str| {
            let rows: Vec<String> = parse(text, true)?
                .into_iter()
                .map(|row| match row {
                    Row::Note(side) => format!("@{}", side.text),
                    Row::Same(side, _) => format!(" {}", side.text),
                    Row::Changed(old, new) => {
                        format!("-{}+{}", old.map_or("", |side| side.text), new.map_or("", |side| side.text))
                    }
                })
                .collect();
            Some(rows.join("|"))
        };
        let helm = "default, nginx, Deployment (apps) has changed:\n\n  kind: Deployment\n-   name: a\n+   name: b\n";
        let rows = "@default, nginx, Deployment (apps) has changed:| |  kind: Deployment|-   name: a+   name: b";
        assert_eq!(render(helm).as_deref(), Some(rows));
        let plain = "2c2\n< image: a\n---\n> image: b\n5a6\n> x: 1\n";
        assert_eq!(render(plain).as_deref(), Some("@2c2|-image: a+image: b|@5a6|-+x: 1"));
        let named = "--- a/app.conf\n+++ b/app.conf\n-timeout = 10\n+timeout = 30\n retries = 3\n";
        assert_eq!(
            render(named).as_deref(),
            Some("@--- a/app.conf|@+++ b/app.conf|-timeout = 10+timeout = 30| retries = 3")
        );
        assert_eq!(render("Shopping:\n- milk\n- bread\n"), None);
        assert!(parse("- a\n+ b\n", false).is_some(), "a text that says that it is a difference");
    }

    #[test]
    fn diff_that_contradicts_its_hunk_header_is_rejected() {
        assert!(parse("", false).is_none());
        assert!(parse("@@ -1,2 +1,2 @@\n a\n", false).is_none());
        assert!(parse("@@ -1 +1 @@\n-a\nb\n", false).is_none());
        assert!(parse("@@ -1 +99999999999999999999 @@\n-a\n+b\n", false).is_none());
        assert!(parse("@@ -1 +1 @@\n-a\n+b\n", true).is_none(), "a text that does not say so names no files");
        assert!(parse("@@ -1 +1 @@\n-a\n+b\n", false).is_some());
    }
}
