//! Builds the projects, environments, clusters and custom actions of a policy test document.

use super::{not_found_message, sequential_id};
use crate::Timestamp;
use crate::authoring::cases::DocumentIssue;
use crate::authoring::cases::file::TestDocument;
use crate::ids::{ClusterId, EnvironmentId, MemberId, ProjectId};
use crate::organization::action::{Actions, CustomAction};
use crate::organization::grants::Resource;
use crate::organization::labels::{self, Labels};
use crate::organization::people::Roster;
use crate::organization::resources::{Cluster, Environment, Freeze, Project, Resources};
use crate::support::fields::FieldErrors;
use crate::support::names;
use crate::support::yaml::Path;
use uuid::Uuid;

pub(super) fn build_resources(document: &TestDocument, errors: &mut Vec<DocumentIssue>) -> Resources {
    let clusters: Vec<Cluster> = (document.clusters.iter().enumerate())
        .map(|(number, (name, entry))| Cluster {
            id: ClusterId(sequential_id(number)),
            slug: name.to_owned(),
            name: name.to_owned(),
            environment: entry.environment.clone(),
            aliases: Vec::new(),
            labels: validate_labels(&entry.labels, &Path::from_key("clusters").key(name).key("labels"), errors),
            gate: None,
        })
        .collect();
    let mut projects = Vec::new();
    let mut environments: Vec<Environment> = Vec::new();
    for (number, (slug, entry)) in document.projects.iter().enumerate() {
        let project = ProjectId(sequential_id(number));
        projects.push(Project { id: project, slug: slug.to_owned(), name: slug.to_owned(), aliases: Vec::new() });
        for (name, entry) in entry.environments.iter() {
            let path = Path::from_key("projects").key(slug).key("environments").key(name);
            if environments.iter().any(|other| other.project == project && names::same(&other.name, name)) {
                let message = t!(policy_tests.environment_name_twice);
                errors.push(DocumentIssue::new(path.clone(), message));
            }
            let id = EnvironmentId(sequential_id(environments.len()));
            let labels = validate_labels(&entry.labels, &path.key("labels"), errors);
            let hosting = entry.cluster.as_ref().map(|text| {
                let found = names::find(clusters.iter(), text, |cluster| [cluster.slug.as_str()]);
                (text, names::only(&found))
            });
            if let Some((text, None)) = hosting {
                let message = not_found_message(
                    t!(policy_files.noun_cluster),
                    text,
                    clusters.iter().map(|cluster| cluster.slug.clone()),
                );
                errors.push(DocumentIssue::new(path.key("cluster"), message));
            }
            environments.push(Environment {
                id,
                project,
                name: name.to_owned(),
                cluster: hosting.and_then(|(_, cluster)| cluster).map(|cluster| cluster.id),
                freeze: entry.frozen.0.clone().map(|reason| Freeze {
                    // The time and author of a freeze don't affect any decision.
                    at: Timestamp::default(),
                    by: MemberId(Uuid::nil()),
                    reason,
                }),
                aliases: Vec::new(),
                labels,
                counts_as: entry.counts_as.clone(),
            });
        }
    }
    Resources::new(projects, environments, clusters).with_actions(build_custom_actions(document, errors))
}

pub(super) fn add_access(
    document: &TestDocument,
    roster: Roster,
    resources: &Resources,
    errors: &mut Vec<DocumentIssue>,
) -> Roster {
    let projects = document.projects.iter().enumerate().map(|(number, (name, entry))| {
        (Resource::Project(ProjectId(sequential_id(number))), Path::from_key("projects").key(name), &entry.access)
    });
    let clusters = document.clusters.iter().enumerate().map(|(number, (name, entry))| {
        (Resource::Cluster(ClusterId(sequential_id(number))), Path::from_key("clusters").key(name), &entry.access)
    });
    let mut all = Vec::new();
    for (resource, path, body) in projects.chain(clusters) {
        match body.as_ref().map(|body| body.check(resource, &roster, resources)) {
            Some(Ok(access)) => all.push((resource, access)),
            Some(Err(FieldErrors(found))) => errors.extend(
                found
                    .into_iter()
                    .map(|error| DocumentIssue::new(path.key("access").field(&error.field), error.message)),
            ),
            None => {}
        }
    }
    roster.with_access(all)
}

fn validate_labels(labels: &Labels, path: &Path, errors: &mut Vec<DocumentIssue>) -> Labels {
    let mut field_errors = FieldErrors::default();
    let labels = labels::validate(&mut field_errors, "labels", labels);
    errors.extend(field_errors.0.into_iter().map(|error| DocumentIssue::new(path.clone(), error.message)));
    labels
}

fn build_custom_actions(document: &TestDocument, errors: &mut Vec<DocumentIssue>) -> Actions {
    let mut actions: Vec<CustomAction> = Vec::new();
    for (number, body) in document.actions.iter().enumerate() {
        let path = Path::from_key("actions").index(number);
        match body.check() {
            Ok(action) if actions.iter().any(|other| other.definition.action == action.definition.action) => {
                let key = action.definition.action;
                let message = t!(policy_tests.action_key_twice, key);
                errors.push(DocumentIssue::new(path.key("key"), message));
            }
            Ok(action) => actions.push(action),
            Err(field_errors) => {
                errors.extend(
                    field_errors.0.into_iter().map(|error| DocumentIssue::new(path.field(&error.field), error.message)),
                );
            }
        }
    }
    Actions::new(actions)
}
