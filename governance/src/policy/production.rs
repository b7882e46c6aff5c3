//! Recognizes production environments by name, for policies that cover "all production environments".
//!
//! Policies and schedules for `production` cover a cluster only once it counts as `production`. A new one does by
//! default if it's named like production. "Close these gaps" offers that, unless it counts as something else.

use super::{Mode, Place, PolicySet};
use crate::ids::Ref;
use crate::organization::resources::{Cluster, Resources, Scope, Target};
use crate::support::names;
use std::collections::BTreeSet;

/// The default name if no production environment exists yet.
pub const PRODUCTION: &str = "production";

/// Returns the names that mean production, such as "prod-eu", or just [`PRODUCTION`] if there are none.
pub fn production_names<'a>(known: impl IntoIterator<Item = &'a str>) -> Vec<String> {
    let mut found: Vec<String> = known.into_iter().filter(|name| means_production(name)).map(str::to_owned).collect();
    found.sort_by_cached_key(|name| names::key(name));
    found.dedup_by(|one, other| names::same(one, other));
    if found.is_empty() { vec![PRODUCTION.to_owned()] } else { found }
}

/// Returns the names of the policies that are meant for all production environments, but miss one with these names: its
/// own, and the one that it counts as.
pub fn not_covering<'a>(set: &'a PolicySet, own_names: &[&str]) -> Vec<&'a str> {
    let everywhere =
        set.bindings.iter().filter(|binding| binding.place == Place::Organization && binding.mode == Mode::Enforce);
    let templates = everywhere.filter_map(|binding| set.policy(binding.policy)).map(|policy| &policy.template);
    let is_another = |name: &String| means_production(name) && !own_names.iter().any(|own| names::same(name, own));
    let missing = templates.filter(|template| {
        let covered = &template.conditions.environments;
        own_names.iter().any(|own| means_production(own)) && !covered.is_empty() && covered.iter().all(is_another)
    });
    missing.map(|template| template.name.as_str()).collect()
}

/// Whether the target has or counts as a name that means production, or is a cluster that hosts production or is named
/// like it.
pub fn is_production(target: &Target, resources: &Resources) -> bool {
    resources.environment_names(target).all().any(means_production)
        || !hosted_production(target, resources).is_empty()
        || is_cluster_named_like_production(target, resources)
}

/// A cluster's own name says nothing once it counts as an environment.
fn is_cluster_named_like_production(target: &Target, resources: &Resources) -> bool {
    let (None, Some(id)) = (target.environment, target.cluster) else { return false };
    let Some(Cluster { slug, name, environment: None, .. }) = resources.cluster(id) else { return false };
    means_production(slug) || means_production(name)
}

/// Returns the names for production among the environments that a whole cluster hosts, or that its gate maps a
/// namespace to. Conditions don't compare them. A target within an environment has none.
pub(crate) fn hosted_production<'a>(target: &Target, resources: &'a Resources) -> BTreeSet<&'a str> {
    let (None, Some(cluster)) = (target.environment, target.cluster) else { return BTreeSet::new() };
    let hosted = resources.environments().filter(|environment| environment.cluster == Some(cluster));
    let mapped = resources.gate(cluster).into_iter().flat_map(|gate| gate.namespaces.values());
    let environments = hosted.chain(mapped.filter_map(|id| resources.environment(*id)));
    let names = environments.flat_map(|one| resources.environment_names(&Target::for_environment(one)).all());
    names.filter(|name| means_production(name)).collect()
}

/// Like [`is_production`], for the names in an event. A cluster's own name counts if there is no environment name.
pub(crate) fn names_production(environments: &BTreeSet<String>, clusters: &[Ref]) -> bool {
    if environments.is_empty() {
        return clusters.iter().any(|cluster| means_production(&cluster.name));
    }
    environments.iter().any(|name| means_production(name))
}

/// Whether there are environment names, and none means production. A project or the organization has none.
pub(crate) fn names_only_other_environments(environments: &BTreeSet<String>) -> bool {
    !environments.is_empty() && !environments.iter().any(|name| means_production(name))
}

/// Returns what a new environment counts as by default: `production` for `prod-eu` and `prod2`.
pub fn preset_counts_as(name: &str) -> Option<String> {
    (means_production(name) && !names::same(name, PRODUCTION) && !is_preview(name)).then(|| PRODUCTION.to_owned())
}

/// Returns what a new cluster counts as by default: `production` for `prod-us`.
pub fn preset_cluster_environment(slug: &str, name: &str) -> Option<String> {
    [slug, name].iter().any(|name| means_production(name) && !is_preview(name)).then(|| PRODUCTION.to_owned())
}

/// Whether a name is like `preview-12`, `pr-345` or `review/login`.
pub fn is_preview(name: &str) -> bool {
    let key = names::key(name);
    key.split(|letter: char| !letter.is_alphabetic()).any(|word| matches!(word, "preview" | "review" | "pr" | "mr"))
}

impl Resources {
    /// Returns the names that cover all production: [`PRODUCTION`], and those of similar targets that don't count as it.
    pub fn production_names(&self) -> Vec<String> {
        let places = [Scope::Environment, Scope::Cluster].into_iter().flat_map(|scope| Place::all(scope, self));
        let others =
            places.map(|place| place.target(self)).filter(|target| !self.has_environment_name(target, PRODUCTION));
        production_names(others.flat_map(|target| self.environment_names(&target).all()).chain([PRODUCTION]))
    }
}

/// Whether a name contains a word for production, and no word that negates it, as in "pre-prod".
pub fn means_production(name: &str) -> bool {
    let key = names::key(name);
    let words = || key.split(|letter: char| !letter.is_alphabetic());
    words().any(|word| matches!(word, "production" | "prod" | "prd" | "live"))
        && !words().any(|word| matches!(word, "non" | "not" | "no" | "pre" | "test" | "staging"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_other_names_for_production_are_preset() {
        let names = ["prod-eu", "prod2", "live", "Production", "pre-prod1", "pr-7-live-search"];
        assert_eq!(names.map(|name| preset_counts_as(name).is_some()), [true, true, true, false, false, false]);
    }

    #[test]
    fn production_is_recognized_by_words_in_the_name() {
        let names = ["staging", "Prod-EU", "pre-prod", "production", "Production", "nonprod", "live"];
        assert_eq!(production_names(names), ["live", "Prod-EU", "production"]);
        assert_eq!(production_names(["staging"]), ["production"]);
    }
}
