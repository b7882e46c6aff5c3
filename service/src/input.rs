//! Checks of input that several verbs share.

use email_address::{EmailAddress, Options};
use governance::fields::{self, required_line};
use governance::labels::{self, Labels};
use governance::resources::Directory;
use governance::zone::Tz;
use governance::{FieldErrors, Place};
use std::collections::BTreeSet;
use uuid::Uuid;

/// An email address, in lower case: addresses that differ only in case are one.
pub fn email(errors: &mut FieldErrors, field: &str, text: &str) -> String {
    let text = text.trim().to_lowercase();
    if text.is_empty() {
        errors.add(field, t!(errors.required));
    } else if !is_email(&text) {
        errors.add(field, t!(errors.not_an_email));
    }
    text
}

/// Whether a text can be an address. What can't is never looked up.
pub fn is_email(text: &str) -> bool {
    let plain = Options::default().without_display_text().without_domain_literal();
    text.len() <= 254 && EmailAddress::parse_with_options(text, plain).is_ok()
}

/// A time zone by its IANA name; UTC when empty.
pub fn zone(errors: &mut FieldErrors, field: &str, text: &str) -> Tz {
    match text.trim() {
        "" => Tz::UTC,
        name => name.parse::<Tz>().unwrap_or_else(|unknown| {
            errors.add(field, unknown.to_string());
            Tz::UTC
        }),
    }
}

/// The name of a person, a team, a role, a token or an organization.
pub fn name(errors: &mut FieldErrors, field: &str, text: &str) -> String {
    let text = required_line(errors, field, text, 100);
    no_id(errors, field, &text);
    text
}

/// An environment's name, as conditions compare it and pipelines write it (`api/production`).
pub fn environment_name(errors: &mut FieldErrors, field: &str, text: &str) -> String {
    let text = required_line(errors, field, text, 63);
    if text.contains('/') {
        errors.add(field, t!(errors.name_has_slash));
    }
    no_id(errors, field, &text);
    text
}

/// A slug that is no id. What other systems call a thing is referred to its other names.
pub fn slug(errors: &mut FieldErrors, field: &str, text: &str) -> String {
    let before = errors.0.len();
    let text = fields::slug(errors, field, text);
    if let Some(error) = errors.0.get_mut(before).filter(|_| text.contains(['/', ':', '@'])) {
        error.message.push_str(t!(errors.use_an_alias));
    }
    no_id(errors, field, &text);
    text
}

/// More other names than this are a mistake.
const ALIASES_MOST: usize = 50;

/// Other names of a resource that is called `name`, as pipelines and other systems write them. Each stands once.
pub fn aliases(errors: &mut FieldErrors, field: &str, texts: &[String], name: &str) -> Vec<String> {
    if texts.len() > ALIASES_MOST {
        errors.add(field, t!(errors.too_many_aliases, most = ALIASES_MOST));
        return Vec::new();
    }
    let mut aliases: Vec<String> = Vec::new();
    for text in texts.iter().filter(|text| !text.trim().is_empty()) {
        let alias = required_line(errors, field, text, 255);
        no_id(errors, field, &alias);
        let same = |other: &str| governance::names::same(other, &alias);
        if !same(name) && !aliases.iter().any(|other| same(other)) {
            aliases.push(alias);
        }
    }
    aliases
}

/// The labels that an environment or a cluster is to have; absent leaves them as they are.
pub fn labels(errors: &mut FieldErrors, place: Place, typed: Option<&Labels>, directory: &Directory) -> Labels {
    match typed {
        Some(typed) => labels::checked(errors, "labels", typed),
        None => directory.labels(place).clone(),
    }
}

/// Refuses names and slugs that could be taken for the id of something else.
fn no_id(errors: &mut FieldErrors, field: &str, text: &str) {
    if Uuid::try_parse(text).is_ok() {
        errors.add(field, t!(errors.looks_like_id));
    }
}

/// What the texts in a list of references stand for; the unknown is told by `says`.
pub fn find_all<T: Ord>(
    errors: &mut FieldErrors,
    field: &str,
    texts: &[String],
    find: impl Fn(&str) -> Option<T>,
    says: &str,
) -> BTreeSet<T> {
    named(errors, field, texts, |text| find(text).ok_or_else(|| format!("`{text}` {says}")))
}

/// What the names in a list stand for, or an error for each that stands for nothing.
pub fn named<T: Ord>(
    errors: &mut FieldErrors,
    field: &str,
    texts: &[String],
    find: impl Fn(&str) -> Result<T, String>,
) -> BTreeSet<T> {
    let mut found = BTreeSet::new();
    for text in texts {
        match find(text) {
            Ok(thing) => {
                found.insert(thing);
            }
            Err(says) => errors.add(field, says),
        }
    }
    found
}
