//! A word-level diff between a removed line and the added line that it's paired with.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::ops::Range;

use similar::{Algorithm, DiffTag, capture_diff_slices};

/// The maximum number of words to diff. Above it, everything between the common prefix and suffix is marked as changed.
const MAX_DIFFED_WORDS: usize = 400;
/// The length of the line prefix that is used to estimate similarity.
const MAX_FINGERPRINT_BYTES: usize = 2_048;
/// The similarity at which one line counts as a new version of another.
const MIN_SIMILARITY_PERCENT: usize = 40;

/// Splits a text into runs of word characters, runs of whitespace, and single other characters.
fn tokenize(text: &str) -> Vec<&str> {
    let class = |c: char| match c {
        c if c.is_alphanumeric() || c == '_' => 1,
        c if c.is_whitespace() => 2,
        _ => 0,
    };
    let mut words = Vec::new();
    let mut start = 0;
    let mut last = 0;
    for (at, c) in text.char_indices() {
        if at > start && (class(c) == 0 || class(c) != last) {
            words.push(&text[start..at]);
            start = at;
        }
        last = class(c);
    }
    if start < text.len() {
        words.push(&text[start..]);
    }
    words
}

/// Returns the sorted hashes of a line's words, for [`similarity`].
pub fn fingerprint(line: &str) -> Vec<u64> {
    let head = &line[..line.floor_char_boundary(MAX_FINGERPRINT_BYTES)];
    let hash_word = |word: &str| {
        let mut hasher = DefaultHasher::new();
        word.hash(&mut hasher);
        hasher.finish()
    };
    let mut hashes: Vec<u64> =
        tokenize(head).into_iter().filter(|word| !word.trim().is_empty()).map(hash_word).collect();
    hashes.sort_unstable();
    hashes
}

/// Returns the similarity of two fingerprints in percent, or 0 if it's below [`MIN_SIMILARITY_PERCENT`].
pub fn similarity(one: &[u64], other: &[u64]) -> usize {
    let (mut a, mut b, mut common) = (0, 0, 0_usize);
    while a < one.len() && b < other.len() {
        match one[a].cmp(&other[b]) {
            std::cmp::Ordering::Less => a += 1,
            std::cmp::Ordering::Greater => b += 1,
            std::cmp::Ordering::Equal => (a, b, common) = (a + 1, b + 1, common + 1),
        }
    }
    let all = one.len() + other.len();
    let percent = (200 * common).checked_div(all).unwrap_or(0);
    if percent >= MIN_SIMILARITY_PERCENT { percent } else { 0 }
}

/// Returns the changed byte ranges in the old and the new line. Both are empty if the lines are too different for
/// highlighting to help.
pub fn changed_ranges(before: &str, after: &str) -> (Vec<Range<usize>>, Vec<Range<usize>>) {
    if similarity(&fingerprint(before), &fingerprint(after)) == 0 {
        return Default::default();
    }
    let (old, new) = (tokenize(before), tokenize(after));
    let start = old.iter().zip(&new).take_while(|(old, new)| old == new).count();
    let rest = (&old[start..], &new[start..]);
    let end = rest.0.iter().rev().zip(rest.1.iter().rev()).take_while(|(old, new)| old == new).count();
    let (old_end, new_end) = (old.len() - end, new.len() - end);
    let mut differs = (Vec::new(), Vec::new());
    if (old_end - start) + (new_end - start) > MAX_DIFFED_WORDS {
        differs.0.push(start..old_end);
        differs.1.push(start..new_end);
    } else {
        for op in capture_diff_slices(Algorithm::Myers, &old[start..old_end], &new[start..new_end]) {
            if op.tag() != DiffTag::Equal {
                let shifted = |range: Range<usize>| range.start + start..range.end + start;
                differs.0.push(shifted(op.old_range()));
                differs.1.push(shifted(op.new_range()));
            }
        }
    }
    (to_byte_ranges(&old, &differs.0), to_byte_ranges(&new, &differs.1))
}

/// Converts ranges of words to byte ranges. Merges ranges that only whitespace separates.
fn to_byte_ranges(words: &[&str], runs: &[Range<usize>]) -> Vec<Range<usize>> {
    let mut bytes = Vec::with_capacity(words.len() + 1);
    bytes.push(0);
    for word in words {
        bytes.push(bytes.last().copied().unwrap_or(0) + word.len());
    }
    let mut ranges: Vec<Range<usize>> = Vec::new();
    let mut last = 0;
    for run in runs.iter().filter(|run| !run.is_empty()) {
        let space = words[last..run.start].iter().all(|word| word.trim().is_empty());
        match ranges.last_mut().filter(|_| space) {
            Some(before) => before.end = bytes[run.end],
            None => ranges.push(bytes[run.start]..bytes[run.end]),
        }
        last = run.end;
    }
    ranges
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn changed_words<'a>(before: &'a str, after: &'a str) -> (Vec<&'a str>, Vec<&'a str>) {
        let (old, new) = changed_ranges(before, after);
        (old.into_iter().map(|range| &before[range]).collect(), new.into_iter().map(|range| &after[range]).collect())
    }

    #[test]
    fn only_changed_words_are_marked() {
        assert_eq!(changed_words("image: api:1.4.1", "image: api:1.4.2"), (vec!["1"], vec!["2"]));
        assert_eq!(changed_words("a b c d e f", "a x y d e f"), (vec!["b c"], vec!["x y"]));
        assert_eq!(changed_words("replicas: 4", "replicas: 4 "), (vec![], vec![" "]));
        assert_eq!(changed_words("if admin: x", "if admin\u{202e}: x"), (vec![], vec!["\u{202e}"]));
    }

    #[test]
    fn lines_that_have_little_in_common_are_not_marked() {
        assert_eq!(changed_words("replicas: 4", "image = api"), (vec![], vec![]));
        assert_eq!(changed_words("", "image: api"), (vec![], vec![]));
    }

    #[test]
    fn long_line_is_compared_by_common_prefix_and_suffix() {
        let before = format!("{{\"a\":1,{}}}", "\"key\":\"value\",".repeat(100_000));
        let after = before.replacen("\"a\":1", "\"a\":2", 1);
        assert_eq!(changed_words(&before, &after), (vec!["1"], vec!["2"]));
    }

    proptest! {
        #[test]
        fn unmarked_text_is_equal_on_both_sides(before in "[ab :é]{0,30}", after in "[ab :é]{0,30}") {
            let (old, new) = changed_ranges(&before, &after);
            let without = |line: &str, marks: &[Range<usize>]| {
                let unmarked = line.char_indices().filter(|(at, _)| !marks.iter().any(|mark| mark.contains(at)));
                unmarked.map(|(_, c)| c).filter(|c| *c != ' ').collect::<String>()
            };
            if !old.is_empty() || !new.is_empty() {
                prop_assert_eq!(without(&before, &old), without(&after, &new));
            }
        }
    }
}
