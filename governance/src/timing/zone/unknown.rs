//! The error for an unknown time zone name, with a suggested correction.

use super::Tz;
use crate::support::names;
use std::fmt::{self, Display};
use strsim::osa_distance;

/// Longer input gets no suggestion. Real zone names are much shorter.
const MAX_NAME_BYTES: usize = 64;

/// The error for an unknown time zone name. Its message suggests the name that was probably meant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnknownZone(String);

impl std::error::Error for UnknownZone {}

impl UnknownZone {
    pub(super) fn new(name: &str) -> Self {
        Self(name.to_owned())
    }
}

impl Display for UnknownZone {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(name) = self;
        if name.is_empty() {
            return f.write_str(t!(time.choose_zone));
        }
        write!(f, "{}", t!(time.zone_not_found, name))?;
        let suggestion = match extract_offset(name) {
            Some(hours) => suggest_fixed_offset_zone(&hours),
            None => most_similar_zone(name).map(|zone| zone.to_string()),
        };
        match suggestion {
            Some(zone) => write!(f, "{}", t!(time.zone_did_you_mean, zone)),
            None => f.write_str(t!(time.zone_use_name)),
        }
    }
}

/// Extracts the `+3` from `GMT+3`, `UTC +03:00` or `+3`.
fn extract_offset(text: &str) -> Option<String> {
    let text = text.to_ascii_uppercase().replace(' ', "");
    let hours = text.strip_prefix("UTC").or_else(|| text.strip_prefix("GMT")).unwrap_or(&text);
    hours.starts_with(['+', '-']).then(|| hours.strip_suffix(":00").unwrap_or(hours).to_owned())
}

/// Suggests the zone with a fixed offset of this many hours. The suggestion explains that the zone's name has the
/// opposite sign: UTC+3 is `Etc/GMT-3`.
fn suggest_fixed_offset_zone(hours: &str) -> Option<String> {
    let hours: i8 = hours.parse().ok().filter(|hours| (-12..=14).contains(hours) && *hours != 0)?;
    let (zone, count) = (format!("Etc/GMT{:+}", -hours), hours.abs());
    Some(if hours > 0 { t!(time.zone_ahead, zone, count) } else { t!(time.zone_behind, zone, count) })
}

/// Returns the zone whose city is most similar to the last part of `text`, or `None` if more than a quarter of the
/// letters differ. Ties go to the zone whose full name is most similar.
fn most_similar_zone(text: &str) -> Option<Tz> {
    if text.len() > MAX_NAME_BYTES {
        return None;
    }
    let text = names::key(text).replace(' ', "_");
    let city = last_segment(&text);
    let max_distance = if city.chars().count() < 5 { 0 } else { city.chars().count() / 4 };
    let edit_distances = |zone: &Tz| {
        let name = zone.name().to_ascii_lowercase();
        let whole = if city == text { 0 } else { osa_distance(&text, &name) };
        (osa_distance(city, last_segment(&name)), whole)
    };
    // Search in reverse, so that ties prefer Europe/Istanbul to Asia/Istanbul, and US/Eastern to Canada/Eastern.
    let zone = Tz::all().rev().min_by_key(edit_distances)?;
    (edit_distances(&zone).0 <= max_distance).then_some(zone)
}

fn last_segment(name: &str) -> &str {
    name.rsplit('/').next().unwrap_or(name)
}
