//! A binding as files write it: a policy by name, and exactly one place.

use crate::names;
use crate::policy::{Mode, Place};
use crate::resources::{Directory, Environment};
use serde::{Deserialize, Serialize};

/// A binding, as in a policy file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = PolicyFileBinding))]
#[serde(deny_unknown_fields)]
pub struct BindingEntry {
    /// The policy, by name.
    pub policy: String,
    /// `true` for the whole organization.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub organization: Option<bool>,
    /// By slug.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
    /// By slug.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
    /// By `project/name`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub environment: Option<String>,
    /// Defaults to `enforce`.
    #[serde(default, skip_serializing_if = "enforces")]
    pub mode: Mode,
}

fn enforces(mode: &Mode) -> bool {
    *mode == Mode::Enforce
}

impl BindingEntry {
    /// The entry for a binding of a policy of that name.
    pub fn of(policy: &str, place: &Place, mode: Mode, directory: &Directory) -> Self {
        let mut entry = Self { policy: policy.to_owned(), mode, ..Self::default() };
        match *place {
            Place::Organization => entry.organization = Some(true),
            Place::Project(id) => {
                entry.project = Some(directory.project(id).map_or_else(|| id.to_string(), |it| it.slug.clone()));
            }
            Place::Cluster(id) => {
                entry.cluster = Some(directory.cluster(id).map_or_else(|| id.to_string(), |it| it.slug.clone()));
            }
            Place::Environment(id) => {
                let found = directory.environment(id);
                entry.environment = Some(found.map_or_else(|| id.to_string(), |it| full_name(it, directory)));
            }
        }
        entry
    }

    /// The one place that it names, or the key at fault (empty for the whole entry) and what is
    /// allowed. `holder` is what holds the resources: "this document", "this organization".
    pub fn place(&self, directory: &Directory, holder: &str) -> Result<Place, (&'static str, String)> {
        match (self.organization, &self.project, &self.environment, &self.cluster) {
            (Some(true), None, None, None) => Ok(Place::Organization),
            (Some(false), None, None, None) => Err(("organization", t!(policy_files.organization_not_true).to_owned())),
            (None, Some(text), None, None) => {
                let found = directory.find_project(text).map(|project| Place::Project(project.id));
                let known = directory.projects().map(|project| project.slug.clone());
                found.ok_or_else(|| ("project", unknown(holder, t!(policy_files.noun_project), text, known)))
            }
            (None, None, Some(text), None) => {
                let found = directory.find_environment_path(text);
                found.map(|environment| Place::Environment(environment.id)).ok_or_else(|| {
                    let known = directory.environments().map(|environment| full_name(environment, directory));
                    let says = unknown(holder, t!(policy_files.noun_environment), text, known);
                    ("environment", t!(policy_files.environment_unknown, not_found = says))
                })
            }
            (None, None, None, Some(text)) => {
                let found = directory.find_cluster(text).map(|cluster| Place::Cluster(cluster.id));
                let known = directory.clusters().map(|cluster| cluster.slug.clone());
                found.ok_or_else(|| ("cluster", unknown(holder, t!(policy_files.noun_cluster), text, known)))
            }
            _ => {
                let says = t!(policy_files.binding_needs_one_place);
                Err(("", says.to_owned()))
            }
        }
    }
}

fn full_name(environment: &Environment, directory: &Directory) -> String {
    let project = directory.project(environment.project).map_or("", |project| &project.slug);
    format!("{project}/{}", environment.name)
}

/// How many of the names that there are an error lists.
pub(crate) const LISTED: usize = 12;

/// That there is no such thing, and which there are, the first of them; or that several have the same name.
pub(crate) fn unknown(holder: &str, noun: &str, text: &str, known: impl Iterator<Item = String>) -> String {
    let (mut known, key): (Vec<String>, _) = (known.collect(), names::key(text));
    let same: Vec<&str> = known.iter().map(String::as_str).filter(|name| names::has_key(name, &key)).collect();
    if same.len() > 1 {
        return t!(policy_files.ambiguous, text, noun, matches = same.join(", "));
    }
    known.truncate(LISTED + 1);
    if known.is_empty() {
        return t!(policy_files.not_found_none, noun, text, holder);
    }
    if known.len() > LISTED {
        known[LISTED] = "…".to_owned();
    }
    t!(policy_files.not_found, noun, text, holder, known = known.join(", "))
}
