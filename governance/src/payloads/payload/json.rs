//! JSON that preserves all digits of its numbers.
//!
//! [`serde_json::Value`] rounds numbers that fit neither a double nor a 64-bit integer, which would make different
//! payloads equal.

use super::number;
use serde::de::{DeserializeOwned, Error as _};
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;
use serde_json::value::{RawValue, to_raw_value};
use std::borrow::Cow;
use std::iter::Peekable;
use std::str::FromStr;

const MAX_DEPTH: usize = 128;

/// The limit for indented output. Above it, lines aren't indented, so the output is at most three times the input.
const MAX_INDENTED_BYTES: usize = 16 * 1024 * 1024;

/// A normalized JSON value: unique, sorted object keys (RFC 8785 §3.2.3), no whitespace, and numbers exactly as
/// written.
#[derive(Clone, Debug, Serialize)]
#[serde(transparent)]
pub struct ExactJson(Box<RawValue>);

/// The reason why a text isn't a valid JSON payload.
#[derive(Debug, thiserror::Error)]
pub enum JsonError {
    #[error(transparent)]
    Syntax(#[from] serde_json::Error),
    /// An object has a duplicate key, so a person and a program could read different values.
    #[error("{}", t!(payloads.key_twice, key = .0))]
    Twice(String),
    /// The nesting exceeds the depth limit.
    #[error("{}", t!(payloads.too_deep, max = MAX_DEPTH))]
    Deep,
}

impl JsonError {
    /// Prepends a path segment, such as `spec` or `[2]`, to the error's location.
    fn prepend_path(self, segment: &str) -> Self {
        match self {
            Self::Twice(key) if key.starts_with('[') => Self::Twice(format!("{segment}{key}")),
            Self::Twice(key) => Self::Twice(format!("{segment}.{key}")),
            other => other,
        }
    }
}

impl ExactJson {
    fn from_raw(raw: &RawValue) -> Result<Self, JsonError> {
        let mut out = String::with_capacity(raw.get().len());
        write_value(&mut Tokens(raw.get()).peekable(), &mut out, 0)?;
        Ok(Self(RawValue::from_string(out)?))
    }

    /// Returns the compact JSON text.
    pub fn as_str(&self) -> &str {
        self.0.get()
    }

    /// Deserializes the value into `T`.
    pub fn read<T: DeserializeOwned>(&self) -> serde_json::Result<T> {
        serde_json::from_str(self.as_str())
    }

    /// Returns the text that digests cover: RFC 8785, but with all digits of every number (docs/reference/payload-digest.md).
    pub fn canonical(&self) -> String {
        let spelled = |token| if is_number(token) { number::canonical(token) } else { Cow::Borrowed(token) };
        Tokens(self.as_str()).map(spelled).collect()
    }

    /// Returns the numbers that fit neither a 64-bit integer nor a double exactly, each rounded to a double.
    pub fn rounded_numbers(&self) -> impl Iterator<Item = f64> {
        let is_integer = |token: &str| token.parse::<i64>().is_ok() || token.parse::<u64>().is_ok();
        Tokens(self.as_str()).filter(move |token| is_number(token) && !is_integer(token)).filter_map(|token| {
            let rounded: f64 = token.parse().ok()?;
            (number::canonical(token) != number::canonical(&format!("{rounded:e}"))).then_some(rounded)
        })
    }

    /// Pretty-prints the value with one item or field per line.
    pub fn indented(&self) -> String {
        let json = self.as_str();
        pretty_print(json, 2, MAX_INDENTED_BYTES).or_else(|| pretty_print(json, 0, usize::MAX)).unwrap_or_default()
    }

