//! Compares, searches and sorts names.
//!
//! A name can be typed in several ways that look alike: `é` as one character or two, with a no-break space, or in
//! another case. Names are stored as typed and always compared here, so every part of Countersign agrees.

use crate::support::letters::{capital, composed, decomposed, lower, unaccented, upper};
use std::collections::{BTreeMap, BTreeSet};
use std::iter;

/// Returns the comparison key of a name: NFC, case-folded, with one plain space between words.
///
/// The Turkish `İ`, `I`, `ı` and `i` count as one letter, because case conversion can't tell which was meant.
pub fn key(name: &str) -> String {
    let name = name.split_whitespace().collect::<Vec<_>>().join(" ");
    if name.is_ascii() {
        return name.to_ascii_lowercase();
    }
    // Uppercase first, to merge spellings that share an uppercase form, such as `ß` and `ss`.
    composed(&lower(&upper(&composed(&name))).replace("i\u{307}", "i"))
}

/// Returns the key for substring searches: a [`key`] with the final sigma (ς) replaced by σ, so the prefix of a Greek
/// word matches.
pub fn search_key(text: &str) -> String {
    let key = key(text);
    if key.is_ascii() { key } else { key.replace('ς', "σ") }
}

/// Returns the sort key for display. It ignores case and accents, so "Équipe" comes between "Data" and "Finance". The
/// order is the same for every language.
pub fn sort_key(name: &str) -> String {
    if name.is_ascii() {
        return name.to_ascii_lowercase();
    }
    let mut plain = String::with_capacity(name.len());
    for letter in unaccented(&key(name)).chars() {
        // Unicode doesn't decompose these letters.
        match letter {
            'æ' => plain.push_str("ae"),
            'œ' => plain.push_str("oe"),
            'þ' => plain.push_str("th"),
            'đ' | 'ð' => plain.push('d'),
            'ħ' => plain.push('h'),
            'ł' => plain.push('l'),
            'ø' => plain.push('o'),
            other => plain.push(other),
        }
    }
    plain
}

/// Whether two texts are the same name.
pub fn same(one: &str, other: &str) -> bool {
    one == other || has_key(one, &key(other))
}

/// Whether a name has this [`key`]. Doesn't allocate for ASCII names, so checking one key against many names is cheap.
pub fn has_key(name: &str, key: &str) -> bool {
    if !name.is_ascii() {
        return self::key(name) == key;
    }
    let spaced = name.split_whitespace().flat_map(|word| iter::once(b' ').chain(word.bytes()));
    spaced.skip(1).map(|byte| byte.to_ascii_lowercase()).eq(key.bytes())
}

/// Returns the items whose name equals `text` exactly, or else all whose name has the same [`key`]. `names` returns an
/// item's names.
pub fn find<'a, T, N>(items: impl Iterator<Item = &'a T> + Clone, text: &str, names: impl Fn(&'a T) -> N) -> Vec<&'a T>
where
    N: IntoIterator<Item = &'a str>,
{
    let text = text.trim();
    let exact: Vec<&T> = items.clone().filter(|&item| names(item).into_iter().any(|name| name == text)).collect();
    if !exact.is_empty() {
        return exact;
    }
    let key = key(text);
    items.filter(|&item| names(item).into_iter().any(|name| has_key(name, &key))).collect()
}

/// An index of items by name, for repeated lookups.
pub struct Index<'a, T>(BTreeMap<String, Vec<(&'a str, &'a T)>>);

impl<'a, T> Index<'a, T> {
    /// Indexes items that have one name each.
    pub fn new(items: &'a [T], name: impl Fn(&'a T) -> &'a str) -> Self {
        let mut all: BTreeMap<String, Vec<(&str, &T)>> = BTreeMap::new();
        for item in items {
            all.entry(key(name(item))).or_default().push((name(item), item));
        }
        Self(all)
    }

    /// Returns the same items as [`find`], without scanning.
    pub fn find(&self, text: &str) -> Vec<&'a T> {
        let text = text.trim();
        let same = self.0.get(&key(text)).map(Vec::as_slice).unwrap_or_default();
        let exact: Vec<&T> = same.iter().filter(|(name, _)| *name == text).map(|(_, thing)| *thing).collect();
        if exact.is_empty() { same.iter().map(|(_, thing)| *thing).collect() } else { exact }
    }
}

/// Returns the match if there's exactly one.
pub fn only<'a, T>(found: &[&'a T]) -> Option<&'a T> {
    match found {
        [one] => Some(one),
        _ => None,
    }
}

