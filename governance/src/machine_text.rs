//! Text that machines send: reasons from commit messages, results from logs.
//!
//! No one is there to mend it, so it is never refused: what cannot be stored is replaced, and what is too long is
//! shortened, both visibly.

use serde::de::Error as _;
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

/// The longest reason, comment or detail, in characters.
pub const TEXT_MOST: usize = 10_000;

/// What is kept of a text that is too long.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Keep {
    /// Of a reason: a commit message begins with what matters.
    Beginning,
    /// Of a result: a log ends with what went wrong.
    BothEnds,
}

/// The characters that the mark of what is missing takes at most.
const MARK_MOST: usize = 60;

/// The text as it is stored: at most [`TEXT_MOST`] characters, with a mark that says how many are missing, and with
/// U+FFFD for NUL, which PostgreSQL cannot hold.
pub fn storable(text: &str, keep: Keep) -> String {
    let stored = text.replace('\0', "\u{fffd}");
    let text = stored.trim();
    let length = text.chars().count();
    if length <= TEXT_MOST {
        return stored;
    }
    let room = TEXT_MOST - MARK_MOST;
    let first = match keep {
        Keep::Beginning => room,
        Keep::BothEnds => room / 4,
    };
    let missing = length - room;
    let place = |character: usize| text.char_indices().nth(character).map_or(text.len(), |(place, _)| place);
    let (beginning, end) = (&text[..place(first)], &text[place(first + missing)..]);
    match keep {
        Keep::Beginning => t!(requests.output_cut_at_end, beginning, count = missing),
        Keep::BothEnds => t!(requests.output_cut_in_middle, beginning, count = missing, end),
    }
}

/// Reads a reason from JSON. For `deserialize_with`.
///
/// # Errors
/// It is no text.
pub fn reason<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    Ok(storable(&text(deserializer)?, Keep::Beginning))
}

/// Reads a reason from a query string. For `deserialize_with`.
///
/// # Errors
/// It is no text.
pub fn reason_in_query<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    Ok(storable(&String::deserialize(deserializer)?, Keep::Beginning))
}

/// Reads a result from JSON. For `deserialize_with`.
///
/// # Errors
/// It is no text.
pub fn result<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    Ok(storable(&text(deserializer)?, Keep::BothEnds))
}

/// A JSON string, also where a program cut it within a character.
fn text<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    let raw = Box::<RawValue>::deserialize(deserializer)?;
    let read = serde_json::from_str(raw.get()).or_else(|_| serde_json::from_str(&without_halves(raw.get())));
    read.map_err(D::Error::custom)
}

/// A JSON string with U+FFFD in place of each half of a surrogate pair that stands alone.
fn without_halves(string: &str) -> String {
    let unit = |escape: &str| {
        let digits = escape.strip_prefix("\\u")?.get(..4)?;
        u16::from_str_radix(digits, 16).ok()
    };
    let mut out = String::with_capacity(string.len());
    let mut rest = string;
    while let Some(place) = rest.find('\\') {
        out.push_str(&rest[..place]);
        rest = &rest[place..];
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
    fn what_fits_stays_as_it_is_but_for_nul() {
        assert_eq!(storable(" log \0 end\n", Keep::BothEnds), " log \u{fffd} end\n");
        let most = "é".repeat(TEXT_MOST);
        assert_eq!(storable(&most, Keep::Beginning), most);
    }

    #[test]
    fn a_reason_keeps_its_beginning_and_a_result_both_ends() {
        let text = format!("first{}last", "é".repeat(20_000));
        let reason = storable(&text, Keep::Beginning);
        assert_eq!(reason, format!("first{}…\n[10069 more characters left out]", "é".repeat(9_935)));
        let result = storable(&text, Keep::BothEnds);
        let (beginning, end) = ("é".repeat(2_480), "é".repeat(7_451));
        assert_eq!(result, format!("first{beginning}…\n[10069 characters left out]\n…{end}last"));
        for (stored, keep) in [(reason, Keep::Beginning), (result, Keep::BothEnds)] {
            assert!(stored.chars().count() <= TEXT_MOST);
            assert_eq!(storable(&stored, keep), stored);
        }
    }

    #[test]
    fn a_text_that_was_cut_within_a_character_is_read() {
        let read = |json: &str| result(&mut serde_json::Deserializer::from_str(json));
        assert_eq!(read(r#""\ude00 ok \\ud83d \ud83d\ude00\n\ud83d""#).unwrap(), "\u{fffd} ok \\ud83d 😀\n\u{fffd}");
        assert_eq!(read(r#""\ud83d\ud83d\ude00\ud83dx""#).unwrap(), "\u{fffd}😀\u{fffd}x");
        assert!(read("1").unwrap_err().to_string().contains("expected a string"));
    }
}