    /// Returns the maximum nesting depth of arrays and objects.
    pub fn depth(&self) -> usize {
        let (mut depth, mut deepest) = (0_usize, 0);
        for token in Tokens(self.as_str()) {
            match token {
                "{" | "[" => depth += 1,
                "}" | "]" => depth = depth.saturating_sub(1),
                _ => {}
            }
            deepest = deepest.max(depth);
        }
        deepest
    }
}

/// Pretty-prints JSON as it's written: with repeated keys, and in its order. Returns `None` if the text isn't JSON, or
/// if the result would exceed `max_bytes`.
pub fn pretty_print_verbatim(text: &str, max_bytes: usize) -> Option<String> {
    pretty_print(serde_json::from_str::<&RawValue>(text).ok()?.get(), 2, max_bytes)
}

fn pretty_print(json: &str, indent: usize, max_bytes: usize) -> Option<String> {
    let mut out = String::with_capacity(json.len() * 2);
    let mut depth = 0_usize;
    let mut tokens = Tokens(json).peekable();
    while let Some(token) = tokens.next() {
        let closes = matches!(tokens.peek(), Some(&("}" | "]")));
        match token {
            "{" | "[" if closes => {
                out.push_str(token);
                out.extend(tokens.next());
            }
            "{" | "[" => {
                depth += 1;
                out.push_str(token);
                new_line(&mut out, depth * indent);
            }
            "}" | "]" => {
                depth = depth.saturating_sub(1);
                new_line(&mut out, depth * indent);
                out.push_str(token);
            }
            "," => {
                out.push(',');
                new_line(&mut out, depth * indent);
            }
            ":" => out.push_str(": "),
            _ => out.push_str(token),
        }
        if out.len() > max_bytes {
            return None;
        }
    }
    Some(out)
}

fn new_line(out: &mut String, indent: usize) {
    out.push('\n');
    out.extend(std::iter::repeat_n(' ', indent));
}

impl PartialEq for ExactJson {
    fn eq(&self, other: &Self) -> bool {
        self.as_str() == other.as_str()
    }
}

impl Eq for ExactJson {}

impl FromStr for ExactJson {
    type Err = JsonError;

    /// Parses the contents of a file, ignoring a leading byte order mark.
    fn from_str(text: &str) -> Result<Self, JsonError> {
        Self::from_raw(serde_json::from_str(text.strip_prefix('\u{feff}').unwrap_or(text))?)
    }
}

impl<'de> Deserialize<'de> for ExactJson {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let raw = Box::<RawValue>::deserialize(deserializer)?;
        Self::from_raw(&raw).map_err(D::Error::custom)
    }
}

impl From<Value> for ExactJson {
    fn from(value: Value) -> Self {
        // A `Value` always serializes, and never has duplicate keys.
        let raw = to_raw_value(&value).unwrap_or_else(|_| RawValue::NULL.to_owned());
        Self::from_raw(&raw).unwrap_or(Self(raw))
    }
}

impl From<String> for ExactJson {
    fn from(text: String) -> Self {
        Value::String(text).into()
    }
}

impl From<&str> for ExactJson {
    fn from(text: &str) -> Self {
        text.to_owned().into()
    }
}

/// A tokenizer for text that's known to be valid JSON. Skips whitespace.
struct Tokens<'a>(&'a str);

impl<'a> Iterator for Tokens<'a> {
    type Item = &'a str;

    fn next(&mut self) -> Option<&'a str> {
        let text = self.0.trim_ascii_start();
        let bytes = text.as_bytes();
        let end = match *bytes.first()? {
            b'{' | b'}' | b'[' | b']' | b':' | b',' => 1,
            b'"' => quoted_string_end(text, 0),
            _ => bytes.iter().position(|byte| !is_literal_byte(*byte)).filter(|end| *end > 0).unwrap_or(bytes.len()),
        };
        let (token, rest) = text.split_at(end);
        self.0 = rest;
        Some(token)
    }
}

/// Returns the offset just past the double-quoted string that starts at `start`, or the text's length if the string is
/// unterminated.
pub fn quoted_string_end(text: &str, start: usize) -> usize {
    let mut at = start + 1;
    while let Some(byte) = text.as_bytes().get(at) {
        match byte {
            b'"' => return at + 1,
            b'\\' => at += 2,
            _ => at += 1,
        }
    }
    text.len()
}

fn is_literal_byte(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || matches!(byte, b'+' | b'-' | b'.')
}

fn is_number(token: &str) -> bool {
    token.starts_with(|first: char| first == '-' || first.is_ascii_digit())
}

type TokenStream<'a> = Peekable<Tokens<'a>>;

/// Writes the next value in normalized form.
fn write_value(tokens: &mut TokenStream<'_>, out: &mut String, depth: usize) -> Result<(), JsonError> {
    match tokens.next() {
        Some("{" | "[") if depth == MAX_DEPTH => return Err(JsonError::Deep),
        Some("{") => write_fields(tokens, out, depth + 1)?,
        Some("[") => write_items(tokens, out, depth + 1)?,
        Some(token) => out.push_str(&normalize_escapes(token)?),
        None => {}
    }
    Ok(())
}

fn write_items(tokens: &mut TokenStream<'_>, out: &mut String, depth: usize) -> Result<(), JsonError> {
    let mut index = 0;
    out.push('[');
    while let Some(&token) = tokens.peek() {
        match token {
            "]" => break,
            "," => {
                index += 1;
                out.push(',');
                tokens.next();
            }
            _ => write_value(tokens, out, depth).map_err(|error| error.prepend_path(&format!("[{index}]")))?,
        }
    }
    tokens.next();
    out.push(']');
    Ok(())
}

