//! The period and the targets that a report covers.

use crate::Timestamp;
use crate::audit::SealedEntry;
use crate::ids::Ref;
use crate::organization::action::Action;
use crate::organization::resources::Scope;
use crate::policy::production::{means_production, names_only_other_environments, names_production};
use crate::reporting::evidence::{Evidence, Opening, TargetNames, parse_subject};
use crate::support::list::{abridge, join_with_conjunction};
use crate::support::names;
use crate::support::nearest::nearest;
use crate::timing::zone::Tz;
use serde::Serialize;
use std::collections::BTreeSet;
use std::sync::Arc;
use uuid::Uuid;

/// The default selects every request. Targets are names or IDs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Selection {
    /// The start of the period in which requests ran. For those that didn't run, their approval counts.
    pub from: Option<Timestamp>,
    /// The first instant after the period.
    pub until: Option<Timestamp>,
    pub project: Option<String>,
    /// As in a policy's condition, this includes the clusters that count as the environment.
    pub environment: Option<String>,
    pub cluster: Option<String>,
    /// The zone in which times are shown to people.
    pub timezone: Tz,
}

impl Default for Selection {
    fn default() -> Self {
        Self { from: None, until: None, project: None, environment: None, cluster: None, timezone: Tz::UTC }
    }
}

/// A request's action and target.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Subject {
    pub action: Option<Action>,
    pub target: String,
    pub is_production: bool,
    /// Whether it has only environments such as staging.
    pub is_outside_production: bool,
    resources: Vec<Resource>,
    /// The full names of a loss's targets in production. Empty before 0.6.0.
    production: BTreeSet<String>,
    /// Whether the request is too old to say which environments its cluster or its policy change concerned.
    has_unknown_environment: bool,
    /// Whether the request changed what is bound to the organization. Its opening lists only resources with environments.
    is_organization_wide: bool,
}

pub(super) type Subjects = BTreeSet<Arc<Subject>>;

/// A resource with its name at the opening, as far as the log has them.
type Resource = (Scope, Option<Uuid>, Option<String>);

impl Subject {
    pub fn new(entry: &SealedEntry, opening: Option<&Opening>) -> Self {
        let Some(opening) = opening else { return Self::from_words(entry) };
        let Opening { action, target, projects, environments, clusters, .. } = opening;
        Self {
            action: Some(*action),
            target: target.clone(),
            ..Self::from_lists(entry, projects, environments, clusters)
        }
    }

    fn from_lists(entry: &SealedEntry, projects: &[Ref], environments: &BTreeSet<String>, clusters: &[Ref]) -> Self {
        let environment = entry.target.and_then(|target| target.environment).map(|id| id.0);
        let named = environments.iter().map(|name| (Scope::Environment, environment, Some(name.clone())));
        let others = [(Scope::Project, projects), (Scope::Cluster, clusters)]
            .into_iter()
            .flat_map(|(scope, all)| all.iter().map(move |one| (scope, Some(one.id), Some(one.name.clone()))));
        Self {
            is_production: names_production(environments, clusters),
            is_outside_production: names_only_other_environments(environments),
            resources: named.chain(others).collect(),
            ..Self::default()
        }
    }

    pub fn for_targets(entry: &SealedEntry, targets: &TargetNames) -> Self {
        let TargetNames { projects, environments, clusters, production } = targets;
        Self { production: production.clone(), ..Self::from_lists(entry, projects, environments, clusters) }
    }

    /// Returns the targets that lost protection in an event. Before 0.5.0, those are all that its `request` affected. If
    /// that doesn't say, they can include production.
    pub fn for_loss(entry: &SealedEntry, evidence: &Evidence, request: Option<&Self>) -> Self {
        if let Some(targets) = &evidence.loss {
            return Self::for_targets(entry, targets);
        }
        match request.filter(|subject| subject.action == Some(Action::EnvironmentPolicyUpdate)) {
            Some(subject) => {
                Self { is_production: subject.is_production || subject.has_unknown_environment, ..subject.clone() }
            }
            None => Self { is_production: true, is_organization_wide: true, ..Self::default() },
        }
    }

    /// Reads the names of a request without evidence from its subject, such as "api / production on eu-1".
    fn from_words(entry: &SealedEntry) -> Self {
        let ids = entry.target.unwrap_or_default();
        let (action, target) = match parse_subject(&entry.subject) {
            Some((_, action, "")) => (Some(action), t!(resources.organization)),
            Some((_, action, target)) => (Some(action), target),
            None => (None, entry.subject.as_str()),
        };
        let (rest, cluster) = match target.rsplit_once(" on ").filter(|_| ids.cluster.is_some()) {
            Some((rest, cluster)) => (rest, Some(cluster)),
            None => (target, ids.project.is_none().then_some(target)),
        };
        let mut path = rest.splitn(2, " / ");
        let resources = [
            (Scope::Project, ids.project.map(|id| id.0), path.next()),
            (Scope::Environment, ids.environment.map(|id| id.0), path.next()),
            (Scope::Cluster, ids.cluster.map(|id| id.0), cluster),
        ];
        let resources = resources.into_iter().filter(|(_, id, _)| id.is_some());
        let resources = Vec::from_iter(resources.map(|(scope, id, name)| (scope, id, name.map(str::to_owned))));
        let is_production = resources
            .iter()
            .any(|(scope, _, name)| *scope == Scope::Environment && name.as_deref().is_some_and(means_production));
        let has_unknown_environment =
            ids.environment.is_none() && (ids.cluster.is_some() || action == Some(Action::EnvironmentPolicyUpdate));
        Self { action, target: target.to_owned(), is_production, resources, has_unknown_environment, ..Self::default() }
    }

