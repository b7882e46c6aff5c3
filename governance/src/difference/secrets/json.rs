//! Scans JSON for secrets. Works with any formatting, and with malformed JSON.

use super::super::language::quoted_string_end;
use super::SecretFinder;

pub(super) fn scan(finder: &mut SecretFinder<'_>) {
    let text = finder.text;
    let mut key = "";
    // The keys of the open objects and arrays. Array items inherit the array's key.
    let mut parent_keys: Vec<&str> = Vec::new();
    let mut at = 0;
    while let Some(byte) = text.as_bytes().get(at) {
        let mut end = at + 1;
        match byte {
            b'"' => {
                end = quoted_string_end(text, at);
                end = text[at..end].find('\n').map_or(end, |length| at + length);
                if text[end..].trim_start().starts_with(':') {
                    key = text[at..end].trim_matches('"');
                    finder.visit_key(key);
                } else {
                    finder.visit_scalar(key, at..end);
                }
            }
            b'0'..=b'9' | b'-' => {
                let length = text[at..].find(|c: char| !(c.is_ascii_alphanumeric() || "+-.".contains(c)));
                end = length.map_or(text.len(), |length| at + length);
                finder.visit_scalar(key, at..end);
            }
            b'{' => {
                finder.open_mapping(0);
                parent_keys.push(std::mem::take(&mut key));
            }
            b'[' => parent_keys.push(key),
            b'}' => {
                finder.close_mapping();
                key = parent_keys.pop().unwrap_or_default();
            }
            b']' => key = parent_keys.pop().unwrap_or_default(),
            _ => {}
        }
        at = end;
    }
}
