//! Scans line-based text for secrets: YAML, variables (`NAME=value`), shell commands and similar formats.

use std::ops::Range;

use super::{OpenMapping, Secrecy, SecretFinder, can_be_secret, find_url_password, is_secret_name};

/// The maximum length of a name before an equals sign.
const MAX_NAME_BYTES: usize = 64;
/// The maximum distance to search for the end of an unquoted value.
const MAX_VALUE_SCAN_BYTES: usize = 256;

/// Scans all lines. If `is_diff` is true, skips each line's leading sign.
pub(super) fn scan(finder: &mut SecretFinder<'_>, is_diff: bool) {
    let text = finder.text;
    let mut reader = LineScanner { finder, secret_indent: None, candidate_indent: None, is_in_private_key: false };
    let mut start = 0;
    for whole in text.split_inclusive('\n') {
        let line = whole.trim_end();
        let sign = usize::from(is_diff && line.starts_with(['+', '-', ' ']));
        reader.scan_line(&line[sign..], start + sign);
        start += whole.len();
    }
}

struct LineScanner<'a, 'b> {
    finder: &'a mut SecretFinder<'b>,
    /// The indentation of the key of a multi-line secret. Lines that are indented further belong to the secret.
    secret_indent: Option<usize>,
    /// Like `secret_indent`, for a value that is a secret only inside a Kubernetes Secret.
    candidate_indent: Option<usize>,
    is_in_private_key: bool,
}

impl LineScanner<'_, '_> {
    fn scan_line(&mut self, line: &str, start: usize) {
        let indented = line.len() - line.trim_start().len();
        let all = start + indented..start + line.len();
        if self.is_in_private_key {
            self.is_in_private_key = !line.contains("-----END");
            return self
                .finder
                .record_range(if self.is_in_private_key { Secrecy::Secret } else { Secrecy::Plain }, all);
        }
        if line.contains("PRIVATE KEY-----") && line.contains("-----BEGIN") && !line.contains("-----END") {
            self.is_in_private_key = !line.contains("\\n");
        }
        if all.is_empty() {
            return;
        }
        self.secret_indent = self.secret_indent.filter(|column| indented > *column);
        self.candidate_indent = self.candidate_indent.filter(|column| indented > *column);
        if self.secret_indent.is_some() {
            return self.finder.record_range(Secrecy::Secret, all);
        }
        if self.candidate_indent.is_some() {
            self.finder.record_range(Secrecy::Candidate, all);
        }
        if line == "---" || line.starts_with("--- ") {
            while !self.finder.open_mappings.is_empty() {
                self.finder.close_mapping();
            }
            self.finder.open_mappings.push(OpenMapping::default());
        }
        if self.is_in_private_key || line[indented..].starts_with('#') || !self.scan_entry(line, start, indented) {
            self.scan_assignments(line, start);
        }
    }

    /// Scans a `key: value` line, which can start with a list marker. Returns whether the value is a secret.
    fn scan_entry(&mut self, line: &str, start: usize, indented: usize) -> bool {
        let mut column = indented;
        while line[column..].starts_with("- ") {
            self.close_mappings_deeper_than(column);
            column += 1;
            column += line[column..].len() - line[column..].trim_start().len();
        }
        let Some((key, value)) = parse_key(&line[column..]) else { return false };
        self.close_mappings_deeper_than(column);
        if self.finder.open_mappings.last().is_none_or(|parent| parent.column < column) {
            self.finder.open_mapping(column);
        }
        self.finder.visit_key(key);
        let value = trim_range(line, column + value..line.len());
        let text = line[value.clone()].trim_end_matches(',');
        let range = start + value.start..start + value.start + text.len();
        let secrecy = match text.chars().next() {
            None => return false,
            Some('{' | '[') => {
                self.finder.open_mapping(column + 1);
                self.scan_flow_collection(text, range.start);
                self.finder.close_mapping();
                return false;
            }
            Some('|' | '>') if text.len() <= 3 => self.finder.classify_key(key),
            Some(_) => self.finder.visit_scalar(key, range),
        };
        match secrecy {
            Secrecy::Plain => {}
            Secrecy::Secret => self.secret_indent = Some(column),
            Secrecy::Candidate => self.candidate_indent = self.candidate_indent.or(Some(column)),
        }
        secrecy == Secrecy::Secret
    }

