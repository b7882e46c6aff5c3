//! Lists within sentences.

/// Joins items with a conjunction: "a", "a and b", "a, b and c".
pub(crate) fn join_with_conjunction(items: &[String], conjunction: &str) -> String {
    match items {
        [] => String::new(),
        [one] => one.clone(),
        [init @ .., last] => format!("{} {conjunction} {last}", init.join(", ")),
    }
}
