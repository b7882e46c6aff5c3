//! Limits a webhook to projects and clusters, and keeps private requests out of other teams' channels.

use super::Format;
use governance::event::{Alert, EventKind};
use governance::ids::{ClusterId, ProjectId};
use governance::organization::grants::Resource;
use governance::support::fields::FieldErrors;
use governance::{Request, Resources, Roster, Target};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

const MAX_NAMES: usize = 200;

/// The projects and clusters whose events a webhook gets. Empty for all. Deleted ones stay, so that it never comes to
/// mean that.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TargetFilter(BTreeSet<Resource>);

/// The projects and clusters that an event is about.
#[derive(Clone, Debug, Default)]
pub struct EventTargets {
    all: BTreeSet<Resource>,
    /// Those that make the event's request private.
    private: BTreeSet<Resource>,
}

impl EventTargets {
    pub fn new(targets: impl IntoIterator<Item = Target>) -> Self {
        let resources = |target: Target| [target.project.map(Resource::from), target.cluster.map(Resource::from)];
        Self { all: targets.into_iter().flat_map(resources).flatten().collect(), private: BTreeSet::new() }
    }

    pub fn for_request(request: &Request, roster: &Roster) -> Self {
        let host = Target { cluster: request.cluster, ..Target::ORGANIZATION };
        let private = roster.private_resources(&request.access_scope()).collect();
        Self { private, ..Self::new(request.touches.iter().copied().chain([request.target, host])) }
    }
}

impl TargetFilter {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether [`Self::accepts`] can refuse an event. If not, the event's request needn't be loaded.
    pub fn can_refuse(&self, format: Format, roster: &Roster) -> bool {
        !self.is_empty() || (format.is_chat() && roster.has_private_resources())
    }

    /// A private request goes only to a webhook that names all of its private resources, or that copies the whole log.
    /// Alerts ignore that, and only the alert of a bypass belongs to a target.
    pub fn accepts(&self, format: Format, kind: EventKind, targets: &EventTargets) -> bool {
        let matches = self.is_empty() || !self.0.is_disjoint(&targets.all);
        match Alert::for_kind(kind) {
            Some(_) => matches || kind != EventKind::BreakGlassBypassed,
            None => matches && self.can_read(format, targets),
        }
    }

    /// Whether a message can have the content of the event's request. An alert goes out without it otherwise.
    pub fn can_read(&self, format: Format, targets: &EventTargets) -> bool {
        let copies_log = self.is_empty() && !format.is_chat();
        copies_log || targets.private.is_subset(&self.0)
    }

    /// Replaces the projects and the clusters, if they're given. A deleted one can stay by its id.
    pub fn with_names(
        &self,
        projects: Option<&[String]>,
        clusters: Option<&[String]>,
        resources: &Resources,
    ) -> Result<Self, FieldErrors> {
        let (stored, mut errors, mut all) = (self.names(resources), FieldErrors::default(), BTreeSet::new());
        let mut add = |field: &str, names: &[String], find: &dyn Fn(&str) -> Result<Resource, String>| {
            if names.len() > MAX_NAMES {
                return errors.add(field, t!(webhooks.too_many_targets, most = MAX_NAMES));
            }
            for name in names {
                match find(name.trim()) {
                    Ok(resource) => _ = all.insert(resource),
                    Err(message) => errors.add(field, message),
                }
            }
        };
        let kept = |resource: Option<Resource>| resource.filter(|resource| self.0.contains(resource));
        add("projects", projects.unwrap_or(&stored.projects), &|name| {
            let found = resources.find_project(name).map(|project| project.id.into());
            let found = found.or_else(|| kept(name.parse::<ProjectId>().ok().map(Resource::from)));
            found.ok_or_else(|| resources.project_lookup_error(name))
        });
        add("clusters", clusters.unwrap_or(&stored.clusters), &|name| {
            let found = resources.find_cluster(name).map(|cluster| cluster.id.into());
            let found = found.or_else(|| kept(name.parse::<ClusterId>().ok().map(Resource::from)));
            found.ok_or_else(|| resources.cluster_lookup_error(name))
        });
        errors.or(Self(all))
    }

    pub fn names(&self, resources: &Resources) -> TargetNames {
        let mut names = TargetNames::default();
        for resource in &self.0 {
            let id = resource.id();
            let (list, slug) = match resource {
                Resource::Project { .. } => {
                    (&mut names.projects, resources.project(ProjectId(id)).map(|one| &one.slug))
                }
                Resource::Cluster(_) => (&mut names.clusters, resources.cluster(ClusterId(id)).map(|one| &one.slug)),
            };
            list.push(slug.map_or_else(|| id.to_string(), String::clone));
        }
        names.projects.sort();
        names.clusters.sort();
        names
    }
}

/// The slugs of the projects and clusters that a webhook is limited to. A deleted one has its id.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TargetNames {
    pub projects: Vec<String>,
    pub clusters: Vec<String>,
}

impl TargetNames {
    /// Returns a phrase such as "project api, cluster eu-1".
    pub fn describe(&self) -> String {
        let shown = |name: &String| match name.parse::<ProjectId>() {
            Ok(_) => t!(webhooks.deleted_name).to_owned(),
            Err(_) => name.clone(),
        };
        let projects = self.projects.iter().map(shown).map(|name| t!(webhooks.project, name));
        let clusters = self.clusters.iter().map(shown).map(|name| t!(webhooks.cluster, name));
        let all = Vec::from_iter(projects.chain(clusters));
        if all.is_empty() { t!(webhooks.all_targets).to_owned() } else { all.join(", ") }
    }
}
