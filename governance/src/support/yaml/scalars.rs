//! Lenient conversions of scalars to booleans, integers and lists.

use super::tree::{Scalar, ScalarKind};
use crate::organization::action::Definition;
use crate::organization::people::parse_people_list;
use crate::policy::Weekday;

/// Parses a boolean, including the YAML 1.1 spellings such as `yes` and `off`.
pub(crate) fn parse_bool(text: &str) -> Option<bool> {
    match text.trim().to_lowercase().as_str() {
        "true" | "yes" | "on" | "y" => Some(true),
        "false" | "no" | "off" | "n" => Some(false),
        _ => None,
    }
}

impl Scalar {
    pub(super) fn to_bool(&self) -> Result<bool, String> {
        let parsed = if let ScalarKind::Bool(value) = self.kind { Some(value) } else { parse_bool(&self.text) };
        parsed.ok_or_else(|| t!(yaml.must_be_boolean, found = self.describe_found_text()))
    }

    /// Converts the scalar to an integer if that's unambiguous. `field` selects the wording of the error.
    pub(super) fn to_integer(&self, field: &str) -> Result<i64, String> {
        let text = self.text.trim();
        let decimal = text.parse::<i64>().ok();
        match (self.kind, decimal) {
            (ScalarKind::Integer(number), _) => Ok(number),
            // Spreadsheets and template engines write 2.0 for 2.
            (ScalarKind::Float(number), _) if number.fract() == 0.0 && number.abs() < 1e15 => Ok(number as i64),
            (_, Some(number)) => match i64::from_str_radix(text, 8).ok().filter(|octal| *octal != number) {
                Some(octal) if text.trim_start_matches(['+', '-']).starts_with('0') => {
                    Err(t!(yaml.octal, text, number, octal))
                }
                _ => Ok(number),
            },
            _ => Err(t!(
                yaml.must_be_number,
                expected = describe_expected_number(field),
                found = self.describe_found_text(),
                advice = hour_advice(field, text)
            )),
        }
    }

    fn describe_found_text(&self) -> String {
        if self.text.trim().is_empty() { String::new() } else { t!(yaml.found_text, text = self.text.trim()) }
    }

    /// Converts the scalar to a list: a single item, or several comma-separated ones if splitting is unambiguous.
    pub(super) fn to_list(&self) -> Result<Vec<String>, String> {
        let text = self.text.trim();
        // An address list copied from an email client can have commas inside names.
        let people = parse_people_list(text);
        if text.contains('<') && people.iter().all(|person| person.contains('@')) {
            return Ok(people);
        }
        let parts: Vec<&str> = text.split([',', ';', '\n']).map(str::trim).filter(|part| !part.is_empty()).collect();
        let built_in = |part: &str| part.parse().is_ok_and(|action| Definition::for_built_in(action).is_some());
        let is_unambiguous = |part: &&str| part.contains('@') || built_in(part) || part.parse::<Weekday>().is_ok();
        if parts.len() > 1 && parts.iter().all(is_unambiguous) {
            Ok(parts.into_iter().map(str::to_owned).collect())
        } else if text.contains([',', ';', '\n']) {
            Err(t!(yaml.must_be_list_of_names, names = parts.join(", "), text = text.replace('"', "\\\"")))
        } else {
            Ok(vec![text.to_owned()])
        }
    }
}

/// Describes the number that an integer field expects, for error messages.
fn describe_expected_number(field: &str) -> &'static str {
    match field {
        "startHour" => t!(yaml.kind_start_hour),
        "endHour" => t!(yaml.kind_end_hour),
        _ => t!(yaml.kind_number),
    }
}

/// Suggests the right spelling for a full hour written as a clock time, such as 22:00 or 9h.
fn hour_advice(field: &str, text: &str) -> String {
    let hour =
        text.strip_suffix(":00").or_else(|| text.strip_suffix('h')).and_then(|hour| hour.trim().parse::<u8>().ok());
    match hour.filter(|hour| *hour <= 24 && field.ends_with("Hour")) {
        Some(hour) => t!(yaml.write_hour, hour),
        None => String::new(),
    }
}
