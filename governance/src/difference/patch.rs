//! Parses payloads that are already diffs: unified diffs, and output of `diff` or helm without hunk headers.

use super::compare::{Row, Side};
use super::language::Language;
use super::pairs::{COMPARISONS_MOST, pairs};

#[derive(Clone, Copy)]
struct Line<'a> {
    /// The 1-based line number.
    at: usize,
    /// The byte offset in the text.
    start: usize,
    text: &'a str,
}

fn lines(text: &str) -> impl Iterator<Item = Line<'_>> {
    let mut next = 0;
    text.strip_suffix('\n').unwrap_or(text).split('\n').enumerate().map(move |(index, text)| {
        let start = next;
        next += text.len() + 1;
        Line { at: index + 1, start, text }
    })
}

/// Parses a diff into rows, or returns `None` if the text isn't a diff. Set `strict` if the text isn't declared to be a
/// diff: it must then contain file names or a diff tool's headings.
pub fn parse(text: &str, strict: bool) -> Option<Vec<Row<'_>>> {
    if text.starts_with("@@ -") || text.contains("\n@@ -") { unified(text, strict) } else { signed(text, strict) }
}

/// Parses a unified diff. Returns `None` if a hunk's length doesn't match its header.
fn unified(text: &str, strict: bool) -> Option<Vec<Row<'_>>> {
    let mut reader = Reader::default();
    let mut lines = lines(text);
    let (mut parts, mut files) = (0, 0);
    while let Some(line) = lines.next() {
        if let Some(path) = line.text.strip_prefix("+++ ") {
            reader.language = Language::of_path(path.split('\t').next().unwrap_or_default().trim_end());
            files += 1;
        }
        reader.note(line);
        if line.text.starts_with("@@ -") {
            let place = place(line.text)?;
            reader.part(place, &mut lines)?;
            parts += 1;
        }
    }
    (parts > 0 && (files > 0 || !strict)).then_some(reader.rows)
}

/// Parses helm output (headings, then whole objects with a sign on each line) or the default format of `diff` (`12c12`,
/// then old lines after `<` and new lines after `>`).
fn signed(text: &str, strict: bool) -> Option<Vec<Row<'_>>> {
    // Don't parse Terraform plans: their signs are indented, and `-/+` isn't a removed line.
    if super::terraform::totals(&crate::terminal::uncoloured(text)).next().is_some() {
        return None;
    }
    let headed = |line: &str| {
        let says = ["has changed", "has been added", "has been removed", "changed ownership"];
        line.ends_with(':') && says.iter().any(|says| line.contains(says))
    };
    let named = lines(text).zip(lines(text).skip(1)).any(|(old, new)| names_files(old.text, new.text));
    let (mut helm, mut plain, mut arrow, mut any) = (false, false, false, false);
    for Line { text, .. } in lines(text) {
        helm |= headed(text.trim_end());
        plain |= is_command(text.trim_end());
        arrow |= text.starts_with("< ") || text.starts_with("> ");
        any |= text.starts_with(['+', '-']);
    }
    // In helm output, `<` and `>` are part of the objects' text.
    let arrows = plain && arrow && !helm;
    if !(helm || arrows || named || (any && !strict)) {
        return None;
    }
    let mut reader = Reader { language: if helm { Language::Yaml } else { Language::Text }, ..Reader::default() };
    let (mut removed, mut added) = (Vec::new(), Vec::new());
    let mut rest = lines(text).peekable();
    while let Some(line) = rest.next() {
        if let Some(new) = rest.next_if(|next| !arrows && names_files(line.text, next.text)) {
            reader.run(&mut removed, &mut added);
            reader.note(line);
            reader.note(new);
            continue;
        }
        let (sign, length) = match line.text.chars().next() {
            Some('<') if arrows => ('-', line.text.len().min(2)),
            Some('>') if arrows => ('+', line.text.len().min(2)),
            Some(sign @ ('+' | '-' | ' ')) if !arrows => (sign, 1),
            None if !arrows => (' ', 0),
            _ => ('@', 0),
        };
        let side = reader.side(line, line.at, length);
        match sign {
            '-' => {
                if !added.is_empty() {
                    reader.run(&mut removed, &mut added);
                }
                removed.push(side);
            }
            '+' => added.push(side),
            // Skip the separator between old and new lines.
            _ if arrows && line.text.trim_end() == "---" => {}
            sign => {
                reader.run(&mut removed, &mut added);
                if sign == ' ' { reader.rows.push(Row::Same(side, side)) } else { reader.note(line) }
            }
        }
    }
    reader.run(&mut removed, &mut added);
    Some(reader.rows)
}

/// Whether two lines are a file header, such as `--- a/app.conf` followed by `+++ b/app.conf`.
fn names_files(old: &str, new: &str) -> bool {
    old.starts_with("--- ") && new.starts_with("+++ ")
}

/// Whether a line is a `diff` change command, such as `12c12`, `3,4d2` or `7a8,9`.
fn is_command(line: &str) -> bool {
    let range = |text: &str| {
        let mut numbers = text.split(',');
        let number = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
        numbers.by_ref().take(2).all(number) && numbers.next().is_none()
    };
    line.split_once(['a', 'c', 'd']).is_some_and(|(old, new)| range(old) && range(new))
}

