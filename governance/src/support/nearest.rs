//! "Did you mean" suggestions for unknown names.

use crate::support::letters::unaccented;
use crate::support::names;
use strsim::generic_levenshtein;

/// Returns the known name that's closest to `text`, or `None` if none is close enough.
///
/// Ignores accents and case, and accepts a shared prefix: "prod" is close to "production".
pub fn nearest<'a>(text: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let input = normalized_chars(text);
    let max_distance = (input.len() / 3).max(1);
    let score = |name: &'a str| {
        let letters = normalized_chars(name);
        let distance = generic_levenshtein(&input, &letters);
        let close = distance <= max_distance && distance < input.len();
        let prefix_len = input.iter().zip(&letters).take_while(|(input, letter)| input == letter).count();
        let shares_prefix = prefix_len >= MIN_PREFIX_CHARS && prefix_len * 3 >= input.len() * 2;
        (close || shares_prefix).then_some((!close, distance, name))
    };
    known.into_iter().filter_map(score).min().map(|(.., name)| name)
}

/// The shortest shared prefix that counts as a match.
const MIN_PREFIX_CHARS: usize = 3;

fn normalized_chars(name: &str) -> Vec<char> {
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
