//! Says how a project, an environment or a cluster was edited, with each old and new value. Labels have events of their own.

use super::{Cluster, Environment, Place, Project, Resources, Scope};

impl Project {
    /// Returns `None` if nothing changed.
    pub fn describe_edit(&self, after: &Self) -> Option<String> {
        let Self { id: _, slug, name, aliases } = self;
        let mut edit = Edit::new(Scope::Project);
        edit.slug(slug, &after.slug);
        edit.name(name, &after.name);
        edit.aliases(aliases, &after.aliases);
        edit.finish()
    }
}

impl Environment {
    /// Returns `None` if nothing but its labels changed.
    pub fn describe_edit(&self, after: &Self, resources: &Resources) -> Option<String> {
        let Self { id: _, project: _, freeze: _, labels: _, name, cluster, aliases, counts_as } = self;
        let mut edit = Edit::new(Scope::Environment);
        edit.name(name, &after.name);
        edit.counts_as(counts_as.as_deref(), after.counts_as.as_deref());

        let slug = |id| Place::Cluster(id).name(resources);
        edit.changes.extend(match (cluster.map(slug), after.cluster.map(slug)) {
            (None, Some(new)) => Some(t!(events.cluster_added, new)),
            (Some(old), None) => Some(t!(events.cluster_removed, old)),
            (Some(old), Some(new)) if *cluster != after.cluster => Some(t!(events.cluster_replaced, old, new)),
            _ => None,
        });
        edit.aliases(aliases, &after.aliases);
        edit.finish()
    }
}

impl Cluster {
    /// Returns `None` if nothing but its labels or its gate changed.
    pub fn describe_edit(&self, after: &Self) -> Option<String> {
        let Self { id: _, labels: _, gate: _, slug, name, environment, aliases } = self;
        let mut edit = Edit::new(Scope::Cluster);
        edit.slug(slug, &after.slug);
        edit.name(name, &after.name);
        edit.counts_as(environment.as_deref(), after.environment.as_deref());
        edit.aliases(aliases, &after.aliases);
        edit.finish()
    }
}

struct Edit {
    kind: Scope,
    changes: Vec<String>,
}

impl Edit {
    const fn new(kind: Scope) -> Self {
        Self { kind, changes: Vec::new() }
    }

    fn slug(&mut self, old: &str, new: &str) {
        if old != new {
            self.changes.push(t!(events.slug_changed, kind = self.kind, old, new));
        }
    }

    fn name(&mut self, old: &str, new: &str) {
        if old != new {
            self.changes.push(t!(events.name_changed, kind = self.kind, old, new));
        }
    }

    fn counts_as(&mut self, old: Option<&str>, new: Option<&str>) {
        let kind = self.kind;
        self.changes.extend(match (old, new) {
            (None, Some(new)) => Some(t!(events.counts_as_added, kind, new)),
            (Some(old), None) => Some(t!(events.counts_as_removed, kind, old)),
            (Some(old), Some(new)) if old != new => Some(t!(events.counts_as_changed, kind, old, new)),
            _ => None,
        });
    }

    fn aliases(&mut self, old: &[String], new: &[String]) {
        let missing =
            |all: &[String], from: &[String]| Vec::from_iter(all.iter().filter(|one| !from.contains(one)).cloned());
        let added = missing(new, old);
        let removed = missing(old, new);
        if !added.is_empty() {
            self.changes.push(t!(events.aliases_added, count = added.len(), names = added.join(", ")));
        }
        if !removed.is_empty() {
            self.changes.push(t!(events.aliases_removed, count = removed.len(), names = removed.join(", ")));
        }
        if added.is_empty() && removed.is_empty() && old != new {
            self.changes.push(t!(events.aliases_reordered, old = old.join(", "), new = new.join(", ")));
        }
    }

    fn finish(self) -> Option<String> {
        (!self.changes.is_empty()).then(|| self.changes.join("; "))
    }
}
