//! Sanitizes text that programs send, such as reasons from commit messages and results from logs.
//!
//! No person is there to fix such text, so it's never rejected. Unstorable characters are replaced and overlong text is
//! truncated, both visibly.

use serde::de::Error as _;
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

/// The maximum length of a reason, comment or result detail.
pub const MAX_TEXT_CHARS: usize = 10_000;

/// The part of an overlong text that truncation keeps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Truncation {
    /// Keeps the beginning. Used for reasons, because a commit message starts with the important part.
    Beginning,
    /// Keeps the beginning and the end. Used for results, because a log ends with the error.
    BothEnds,
}

/// The space reserved for the truncation marker.
const MAX_MARKER_CHARS: usize = 60;

/// Prepares text for storage. Truncates it to [`MAX_TEXT_CHARS`], with a marker that gives the number of omitted
/// characters. Replaces NUL, which PostgreSQL can't store, with U+FFFD.
pub fn storable(text: &str, keep: Truncation) -> String {
    let stored = text.replace('\0', "\u{fffd}");
    let text = stored.trim();
    let length = text.chars().count();
    if length <= MAX_TEXT_CHARS {
        return stored;
    }
    let room = MAX_TEXT_CHARS - MAX_MARKER_CHARS;
    let first = match keep {
        Truncation::Beginning => room,
        Truncation::BothEnds => room / 4,
    };
    let missing = length - room;
    let byte_offset =
        |character: usize| text.char_indices().nth(character).map_or(text.len(), |(byte_offset, _)| byte_offset);
    let (beginning, end) = (&text[..byte_offset(first)], &text[byte_offset(first + missing)..]);
    match keep {
        Truncation::Beginning => t!(requests.output_cut_at_end, beginning, count = missing),
        Truncation::BothEnds => t!(requests.output_cut_in_middle, beginning, count = missing, end),
    }
}

/// Deserializes and sanitizes a reason from a JSON string. For `deserialize_with`.
pub fn reason<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    Ok(storable(&deserialize_lossy(deserializer)?, Truncation::Beginning))
}

/// Deserializes and sanitizes a reason from a query string. For `deserialize_with`.
pub fn reason_in_query<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    Ok(storable(&String::deserialize(deserializer)?, Truncation::Beginning))
}

/// Deserializes and sanitizes a result from a JSON string. For `deserialize_with`.
pub fn result<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    Ok(storable(&deserialize_lossy(deserializer)?, Truncation::BothEnds))
}

/// Deserializes a JSON string, even if the sender cut it in the middle of a surrogate pair.
fn deserialize_lossy<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    let raw = Box::<RawValue>::deserialize(deserializer)?;
    let read = serde_json::from_str(raw.get()).or_else(|_| serde_json::from_str(&replace_lone_surrogates(raw.get())));
    read.map_err(D::Error::custom)
}

/// Replaces each lone surrogate escape in a JSON string with U+FFFD.
fn replace_lone_surrogates(string: &str) -> String {
    let unit = |escape: &str| {
        let digits = escape.strip_prefix("\\u")?.get(..4)?;
        u16::from_str_radix(digits, 16).ok()
    };
    let mut out = String::with_capacity(string.len());
    let mut rest = string;
    while let Some(offset) = rest.find('\\') {
        out.push_str(&rest[..offset]);
        rest = &rest[offset..];
        let next = rest.get(6..).and_then(unit);
        let (escape, length) = match (unit(rest), next) {
            (Some(0xd800..=0xdbff), Some(0xdc00..=0xdfff)) => (&rest[..12], 12),
            (Some(0xd800..=0xdfff), _) => ("\\ufffd", 6),
            _ => (rest.get(..2).unwrap_or(rest), rest.len().min(2)),
        };
        out.push_str(escape);
        rest = &rest[length..];
    }
    out + rest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_text_is_unchanged_except_for_nul() {
        assert_eq!(storable(" log \0 end\n", Truncation::BothEnds), " log \u{fffd} end\n");
        let longest = "é".repeat(MAX_TEXT_CHARS);
        assert_eq!(storable(&longest, Truncation::Beginning), longest);
    }

    #[test]
    fn a_reason_keeps_its_beginning_and_a_result_both_ends() {
        let text = format!("first{}last", "é".repeat(20_000));
        let reason = storable(&text, Truncation::Beginning);
        assert_eq!(reason, format!("first{}…\n[10069 more characters left out]", "é".repeat(9_935)));
        let result = storable(&text, Truncation::BothEnds);
        let (beginning, end) = ("é".repeat(2_480), "é".repeat(7_451));
        assert_eq!(result, format!("first{beginning}…\n[10069 characters left out]\n…{end}last"));
        for (stored, keep) in [(reason, Truncation::Beginning), (result, Truncation::BothEnds)] {
            assert!(stored.chars().count() <= MAX_TEXT_CHARS);
            assert_eq!(storable(&stored, keep), stored);
        }
    }

    #[test]
    fn lone_surrogates_are_replaced() {
        let read = |json: &str| result(&mut serde_json::Deserializer::from_str(json));
        assert_eq!(read(r#""\ude00 ok \\ud83d \ud83d\ude00\n\ud83d""#).unwrap(), "\u{fffd} ok \\ud83d 😀\n\u{fffd}");
        assert_eq!(read(r#""\ud83d\ud83d\ude00\ud83dx""#).unwrap(), "\u{fffd}😀\u{fffd}x");
        assert!(read("1").unwrap_err().to_string().contains("expected a string"));
    }
}
