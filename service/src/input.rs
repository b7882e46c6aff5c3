//! Input validators that several operations share. Each adds its findings to `errors` and returns the normalized value.

use email_address::{EmailAddress, Options};
use governance::organization::labels::{self, Labels};
use governance::organization::resources::Resources;
use governance::support::fields::{self, required_line};
use governance::timing::zone::Tz;
use governance::{FieldErrors, Place};
use std::collections::BTreeSet;
use uuid::Uuid;

/// Validates an email address and lowercases it, so that addresses that differ only in case are equal.
pub fn email(errors: &mut FieldErrors, field: &str, text: &str) -> String {
    let text = text.trim().to_lowercase();
    if text.is_empty() {
        errors.add(field, t!(errors.required));
    } else if !is_email(&text) {
        errors.add(field, t!(errors.not_an_email));
    }
    text
}

/// Returns whether `text` is a valid email address. Invalid addresses are never looked up.
pub fn is_email(text: &str) -> bool {
    let plain = Options::default().without_display_text().without_domain_literal();
    text.len() <= 254 && EmailAddress::parse_with_options(text, plain).is_ok()
}

/// Parses an IANA time zone name. An empty name means UTC.
pub fn zone(errors: &mut FieldErrors, field: &str, text: &str) -> Tz {
    match text.trim() {
        "" => Tz::UTC,
        name => name.parse::<Tz>().unwrap_or_else(|unknown| {
            errors.add(field, unknown.to_string());
            Tz::UTC
        }),
    }
}

/// Validates the name of a person, team, role, token or organization.
pub fn name(errors: &mut FieldErrors, field: &str, text: &str) -> String {
    let text = required_line(errors, field, text, 100);
    reject_uuid(errors, field, &text);
    text
}

/// Validates an environment's name. It can't contain a slash, because pipelines write targets as `api/production`.
pub fn environment_name(errors: &mut FieldErrors, field: &str, text: &str) -> String {
    let text = required_line(errors, field, text, 63);
    if text.contains('/') {
        errors.add(field, t!(errors.name_has_slash));
    }
    reject_uuid(errors, field, &text);
    text
}

/// Validates a slug, which must not look like an ID. If it looks like another system's name, the error suggests an
/// alias.
pub fn slug(errors: &mut FieldErrors, field: &str, text: &str) -> String {
    let before = errors.0.len();
    let text = fields::slug(errors, field, text);
    if let Some(error) = errors.0.get_mut(before).filter(|_| text.contains(['/', ':', '@'])) {
        error.message.push_str(t!(errors.use_an_alias));
    }
    reject_uuid(errors, field, &text);
    text
}

const MAX_ALIASES: usize = 50;

/// Validates the aliases of the resource called `name`. Drops empty entries, duplicates and `name` itself.
pub fn aliases(errors: &mut FieldErrors, field: &str, texts: &[String], name: &str) -> Vec<String> {
    if texts.len() > MAX_ALIASES {
        errors.add(field, t!(errors.too_many_aliases, most = MAX_ALIASES));
        return Vec::new();
    }
    let mut aliases: Vec<String> = Vec::new();
    for text in texts.iter().filter(|text| !text.trim().is_empty()) {
        let alias = required_line(errors, field, text, 255);
        reject_uuid(errors, field, &alias);
        let same = |other: &str| governance::support::names::same(other, &alias);
        if !same(name) && !aliases.iter().any(|other| same(other)) {
            aliases.push(alias);
        }
    }
    aliases
}

/// Validates the labels of an environment or a cluster. `None` keeps the current labels.
pub fn labels(errors: &mut FieldErrors, place: Place, requested: Option<&Labels>, resources: &Resources) -> Labels {
    match requested {
        Some(requested) => labels::validate(errors, "labels", requested),
        None => resources.labels(place).clone(),
    }
}

/// Rejects names and slugs that could be mistaken for an ID.
fn reject_uuid(errors: &mut FieldErrors, field: &str, text: &str) {
    if Uuid::try_parse(text).is_ok() {
        errors.add(field, t!(errors.looks_like_id));
    }
}

/// Resolves each reference in `texts`. An unknown one is reported as the reference followed by `error_suffix`.
pub fn find_all<T: Ord>(
    errors: &mut FieldErrors,
    field: &str,
    texts: &[String],
    find: impl Fn(&str) -> Option<T>,
    error_suffix: &str,
) -> BTreeSet<T> {
    resolve_names(errors, field, texts, |text| find(text).ok_or_else(|| format!("`{text}` {error_suffix}")))
}

/// Resolves each name in `texts`, and reports the error that `find` returns for an unknown one.
pub fn resolve_names<T: Ord>(
    errors: &mut FieldErrors,
    field: &str,
    texts: &[String],
    find: impl Fn(&str) -> Result<T, String>,
) -> BTreeSet<T> {
    let mut found = BTreeSet::new();
    for text in texts {
        match find(text) {
            Ok(item) => {
                found.insert(item);
            }
            Err(message) => errors.add(field, message),
        }
    }
    found
}
