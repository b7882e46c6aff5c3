//! Matches search terms against text.

use governance::names;

/// The normalized words of a search query.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Words(Vec<String>);

impl Words {
    pub fn of(text: &str) -> Self {
        Self(names::search_key(text).split(' ').filter(|word| !word.is_empty()).map(str::to_owned).collect())
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether `text` contains all terms, in any order.
    pub fn are_in(&self, text: &str) -> bool {
        self.are_in_key(&names::search_key(text))
    }

    /// Whether each term occurs in at least one of `texts`. ASCII text isn't copied, so thousands of calls are cheap.
    pub fn are_in_any(&self, texts: &[&str]) -> bool {
        if !texts.iter().all(|text| text.is_ascii()) {
            return self.are_in(&texts.join(" "));
        }
        let has = |text: &str, word: &str| {
            text.as_bytes().windows(word.len()).any(|part| part.eq_ignore_ascii_case(word.as_bytes()))
        };
        self.0.iter().all(|word| texts.iter().any(|text| has(text, word)))
    }

    fn are_in_key(&self, key: &str) -> bool {
        self.0.iter().all(|word| key.contains(word.as_str()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_are_found_in_any_order_and_spelling() {
        let text = "api / production: Größere Änderung, retry failed webhooks";
        for words in ["webhook retry", "PROD api", "grössere", "a\u{308}nderung", " api / production "] {
            assert!(Words::of(words).are_in(text), "{words}");
        }
        assert!(!Words::of("retry staging").are_in(text));
        assert!(Words::of(" \u{a0} ").is_empty());
    }

    #[test]
    fn each_word_can_be_in_another_text() {
        for name in ["Ana Okafor", "Ána Okafor"] {
            let is_found = |words: &str| Words::of(words).are_in_any(&[name, "ana@example.com"]);
            assert!(is_found("OKAFOR example") && is_found("ana@"), "{name}");
            assert!(!is_found("okafor bo") && !is_found("okaforana") && !is_found("ö"), "{name}");
        }
    }
}
