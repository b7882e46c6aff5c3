//! Finds the regular expressions in a schema, and estimates their matching cost.

use serde_json::Value;

/// Cost multiplier for look-around and backreferences, which can rescan a text many times.
const BACKTRACKING_FACTOR: u64 = 100;

pub(super) fn find_all(schema: &Value) -> Vec<&str> {
    match schema {
        Value::Array(items) => items.iter().flat_map(find_all).collect(),
        Value::Object(fields) => {
            let own = fields.get("pattern").and_then(Value::as_str);
            let names =
                fields.get("patternProperties").and_then(Value::as_object).into_iter().flat_map(|map| map.keys());
            own.into_iter().chain(names.map(String::as_str)).chain(fields.values().flat_map(find_all)).collect()
        }
        _ => Vec::new(),
    }
}

/// Estimates a pattern's worst-case cost per byte of text: its length with counted repetitions expanded.
pub(super) fn size(pattern: &str) -> u64 {
    let (mut size, mut last, mut outer) = (0_u64, 0_u64, Vec::new());
    let looks_around = |text: &str| ["(?=", "(?!", "(?<=", "(?<!", "(?>"].iter().any(|start| text.starts_with(start));
    // Look-aheads right after `^` run only once, unless there is an alternative without that anchor.
    let (mut is_at_start, mut has_leading_look_ahead, mut backtracks) = (pattern.starts_with('^'), false, false);
    let mut chars = pattern.chars();
    while let Some(character) = chars.next() {
        let position = pattern.len() - chars.as_str().len() - character.len_utf8();
        let is_look_around = looks_around(&pattern[position..]);
        is_at_start &= position == 0 || !outer.is_empty() || is_look_around;
        let is_leading = is_look_around && is_at_start && outer.is_empty();
        has_leading_look_ahead |= is_leading;
        backtracks |= is_look_around && !is_leading || character == '|' && outer.is_empty() && has_leading_look_ahead;
        match character {
            '(' => outer.push(std::mem::take(&mut size)),
            ')' => (last, size) = (size, size.saturating_add(outer.pop().unwrap_or_default())),
            '{' => {
                let bounds: String = chars.by_ref().take_while(|next| *next != '}').collect();
                let count = bounds.split(',').filter_map(|bound| bound.trim().parse::<u64>().ok()).max().unwrap_or(1);
                size = size.saturating_add(last.saturating_mul(count.saturating_sub(1)));
                last = last.saturating_mul(count);
            }
            _ => {
                if character == '\\' {
                    backtracks |= matches!(chars.next(), Some('1'..='9' | 'k'));
                } else if character == '[' {
                    while chars.next().is_some_and(|next| next != ']' && (next != '\\' || chars.next().is_some())) {}
                }
                (last, size) = (1, size.saturating_add(1));
            }
        }
    }
    if backtracks { size.saturating_mul(BACKTRACKING_FACTOR) } else { size }
}

#[cfg(test)]
mod tests {
    use super::size;

    #[test]
    fn repetitions_add_up_and_nested_ones_multiply() {
        assert_eq!(size("[0-9a-f]{8}-[0-9a-f]{4}"), 13);
        assert_eq!(size("((ab){10}c){1,20}"), 420);
        assert_eq!(size(r"[\]{99}]\{9}"), 4);
        assert_eq!(size(r"(a)\1"), 200);
    }

    #[test]
    fn only_look_ahead_that_runs_once_is_cheap() {
        assert_eq!(size("^(?=a)(?!b)(c|d)"), 10);
        for costly in ["(?=a)b", "^a(?=b)", "^((?=a)b)*", "^(?=(?=a))", "^(?=a)b|c"] {
            assert!(size(costly) >= 100, "{costly}");
        }
    }
}
