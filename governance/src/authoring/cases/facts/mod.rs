//! Builds [`Facts`] from a policy test document.

mod people;
mod policies;
mod resources;
mod sessions;

use super::DocumentIssue;
use super::file::TestDocument;
use crate::facts::{Facts, Settings};
use crate::organization::resources::Directory;
use crate::policy::PolicySet;
use uuid::Uuid;

/// Returns a document's facts and warnings. Invalid entries are added to `errors` and left out of the facts.
pub(super) fn from_document(document: &TestDocument, errors: &mut Vec<DocumentIssue>) -> (Facts, Vec<DocumentIssue>) {
    let mut warnings = Vec::new();
    let roster = people::build_roster(document);
    let directory = resources::build_directory(document, errors);
    let roster = resources::add_access(document, roster, &directory, errors);
    let schedules = policies::build_schedules(document, &directory, errors);
    let directory = directory.with_schedules(schedules);
    let policies = policies::build_policies(document, &roster, &directory, errors, &mut warnings);
    let bindings = policies::build_bindings(document, &policies, &directory, errors);
    let sessions = sessions::build_sessions(document, &roster, &directory, errors, &mut warnings);
    let policies = policies.into_iter().filter_map(|(_, policy)| policy).collect();
    let settings = Settings { timezone: document.organization.timezone, ..Settings::default() };
    (Facts { settings, roster, directory, policies: PolicySet { policies, bindings }.into(), sessions }, warnings)
}

/// The phrase that error messages use for the source of the definitions: "this document".
const SOURCE_NAME: &str = t!(policy_files.holder_document);

/// Returns an id for the item with this index. The ids only exist during the test run.
fn sequential_id(number: usize) -> Uuid {
    Uuid::from_u128(number as u128 + 1)
}

pub(super) fn unknown_project(text: &str, directory: &Directory) -> String {
    not_found_message(t!(policy_files.noun_project), text, directory.projects().map(|project| project.slug.clone()))
}

pub(super) fn unknown_cluster(text: &str, directory: &Directory) -> String {
    not_found_message(t!(policy_files.noun_cluster), text, directory.clusters().map(|cluster| cluster.slug.clone()))
}

/// Formats a "not found" message that lists the known names.
pub(super) fn not_found_message(noun: &str, text: &str, known: impl Iterator<Item = String>) -> String {
    crate::authoring::policy_file::lookup_error(SOURCE_NAME, noun, text, known)
}
