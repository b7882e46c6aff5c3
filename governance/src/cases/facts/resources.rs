//! Builds the projects, environments, clusters and custom actions of a policy test document.

use super::{nth, unknown};
use crate::Timestamp;
use crate::action::{Actions, CustomAction};
use crate::cases::Found;
use crate::cases::file::Document;
use crate::fields::FieldErrors;
use crate::ids::{ClusterId, EnvironmentId, MemberId, ProjectId};
use crate::labels::{self, Labels};
use crate::names;
use crate::resources::{Cluster, Directory, Environment, Freeze, Place, Project};
use crate::yaml::Path;
use uuid::Uuid;

pub(super) fn directory(document: &Document, errors: &mut Vec<Found>) -> Directory {
    let clusters: Vec<Cluster> = (document.clusters.iter().enumerate())
        .map(|(number, (name, entry))| Cluster {
            id: ClusterId(nth(number)),
            slug: name.to_owned(),
            name: name.to_owned(),
            environment: entry.environment.clone(),
        })
        .collect();
    let mut labelled = Vec::new();
    for (cluster, (name, entry)) in clusters.iter().zip(document.clusters.iter()) {
        let path = Path::of("clusters").key(name).key("labels");
        labelled.push((Place::Cluster(cluster.id), checked(&entry.labels, &path, errors)));
    }
    let mut projects = Vec::new();
    let mut environments: Vec<Environment> = Vec::new();
    for (number, (slug, entry)) in document.projects.iter().enumerate() {
        let project = ProjectId(nth(number));
        projects.push(Project { id: project, slug: slug.to_owned(), name: slug.to_owned() });
        for (name, entry) in entry.environments.iter() {
            let path = Path::of("projects").key(slug).key("environments").key(name);
            if environments.iter().any(|other| other.project == project && names::same(&other.name, name)) {
                let message = t!(policy_tests.environment_name_twice);
                errors.push(Found::new(path.clone(), message));
            }
            let id = EnvironmentId(nth(environments.len()));
            labelled.push((Place::Environment(id), checked(&entry.labels, &path.key("labels"), errors)));
            let hosting = entry.cluster.as_ref().map(|text| {
                let found = names::find(clusters.iter(), text, |cluster| [cluster.slug.as_str()]);
                (text, names::only(&found))
            });
            if let Some((text, None)) = hosting {
                let message =
                    unknown(t!(policy_files.noun_cluster), text, clusters.iter().map(|cluster| cluster.slug.clone()));
                errors.push(Found::new(path.key("cluster"), message));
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
            });
        }
    }
    let directory = Directory::new(projects, environments, clusters).with_actions(actions(document, errors));
    labelled.into_iter().fold(directory, |directory, (place, labels)| directory.with_labels(place, labels))
}

/// Validates labels, and reports errors at `path`.
fn checked(labels: &Labels, path: &Path, errors: &mut Vec<Found>) -> Labels {
    let mut wrong = FieldErrors::default();
    let labels = labels::checked(&mut wrong, "labels", labels);
    errors.extend(wrong.0.into_iter().map(|error| Found::new(path.clone(), error.message)));
    labels
}

fn actions(document: &Document, errors: &mut Vec<Found>) -> Actions {
    let mut actions: Vec<CustomAction> = Vec::new();
    for (number, body) in document.actions.iter().enumerate() {
        let path = Path::of("actions").index(number);
        match body.check() {
            Ok(action) if actions.iter().any(|other| other.definition.action == action.definition.action) => {
                let key = action.definition.action;
                let message = t!(policy_tests.action_key_twice, key);
                errors.push(Found::new(path.key("key"), message));
            }
            Ok(action) => actions.push(action),
            Err(found) => {
                errors.extend(found.0.into_iter().map(|error| Found::new(path.field(&error.field), error.message)));
            }
        }
    }
    Actions::new(actions)
}
