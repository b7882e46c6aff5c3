//! Builds [`Facts`] from a policy test document.

mod people;
mod policies;
mod resources;
mod sessions;

use super::Found;
use super::file::Document;
use crate::facts::{Facts, Settings};
use crate::policy::PolicySet;
use crate::resources::Directory;
use uuid::Uuid;

/// Returns a document's facts and warnings. Invalid entries are added to `errors` and left out of the facts.
pub(super) fn of(document: &Document, errors: &mut Vec<Found>) -> (Facts, Vec<Found>) {
    let mut warnings = Vec::new();
    let roster = people::roster(document);
    let directory = resources::directory(document, errors);
    let policies = policies::policies(document, &roster, &directory, errors, &mut warnings);
    let bindings = policies::bindings(document, &policies, &directory, errors);
    let sessions = sessions::sessions(document, &roster, &directory, errors, &mut warnings);
    let policies = policies.into_iter().filter_map(|(_, policy)| policy).collect();
    let settings = Settings { timezone: document.organization.timezone, ..Settings::default() };
    (Facts { settings, roster, directory, policies: PolicySet { policies, bindings }.into(), sessions }, warnings)
}

/// The phrase that error messages use for the source of the definitions: "this document".
const HOLDER: &str = t!(policy_files.holder_document);

/// Returns a sequential id. These ids only exist during the test run.
fn nth(number: usize) -> Uuid {
    Uuid::from_u128(number as u128 + 1)
}

pub(super) fn unknown_project(text: &str, directory: &Directory) -> String {
    unknown(t!(policy_files.noun_project), text, directory.projects().map(|project| project.slug.clone()))
}

pub(super) fn unknown_cluster(text: &str, directory: &Directory) -> String {
    unknown(t!(policy_files.noun_cluster), text, directory.clusters().map(|cluster| cluster.slug.clone()))
}

/// Formats a "not found" message that lists the known names.
pub(super) fn unknown(noun: &str, text: &str, known: impl Iterator<Item = String>) -> String {
    crate::policy_file::unknown(HOLDER, noun, text, known)
}
