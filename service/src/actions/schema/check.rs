//! Validates a payload against a schema.

use super::budget::{Budget, OverBudget};
use super::compile::{CompiledSchema, MAX_MESSAGE_CHARS, compile, error_path};
use super::metered::Metered;
use governance::FieldErrors;
use governance::payloads::payload::{ExactJson, JsonError, Payload};
use governance::support::visible::one_line;
use jsonschema::json::JsonText;
use serde_json::Value;
use std::collections::BTreeSet;

const MAX_REPORTED_ERRORS: usize = 5;

pub(super) fn check(text: &str, payload: Option<&Payload>) -> Result<(), FieldErrors> {
    // An earlier release might have accepted a schema that no longer compiles.
    let schema = compile(text).map_err(|fault| FieldErrors::one("payload", t!(actions.schema_broken, fault)))?;
    let validate = |field, json| validate(&schema, text.len(), field, json);
    match payload {
        None => validate("payload", &Value::Null.into())
            .map_err(|_| FieldErrors::one("payload", t!(actions.payload_required))),
        Some(Payload::Json { json, .. }) => validate("payload.json", json),
        Some(Payload::Text { text, .. }) => match text.parse() {
            Ok(json) => validate("payload.text", &json),
            Err(JsonError::Syntax(_)) => Err(not_json_error()),
            Err(error) => Err(FieldErrors::one("payload.text", error.to_string())),
        },
    }
}

fn not_json_error() -> FieldErrors {
    FieldErrors::one("payload", t!(actions.payload_not_json))
}

fn validate(schema: &CompiledSchema, schema_bytes: usize, field: &str, json: &ExactJson) -> Result<(), FieldErrors> {
    let document = JsonText::parse(json.as_str().as_bytes()).map_err(|_| not_json_error())?;
    let (validator, root) = (&schema.validator, Metered(document.root()));
    let budget = Budget::new(json.as_str().len(), schema_bytes, schema.pattern_size);
    match budget.run(|| validator.is_valid(root)) {
        Ok(true) => return check_rounding(&schema.json, field, json),
        Ok(false) => {}
        Err(OverBudget) => return Err(FieldErrors::one(field, t!(actions.check_over_budget))),
    }
    // Explaining a mismatch can cost far more than finding it, because the errors of all alternatives are built.
    let faults = budget.run(|| validator.iter_errors(root).take(MAX_REPORTED_ERRORS).collect::<Vec<_>>());
    let faults = faults.or_else(|_| budget.run(|| validator.validate(root).err().into_iter().collect()));
    let mut errors = FieldErrors::default();
    for fault in faults.unwrap_or_default() {
        // Mask the payload's value in the message, because it can be a secret and pipelines log their errors.
        let message = fault.masked_with(t!(actions.masked_value)).to_string();
        let field = one_line(&format!("{field}{}", error_path(&fault)), MAX_MESSAGE_CHARS);
        errors.add(field, one_line(&message, MAX_MESSAGE_CHARS));
    }
    errors.or(())?;
    Err(FieldErrors::one(field, t!(actions.payload_mismatch)))
}

/// Rejects a payload number that equals a number in the schema only after rounding. The validator compares doubles, so
/// such a number could wrongly pass an `enum` or a limit.
fn check_rounding(schema: &Value, field: &str, json: &ExactJson) -> Result<(), FieldErrors> {
    let mut compared = BTreeSet::new();
    collect_numbers(schema, &mut compared);
    if json.rounded_numbers().any(|number| compared.contains(&number.to_bits())) {
        return Err(FieldErrors::one(field, t!(actions.number_too_precise)));
    }
    Ok(())
}

fn collect_numbers(value: &Value, numbers: &mut BTreeSet<u64>) {
    match value {
        Value::Number(number) => numbers.extend(number.as_f64().map(f64::to_bits)),
        Value::Array(items) => items.iter().for_each(|item| collect_numbers(item, numbers)),
        Value::Object(fields) => fields.values().for_each(|field| collect_numbers(field, numbers)),
        _ => {}
    }
}
