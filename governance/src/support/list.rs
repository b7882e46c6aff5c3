//! Lists within sentences.

use std::borrow::Borrow;

/// Joins items with a conjunction: "a", "a and b", "a, b and c".
pub(crate) fn join_with_conjunction(items: &[impl Borrow<str>], conjunction: &str) -> String {
    match items {
        [] => String::new(),
        [one] => one.borrow().to_owned(),
        [init @ .., last] => format!("{} {conjunction} {}", init.join(", "), last.borrow()),
    }
}

pub fn join_with_and(items: &[impl Borrow<str>]) -> String {
    join_with_conjunction(items, t!(policy.and))
}

pub fn join_with_or(items: &[impl Borrow<str>]) -> String {
    join_with_conjunction(items, t!(policy.or))
}

/// Longer lists end with their number.
const MAX_NAMES: usize = 3;

/// Joins the first few names: "api, billing and 5 more".
pub(crate) fn abridge(names: impl ExactSizeIterator<Item = String>) -> String {
    let shown = if names.len() > MAX_NAMES { MAX_NAMES - 1 } else { MAX_NAMES };
    let more = names.len().checked_sub(shown).filter(|count| *count > 0).map(|count| t!(coverage.more, count));
    join_with_conjunction(&Vec::from_iter(names.take(shown).chain(more)), t!(policy.and))
}
