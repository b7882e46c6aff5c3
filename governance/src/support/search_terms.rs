//! The one rule of every search box: each word must occur somewhere, in any order and spelling.

use super::names;

/// A shorter word, such as `db` or `12`, occurs in many hashes by chance.
const MIN_BYTES_OF_HASH: usize = 4;

/// The length of an ID without its hyphens. Commits and digests are longer.
const HASH_BYTES: usize = 32;

/// The words of a search, as search keys, the longest first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SearchTerms(Vec<String>);

impl SearchTerms {
    /// A slash separates words, so `api/production` finds that target.
    pub fn parse(text: &str) -> Self {
        let key = names::search_key(text);
        let mut words = Vec::from_iter(key.split([' ', '/']).filter(|word| !word.is_empty()).map(str::to_owned));
        words.sort_by_key(|word| std::cmp::Reverse(word.len()));
        if words.is_empty() && !key.is_empty() {
            words.push(key);
        }
        Self(words)
    }

    pub fn words(&self) -> &[String] {
        &self.0
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn matches(&self, text: &str) -> bool {
        self.matches_key(&names::search_key(text))
    }

    /// Like [`Self::matches`], for a text that is a search key already.
    pub fn matches_key(&self, key: &str) -> bool {
        self.0.iter().all(|word| contains_word(key, word))
    }

    /// Whether each word occurs in at least one of `texts`. Most ASCII texts aren't copied, so thousands of calls are cheap.
    pub fn matches_across(&self, texts: &[&str]) -> bool {
        let has = |text: &str, word: &str| {
            text.as_bytes().windows(word.len()).any(|part| part.eq_ignore_ascii_case(word.as_bytes()))
        };
        let can_match = !texts.iter().all(|text| text.is_ascii())
            || self.0.iter().all(|word| texts.iter().any(|text| has(text, word)));
        can_match && self.matches(&texts.join(" "))
    }
}

/// Whether a search key has the word. `#3` isn't in `#30`, and a short word isn't in a hash.
pub fn contains_word(key: &str, word: &str) -> bool {
    let is_hash_byte = |byte: &u8| byte.is_ascii_hexdigit() || *byte == b'-';
    let is_number = word.strip_prefix('#').is_some_and(|digits| digits.parse::<u64>().is_ok());
    let is_short_hex = word.len() < MIN_BYTES_OF_HASH && word.as_bytes().iter().all(is_hash_byte);

    key.match_indices(word).any(|(start, _)| {
        let (before, rest) = key.as_bytes().split_at(start);
        if is_number {
            return !rest.get(word.len()).is_some_and(u8::is_ascii_digit);
        }
        let around = before.iter().rev().take_while(|byte| is_hash_byte(byte));
        let mut around = around.chain(rest.iter().take_while(|byte| is_hash_byte(byte)));
        !is_short_hex || around.nth(HASH_BYTES - 1).is_none()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn terms_match_in_any_order_case_and_unicode_form() {
        let text = "api / production: Größere Änderung, retry failed webhooks";
        for words in ["webhook retry", "PROD api", "grössere", "a\u{308}nderung", " api / production "] {
            assert!(SearchTerms::parse(words).matches(text), "{words}");
        }
        assert!(!SearchTerms::parse("retry staging").matches(text));
        assert!(SearchTerms::parse(" \u{a0} ").is_empty());
    }

    #[test]
    fn number_and_short_word_match_nothing_by_chance() {
        let is_found = |words: &str, text: &str| SearchTerms::parse(words).matches(text);
        assert!(is_found("#3", "#30 after #3, again") && !is_found("#3", "#30 and #39"));

        let commit = "9c1d07b5db12aa3f4e5d6c7b8a9f0e1d2c3b4a59";
        assert!(is_found("9c1d07b", commit) && is_found("9C1D", commit) && is_found(commit, commit));
        assert!(!is_found("db", commit) && !is_found("12", commit));
        assert!(is_found("db 12", &format!("{commit} orders-db 1.12")));
    }

    #[test]
    fn each_term_can_match_a_different_text() {
        for name in ["Ana Okafor", "Ána Okafor"] {
            let is_found = |words: &str| SearchTerms::parse(words).matches_across(&[name, "ana@example.com"]);
            assert!(is_found("OKAFOR example") && is_found("ana@"), "{name}");
            assert!(!is_found("okafor bo") && !is_found("okaforana") && !is_found("ö"), "{name}");
        }
    }
}
