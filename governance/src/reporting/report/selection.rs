//! The period and the targets that a report covers.

use super::history::History;
use crate::Timestamp;
use crate::audit::SealedEntry;
use crate::ids::{BreakGlassSessionId, ProjectId, Ref};
use crate::organization::action::Action;
use crate::organization::resources::{Place, Scope};
use crate::policy::production::{means_production, names_only_other_environments, names_production};
use crate::reporting::evidence::{Evidence, Opening, TargetNames, parse_subject};
use crate::reporting::target_history::TargetHistory;
use crate::support::list::{abridge, join_with_conjunction};
use crate::support::names;
use crate::support::nearest::nearest;
use crate::timing::zone::Tz;
use serde::Serialize;
use std::collections::BTreeSet;
use std::sync::Arc;
use uuid::Uuid;

/// The default selects every request. A target is an ID, or a name, which selects every target that ever had it.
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

    /// Adds the IDs of the environments that the evidence only names. `known` has the names of that time.
    pub fn with_environment_ids(mut self, known: &TargetHistory) -> Self {
        let of_scope = |scope: Scope| self.resources.iter().filter(move |resource| resource.0 == scope);
        if of_scope(Scope::Environment).any(|resource| resource.1.is_some()) {
            return self;
        }
        let is_meant = |place: Place, name: &str| {
            // The lists don't say which environment is whose, but the full names of production do.
            if self.production.is_empty() || !means_production(name) {
                of_scope(Scope::Environment).any(|resource| resource.2.as_deref() == Some(name))
            } else {
                known.name(place).is_some_and(|full_name| self.production.contains(&full_name))
            }
        };
        let projects = of_scope(Scope::Project).filter_map(|resource| resource.1.map(ProjectId));
        let environments = projects.flat_map(|project| known.environments_of(project));
        // The cluster of each affected environment is listed, too.
        let is_on_listed_cluster = |place: Place| {
            let host = known.target(place).cluster;
            host.is_none_or(|host| of_scope(Scope::Cluster).any(|resource| resource.1 == Some(host.0)))
        };
        let meant = Vec::from_iter(environments.filter(|(id, name)| {
            is_meant(Place::Environment(*id), name) && is_on_listed_cluster(Place::Environment(*id))
        }));
        self.resources.extend(meant.into_iter().map(|(id, _)| (Scope::Environment, Some(id.0), None)));
        self
    }

    pub fn organization_wide(&self) -> Self {
        Self { is_organization_wide: true, ..self.clone() }
    }
}

impl Selection {
    pub(super) fn contains(&self, at: Timestamp) -> bool {
        self.from.is_none_or(|from| from <= at) && self.until.is_none_or(|until| at < until)
    }

    fn targets(&self) -> impl Iterator<Item = (Scope, &str)> {
        let path = self.environment.as_deref().and_then(|text| text.split_once('/'));
        let all = [
            (Scope::Project, self.project.as_deref()),
            (Scope::Project, path.map(|path| path.0).filter(|project| Some(*project) != self.project.as_deref())),
            (Scope::Environment, path.map(|path| path.1).or(self.environment.as_deref())),
            (Scope::Cluster, self.cluster.as_deref()),
        ];
        all.into_iter().filter_map(|(scope, name)| Some((scope, name?)))
    }

    /// Looks up the selected targets. `all` has the subjects of the whole log.
    pub(super) fn resolve<'a>(&'a self, all: &Subjects, history: &'a History) -> SelectedTargets<'a> {
        let choices = self.targets().map(|(scope, text)| Choice::new(scope, text, all, history));
        SelectedTargets { choices: choices.collect(), known: &history.targets }
    }

    /// Names the selected targets for people: "project api, environment production".
    pub(super) fn describe_targets(&self, known: &TargetHistory) -> Vec<String> {
        self.targets().map(|(scope, text)| format!("{scope} {}", display_name(scope, text, known))).collect()
    }
}

/// Replaces an ID by its target's newest name.
fn display_name(scope: Scope, text: &str, known: &TargetHistory) -> String {
    text.parse().ok().and_then(|id| known.name(Place::new(scope, id))).unwrap_or_else(|| text.to_owned())
}

