//! Pretty-prints JSON with one value per line.
//!
//! Tokens are copied verbatim, so duplicate keys and the digits of numbers are preserved. Approvers must see exactly
//! the payload that they approve.

use super::language::Language;

const MAX_DEPTH: usize = 128;
/// Limits the output, because indentation can make a text much larger.
const MAX_OUTPUT_BYTES: usize = 24 * 1024 * 1024;

enum RawJsonValue<'a> {
    Scalar(&'a str),
    Array(Vec<RawJsonValue<'a>>),
    Object(Vec<(&'a str, RawJsonValue<'a>)>),
}

/// Pretty-prints JSON. Returns `None` if the text isn't JSON, or is too deep or too large.
pub fn pretty_print_json(text: &str, sort_keys: bool) -> Option<String> {
    let mut reader = RawJsonParser { text, position: 0, sort_keys };
    let value = reader.parse_value(0)?;
    reader.skip_whitespace();
    if reader.position < text.len() {
        return None;
    }
    let mut out = String::with_capacity(text.len() * 2);
    write_value(&value, 0, &mut out)?;
    Some(out)
}

/// Pretty-prints both texts with sorted keys, so that a diff ignores formatting and key order. Returns `None` unless
/// both are JSON.
pub fn normalize_json_pair(before: &str, after: &str, language: Language) -> Option<(String, String)> {
    let normalize = |text: &str| (language == Language::Json).then(|| pretty_print_json(text, true)).flatten();
    normalize(before).zip(normalize(after))
}

struct RawJsonParser<'a> {
    text: &'a str,
    position: usize,
    sort_keys: bool,
}

impl<'a> RawJsonParser<'a> {
    fn peek(&self) -> Option<u8> {
        self.text.as_bytes().get(self.position).copied()
    }

    fn skip_whitespace(&mut self) {
        while matches!(self.peek(), Some(b' ' | b'\t' | b'\r' | b'\n')) {
            self.position += 1;
        }
    }

    fn consume(&mut self, byte: u8) -> Option<()> {
        self.skip_whitespace();
        (self.peek()? == byte).then(|| self.position += 1)
    }

    fn parse_value(&mut self, depth: usize) -> Option<RawJsonValue<'a>> {
        if depth > MAX_DEPTH {
            return None;
        }
        self.skip_whitespace();
        match self.peek()? {
            b'{' => self.parse_object(depth),
            b'[' => self.parse_array(depth),
            b'"' => self.parse_string().map(RawJsonValue::Scalar),
            _ => self.parse_literal().map(RawJsonValue::Scalar),
        }
    }

    fn parse_object(&mut self, depth: usize) -> Option<RawJsonValue<'a>> {
        self.position += 1;
        let mut fields = Vec::new();
        if self.consume(b'}').is_some() {
            return Some(RawJsonValue::Object(fields));
        }
        loop {
            self.skip_whitespace();
            let key = self.parse_string()?;
            self.consume(b':')?;
            fields.push((key, self.parse_value(depth + 1)?));
            if self.consume(b',').is_none() {
                self.consume(b'}')?;
                if self.sort_keys {
                    fields.sort_by_key(|(key, _)| *key);
                }
                return Some(RawJsonValue::Object(fields));
            }
        }
    }

    fn parse_array(&mut self, depth: usize) -> Option<RawJsonValue<'a>> {
        self.position += 1;
        let mut items = Vec::new();
        if self.consume(b']').is_some() {
            return Some(RawJsonValue::Array(items));
        }
        loop {
            items.push(self.parse_value(depth + 1)?);
            if self.consume(b',').is_none() {
                self.consume(b']')?;
                return Some(RawJsonValue::Array(items));
            }
        }
    }

    fn parse_string(&mut self) -> Option<&'a str> {
        let start = self.position;
        if self.peek()? != b'"' {
            return None;
        }
        loop {
            self.position += 1;
            match self.peek()? {
                b'"' => break,
                b'\\' => self.position += 1,
                0..0x20 => return None,
                _ => {}
            }
        }
        self.position += 1;
        self.text.get(start..self.position)
    }

    fn parse_literal(&mut self) -> Option<&'a str> {
        let start = self.position;
        while matches!(self.peek(), Some(b'a'..=b'z' | b'E' | b'0'..=b'9' | b'+' | b'-' | b'.')) {
            self.position += 1;
        }
        let word = &self.text[start..self.position];
        let number = word.trim_start_matches('-').starts_with(|c: char| c.is_ascii_digit());
        (number || matches!(word, "true" | "false" | "null")).then_some(word)
    }
}

fn write_value(value: &RawJsonValue<'_>, depth: usize, out: &mut String) -> Option<()> {
    match value {
        RawJsonValue::Scalar(word) => out.push_str(word),
        RawJsonValue::Array(items) if items.is_empty() => out.push_str("[]"),
        RawJsonValue::Object(fields) if fields.is_empty() => out.push_str("{}"),
        RawJsonValue::Array(items) => {
            out.push('[');
            for (index, item) in items.iter().enumerate() {
                start_line(index > 0, depth + 1, out);
                write_value(item, depth + 1, out)?;
            }
            start_line(false, depth, out);
            out.push(']');
        }
        RawJsonValue::Object(fields) => {
            out.push('{');
            for (index, (key, value)) in fields.iter().enumerate() {
                start_line(index > 0, depth + 1, out);
                out.push_str(key);
                out.push_str(": ");
                write_value(value, depth + 1, out)?;
            }
            start_line(false, depth, out);
            out.push('}');
        }
    }
    (out.len() <= MAX_OUTPUT_BYTES).then_some(())
}

fn start_line(comma: bool, depth: usize, out: &mut String) {
    out.push_str(if comma { ",\n" } else { "\n" });
    out.extend(std::iter::repeat_n("  ", depth));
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
