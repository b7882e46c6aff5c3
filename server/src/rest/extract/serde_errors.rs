//! Converts serde's error messages into user-facing field errors.

use governance::FieldErrors;
use std::fmt::Display;

/// Maps the type names in serde's "expected …" messages to user-facing names.
const TYPE_NAMES: [(&str, &str); 10] = [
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
const PARSE_ERROR_MESSAGES: [(&str, &str); 6] = [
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
pub fn field_error(path: &str, serde_error: &impl Display) -> FieldErrors {
    let serde_error = serde_error.to_string();
    let serde_error = serde_error.split(" at line ").next().unwrap_or_default();
    let path = if path == "." { "" } else { path };
    if let Some((field, known)) = split_field_name(serde_error, "unknown field `") {
        let known = known.trim_start_matches(", expected ").trim_start_matches("one of ").replace(" or ", ", ");
        let message = if known.contains('`') {
            t!(problems.unknown_field_among, fields = known)
        } else {
            t!(problems.unknown_field).to_owned()
        };
        return FieldErrors::one(join_field_path(path, field), message);
    }
    if let Some((field, _)) = split_field_name(serde_error, "missing field `") {
        return FieldErrors::one(join_field_path(path, field), t!(problems.required));
    }
    if let Some((field, _)) = split_field_name(serde_error, "duplicate field `") {
        return FieldErrors::one(join_field_path(path, field), t!(problems.repeated));
    }
    FieldErrors::one(if path.is_empty() { "body" } else { path }, user_message(serde_error))
}

/// Splits the text after `prefix` into the field name, which ends at a backtick, and the rest.
fn split_field_name<'a>(message: &'a str, prefix: &str) -> Option<(&'a str, &'a str)> {
    message.strip_prefix(prefix)?.split_once('`')
}

/// Appends `field` to `path`, unless `path` already ends with that field.
fn join_field_path(path: &str, field: &str) -> String {
    match path {
        "" => field.to_owned(),
        full_path if full_path == field || full_path.ends_with(&format!(".{field}")) => full_path.to_owned(),
        parent => format!("{parent}.{field}"),
    }
}

fn user_message(serde_message: &str) -> String {
    if let Some((_, text)) = PARSE_ERROR_MESSAGES.iter().find(|(prefix, _)| serde_message.starts_with(prefix)) {
        return (*text).to_owned();
    }
    match serde_message.rsplit_once("expected ") {
        Some((_, kind)) if kind.starts_with("struct ") => t!(problems.not_an_object).to_owned(),
        Some((_, kind)) => {
            let text =
                TYPE_NAMES.iter().find(|(serde_name, _)| *serde_name == kind).map_or(kind, |(_, user_name)| user_name);
            t!(problems.must_be, kind = text.trim_end_matches(" with 1 element"))
        }
        None => serde_message.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn format_error(path: &str, serde_message: &str) -> String {
        let error = field_error(path, &serde_message).0.remove(0);
        format!("{}: {}", error.field, error.message)
    }

    #[test]
    fn error_names_the_unknown_or_missing_field() {
        let unknown = "unknown field `minApproval`, expected `minApprovals` or `requiredTeamIds` at line 1 column 9";
        let expected = "quorum.minApproval: is unknown. Known: `minApprovals`, `requiredTeamIds`";
        assert_eq!(format_error("quorum", unknown), expected);
        assert_eq!(format_error("quorum.minApproval", unknown), expected);
        assert_eq!(format_error(".", "missing field `name`"), "name: is required");
    }

    #[test]
    fn type_mismatch_error_names_the_expected_type() {
        assert_eq!(
            format_error("a.b", "invalid type: string \"x\", expected i64 at line 1 column 3"),
            "a.b: must be a whole number"
        );
        let variant = "unknown variant `maybe`, expected `approve` or `reject` at line 1 column 3";
        assert_eq!(format_error("verdict", variant), "verdict: must be `approve` or `reject`");
        assert_eq!(format_error("policy", "UUID parsing failed: invalid length"), "policy: must be an id (UUID)");
    }
}
