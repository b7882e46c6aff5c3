//! Converts serde's error messages into user-facing field errors.

use governance::FieldErrors;
use std::fmt::Display;

/// Maps the type names in serde's "expected …" messages to user-facing names.
const KINDS: [(&str, &str); 10] = [
    ("a string", t!(problems.a_text)),
    ("a sequence", t!(problems.a_list)),
    ("a map", t!(problems.an_object)),
    ("a boolean", t!(problems.true_or_false)),
    ("i64", t!(problems.a_whole_number)),
    ("u32", t!(problems.a_whole_number_from_zero)),
    ("u64", t!(problems.a_whole_number_from_zero)),
    ("a UUID string", t!(problems.an_id)),
    ("a formatted UUID string", t!(problems.an_id)),
    ("an RFC 3339 formatted date and time string", t!(problems.a_time)),
];

/// Maps the prefixes of `FromStr` error messages to user-facing messages.
const TEXTS: [(&str, &str); 6] = [
    ("provided string was not `true` or `false`", t!(problems.not_true_or_false)),
    ("invalid digit found in string", t!(problems.not_a_whole_number)),
    ("cannot parse integer from empty string", t!(problems.not_a_whole_number)),
    ("UUID parsing failed", t!(problems.not_an_id)),
    ("input contains invalid characters", t!(problems.not_a_time)),
    ("premature end of input", t!(problems.not_a_time)),
];

/// Builds a field error from serde's path and message.
///
/// For an unknown or missing field, serde's path can point at the parent, and only the message names the field. The
/// result points at the field itself.
pub fn field_error(path: &str, said: &impl Display) -> FieldErrors {
    let said = said.to_string();
    let said = said.split(" at line ").next().unwrap_or_default();
    let path = if path == "." { "" } else { path };
    if let Some((field, known)) = named(said, "unknown field `") {
        let known = known.trim_start_matches(", expected ").trim_start_matches("one of ").replace(" or ", ", ");
        let message = if known.contains('`') {
            t!(problems.unknown_field_among, fields = known)
        } else {
            t!(problems.unknown_field).to_owned()
        };
        return FieldErrors::one(below(path, field), message);
    }
    if let Some((field, _)) = named(said, "missing field `") {
        return FieldErrors::one(below(path, field), t!(problems.required));
    }
    if let Some((field, _)) = named(said, "duplicate field `") {
        return FieldErrors::one(below(path, field), t!(problems.repeated));
    }
    FieldErrors::one(if path.is_empty() { "body" } else { path }, in_words(said))
}

/// Splits the text after `prefix` into the field name, which ends at a backtick, and the rest.
fn named<'a>(said: &'a str, start: &str) -> Option<(&'a str, &'a str)> {
    said.strip_prefix(start)?.split_once('`')
}

/// Appends `field` to `path`, unless `path` already ends with that field.
fn below(path: &str, field: &str) -> String {
    match path {
        "" => field.to_owned(),
        itself if itself == field || itself.ends_with(&format!(".{field}")) => itself.to_owned(),
        parent => format!("{parent}.{field}"),
    }
}

fn in_words(said: &str) -> String {
    if let Some((_, words)) = TEXTS.iter().find(|(start, _)| said.starts_with(start)) {
        return (*words).to_owned();
    }
    match said.rsplit_once("expected ") {
        Some((_, kind)) if kind.starts_with("struct ") => t!(problems.not_an_object).to_owned(),
        Some((_, kind)) => {
            let words = KINDS.iter().find(|(theirs, _)| *theirs == kind).map_or(kind, |(_, ours)| ours);
            t!(problems.must_be, kind = words.trim_end_matches(" with 1 element"))
        }
        None => said.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn error(path: &str, said: &str) -> String {
        let error = field_error(path, &said).0.remove(0);
        format!("{}: {}", error.field, error.message)
    }

    #[test]
    fn the_field_that_is_unknown_or_missing_is_the_one_that_is_named() {
        let unknown = "unknown field `minApproval`, expected `minApprovals` or `requiredTeamIds` at line 1 column 9";
        let says = "quorum.minApproval: is unknown. Known: `minApprovals`, `requiredTeamIds`";
        assert_eq!(error("quorum", unknown), says);
        assert_eq!(error("quorum.minApproval", unknown), says);
        assert_eq!(error(".", "missing field `name`"), "name: is required");
    }

    #[test]
    fn a_value_of_another_kind_is_told_what_it_must_be() {
        assert_eq!(
            error("a.b", "invalid type: string \"x\", expected i64 at line 1 column 3"),
            "a.b: must be a whole number"
        );
        let variant = "unknown variant `maybe`, expected `approve` or `reject` at line 1 column 3";
        assert_eq!(error("verdict", variant), "verdict: must be `approve` or `reject`");
        assert_eq!(error("policy", "UUID parsing failed: invalid length"), "policy: must be an id (UUID)");
    }
}
