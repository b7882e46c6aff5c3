//! Bindings in policy files, each with the name of a policy or a schedule, and exactly one resource.

use crate::organization::resources::{Environment, Resources};
use crate::policy::{Mode, Place};
use crate::support::names;
use crate::support::nearest::nearest;
use serde::{Deserialize, Serialize};

/// A binding in a policy file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = PolicyFileBinding))]
#[serde(deny_unknown_fields)]
pub struct BindingEntry {
    /// The policy's name. Left out for a binding of a schedule.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub policy: String,
    /// The schedule's name, in place of `policy`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schedule: Option<String>,
    /// Set to `true` to bind the policy to the whole organization.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub organization: Option<bool>,
    /// The project's slug.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
    /// The cluster's slug.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
    /// The environment, as `project/name`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub environment: Option<String>,
    /// Defaults to `enforce`.
    #[serde(default, skip_serializing_if = "enforces")]
    pub mode: Mode,
}

/// Whether the mode is the default, which is omitted from files.
fn enforces(mode: &Mode) -> bool {
    *mode == Mode::Enforce
}

impl BindingEntry {
    /// Creates the entry for a binding of the policy with this name.
    pub fn new(policy: &str, place: &Place, mode: Mode, resources: &Resources) -> Self {
        let mut entry = Self { policy: policy.to_owned(), mode, ..Self::default() };
        match *place {
            Place::Organization => entry.organization = Some(true),
            Place::Project(id) => {
                entry.project = Some(resources.project(id).map_or_else(|| id.to_string(), |it| it.slug.clone()));
            }
            Place::Cluster(id) => {
                entry.cluster = Some(resources.cluster(id).map_or_else(|| id.to_string(), |it| it.slug.clone()));
            }
            Place::Environment(id) => {
                let found = resources.environment(id);
                entry.environment = Some(found.map_or_else(|| id.to_string(), |it| full_name(it, resources)));
            }
        }
        entry
    }

    /// Looks up the bound resource. An error holds the invalid key (empty for the whole entry) and a message. `holder`
    /// says in that message where the resource was looked up: "this document", "this organization".
    pub fn place(&self, resources: &Resources, holder: &str) -> Result<Place, (&'static str, String)> {
        match (self.organization, &self.project, &self.environment, &self.cluster) {
            (Some(true), None, None, None) => Ok(Place::Organization),
            (Some(false), None, None, None) => Err(("organization", t!(policy_files.organization_not_true).to_owned())),
            (None, Some(text), None, None) => {
                let found = resources.find_project(text).map(|project| Place::Project(project.id));
                let known = resources.projects().map(|project| project.slug.clone());
                found.ok_or_else(|| ("project", lookup_error(holder, t!(policy_files.noun_project), text, known)))
            }
            (None, None, Some(text), None) => {
                let found = resources.find_environment_path(text);
                found.map(|environment| Place::Environment(environment.id)).ok_or_else(|| {
                    let known = resources.environments().map(|environment| full_name(environment, resources));
                    let message = lookup_error(holder, t!(policy_files.noun_environment), text, known);
                    ("environment", t!(policy_files.environment_unknown, not_found = message))
                })
            }
            (None, None, None, Some(text)) => {
                let found = resources.find_cluster(text).map(|cluster| Place::Cluster(cluster.id));
                let known = resources.clusters().map(|cluster| cluster.slug.clone());
                found.ok_or_else(|| ("cluster", lookup_error(holder, t!(policy_files.noun_cluster), text, known)))
            }
            _ => {
                let message = t!(policy_files.binding_needs_one_place);
                Err(("", message.to_owned()))
            }
        }
    }
}

fn full_name(environment: &Environment, resources: &Resources) -> String {
    let project = resources.project(environment.project).map_or("", |project| &project.slug);
    format!("{project}/{}", environment.name)
}

/// The maximum number of existing names that an error lists.
pub(crate) const MAX_LISTED_NAMES: usize = 12;

/// Returns the error message for an ambiguous or unknown name. For an unknown one, lists some existing names.
pub(crate) fn lookup_error(holder: &str, noun: &str, text: &str, known: impl Iterator<Item = String>) -> String {
    let (mut known, key): (Vec<String>, _) = (known.collect(), names::key(text));
    let same: Vec<&str> = known.iter().map(String::as_str).filter(|name| names::has_key(name, &key)).collect();
    if same.len() > 1 {
        return t!(policy_files.ambiguous, text, noun, matches = same.join(", "));
    }
    // The list is cut off, and could leave out the name that was meant.
    let is_cut = known.len() > MAX_LISTED_NAMES && text.len() <= crate::organization::resources::MAX_SUGGESTED_BYTES;
    if let Some(meant) = is_cut.then(|| nearest(text, known.iter().map(String::as_str))).flatten().map(str::to_owned) {
        known.sort_by_key(|name| *name != meant);
    }
    known.truncate(MAX_LISTED_NAMES + 1);
    if known.is_empty() {
        return t!(policy_files.not_found_none, noun, text, holder);
    }
    if known.len() > MAX_LISTED_NAMES {
        known[MAX_LISTED_NAMES] = "…".to_owned();
    }
    t!(policy_files.not_found, noun, text, holder, known = known.join(", "))
}
