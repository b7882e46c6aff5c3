//! Builds the policies, schedules and bindings of a policy test document.

use super::{SOURCE_NAME, not_found_message, sequential_id};
use crate::authoring::cases::DocumentIssue;
use crate::authoring::cases::file::TestDocument;
use crate::authoring::policy_file::DeclaredSchedules;
use crate::ids::{BindingId, TemplateId};
use crate::organization::people::Roster;
use crate::organization::resources::{BoundSchedule, Resources};
use crate::policy::{Binding, Policy};
use crate::support::fields::FieldErrors;
use crate::support::names;
use crate::support::yaml::Path;

/// Policies by name. An invalid policy is listed as `None`, so that its bindings don't cause more errors.
pub(super) type NamedPolicies<'a> = Vec<(&'a str, Option<Policy>)>;

pub(super) fn build_schedules(
    document: &TestDocument,
    resources: &Resources,
    errors: &mut Vec<DocumentIssue>,
) -> Vec<BoundSchedule> {
    let TestDocument { schedules, bindings, policies, organization, .. } = document;
    let declared = DeclaredSchedules { schedules: Some(schedules), bindings, policies, holder: SOURCE_NAME };
    let (mut found, mut ids) = (FieldErrors::default(), (0..).map(sequential_id));
    let mut new_id = || ids.next().unwrap_or_default();
    let actions = resources.actions();
    let schedules = declared.check(resources, actions, organization.timezone, &mut new_id, &mut found);
    errors.extend(
        found.0.into_iter().map(|error| DocumentIssue::new(Path::default().field(&error.field), error.message)),
    );
    schedules
}

/// Builds the document's policies, each as version 1.
pub(super) fn build_policies<'a>(
    document: &'a TestDocument,
    roster: &Roster,
    resources: &Resources,
    errors: &mut Vec<DocumentIssue>,
    warnings: &mut Vec<DocumentIssue>,
) -> NamedPolicies<'a> {
    let mut policies: NamedPolicies = Vec::new();
    for (number, body) in document.policies.iter().enumerate() {
        let path = Path::from_key("policies").index(number);
        let name = body.name.trim();
        let key = names::key(name);
        let similar = policies.iter().map(|(other, _)| *other).find(|other| names::has_key(other, &key));
        if policies.iter().any(|(other, _)| *other == name) {
            errors.push(DocumentIssue::new(path.key("name"), t!(policy_tests.policy_name_twice, name)));
        } else if let Some(similar) = similar {
            // Only warn, because older organizations can have policy names that differ only in case or accents.
            let message = t!(policy_tests.policy_names_alike, name, twin = similar);
            warnings.push(DocumentIssue::new(path.key("name"), message));
        }
        let template = body.check(roster, resources.actions()).map_err(|fields| {
            errors
                .extend(fields.0.into_iter().map(|error| DocumentIssue::new(path.field(&error.field), error.message)));
        });
        if template
            .as_ref()
            .is_ok_and(|template| template.quorum.asks_for_nothing() && template.holds_back_more_than(None).is_none())
        {
            let message = t!(policy_tests.quorum_empty, policy = name);
            warnings.push(DocumentIssue::new(path.key("quorum"), message));
        }
        let policy =
            template.ok().map(|template| Policy { id: TemplateId(sequential_id(number)), version: 1, template });
        policies.push((name, policy));
    }
    policies
}

/// Builds the document's bindings, and checks that each bound resource matches its policy's scope.
pub(super) fn build_bindings(
    document: &TestDocument,
    policies: &NamedPolicies,
    resources: &Resources,
    errors: &mut Vec<DocumentIssue>,
) -> Vec<Binding> {
    let mut bindings = Vec::new();
    for (number, entry) in document.bindings.iter().enumerate().filter(|(_, entry)| entry.schedule.is_none()) {
        let path = Path::from_key("bindings").index(number);
        let place = entry.place(resources, SOURCE_NAME).map_err(|(key, message)| {
            errors.push(DocumentIssue::new(if key.is_empty() { path.clone() } else { path.key(key) }, message));
        });
        if entry.policy.is_empty() {
            errors.push(DocumentIssue::new(path, t!(schedules.binding_names_nothing)));
            continue;
        }
        let found = names::find(policies.iter(), &entry.policy, |(name, _)| [*name]);
        let Some((name, policy)) = names::exact_or_only(&found, &entry.policy, |policy| policy.0) else {
            let known = policies.iter().map(|(name, _)| (*name).to_owned());
            errors.push(DocumentIssue::new(
                path.key("policy"),
                not_found_message(t!(policy_files.noun_policy), &entry.policy, known),
            ));
            continue;
        };
        let (Ok(place), Some(policy)) = (place, policy) else { continue };
        let scope = policy.template.scope;
        if place.scope() == scope {
            let id = BindingId(sequential_id(number));
            bindings.push(Binding { id, policy: policy.id, place, mode: entry.mode });
        } else {
            let message = t!(policy_files.binding_wrong_scope, policy = name, scope);
            errors.push(DocumentIssue::new(path.key(place.scope().into_str()), message));
        }
    }
    bindings
}
