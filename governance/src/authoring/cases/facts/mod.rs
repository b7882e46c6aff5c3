//! Builds [`Facts`] from a policy test document.

mod people;
mod policies;
mod resources;
mod sessions;

use super::DocumentIssue;
use super::file::TestDocument;
use crate::facts::{Facts, Settings};
use crate::organization::resources::Resources;
use crate::policy::PolicySet;
use uuid::Uuid;

/// Returns a document's facts and warnings. Invalid entries are added to `errors` and left out of the facts.
pub(super) fn from_document(document: &TestDocument, errors: &mut Vec<DocumentIssue>) -> (Facts, Vec<DocumentIssue>) {
    let mut warnings = Vec::new();
    let roster = people::build_roster(document);
    let resources = resources::build_resources(document, errors);
    let roster = resources::add_access(document, roster, &resources, errors);
    let schedules = policies::build_schedules(document, &resources, errors);
    let resources = resources.with_schedules(schedules);
    let policies = policies::build_policies(document, &roster, &resources, errors, &mut warnings);
    let bindings = policies::build_bindings(document, &policies, &resources, errors);
    let sessions = sessions::build_sessions(document, &roster, &resources, errors, &mut warnings);
    let policies = policies.into_iter().filter_map(|(_, policy)| policy).collect();
    let settings = Settings { timezone: document.organization.timezone, ..Settings::default() };
    let policies = PolicySet::new(policies, bindings).with_current_guards(&roster).into();
    (Facts { settings, roster, resources, policies, sessions }, warnings)
}

/// The phrase that error messages use for the source of the definitions: "this document".
const SOURCE_NAME: &str = t!(policy_files.holder_document);

/// Returns an id for the item with this index. The ids only exist during the test run.
fn sequential_id(number: usize) -> Uuid {
    Uuid::from_u128(number as u128 + 1)
}

pub(super) fn unknown_project(text: &str, resources: &Resources) -> String {
    not_found_message(t!(policy_files.noun_project), text, resources.projects().map(|project| project.slug.clone()))
}

pub(super) fn unknown_cluster(text: &str, resources: &Resources) -> String {
    not_found_message(t!(policy_files.noun_cluster), text, resources.clusters().map(|cluster| cluster.slug.clone()))
}

/// Formats a "not found" message that lists the known names.
pub(super) fn not_found_message(noun: &str, text: &str, known: impl Iterator<Item = String>) -> String {
    crate::authoring::policy_file::lookup_error(SOURCE_NAME, noun, text, known)
}
