//! Compiles a schema into a validator, or describes where and why the schema is invalid.

use super::metered::MeteredJson;
use super::patterns;
use governance::organization::action::schema::{MAX_APPLICATIONS, multiplies_work};
use governance::support::visible::one_line;
use jsonschema::error::ValidationErrorKind;
use jsonschema::paths::LocationSegment;
use jsonschema::{PatternOptions, ValidationError, Validator};
use serde_json::Value;

pub(super) const MAX_MESSAGE_CHARS: usize = 300;

/// Backtracking limit for matching one pattern against one text.
const MAX_BACKTRACKS: usize = 10_000;

/// Memory limit for all of a schema's patterns together. A short pattern can compile to megabytes.
const MAX_PATTERN_BYTES: usize = 20_000_000;

pub(super) struct CompiledSchema {
    pub json: Value,
    pub validator: Validator<MeteredJson>,
    /// The [size](patterns::size) of the largest pattern.
    pub pattern_size: u64,
}

/// Compiles a schema. Never fetches external schemas, because the library is built without that feature.
pub(super) fn compile(text: &str) -> Result<CompiledSchema, String> {
    let json: Value = serde_json::from_str(text).map_err(|error| one_line(&error.to_string(), MAX_MESSAGE_CHARS))?;
    if multiplies_work(&json) {
        return Err(t!(actions.schema_multiplies_work, max = MAX_APPLICATIONS));
    }
    let patterns = patterns::find_all(&json);
    let pattern_size = patterns.iter().map(|pattern| patterns::size(pattern)).max().unwrap_or_default();
    let bytes_each = MAX_PATTERN_BYTES / patterns.len().max(1);
    let limits = PatternOptions::fancy_regex().backtrack_limit(MAX_BACKTRACKS);
    let options = jsonschema::options_for::<MeteredJson>()
        .with_pattern_options(limits.size_limit(bytes_each).dfa_size_limit(bytes_each))
        .should_validate_formats(true);
    let validator = options.build(&json).map_err(|error| describe(&error))?;
    Ok(CompiledSchema { json, validator, pattern_size })
}

/// Returns the path of the value that caused an error, such as `.replicas[2].name`.
pub(super) fn error_path(error: &ValidationError) -> String {
    let step = |step: LocationSegment| match step {
        LocationSegment::Property(name) => format!(".{name}"),
        LocationSegment::Index(index) => format!("[{index}]"),
    };
    error.instance_path().segments().map(step).collect()
}

fn describe(error: &ValidationError) -> String {
    // The meta-schemas use `anyOf` alternatives that the user never wrote. The error with the deepest path is the real
    // one.
    if let ValidationErrorKind::AnyOf { context } = error.kind()
        && let Some(furthest) =
            context.iter().flatten().rev().max_by_key(|error| error.instance_path().segments().count())
    {
        return describe(furthest);
    }
    let path = error_path(error);
    let keyword = path.rsplit('.').next().unwrap_or_default();
    let value = one_line(&error.instance().to_string(), MAX_MESSAGE_CHARS / 4);
    let problem = match (keyword.split('[').next(), error.kind()) {
        (Some("type"), ValidationErrorKind::Enum { .. }) => t!(actions.schema_unknown_type, value),
        (Some("items"), _) if error.instance().is_array() => t!(actions.schema_items_list).to_owned(),
        (_, ValidationErrorKind::Format { format }) if format == "regex" => t!(actions.schema_bad_pattern, value),
        _ => one_line(&error.to_string(), MAX_MESSAGE_CHARS),
    };
    match path.strip_prefix('.') {
        Some(path) => t!(actions.schema_fault_at, path = one_line(path, MAX_MESSAGE_CHARS), problem),
        None => problem,
    }
}
