//! Finds the suggestions that match a typed name.

use governance::support::names::search_key;

const MAX_SUGGESTIONS: usize = 30;

/// A name that can be picked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Suggestion {
    /// The submitted form value.
    pub value: String,
    pub label: String,
    /// Secondary text, such as an email address.
    pub detail: String,
    /// The search keys of the label and the detail.
    keys: [String; 2],
}

impl Suggestion {
    pub(super) fn new(value: String, label: String, detail: String) -> Self {
        let keys = [search_key(&label), search_key(&detail)];
        Self { value, label, detail, keys }
    }

    /// Returns whether `typed` is this whole name.
    pub(super) fn is_named(&self, typed: &str) -> bool {
        !typed.trim().is_empty() && self.keys.contains(&search_key(typed))
    }
}

/// Returns the first matches that aren't `picked` yet, and the number of all. Matches at the start of a word come first.
pub(super) fn search(suggestions: &[Suggestion], typed: &str, picked: &[String]) -> (Vec<Suggestion>, usize) {
    let query = search_key(typed);
    let word_start = format!(" {query}");
    let matches = suggestions
        .iter()
        .filter(|one| !picked.contains(&one.value) && one.keys.iter().any(|key| key.contains(&query)));
    let (first, rest): (Vec<_>, Vec<_>) =
        matches.partition(|one| one.keys[0].starts_with(&query) || one.keys[0].contains(&word_start));
    let count = first.len() + rest.len();
    (first.into_iter().chain(rest).take(MAX_SUGGESTIONS).cloned().collect(), count)
}

/// Splits a field's text into the finished names and the one that is being typed.
pub(super) fn split_last_name<'a>(text: &'a str, separators: &str) -> (&'a str, &'a str) {
    let last = text.rsplit(|letter| separators.contains(letter)).next().unwrap_or_default().trim_start();
    (text.strip_suffix(last).unwrap_or_default(), last)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn suggestions(names: &[&str]) -> Vec<Suggestion> {
        names.iter().map(|name| Suggestion::new((*name).to_owned(), (*name).to_owned(), String::new())).collect()
    }

    #[test]
    fn word_starts_come_first_and_picked_names_are_left_out() {
        let all = suggestions(&["Jordan", "Ana Danso", "Dana", "Dan", "Bo"]);
        let (found, count) = search(&all, " DAN", &["Dan".to_owned()]);
        assert_eq!(found.iter().map(|one| one.label.as_str()).collect::<Vec<_>>(), ["Ana Danso", "Dana", "Jordan"]);
        assert_eq!(count, 3);
    }

    #[test]
    fn matches_beyond_the_limit_are_only_counted() {
        let (found, count) = search(&suggestions(&["team"; 45]), "te", &[]);
        assert_eq!((found.len(), count), (MAX_SUGGESTIONS, 45));
    }

    #[test]
    fn last_name_starts_after_the_last_separator() {
        assert_eq!(split_last_name("ana@a.example; bö, Ça", ",;"), ("ana@a.example; bö, ", "Ça"));
        assert_eq!(split_last_name("a;b", ","), ("", "a;b"));
        assert_eq!(split_last_name("a,", ","), ("a,", ""));
    }
}
