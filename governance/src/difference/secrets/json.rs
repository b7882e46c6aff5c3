//! Scans JSON for secrets. Works with any formatting, and with malformed JSON.

use super::super::language::quoted;
use super::Finder;

pub(super) fn read(finder: &mut Finder<'_>) {
    let text = finder.text;
    let mut key = "";
    // The keys of the open objects and arrays. Array items inherit the array's key.
    let mut around: Vec<&str> = Vec::new();
    let mut at = 0;
    while let Some(byte) = text.as_bytes().get(at) {
        let mut end = at + 1;
        match byte {
            b'"' => {
                end = quoted(text, at);
                end = text[at..end].find('\n').map_or(end, |length| at + length);
                if text[end..].trim_start().starts_with(':') {
                    key = text[at..end].trim_matches('"');
                    finder.key(key);
                } else {
                    finder.value(key, at..end);
                }
            }
            b'0'..=b'9' | b'-' => {
                let length = text[at..].find(|c: char| !(c.is_ascii_alphanumeric() || "+-.".contains(c)));
                end = length.map_or(text.len(), |length| at + length);
                finder.value(key, at..end);
            }
            b'{' => {
                finder.open(0);
                around.push(std::mem::take(&mut key));
            }
            b'[' => around.push(key),
            b'}' => {
                finder.close();
                key = around.pop().unwrap_or_default();
            }
            b']' => key = around.pop().unwrap_or_default(),
            _ => {}
        }
        at = end;
    }
}
