//! The scope of a break-glass session, as written in request bodies and files.

use crate::authoring::policy_file::BindingEntry;
use crate::organization::resources::Resources;
use crate::policy::Place;
use crate::support::fields::FieldErrors;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The organization, or a list of resources. At least one is required.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[cfg_attr(feature = "openapi", schema(as = BreakGlassScope))]
#[serde(deny_unknown_fields, default)]
pub struct ScopeBody {
    /// `true` for the whole organization.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub organization: bool,
    /// Projects, by slug.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub projects: Vec<String>,
    /// Environments, by `project/name`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub environments: Vec<String>,
    /// Clusters, by slug.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub clusters: Vec<String>,
}

impl ScopeBody {
    /// Resolves the names to resources. Reports all unknown names at once, each with its list and index
    /// (`scope.environments[0]`). In error messages, `container` says where the names were looked up, such as "this
    /// document" or "this organization".
    pub fn places(&self, resources: &Resources, container: &str) -> Result<BTreeSet<Place>, FieldErrors> {
        let mut errors = FieldErrors::default();
        let mut places: BTreeSet<Place> = self.organization.then_some(Place::Organization).into_iter().collect();
        let project = |text: &String| BindingEntry { project: Some(text.clone()), ..BindingEntry::default() };
        let environment = |text: &String| BindingEntry { environment: Some(text.clone()), ..BindingEntry::default() };
        let cluster = |text: &String| BindingEntry { cluster: Some(text.clone()), ..BindingEntry::default() };
        let named = (self.projects.iter().map(project).enumerate().map(|named| ("projects", named)))
            .chain(self.environments.iter().map(environment).enumerate().map(|named| ("environments", named)))
            .chain(self.clusters.iter().map(cluster).enumerate().map(|named| ("clusters", named)));
        for (list, (number, entry)) in named {
            match entry.place(resources, container) {
                Ok(place) => {
                    places.insert(place);
                }
                Err((_, message)) => errors.add(format!("scope.{list}[{number}]"), message),
            }
        }
        errors.or(places)
    }
}