    fn close_mappings_deeper_than(&mut self, column: usize) {
        while self.finder.open_mappings.last().is_some_and(|open| open.column > column) {
            self.finder.close_mapping();
        }
    }

    /// Scans a YAML flow collection (`{…}` or `[…]`) on one line.
    fn scan_flow_collection(&mut self, text: &str, start: usize) {
        let (mut from, mut quote) = (0, None);
        for (at, c) in text.char_indices().chain([(text.len(), ',')]) {
            match (quote, c) {
                (Some(open), c) if open == c => quote = None,
                (None, '"' | '\'') => quote = Some(c),
                (None, ',' | '{' | '}' | '[' | ']') => {
                    let range = trim_range(text, from..at);
                    if let Some((key, value)) = parse_key(&text[range.clone()]) {
                        let value = trim_range(text, range.start + value..range.end);
                        self.finder.visit_key(key);
                        self.finder.visit_scalar(key, start + value.start..start + value.end);
                    }
                    from = at + 1;
                }
                _ => {}
            }
        }
    }

    /// Finds `password=…` anywhere on a line.
    fn scan_assignments(&mut self, line: &str, start: usize) {
        let mut end = 0;
        for (at, _) in line.match_indices('=') {
            if at < end {
                continue;
            }
            let before = line[line.floor_char_boundary(at.saturating_sub(MAX_NAME_BYTES))..at].trim_end();
            let name = before.rsplit(|c: char| !(c.is_ascii_alphanumeric() || "_-.".contains(c))).next();
            let value = trim_range(line, at + 1..line.len());
            let text = &line[value.clone()];
            let prefix = &text[..text.floor_char_boundary(MAX_VALUE_SCAN_BYTES)];
            let found = if name.is_some_and(is_secret_name) {
                assigned_secret_range(text, prefix)
            } else {
                find_url_password(prefix)
            };
            if let Some(found) = found {
                end = value.start + found.end;
                self.finder.record_range(Secrecy::Secret, start + value.start + found.start..start + end);
            }
        }
    }
}

/// Returns the range of the secret at the start of `text`, which follows an equals sign. `prefix` is the start of
/// `text`, limited to [`MAX_VALUE_SCAN_BYTES`].
fn assigned_secret_range(text: &str, prefix: &str) -> Option<Range<usize>> {
    let quoted = prefix.chars().next().filter(|c| matches!(c, '"' | '\''));
    let length = match quoted {
        Some(quote) => text[1..].find(quote).map(|length| length + 2),
        None => prefix.find(|c: char| c.is_whitespace() || ";&,\"'".contains(c)),
    };
    let length = length.unwrap_or(text.len());
    let value = prefix.get(..length).unwrap_or(prefix);
    // Skip comparisons, function calls and values that can't be secrets.
    if prefix.starts_with('=')
        || (quoted.is_none() && value.contains('('))
        || !can_be_secret(value.trim_matches(['"', '\'']))
    {
        return None;
    }
    // A Terraform plan shows the old and the new value. Mask both.
    Some(0..if text[length..].starts_with(" -> ") { text.len() } else { length })
}

/// Returns the key at the start of `text`, and the offset of its value.
fn parse_key(text: &str) -> Option<(&str, usize)> {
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

fn trim_range(text: &str, range: Range<usize>) -> Range<usize> {
    let part = &text[range.clone()];
    let start = range.start + part.len() - part.trim_start().len();
    start..(range.start + part.trim_end().len()).max(start)
}
