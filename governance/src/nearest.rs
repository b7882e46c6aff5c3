//! The name that someone probably meant by one that doesn't exist.

use crate::letters::unaccented;
use crate::names;
use strsim::generic_levenshtein;

/// The known name that is closest to a text. `None` where nothing is close enough to be meant.
///
/// Accents and capitals don't count, and a name can have another end: "prod" is close to "production".
pub fn nearest<'a>(text: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let wanted = letters(text);
    let most = (wanted.len() / 3).max(1);
    let score = |name: &'a str| {
        let letters = letters(name);
        let distance = generic_levenshtein(&wanted, &letters);
        let close = distance <= most && distance < wanted.len();
        let begun = wanted.iter().zip(&letters).take_while(|(wanted, letter)| wanted == letter).count();
        let begins_alike = begun >= SHORTEST && begun * 3 >= wanted.len() * 2;
        (close || begins_alike).then_some((!close, distance, name))
    };
    known.into_iter().filter_map(score).min().map(|(.., name)| name)
}

/// Shorter beginnings of names mean nothing.
const SHORTEST: usize = 3;

fn letters(name: &str) -> Vec<char> {
    unaccented(&names::key(name)).chars().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_closest_name_is_found_and_a_distant_one_is_not() {
        let known = ["production", "Pré-prod", "staging", "qa", "eu"];
        for (text, meant) in [
            ("Pre-prod", Some("Pré-prod")),
            ("prodcution", Some("production")),
            ("prod", Some("production")),
            ("STAGE", Some("staging")),
            ("qe", Some("qa")),
            ("us", None),
            ("x", None),
            ("development", None),
            ("", None),
        ] {
            assert_eq!(nearest(text, known), meant, "{text}");
        }
    }
}
