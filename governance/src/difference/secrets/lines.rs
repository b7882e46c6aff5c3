//! Scans line-based text for secrets: YAML, variables (`NAME=value`), shell commands and similar formats.

use std::ops::Range;

use super::{Finder, Mapping, Value, hides, is_secret_name, password};

/// The maximum length of a name before an equals sign.
const NAME_MOST: usize = 64;
/// The maximum distance to search for the end of an unquoted value.
const VALUE_MOST: usize = 256;

/// Scans all lines. If `is_diff` is true, skips each line's leading sign.
pub(super) fn read(finder: &mut Finder<'_>, difference: bool) {
    let text = finder.text;
    let mut reader = Reader { finder, secret: None, perhaps: None, in_key: false };
    let mut start = 0;
    for whole in text.split_inclusive('\n') {
        let line = whole.trim_end();
        let sign = usize::from(difference && line.starts_with(['+', '-', ' ']));
        reader.line(&line[sign..], start + sign);
        start += whole.len();
    }
}

struct Reader<'a, 'b> {
    finder: &'a mut Finder<'b>,
    /// The indentation of the key of a multi-line secret. Lines that are indented further belong to the secret.
    secret: Option<usize>,
    /// Like `secret_indent`, for a value that is a secret only inside a Kubernetes Secret.
    perhaps: Option<usize>,
    in_key: bool,
}

impl Reader<'_, '_> {
    fn line(&mut self, line: &str, start: usize) {
        let indented = line.len() - line.trim_start().len();
        let all = start + indented..start + line.len();
        if self.in_key {
            self.in_key = !line.contains("-----END");
            return self.finder.add(if self.in_key { Value::Secret } else { Value::Plain }, all);
        }
        if line.contains("PRIVATE KEY-----") && line.contains("-----BEGIN") && !line.contains("-----END") {
            self.in_key = !line.contains("\\n");
        }
        if all.is_empty() {
            return;
        }
        self.secret = self.secret.filter(|column| indented > *column);
        self.perhaps = self.perhaps.filter(|column| indented > *column);
        if self.secret.is_some() {
            return self.finder.add(Value::Secret, all);
        }
        if self.perhaps.is_some() {
            self.finder.add(Value::Perhaps, all);
        }
        if line == "---" || line.starts_with("--- ") {
            while !self.finder.open.is_empty() {
                self.finder.close();
            }
            self.finder.open.push(Mapping::default());
        }
        if self.in_key || line[indented..].starts_with('#') || !self.entry(line, start, indented) {
            self.assignments(line, start);
        }
    }

    /// Scans a `key: value` line, which can start with a list marker. Returns whether the value is a secret.
    fn entry(&mut self, line: &str, start: usize, indented: usize) -> bool {
        let mut column = indented;
        while line[column..].starts_with("- ") {
            self.close_to(column);
            column += 1;
            column += line[column..].len() - line[column..].trim_start().len();
        }
        let Some((key, value)) = key(&line[column..]) else { return false };
        self.close_to(column);
        if self.finder.open.last().is_none_or(|around| around.column < column) {
            self.finder.open(column);
        }
        self.finder.key(key);
        let value = trimmed(line, column + value..line.len());
        let text = line[value.clone()].trim_end_matches(',');
        let range = start + value.start..start + value.start + text.len();
        let what = match text.chars().next() {
            None => return false,
            Some('{' | '[') => {
                self.finder.open(column + 1);
                self.flow(text, range.start);
                self.finder.close();
                return false;
            }
            Some('|' | '>') if text.len() <= 3 => self.finder.of_key(key),
            Some(_) => self.finder.value(key, range),
        };
        match what {
            Value::Plain => {}
            Value::Secret => self.secret = Some(column),
            Value::Perhaps => self.perhaps = self.perhaps.or(Some(column)),
        }
        what == Value::Secret
    }

    fn close_to(&mut self, column: usize) {
        while self.finder.open.last().is_some_and(|open| open.column > column) {
            self.finder.close();
        }
    }

    /// Scans a YAML flow collection (`{…}` or `[…]`) on one line.
    fn flow(&mut self, text: &str, start: usize) {
        let (mut from, mut quote) = (0, None);
        for (at, c) in text.char_indices().chain([(text.len(), ',')]) {
            match (quote, c) {
                (Some(open), c) if open == c => quote = None,
                (None, '"' | '\'') => quote = Some(c),
                (None, ',' | '{' | '}' | '[' | ']') => {
                    let range = trimmed(text, from..at);
                    if let Some((key, value)) = key(&text[range.clone()]) {
                        let value = trimmed(text, range.start + value..range.end);
                        self.finder.key(key);
                        self.finder.value(key, start + value.start..start + value.end);
                    }
                    from = at + 1;
                }
                _ => {}
            }
        }
    }

    /// Finds `password=…` anywhere on a line.
    fn assignments(&mut self, line: &str, start: usize) {
        let mut end = 0;
        for (at, _) in line.match_indices('=') {
            if at < end {
                continue;
            }
            let before = line[line.floor_char_boundary(at.saturating_sub(NAME_MOST))..at].trim_end();
            let name = before.rsplit(|c: char| !(c.is_ascii_alphanumeric() || "_-.".contains(c))).next();
            let value = trimmed(line, at + 1..line.len());
            let text = &line[value.clone()];
            let near = &text[..text.floor_char_boundary(VALUE_MOST)];
            let found = if name.is_some_and(is_secret_name) { assigned(text, near) } else { password(near) };
            if let Some(found) = found {
                end = value.start + found.end;
                self.finder.add(Value::Secret, start + value.start + found.start..start + end);
            }
        }
    }
}

/// Returns the range of the secret at the start of `text`, which follows an equals sign. `prefix` is the start of
/// `text`, limited to [`MAX_VALUE_SCAN_BYTES`].
fn assigned(text: &str, near: &str) -> Option<Range<usize>> {
    let quoted = near.chars().next().filter(|c| matches!(c, '"' | '\''));
    let length = match quoted {
        Some(quote) => text[1..].find(quote).map(|length| length + 2),
        None => near.find(|c: char| c.is_whitespace() || ";&,\"'".contains(c)),
    };
    let length = length.unwrap_or(text.len());
    let value = near.get(..length).unwrap_or(near);
    // Skip comparisons, function calls and values that can't be secrets.
    if near.starts_with('=') || (quoted.is_none() && value.contains('(')) || !hides(value.trim_matches(['"', '\''])) {
        return None;
    }
    // A Terraform plan shows the old and the new value. Mask both.
    Some(0..if text[length..].starts_with(" -> ") { text.len() } else { length })
}

/// Returns the key at the start of `text`, and the offset of its value.
fn key(text: &str) -> Option<(&str, usize)> {
    if let Some(quote) = text.chars().next().filter(|c| matches!(c, '"' | '\'')) {
        let end = 1 + text[1..].find(quote)?;
        let colon = text[end + 1..].len() - text[end + 1..].trim_start().len() + end + 1;
        return text[colon..].starts_with(':').then(|| (&text[1..end], colon + 1));
    }
    let colon = text.match_indices(':').map(|(at, _)| at).find(|at| {
        let after = &text[at + 1..];
        after.is_empty() || after.starts_with([' ', '\t'])
    })?;
    Some((text[..colon].trim_end(), colon + 1))
}

fn trimmed(text: &str, range: Range<usize>) -> Range<usize> {
    let part = &text[range.clone()];
    let start = range.start + part.len() - part.trim_start().len();
    start..(range.start + part.trim_end().len()).max(start)
}