fn write_fields(tokens: &mut TokenStream<'_>, out: &mut String, depth: usize) -> Result<(), JsonError> {
    let start = out.len();
    let mut fields = Vec::new();
    while let Some(token) = tokens.next() {
        match token {
            "}" => break,
            "," => {}
            _ => {
                let (key, from) = (serde_json::from_str::<String>(token)?, out.len());
                out.push_str(&normalize_escapes(token)?);
                // Copy the colon.
                out.extend(tokens.next());
                write_value(tokens, out, depth).map_err(|error| error.prepend_path(&key))?;
                fields.push((key, from..out.len()));
            }
        }
    }
    fields.sort_by(|(one, _), (other, _)| one.encode_utf16().cmp(other.encode_utf16()));
    if let Some(pair) = fields.windows(2).find(|pair| pair[0].0 == pair[1].0) {
        return Err(JsonError::Twice(pair[0].0.clone()));
    }
    let in_order = fields.into_iter().map(|(_, range)| &out[range]).collect::<Vec<_>>().join(",");
    out.truncate(start);
    out.push('{');
    out.push_str(&in_order);
    out.push('}');
    Ok(())
}

/// Rewrites a string token with only the required escapes. Other tokens are unchanged.
fn normalize_escapes(token: &str) -> Result<Cow<'_, str>, JsonError> {
    if !token.contains('\\') {
        return Ok(token.into());
    }
    Ok(serde_json::to_string(&serde_json::from_str::<String>(token)?)?.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_json(text: &str) -> ExactJson {
        text.parse().unwrap()
    }

    #[test]
    fn normalization_keeps_numbers_as_written() {
        let json = parse_json(
            "\u{feff} { \"b\" : [ 1e2 , 900719925474099301 ],\r\n\t\"a\\u00e9\\/\" : \"\\u0009{\\\"\" , \"\": null } ",
        );
        assert_eq!(json.as_str(), r#"{"":null,"aé/":"\t{\"","b":[1e2,900719925474099301]}"#);
        assert_eq!(json.canonical(), r#"{"":null,"aé/":"\t{\"","b":[100,900719925474099301]}"#);
        assert_eq!(parse_json(json.as_str()), json);
        assert_eq!(serde_json::to_string(&json).unwrap(), json.as_str());
    }

    #[test]
    fn keys_are_sorted_by_utf_16_code_units() {
        let json = parse_json(r#"{"\ufb33":1,"\ud83d\ude00":2,"\u20ac":3,"1":4}"#);
        assert_eq!(json.as_str(), "{\"1\":4,\"€\":3,\"😀\":2,\"\u{fb33}\":1}");
    }

    #[test]
    fn duplicate_key_is_reported_with_its_path() {
        let error_for = |text: &str| text.parse::<ExactJson>().unwrap_err().to_string();
        assert_eq!(error_for(r#"{"a":1,"a":2}"#), "the key `a` appears twice");
        assert_eq!(
            error_for(r#"{"spec":{"of":[{},{"\u0061":1,"b":0,"a":1}]}}"#),
            "the key `spec.of[1].a` appears twice"
        );
        let body = serde_json::from_str::<ExactJson>(r#"{"a":1,"a":1}"#).unwrap_err().to_string();
        assert!(body.starts_with("the key `a` appears twice"), "{body}");
    }

    #[test]
    fn indented_output_has_one_value_per_line() {
        let json = parse_json(r#"{"a":[1.0,{"b":[],"c":{}}],"d":"x: {,"}"#);
        let value: Value = json.read().unwrap();
        assert_eq!(json.indented(), serde_json::to_string_pretty(&value).unwrap());
        assert_eq!(pretty_print(json.as_str(), 2, 10), None);
        assert_eq!(pretty_print("[1,[2]]", 0, usize::MAX).unwrap(), "[\n1,\n[\n2\n]\n]");
    }

    #[test]
    fn nesting_is_counted_and_bounded() {
        let nested = |levels: usize| format!("{}{}", "[".repeat(levels), "]".repeat(levels));
        assert_eq!((parse_json("1").depth(), parse_json(r#"[{"a":[]},[]]"#).depth()), (0, 3));
        assert_eq!(parse_json(&nested(MAX_DEPTH)).depth(), MAX_DEPTH);
        assert!(matches!(nested(MAX_DEPTH + 1).parse::<ExactJson>(), Err(JsonError::Deep)));
        assert!(matches!(nested(200_000).parse::<ExactJson>(), Err(JsonError::Deep)));
    }
}
