//! Turns a question into the terms that the manual is searched for.
//!
//! A term also matches by stem, by prefix and by synonym: "policies" finds "policy", "approve" finds "approval", and
//! "coworker" finds "member".

/// Terms of a query beyond this number are ignored.
const MAX_TERMS: usize = 8;

/// Words that make a question, but say nothing about its subject.
const FILLERS: &str = "a about all am an and any are as at be been being but by can could did do does doesn don for from get \
    getting got had happen happens has have how i if in into is isn it its just know m make me my of on or our s should so some t \
    that the their them there they thing this to too up us use using want was way we what when where which while why will with \
    would you your anyone anybody nobody somebody something click";

/// Each line has everyday words, a colon, and the manual's words for the same.
const SYNONYMS: &str = include_str!("synonyms.txt");

/// The query must be in lowercase.
pub fn parse(query: &str) -> Vec<SearchTerm<'_>> {
    let is_filler = |word: &str| FILLERS.split(' ').any(|filler| filler == word);
    let has_only_fillers = words(query).all(is_filler);
    let telling = words(query).filter(|word| has_only_fillers || !is_filler(word));
    telling.take(MAX_TERMS).map(SearchTerm::new).collect()
}

pub fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty())
}

/// A lowercase word of a query.
pub struct SearchTerm<'a> {
    word: &'a str,
    stem: &'a str,
    /// The stems of the manual's words for the same.
    synonyms: Vec<&'static str>,
}

impl<'a> SearchTerm<'a> {
    fn new(word: &'a str) -> Self {
        let mut synonyms = Vec::new();
        for (everyday, ours) in SYNONYMS.lines().filter_map(|line| line.split_once(':')) {
            if words(everyday).any(|other| stem(other) == stem(word)) {
                synonyms.extend(words(ours).map(stem));
            }
        }
        Self { word, stem: stem(word), synonyms }
    }

    /// Returns 1 for the term itself, less for another form or a synonym, and otherwise 0.
    pub fn match_score(&self, word: &str) -> f64 {
        if word == self.word {
            1.0
        } else if word.starts_with(self.stem) && stem(word) == self.stem {
            0.9
        } else if self.synonyms.iter().any(|synonym| word.starts_with(synonym)) {
            0.8
        } else if word.starts_with(self.stem) && self.stem.len() > 3 {
            0.5
        } else {
            0.0
        }
    }
}

/// Returns the prefix that a word shares with its other forms.
fn stem(word: &str) -> &str {
    const ENDINGS: [&str; 11] = ["ation", "ment", "ing", "ion", "al", "ed", "er", "or", "ie", "e", "y"];
    let long = |rest: &&str, min_chars: usize| rest.chars().count() >= min_chars;
    let singular = word.strip_suffix('s').filter(|rest| long(rest, 3) && !rest.ends_with('s')).unwrap_or(word);
    let mut rests = ENDINGS.iter().filter_map(|ending| singular.strip_suffix(ending));
    rests.find(|rest| long(rest, 4)).unwrap_or(singular)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_forms_of_a_word_are_found() {
        for (word, other) in [
            ("policies", "policy"),
            ("approve", "approvals"),
            ("execution", "executor"),
            ("expired", "expires"),
            ("keys", "key"),
            ("notification", "notifications"),
            ("coworkers", "members"),
        ] {
            assert!(SearchTerm::new(word).match_score(other) > 0.0, "{word}: {other}");
        }
        for (word, other) in [("role", "rollout"), ("access", "accept"), ("key", "keep"), ("log", "login")] {
            assert!(SearchTerm::new(word).match_score(other) == 0.0, "{word}: {other}");
        }
    }

    #[test]
    fn fillers_count_only_in_a_query_without_other_words() {
        let terms = |query| Vec::from_iter(parse(query).iter().map(|term| term.word));
        assert_eq!(terms("how do i invite my team?"), ["invite", "team"]);
        assert_eq!(terms("--from"), ["from"]);
    }
}
