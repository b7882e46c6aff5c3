//! Finds the secrets within a string, such as a password in the YAML that a plan hands to Helm. The summary and the page
//! both ask here, so the page hides whatever the summary calls a secret.

use std::ops::Range;

use super::super::{sql, yaml};
use super::{collect_within, find_inline, mark};

/// Limits how deep strings are read as documents within strings.
pub(super) const MAX_NESTING: usize = 2;

/// Returns the ranges of the secrets in `text`, which is the value of `key`. No range spans a line break.
pub fn within(text: &str, key: &str) -> Vec<Range<usize>> {
    within_depth(text, key, MAX_NESTING)
}

pub(super) fn within_depth(text: &str, key: &str, depth: usize) -> Vec<Range<usize>> {
    let mut found = Vec::new();
    if key.len() >= 3 && key.as_bytes()[key.len() - 3..].eq_ignore_ascii_case(b"sql") && depth == MAX_NESTING {
        return sql::read(text, None).secrets;
    }
    find_inline(text, 0, &mut found);
    for mut document in if depth > 0 { yaml::parse_embedded(text) } else { Vec::new() } {
        mark(&mut document, key);
        collect_within(&document, text, depth - 1, &mut found);
    }
    found
}

/// Converts ranges in a string's value to ranges in `written`, which has its quotes, escapes and indentation. Returns
/// `None` if the two don't match.
pub(super) fn locate(value: &str, written: &str, mut ranges: Vec<Range<usize>>) -> Option<Vec<Range<usize>>> {
    let quote = written.chars().next().filter(|first| matches!(first, '"' | '\'') && !value.starts_with(written));
    let mut at = usize::from(quote.is_some());
    ranges.sort_unstable_by_key(|range| range.start);
    let (mut ranges, mut located) = (ranges.into_iter().peekable(), Vec::<Range<usize>>::new());
    let (mut end, mut is_joined) = (0, false);
    for (offset, character) in value.char_indices().filter(|(_, character)| !character.is_whitespace()) {
        let (start, length) = loop {
            let (is_space, length) = next_written(&written[at..], quote)?;
            at += length;
            if !is_space {
                break (at - length, length);
            }
        };
        if !written[start..].starts_with([character, '\\']) {
            return None;
        }
        while let Some(range) = ranges.next_if(|range| range.start <= offset) {
            (is_joined, end) = (is_joined && offset < end, end.max(range.end));
        }
        match located.last_mut() {
            _ if offset >= end && ranges.peek().is_none() => break,
            _ if offset >= end => {}
            Some(last) if is_joined && !written[last.end..start].contains('\n') => last.end = start + length,
            _ => located.push(start..start + length),
        }
        is_joined = offset < end;
    }
    Some(located)
}

/// Returns whether the first character or escape of `rest` is white space, and its length.
fn next_written(rest: &str, quote: Option<char>) -> Option<(bool, usize)> {
    let mut characters = rest.chars();
    Some(match (characters.next()?, quote) {
        ('\'', Some('\'')) => (false, if rest.starts_with("''") { 2 } else { 1 }),
        ('\\', Some('"')) => {
            let escape = characters.next()?;
            let digits = [('x', 2), ('u', 4), ('U', 8)].into_iter().find(|(letter, _)| *letter == escape);
            match digits {
                Some((_, digits)) => match char::from_u32(u32::from_str_radix(rest.get(2..2 + digits)?, 16).ok()?) {
                    Some(character) => (character.is_whitespace(), 2 + digits),
                    // The first half of a surrogate pair.
                    None => (false, rest.get(..12)?.len()),
                },
                None => (escape.is_whitespace() || "nrtfvN_LP".contains(escape), 1 + escape.len_utf8()),
            }
        }
        (character, _) => (character.is_whitespace(), character.len_utf8()),
    })
}