/// The first line number and the line count of a hunk, in the old and the new text.
#[derive(Clone, Copy)]
struct Place {
    old: (usize, usize),
    new: (usize, usize),
}

/// Parses a line such as `@@ -1,4 +1,5 @@ context`.
fn place(line: &str) -> Option<Place> {
    let (old, rest) = line.strip_prefix("@@ -")?.split_once(" +")?;
    let (new, _) = rest.split_once(" @@")?;
    let range = |text: &str| -> Option<(usize, usize)> {
        let (from, count) = text.split_once(',').unwrap_or((text, "1"));
        Some((from.parse().ok()?, count.parse().ok()?))
    };
    Some(Place { old: range(old)?, new: range(new)? })
}

struct Reader<'a> {
    rows: Vec<Row<'a>>,
    language: Language,
    /// The number of line comparisons left for pairing lines.
    budget: usize,
}

impl Default for Reader<'_> {
    fn default() -> Self {
        Self { rows: Vec::new(), language: Language::Text, budget: COMPARISONS_MOST }
    }
}

impl<'a> Reader<'a> {
    /// Builds a diff line, stripping a sign of `sign_len` bytes.
    fn side(&self, line: Line<'a>, number: usize, sign: usize) -> Side<'a> {
        let (start, text) = (line.start + sign, line.text.get(sign..).unwrap_or_default());
        Side { number, anchor: ('L', line.at), start, text, language: self.language, end: None }
    }

    fn note(&mut self, line: Line<'a>) {
        let side = Side { language: Language::Text, ..self.side(line, 0, 0) };
        self.rows.push(Row::Note(side));
    }

    /// Reads the lines of one hunk. Returns `None` if they don't match the header.
    fn part(&mut self, place: Place, lines: &mut impl Iterator<Item = Line<'a>>) -> Option<()> {
        let (mut old, mut new) = (place.old.0, place.new.0);
        let old_end = old.checked_add(place.old.1)?;
        let new_end = new.checked_add(place.new.1)?;
        let (mut removed, mut added) = (Vec::new(), Vec::new());
        while old < old_end || new < new_end {
            let line = lines.next()?;
            let sign = line.text.split_at_checked(1).map_or(" ", |(sign, _)| sign);
            match sign {
                "-" => {
                    // A removed line after an added one starts a new run, to preserve their order.
                    if !added.is_empty() {
                        self.run(&mut removed, &mut added);
                    }
                    removed.push(self.side(line, old, 1));
                    old += 1;
                }
                "+" => {
                    added.push(self.side(line, new, 1));
                    new += 1;
                }
                "\\" => {
                    self.run(&mut removed, &mut added);
                    self.note(line);
                }
                " " => {
                    self.run(&mut removed, &mut added);
                    self.rows.push(Row::Same(self.side(line, old, 1), self.side(line, new, 1)));
                    (old, new) = (old + 1, new + 1);
                }
                _ => return None,
            }
        }
        self.run(&mut removed, &mut added);
        (old == old_end && new == new_end).then_some(())
    }

    /// Pairs the pending removed and added lines, appends them as rows, and clears both lists.
    fn run(&mut self, removed: &mut Vec<Side<'a>>, added: &mut Vec<Side<'a>>) {
        let texts = |sides: &[Side<'a>]| sides.iter().map(|side| side.text).collect::<Vec<_>>();
        let beside = pairs(&texts(removed), &texts(added), &mut self.budget);
        self.rows.extend(
            beside.into_iter().map(|(old, new)| Row::Changed(old.map(|at| removed[at]), new.map(|at| added[at]))),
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
    fn a_diff_has_the_numbers_of_both_texts_and_ids_of_its_own_lines() {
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
    fn differences_without_places_are_told_by_their_headings() {
        let told = |text: &str| {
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
        assert_eq!(told(helm).as_deref(), Some(rows));
        let plain = "2c2\n< image: a\n---\n> image: b\n5a6\n> x: 1\n";
        assert_eq!(told(plain).as_deref(), Some("@2c2|-image: a+image: b|@5a6|-+x: 1"));
        let named = "--- a/app.conf\n+++ b/app.conf\n-timeout = 10\n+timeout = 30\n retries = 3\n";
        assert_eq!(
            told(named).as_deref(),
            Some("@--- a/app.conf|@+++ b/app.conf|-timeout = 10+timeout = 30| retries = 3")
        );
        assert_eq!(told("Shopping:\n- milk\n- bread\n"), None);
        assert!(parse("- a\n+ b\n", false).is_some(), "a text that says that it is a difference");
    }

    #[test]
    fn what_does_not_fit_its_own_numbers_is_no_diff() {
        assert!(parse("", false).is_none());
        assert!(parse("@@ -1,2 +1,2 @@\n a\n", false).is_none());
        assert!(parse("@@ -1 +1 @@\n-a\nb\n", false).is_none());
        assert!(parse("@@ -1 +99999999999999999999 @@\n-a\n+b\n", false).is_none());
        assert!(parse("@@ -1 +1 @@\n-a\n+b\n", true).is_none(), "a text that does not say so names no files");
        assert!(parse("@@ -1 +1 @@\n-a\n+b\n", false).is_some());
    }
}
