//! Writes YAML that means the same in YAML 1.1 and 1.2.
//!
//! YAML 1.1 parsers (PyYAML, Ruby, Go's yaml.v2) treat more unquoted strings as other types than YAML 1.2 does: `NO` is
//! false, `12:30:45` is a number, and `<<` is a merge key. Such strings are quoted.

use serde::Serialize;
use yaml_serde::Value;

/// Serializes `value` as YAML. `value` must contain only strings, numbers, lists and structs, which always serialize.
pub fn write(value: &impl Serialize) -> String {
    let plain = yaml_serde::to_string(value).unwrap_or_default();
    // The library has no option to force quotes, so an unused character serves as a placeholder for them.
    let mark = ('\u{e000}'..='\u{f8ff}').find(|letter| !plain.contains(*letter));
    let (Some(mark), Ok(mut value)) = (mark, yaml_serde::to_value(value)) else { return plain };
    if !mark_for_quoting(&mut value, mark) {
        return plain;
    }
    yaml_serde::to_string(&value).map_or(plain, |marked| marked.replace(mark, "'"))
}

/// Wraps `mark` around strings that need quotes but wouldn't get any. Returns whether it changed any string.
fn mark_for_quoting(value: &mut Value, mark: char) -> bool {
    match value {
        Value::String(text) if is_ambiguous(text) && is_written_unquoted(text) => {
            *text = format!("{mark}{}{mark}", text.replace('\'', "''"));
            true
        }
        // Every item must be visited, and `any` would stop at the first match.
        Value::Sequence(items) => {
            items.iter_mut().filter_map(|item| mark_for_quoting(item, mark).then_some(())).count() > 0
        }
        Value::Mapping(entries) => {
            let mut any = false;
            // Keys need quoting too, because users choose the keys of labels.
            let quoted = std::mem::take(entries).into_iter().map(|(mut key, mut entry)| {
                any |= mark_for_quoting(&mut key, mark);
                any |= mark_for_quoting(&mut entry, mark);
                (key, entry)
            });
            *entries = quoted.collect();
            any
        }
        _ => false,
    }
}

fn is_written_unquoted(text: &str) -> bool {
    yaml_serde::to_string(&[text]).is_ok_and(|written| written.trim_end_matches('\n') == format!("- {text}"))
}

/// Words that some YAML parser reads as a boolean, null, a number or a directive, in upper or lower case.
const RESERVED_WORDS: [&str; 16] =
    ["y", "n", "yes", "no", "on", "off", "true", "false", "null", "~", "<<", "=", ".nan", ".inf", "+.inf", "-.inf"];

/// Returns whether some parser could read the unquoted string as another type. False positives are harmless.
fn is_ambiguous(text: &str) -> bool {
    let text = text.to_lowercase();
    // Ruby parses `:name` as a symbol.
    RESERVED_WORDS.contains(&text.as_str()) || text.starts_with(':') || looks_like_number(&text)
}

/// Returns whether a lower-case string could be read as a number, a time or a date.
fn looks_like_number(text: &str) -> bool {
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    if ["0x", "0o", "0b"].iter().any(|radix| unsigned.starts_with(radix)) {
        return unsigned.chars().skip(2).all(|digit| digit.is_ascii_hexdigit() || matches!(digit, '_' | ','));
    }
    let part = |letter: char| letter.is_ascii_digit() || "_,.:+- etz".contains(letter);
    unsigned.starts_with(|first: char| first.is_ascii_digit() || first == '.')
        && unsigned.contains(|letter: char| letter.is_ascii_digit())
        && unsigned.chars().all(part)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Strings that a YAML 1.1 parser reads as another type if they're unquoted.
    const AMBIGUOUS_STRINGS: &str = "\
        y Y n N yes Yes YES no No NO on On ON off Off OFF true True TRUE false False FALSE ~ null Null NULL << = \
        0 7 010 08 -1 +1 1_000 1,000 0b1 0b1010_0111 0o7 0x1F 0xff_ff 12:30:45 190:20:30 1:30 -3:25 \
        .5 5. 1.5 6.8523015e+5 685_230.15 1e3 190:20:30.15 .inf -.Inf +.INF .nan .NaN \
        2026-01-05 2026-1-5 2001-12-14t21:59:43.10-05:00 2001-12-15T02:59:43.1Z :symbol :don't";

    #[test]
    fn strings_that_are_ambiguous_in_yaml_1_1_are_quoted() {
        let timestamp = "2001-12-14 21:59:43.10 -5";
        for text in AMBIGUOUS_STRINGS.split_whitespace().chain([timestamp, ""]) {
            let written = write(&[text]);
            assert_eq!(written, format!("- '{}'\n", text.replace('\'', "''")), "{text}");
            let read: Vec<String> = yaml_serde::from_str(&written).unwrap();
            assert_eq!(read, [text]);
        }
    }

    #[test]
    fn keys_are_quoted_like_values() {
        let labels = std::collections::BTreeMap::from([("on", "yes"), ("tier", "1.10")]);
        assert_eq!(write(&labels), "'on': 'yes'\ntier: '1.10'\n");
    }

    #[test]
    fn unambiguous_strings_get_no_extra_quotes() {
        for text in
            ["Norway", "api/production", "ana@example.com", "1 approval", "eu-1", "v1.2", "Größe", "don't", "a = b"]
        {
            assert_eq!(write(&[text]), format!("- {text}\n"));
        }
        for text in ["a: b", "# no", "- NO", "two\nlines", " NO", "\u{e000}", "'NO'", "\"on\"", ":a: b"] {
            assert_eq!(write(&[text]), yaml_serde::to_string(&[text]).unwrap());
        }
    }
}
