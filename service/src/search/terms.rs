//! Matches search terms against text.

use governance::support::names;

/// The normalized words of a search query.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SearchTerms(Vec<String>);

impl SearchTerms {
    pub fn parse(text: &str) -> Self {
        Self(names::search_key(text).split(' ').filter(|word| !word.is_empty()).map(str::to_owned).collect())
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether `text` contains all terms, in any order.
    pub fn matches(&self, text: &str) -> bool {
        self.matches_search_key(&names::search_key(text))
    }

    /// Whether each term occurs in at least one of `texts`. ASCII text isn't copied, so thousands of calls are cheap.
    pub fn matches_across(&self, texts: &[&str]) -> bool {
        if !texts.iter().all(|text| text.is_ascii()) {
            return self.matches(&texts.join(" "));
        }
        let has = |text: &str, word: &str| {
            text.as_bytes().windows(word.len()).any(|part| part.eq_ignore_ascii_case(word.as_bytes()))
        };
        self.0.iter().all(|word| texts.iter().any(|text| has(text, word)))
    }

    fn matches_search_key(&self, key: &str) -> bool {
        self.0.iter().all(|word| key.contains(word.as_str()))
    }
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
    fn each_term_can_match_a_different_text() {
        for name in ["Ana Okafor", "Ána Okafor"] {
            let is_found = |words: &str| SearchTerms::parse(words).matches_across(&[name, "ana@example.com"]);
            assert!(is_found("OKAFOR example") && is_found("ana@"), "{name}");
            assert!(!is_found("okafor bo") && !is_found("okaforana") && !is_found("ö"), "{name}");
        }
    }
}
