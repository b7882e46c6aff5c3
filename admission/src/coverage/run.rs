//! The Helm releases that the payload of a pipeline covers.

use crate::json::{differing_paths, text};
use crate::manifest::{Difference, Manifest, identity, label};
use crate::release::{Release, Terms};
use governance::Action;
use serde_json::Value;
use std::collections::BTreeMap;

/// The relation between a release and a payload.
#[derive(Clone, Debug, PartialEq)]
pub enum RunCoverage {
    /// Each object and hook is exactly the one at its position in the payload.
    Covered(Vec<usize>),
    Differs(Difference),
    /// The payload has none of the release's objects.
    Unlisted,
}

impl Release {
    /// Compares the release with a payload, which can hold further objects, such as those of another chart.
    pub fn coverage_by(&self, payload: &Manifest) -> RunCoverage {
        let approved = Self { objects: payload.clone(), generated: self.generated.clone(), ..Self::default() }.masked();
        let mut by_identity = BTreeMap::<_, Vec<_>>::new();
        for (position, object) in approved.objects.objects().iter().enumerate() {
            by_identity.entry(identity(object)).or_default().push((position, object));
        }
        let tried = self.masked();
        if self.is_uninstall || !tried.all_objects().any(|object| by_identity.contains_key(&identity(object))) {
            return RunCoverage::Unlisted;
        }
        // A hook can make further changes, so approvers must have seen it as one that runs.
        let runs = |hook: &&Value| !matches!(text(hook, &["metadata", "annotations", "helm.sh/hook"]), "" | "test");
        if let Some(hook) = tried.hooks.objects().iter().find(|hook| !runs(hook)) {
            return RunCoverage::Differs(Difference::new(hook, None));
        }
        let find = |object: &Value| {
            let named = by_identity.get(&identity(object)).map_or(&[][..], Vec::as_slice);
            let equal = named.iter().find(|(_, wanted)| *wanted == object);
            equal.map(|(position, _)| *position).ok_or_else(|| {
                let path = named.first().and_then(|(_, wanted)| differing_paths(wanted, object).into_iter().next());
                Difference::new(object, path)
            })
        };
        tried.all_objects().map(find).collect::<Result<_, _>>().map_or_else(RunCoverage::Differs, RunCoverage::Covered)
    }

    /// Returns the release as it runs under a payload that covers it. It can remove what approvers saw removed between
    /// `before` and `payload`. `terms` are those of its own proposal.
    ///
    /// Fails with the name of something that it's known to remove besides.
    pub fn under_run(
        &self,
        payload: &Manifest,
        before: &Manifest,
        mut terms: Terms,
        tolerates_dropped_hooks: bool,
    ) -> Result<Self, String> {
        let dropped = if tolerates_dropped_hooks {
            self.find_dropped_between(before, payload)
        } else {
            before.dropped_by(payload)
        };
        if let Some(unseen) = self.dropped.dropped_by(&dropped).objects().first() {
            return Err(label(unseen));
        }
        let unscaled = self.find_unscaled(before);
        if let Some(unseen) = self.unscaled.difference(&unscaled).find_map(|at| self.objects.objects().get(*at)) {
            return Err(t!(titles.replicas_of, object = label(unseen)));
        }
        for (holds, action) in
            [(!unscaled.is_empty(), Action::ClusterScale), (!dropped.is_empty(), Action::ResourceDelete)]
        {
            if holds && !terms.actions.contains(&action) {
                terms.actions.push(action);
            }
        }
        Ok(Self { dropped, unscaled, terms: Some(terms), ..self.clone() })
    }

    /// Whether the objects show where they go. Approvers can't see `helm --namespace`.
    pub fn names_namespaces(&self) -> bool {
        let is_named = |object| self.namespace_of(object) != self.namespace || !identity(object).1.is_empty();
        self.namespace == "default" || self.all_objects().all(is_named)
    }
}
