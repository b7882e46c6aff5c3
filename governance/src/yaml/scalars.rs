//! What people mean by a scalar where something else than a text is wanted.

use super::tree::{Kind, Scalar};
use crate::action::Definition;
use crate::people::typed_list;
use crate::policy::Weekday;

/// What a text means as a boolean, in the words of YAML 1.1 as well.
pub(crate) fn truth(text: &str) -> Option<bool> {
    match text.trim().to_lowercase().as_str() {
        "true" | "yes" | "on" | "y" => Some(true),
        "false" | "no" | "off" | "n" => Some(false),
        _ => None,
    }
}

impl Scalar {
    /// The boolean that is meant.
    pub(super) fn truth(&self) -> Result<bool, String> {
        let meant = if let Kind::Truth(value) = self.kind { Some(value) } else { truth(&self.text) };
        meant.ok_or_else(|| t!(yaml.must_be_boolean, found = self.instead()))
    }

    /// The whole number that is meant in a field, if only one can be.
    pub(super) fn whole(&self, field: &str) -> Result<i64, String> {
        let text = self.text.trim();
        let decimal = text.parse::<i64>().ok();
        match (self.kind, decimal) {
            (Kind::Whole(number), _) => Ok(number),
            // Spreadsheets and templates write 2.0 for 2.
            (Kind::Real(number), _) if number.fract() == 0.0 && number.abs() < 1e15 => Ok(number as i64),
            (_, Some(number)) => match i64::from_str_radix(text, 8).ok().filter(|octal| *octal != number) {
                Some(octal) if text.trim_start_matches(['+', '-']).starts_with('0') => {
                    Err(t!(yaml.octal, text, number, octal))
                }
                _ => Ok(number),
            },
            _ => Err(t!(
                yaml.must_be_number,
                expected = wanted(field),
                found = self.instead(),
                advice = hour(field, text)
            )),
        }
    }

    fn instead(&self) -> String {
        if self.text.trim().is_empty() { String::new() } else { t!(yaml.found_text, text = self.text.trim()) }
    }

    /// The texts that are meant where a list is wanted: one, or several between commas where that is certain.
    pub(super) fn several(&self) -> Result<Vec<String>, String> {
        let text = self.text.trim();
        // A mail program's list can have commas in its names.
        let people = typed_list(text);
        if text.contains('<') && people.iter().all(|person| person.contains('@')) {
            return Ok(people);
        }
        let parts: Vec<&str> = text.split([',', ';', '\n']).map(str::trim).filter(|part| !part.is_empty()).collect();
        let built_in = |part: &str| part.parse().is_ok_and(|action| Definition::of_built_in(action).is_some());
        let code = |part: &&str| part.contains('@') || built_in(part) || part.parse::<Weekday>().is_ok();
        if parts.len() > 1 && parts.iter().all(code) {
            Ok(parts.into_iter().map(str::to_owned).collect())
        } else if text.contains([',', ';', '\n']) {
            Err(t!(yaml.must_be_list_of_names, names = parts.join(", "), text = text.replace('"', "\\\"")))
        } else {
            Ok(vec![text.to_owned()])
        }
    }
}

/// What a field holds that wants a whole number.
fn wanted(field: &str) -> &'static str {
    match field {
        "startHour" => t!(yaml.kind_start_hour),
        "endHour" => t!(yaml.kind_end_hour),
        _ => t!(yaml.kind_number),
    }
}

/// What to write for a full hour that was written as on a clock: 22:00, 9h.
fn hour(field: &str, text: &str) -> String {
    let hour =
        text.strip_suffix(":00").or_else(|| text.strip_suffix('h')).and_then(|hour| hour.trim().parse::<u8>().ok());
    match hour.filter(|hour| *hour <= 24 && field.ends_with("Hour")) {
        Some(hour) => t!(yaml.write_hour, hour),
        None => String::new(),
    }
}
