//! The names by which conditions, schedules and filters find an environment (docs/reference/rules.md, section 4).

use super::{Resources, Target};
use crate::ids::EnvironmentId;
use crate::support::names;

/// A target's environment name, and the name that it also counts as. `prod-eu` can count as `production`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct EnvironmentNames<'a> {
    pub own: Option<&'a str>,
    pub counts_as: Option<&'a str>,
}

impl<'a> EnvironmentNames<'a> {
    pub fn all(self) -> impl Iterator<Item = &'a str> {
        self.own.into_iter().chain(self.counts_as)
    }

    /// Returns the first of these names that is listed.
    pub fn find_in(self, listed: impl IntoIterator<Item = impl AsRef<str>> + Copy) -> Option<&'a str> {
        self.all().find(|name| {
            let key = names::key(name);
            listed.into_iter().any(|one| names::has_key(one.as_ref(), &key))
        })
    }
}

impl Resources {
    /// Sets the name that an environment counts as, besides its own.
    #[must_use]
    pub fn with_counts_as(mut self, id: EnvironmentId, name: Option<String>) -> Self {
        if let Some(environment) = self.0.environments.get_mut(&id) {
            environment.counts_as = name;
        }
        self
    }

    pub fn counts_as(&self, id: EnvironmentId) -> Option<&str> {
        self.environment_or_deleted(id)?.counts_as.as_deref()
    }

    pub(crate) fn environment_names(&self, target: &Target) -> EnvironmentNames<'_> {
        EnvironmentNames {
            own: self.environment_name(target),
            counts_as: target.environment.and_then(|id| self.counts_as(id)),
        }
    }

    /// Whether the target has this environment name, or counts as it.
    pub fn has_environment_name(&self, target: &Target, name: &str) -> bool {
        self.environment_names(target).find_in([name]).is_some()
    }

    /// Returns every name that an environment or a cluster has or counts as. Names can repeat.
    pub(crate) fn all_environment_names(&self) -> impl Iterator<Item = &str> {
        let own = self.environments().map(|environment| environment.name.as_str());
        let of_clusters = self.clusters().filter_map(|cluster| cluster.environment.as_deref());
        let counted = self.environments().filter_map(|environment| environment.counts_as.as_deref());
        own.chain(counted).chain(of_clusters)
    }
}