    /// Names the targets in production. An older log says only which projects or clusters had them, or not even that.
    pub fn describe_production(&self) -> Option<String> {
        let names = |scope: Scope| {
            let of_scope = self.resources.iter().filter(|resource| resource.0 == scope);
            Vec::from_iter(of_scope.filter_map(|resource| resource.2.clone()))
        };
        let choices = [Vec::from_iter(self.production.iter().cloned()), names(Scope::Project), names(Scope::Cluster)];
        choices.into_iter().find(|names| !names.is_empty()).map(|names| abridge(names.into_iter()))
    }

    pub fn organization_wide(&self) -> Self {
        Self { is_organization_wide: true, ..self.clone() }
    }
}

impl Selection {
    pub(super) fn contains(&self, at: Timestamp) -> bool {
        self.from.is_none_or(|from| from <= at) && self.until.is_none_or(|until| at < until)
    }

    pub(super) fn targets(&self) -> impl Iterator<Item = (Scope, &str)> {
        let path = self.environment.as_deref().and_then(|text| text.split_once('/'));
        let all = [
            (Scope::Project, self.project.as_deref()),
            (Scope::Project, path.map(|path| path.0).filter(|project| Some(*project) != self.project.as_deref())),
            (Scope::Environment, path.map(|path| path.1).or(self.environment.as_deref())),
            (Scope::Cluster, self.cluster.as_deref()),
        ];
        all.into_iter().filter_map(|(scope, name)| Some((scope, name?)))
    }

    /// Returns the selected subjects, and a warning for each name that none has. A renamed resource matches by all
    /// names that it has in the log.
    pub(super) fn matching(&self, all: &Subjects) -> (Subjects, Vec<String>) {
        Self::matching_all(self.targets(), all)
    }

    /// Returns a warning if the selected environment looks like production, and so do others that it leaves out.
    /// `active` has the subjects with a request or a loss in the period.
    pub(super) fn left_out(&self, all: &Subjects, active: &Subjects, selected: &Subjects) -> Option<String> {
        let name = self.environment.as_deref().filter(|name| !name.contains('/') && means_production(name))?;
        let (anywhere, _) = Self::matching_all(self.targets().filter(|(scope, _)| *scope != Scope::Environment), all);
        let others = active.iter().filter(|subject| anywhere.contains(*subject) && !selected.contains(*subject));
        let resources =
            others.flat_map(|subject| &subject.resources).filter(|resource| resource.0 == Scope::Environment);
        let names = BTreeSet::from_iter(
            resources.filter_map(|resource| resource.2.clone()).filter(|name| means_production(name)),
        );
        let count = Some(names.len()).filter(|count| *count > 0)?;
        let names = join_with_conjunction(&Vec::from_iter(names), t!(policy.and));
        Some(t!(report.left_out, count, names, name))
    }

    fn matching_all<'a>(targets: impl Iterator<Item = (Scope, &'a str)>, all: &Subjects) -> (Subjects, Vec<String>) {
        let (mut selected, mut warnings) = (all.clone(), Vec::new());
        for (scope, text) in targets {
            let known = || all.iter().flat_map(|subject| &subject.resources).filter(|resource| resource.0 == scope);
            let is_named = |(kind, id, name): &Resource| {
                let has_name = name.as_ref().is_some_and(|name| names::same(name, text));
                *kind == scope && (has_name || id.is_some_and(|id| text.parse() == Ok(id)))
            };
            let ids: BTreeSet<Uuid> =
                known().filter(|resource| is_named(resource)).filter_map(|resource| resource.1).collect();
            let is_known = known().any(is_named);
            selected.retain(|subject| {
                let is_selected =
                    |resource: &Resource| is_named(resource) || resource.1.is_some_and(|id| ids.contains(&id));
                subject.resources.iter().any(is_selected)
                    || (subject.is_organization_wide && is_known)
                    || (scope == Scope::Environment && subject.has_unknown_environment)
            });
            if !is_known {
                let meant = nearest(text, known().filter_map(|resource| resource.2.as_deref()));
                let advice = meant.map(|name| format!(" {}", t!(analysis.did_you_mean, name))).unwrap_or_default();
                warnings.push(t!(report.unknown_target, scope, name = text) + &advice);
            }
        }
        (selected, warnings)
    }
}