/// The targets of a [`Selection`], as the log knows them. Something is selected if it matches every choice.
pub(super) struct SelectedTargets<'a> {
    choices: Vec<Choice<'a>>,
    known: &'a TargetHistory,
}

/// A selected project, environment or cluster.
struct Choice<'a> {
    scope: Scope,
    /// A name or an ID.
    text: &'a str,
    /// The targets that ever had the name.
    places: BTreeSet<Place>,
    /// Those, and the environments that ever counted as it.
    session_places: BTreeSet<Place>,
}

impl<'a> Choice<'a> {
    fn new(scope: Scope, text: &'a str, all: &Subjects, history: &History) -> Self {
        let resources = all.iter().flat_map(|subject| &subject.resources);
        let named = resources.filter(|resource| has_name(resource, scope, text));
        let mut places = history.targets.find(scope, text);
        places.extend(named.filter_map(|resource| Some(Place::new(scope, resource.1?))));

        let mut session_places = places.clone();
        if scope == Scope::Environment {
            session_places.extend(history.targets.counting_as(text));
        }
        Self { scope, text, places, session_places }
    }

    fn is_named_in(&self, subject: &Subject) -> bool {
        subject.resources.iter().any(|resource| {
            let has_id = resource.1.is_some_and(|id| self.places.contains(&Place::new(resource.0, id)));
            has_id || has_name(resource, self.scope, self.text)
        })
    }

    fn selects(&self, subject: &Subject, is_known: bool) -> bool {
        self.is_named_in(subject)
            || (subject.is_organization_wide && is_known)
            || (self.scope == Scope::Environment && subject.has_unknown_environment)
    }
}

fn has_name(resource: &Resource, scope: Scope, text: &str) -> bool {
    resource.0 == scope && resource.2.as_ref().is_some_and(|name| names::same(name, text))
}

impl SelectedTargets<'_> {
    pub fn subjects(&self, all: &Subjects) -> Subjects {
        self.subjects_of(self.choices.iter(), all)
    }

    fn subjects_of<'a>(&self, choices: impl Iterator<Item = &'a Choice<'a>>, all: &Subjects) -> Subjects {
        let mut selected = all.clone();
        for choice in choices {
            let is_known = choice.places.iter().any(|place| self.known.name(*place).is_some())
                || all.iter().any(|subject| choice.is_named_in(subject));
            selected.retain(|subject| choice.selects(subject, is_known));
        }
        selected
    }

    /// Whether a break-glass session covered any part of the selection.
    pub fn has_session(&self, session: BreakGlassSessionId) -> bool {
        self.choices.iter().all(|choice| {
            self.known.covers(session, &choice.session_places)
                || (choice.scope == Scope::Environment && self.known.covers_cluster_counting_as(session, choice.text))
        })
    }

    /// Returns a warning for each choice that no request has.
    pub fn warnings(&self, all: &Subjects) -> Vec<String> {
        let warn = |Choice { scope, text, .. }: &Choice| {
            let name = display_name(*scope, text, self.known);
            let resources = all.iter().flat_map(|subject| &subject.resources).filter(|resource| resource.0 == *scope);
            let meant = nearest(text, resources.filter_map(|resource| resource.2.as_deref()));
            let advice = meant.map(|name| format!(" {}", t!(analysis.did_you_mean, name))).unwrap_or_default();
            t!(report.unknown_target, scope, name) + &advice
        };
        self.choices.iter().filter(|choice| !all.iter().any(|subject| choice.is_named_in(subject))).map(warn).collect()
    }

    /// Returns a warning if the selected `environment` looks like production, and so do others that it leaves out.
    /// `active` has the subjects with a request or a loss in the period.
    pub fn left_out(&self, environment: &str, all: &Subjects, active: &Subjects) -> Option<String> {
        let name = Some(environment).filter(|name| !name.contains('/') && means_production(name))?;
        let selected = self.subjects(all);
        let anywhere = self.subjects_of(self.choices.iter().filter(|choice| choice.scope != Scope::Environment), all);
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
}