/// Picks the match that an entry in a file refers to: one with exactly this name, or else the only one. Exact
/// duplicates are reported separately, at their declaration.
pub fn exact_or_only<'a, T>(found: &[&'a T], text: &str, name: impl Fn(&'a T) -> &'a str) -> Option<&'a T> {
    let exact = found.first().copied().filter(|thing| name(thing) == text.trim());
    exact.or_else(|| only(found))
}

/// Returns the error message for a name that matches several items of a kind (`teams`), listing their names and IDs.
pub fn ambiguous(kind: &str, text: &str, found: &[(&str, String)]) -> String {
    let each = found.iter().map(|(name, id)| format!("{name} ({id})")).collect::<Vec<_>>().join(", ");
    t!(fields.ambiguous_name, text, count = found.len(), kind, matches = each)
}

/// Returns the spellings to search for in a database that compares character by character. These are the composed and
/// decomposed forms in lowercase, uppercase and capitalized, because some databases only fold the case of ASCII
/// letters.
pub fn spellings(text: &str) -> BTreeSet<String> {
    if text.is_ascii() {
        return BTreeSet::from([text.to_owned()]);
    }
    let lowercase = lower(text);
    // The text can end in the middle of a Greek word, which has no final sigma at that position.
    let unfinished = lowercase.replace('ς', "σ");
    let cases = [text.to_owned(), upper(text), capital(&lowercase), lowercase, capital(&unfinished), unfinished];
    cases.iter().flat_map(|text| [text.clone(), composed(text), decomposed(text)]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn search_matches_every_prefix_of_a_name() {
        for name in ["Κωνσταντίνος Σάββας", "İsmail Işık", "Jörg Weiß"] {
            for (end, _) in name.char_indices() {
                assert!(search_key(name).contains(&search_key(&name[..end])), "{}", &name[..end]);
            }
        }
    }

    #[test]
    fn spellings_that_look_alike_are_one_name() {
        for (one, other) in [
            ("Pré-prod", "Pre\u{301}-prod"),
            ("Produção", "PRODUC\u{327}A\u{303}O"),
            ("Größere Änderungen", "GRÖSSERE A\u{308}NDERUNGEN"),
            ("Production Deploy Gate", " production  deploy\u{a0}gate "),
            ("İzmir", "izmir"),
            ("İZMİR", "İzmir"),
            ("Isparta", "ısparta"),
            ("ΟΔΟΣ", "οδος"),
            ("ǰ", "J\u{30c}"),
        ] {
            assert!(same(one, other), "{one:?} and {other:?}: {:?} and {:?}", key(one), key(other));
        }
    }

    #[test]
    fn different_names_stay_different() {
        for (one, other) in
            [("prod", "pród"), ("api", "a pi"), ("eu-1", "eu_1"), ("Café", "Cafe"), ("علی‌رضا", "علیرضا")]
        {
            assert!(!same(one, other), "{one:?} and {other:?}");
        }
    }

    #[test]
    fn find_prefers_exact_spelling_over_equivalent_names() {
        let names = ["Café", "Cafe\u{301}", "Bar"].map(str::to_owned);
        let found = |text: &str| find(names.iter(), text, |name| [name.as_str()]);
        assert_eq!(found("Cafe\u{301}"), [&names[1]]);
        assert_eq!(found("CAFÉ"), [&names[0], &names[1]]);
        assert_eq!(only(&found(" bar")), Some(&names[2]));
        assert_eq!((only(&found("CAFÉ")), only(&found("Baz"))), (None, None));
        let index = Index::new(&names, String::as_str);
        for text in ["Cafe\u{301}", "CAFÉ", " bar", "Baz"] {
            assert_eq!(index.find(text), found(text), "{text}");
        }
    }

    #[test]
    fn spellings_cover_all_case_and_normalization_variants() {
        let variants = spellings("équipe");
        for stored in ["équipe", "Équipe", "ÉQUIPE", "e\u{301}quipe", "E\u{301}QUIPE"] {
            assert!(variants.contains(stored), "{stored:?} is not in {variants:?}");
        }
        assert_eq!(spellings("api").len(), 1);
    }

    #[test]
    fn sorting_ignores_case_and_accents() {
        let sorted = ["Ærø", "api", "Équipe", "E\u{301}tude", "Eva", "İpek", "Łukasz", "Maß", "Mast", "Øst", "Zoe"];
        let mut names = sorted;
        names.reverse();
        names.sort_by_cached_key(|name| sort_key(name));
        assert_eq!(names, sorted);
    }

    #[test]
    fn key_is_idempotent() {
        for name in ["İZMİR", "Größe", "ﬁn", "ŉ", "ΐ", "Ω", "A\u{345}\u{301}", "ǅ", "ẖ"] {
            assert_eq!(key(&key(name)), key(name), "{name:?}");
            assert!(has_key(name, &key(name)), "{name:?}");
        }
    }
}
