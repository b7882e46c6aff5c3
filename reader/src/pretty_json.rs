//! Pretty-prints JSON with one value per line.
//!
//! Duplicate keys and the digits of numbers are preserved. Approvers must see exactly
//! the payload that they approve.

use super::language::Language;
use governance::payloads::payload::{ExactJson, pretty_print_verbatim};

/// Limits the output, because indentation can make a text much larger.
const MAX_OUTPUT_BYTES: usize = 24 * 1024 * 1024;

/// Pretty-prints JSON. Returns `None` if the text isn't JSON, or is too large. Text with a repeated key stays unsorted,
/// so that it shows both values.
pub fn pretty_print_json(text: &str, sort_keys: bool) -> Option<String> {
    let sorted = if sort_keys { serde_json::from_str::<ExactJson>(text).ok() } else { None };
    pretty_print_verbatim(sorted.as_ref().map_or(text, ExactJson::as_str), MAX_OUTPUT_BYTES)
}

/// Pretty-prints both texts with sorted keys, so that a diff ignores formatting and key order. Returns `None` unless
/// both are JSON.
pub fn normalize_json_pair(before: &str, after: &str, language: Language) -> Option<(String, String)> {
    let normalize = |text: &str| (language == Language::Json).then(|| pretty_print_json(text, true)).flatten();
    normalize(before).zip(normalize(after))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pretty_printing_preserves_tokens_and_duplicate_keys() {
        let text = r#" {"b":[1.50,{}],"a":"\"}","b":[] , "n":12345678901234567890123}"#;
        let expected = "{\n  \"b\": [\n    1.50,\n    {}\n  ],\n  \"a\": \"\\\"}\",\n  \"b\": [],\n  \"n\": 12345678901234567890123\n}";
        assert_eq!(pretty_print_json(text, false).as_deref(), Some(expected));
        assert_eq!(pretty_print_json(expected, false).as_deref(), Some(expected));
    }

    #[test]
    fn sorting_keys_removes_differences_in_key_order() {
        let one = pretty_print_json(r#"{"b":{"d":1,"c":[2,1]},"a":0}"#, true);
        assert_eq!(one, pretty_print_json(r#"{"a":0,"b":{"c":[2,1],"d":1}}"#, true));
        assert_ne!(one, pretty_print_json(r#"{"a":0,"b":{"c":[1,2],"d":1}}"#, true));
        let twice = pretty_print_json(r#"{"a":1,"a":2}"#, true);
        assert_ne!(twice, pretty_print_json(r#"{"a":2,"a":1}"#, true), "which of two wins is a difference");
    }

    #[test]
    fn invalid_or_oversized_json_is_not_pretty_printed() {
        for text in ["", "{", "{\"a\"}", "[1,]", "[1] x", "nil", "\"a\nb\"", "\u{feff}{}", "{'a':1}"] {
            assert_eq!(pretty_print_json(text, false), None, "{text:?}");
        }
        assert_eq!(pretty_print_json(&"[".repeat(5_000_000), false), None);
        let deep = format!("{}{}", "[".repeat(100), "]".repeat(100));
        assert!(pretty_print_json(&deep, false).is_some());
        let wide = format!("{}{}{}", "[".repeat(100), vec!["1"; 200_000].join(","), "]".repeat(100));
        assert_eq!(pretty_print_json(&wide, false), None, "indentation would make it 40 MB");
    }
}
