//! Every project, environment and cluster that the audit log knows, with the break-glass sessions that covered each, and
//! the changes of its protection.
//!
//! The log's filters and the report both ask it, so they agree on what a name or an ID selects.

use super::evidence::{self, StateChange};
use super::protection_events::{ProtectionEvents, Span};
use crate::Timestamp;
use crate::audit::SealedEntry;
use crate::event::EventKind as K;
use crate::ids::{BreakGlassSessionId, ClusterId, EnvironmentId, ProjectId};
use crate::organization::resources::{Place, Scope, Target};
use crate::policy::PolicySet;
use crate::support::names;
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};

const WHOLE_LOG: Span = 0..=u64::MAX;

/// The kinds about a session itself, which name no target.
const SESSION_KINDS: [K; 10] = [
    K::BreakGlassStarted,
    K::BreakGlassRevoked,
    K::BreakGlassExpired,
    K::BreakGlassReviewed,
    K::BreakGlassFrequent,
    K::BreakGlassReviewDue,
    K::BreakGlassReviewOverdue,
    K::FollowUpAsked,
    K::FollowUpOverdue,
    K::FollowUpDone,
];

/// The kinds with a target's name.
const NAMING_KINDS: [K; 9] = [
    K::ProjectCreated,
    K::ProjectChanged,
    K::ProjectDeleted,
    K::EnvironmentCreated,
    K::EnvironmentChanged,
    K::EnvironmentDeleted,
    K::ClusterCreated,
    K::ClusterChanged,
    K::ClusterDeleted,
];

#[derive(Clone, Debug, Default)]
pub struct TargetHistory {
    targets: BTreeMap<Place, KnownTarget>,
    /// Every target that ever had a name, by the name's key.
    by_name: BTreeMap<(Scope, String), BTreeSet<Place>>,
    /// Every environment that ever counted as a name, by the name's key.
    counted_as: BTreeMap<String, BTreeSet<Place>>,
    /// The keys of the environment names that each cluster counts as now.
    cluster_names: BTreeMap<Place, Vec<String>>,
    /// Every environment that a project or a cluster ever had.
    environments: BTreeMap<Place, BTreeSet<EnvironmentId>>,
    sessions: BTreeMap<BreakGlassSessionId, KnownSession>,
    /// The events of the [`SESSION_KINDS`], by sequence number.
    session_events: BTreeMap<u64, (K, BreakGlassSessionId)>,
    protection: ProtectionEvents,
}

#[derive(Clone, Debug)]
struct KnownTarget {
    /// The newest slug or name.
    name: String,
    project: Option<ProjectId>,
    created: u64,
    deletion: Option<Deletion>,
    /// An environment's clusters, in order.
    hosts: Vec<(ClusterId, Span)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Deletion {
    /// For an environment, this can be the deletion of its project.
    pub event: u64,
    pub at: Timestamp,
}

#[derive(Clone, Debug)]
struct KnownSession {
    /// Includes what was added later.
    scope: BTreeSet<Place>,
    /// The environment names, such as `production`, that its clusters counted as when it started.
    cluster_names: BTreeSet<String>,
    active: Span,
}

impl TargetHistory {
    /// Returns the kinds that [`Self::read`] needs.
    pub fn kinds() -> BTreeSet<K> {
        SESSION_KINDS.into_iter().chain(NAMING_KINDS).chain(ProtectionEvents::KINDS).collect()
    }

    /// Reads the log's next event.
    pub fn read(&mut self, entry: &SealedEntry, kind: K) {
        if SESSION_KINDS.contains(&kind) {
            return self.read_session(entry, kind);
        }
        let has_name = NAMING_KINDS.contains(&kind);
        let protects = ProtectionEvents::KINDS.contains(&kind);
        if !has_name && !protects {
            return;
        }

        let changes: Vec<StateChange> = Vec::deserialize(&entry.detail[evidence::FIELD]["changes"]).unwrap_or_default();
        for change in &changes {
            let StateChange::Attributes { place, environment_name, counts_as, .. } = change else { continue };
            let keys = environment_name.iter().chain(counts_as).map(|name| names::key(name));
            if place.scope() == Scope::Cluster {
                self.cluster_names.insert(*place, keys.collect());
            } else {
                keys.for_each(|key| _ = self.counted_as.entry(key).or_default().insert(*place));
            }
        }
        if protects {
            self.protection.read(entry, kind, &changes);
        }

        let place = entry.target.unwrap_or_default().narrowest_place();
        if has_name && place != Place::Organization {
            self.read_target(place, entry);
            if matches!(kind, K::ProjectDeleted | K::EnvironmentDeleted | K::ClusterDeleted) {
                self.delete(place, Deletion { event: entry.sequence, at: entry.at });
            }
        }
    }

    fn read_target(&mut self, place: Place, entry: &SealedEntry) {
        let name = name_in_subject(place.scope(), &entry.subject);
        self.by_name.entry((place.scope(), names::key(name))).or_default().insert(place);
        let known = self.targets.entry(place).or_insert_with(|| KnownTarget {
            name: String::new(),
            project: None,
            created: entry.sequence,
            deletion: None,
            hosts: Vec::new(),
        });
        name.clone_into(&mut known.name);

        let (Place::Environment(id), Some(target)) = (place, entry.target) else { return };
        known.project = target.project;
        known.move_to(target.cluster, entry.sequence);
        for owner in [target.project.map(Place::Project), target.cluster.map(Place::Cluster)].into_iter().flatten() {
            self.environments.entry(owner).or_default().insert(id);
        }
    }

    /// A project's environments end with it, without events of their own.
    fn delete(&mut self, place: Place, deletion: Deletion) {
        self.cluster_names.remove(&place);
        let mut places = vec![place];
        if place.scope() == Scope::Project {
            places.extend(self.environments_ever_in(place).map(Place::Environment));
        }
        for place in places {
            if let Some(known) = self.targets.get_mut(&place) {
                known.deletion.get_or_insert(deletion);
            }
        }
    }

    fn read_session(&mut self, entry: &SealedEntry, kind: K) {
        let Some(id) = entry.session else { return };
        let scope = if kind == K::BreakGlassStarted { self.read_scope(entry) } else { BTreeSet::new() };
        let session = self.sessions.entry(id).or_insert_with(|| KnownSession {
            scope: BTreeSet::new(),
            cluster_names: BTreeSet::new(),
            active: entry.sequence..=u64::MAX,
        });
        let is_covered = |cluster: &Place| scope.contains(cluster) || scope.contains(&Place::Organization);
        let clusters = self.cluster_names.iter().filter(|(cluster, _)| is_covered(cluster));
        session.cluster_names.extend(clusters.flat_map(|(_, keys)| keys.clone()));
        session.scope.extend(scope);
        self.session_events.insert(entry.sequence, (kind, id));
        if matches!(kind, K::BreakGlassRevoked | K::BreakGlassExpired) {
            session.active = *session.active.start()..=entry.sequence;
        }
    }

    /// Returns the places of a session's start. A start without evidence has only their names of that time, such as
    /// "web, api / production".
    fn read_scope(&self, start: &SealedEntry) -> BTreeSet<Place> {
        if let Ok(places) = BTreeSet::deserialize(&start.detail[evidence::FIELD]["sessionScope"]) {
            return places;
        }
        let scope = format!(", {}, ", start.detail["scope"].as_str().unwrap_or_default());
        let is_listed = |place: &Place| self.name(*place).is_some_and(|name| scope.contains(&format!(", {name}, ")));
        let existing = self.targets.iter().filter(|(_, known)| known.deletion.is_none()).map(|(place, _)| *place);
        existing.chain([Place::Organization]).filter(is_listed).collect()
    }

    /// Returns the target with this ID, or every target that ever had this name.
    pub fn find(&self, scope: Scope, text: &str) -> BTreeSet<Place> {
        match text.trim().parse() {
            Ok(id) => BTreeSet::from([Place::new(scope, id)]),
            Err(_) => self.by_name.get(&(scope, names::key(text))).cloned().unwrap_or_default(),
        }
    }

    /// Returns the environments that ever counted as this name.
    pub fn counting_as(&self, name: &str) -> impl Iterator<Item = Place> {
        self.counted_as.get(&names::key(name)).into_iter().flatten().copied()
    }

    /// Returns a target's newest full name, such as "api / production".
    pub fn name(&self, place: Place) -> Option<String> {
        if place == Place::Organization {
            return Some(t!(resources.organization).to_owned());
        }
        let known = self.targets.get(&place)?;
        match known.project.and_then(|id| self.targets.get(&Place::Project(id))) {
            Some(project) => Some(format!("{} / {}", project.name, known.name)),
            None => Some(known.name.clone()),
        }
    }

    /// Returns a place's target, with an environment's project and its last cluster.
    pub fn target(&self, place: Place) -> Target {
        let known = self.targets.get(&place);
        match place {
            Place::Organization => Target::ORGANIZATION,
            Place::Project(id) => Target { project: Some(id), ..Target::ORGANIZATION },
            Place::Cluster(id) => Target { cluster: Some(id), ..Target::ORGANIZATION },
            Place::Environment(id) => Target {
                project: known.and_then(|known| known.project),
                environment: Some(id),
                cluster: known.and_then(KnownTarget::cluster),
            },
        }
    }

    pub fn deletion(&self, place: Place) -> Option<Deletion> {
        self.targets.get(&place)?.deletion
    }

    pub fn deleted(&self) -> impl Iterator<Item = (Place, Deletion)> {
        self.targets.iter().filter_map(|(place, known)| Some((*place, known.deletion?)))
    }

    /// Returns the environments that a project or a cluster has or had.
    pub fn environments_ever_in(&self, place: Place) -> impl Iterator<Item = EnvironmentId> {
        self.environments.get(&place).into_iter().flatten().copied()
    }

    /// Returns the environments that a project has now, with their names.
    pub fn environments_of(&self, project: ProjectId) -> impl Iterator<Item = (EnvironmentId, &str)> {
        self.environments_ever_in(Place::Project(project)).filter_map(|id| {
            let known = self.targets.get(&Place::Environment(id)).filter(|known| known.deletion.is_none())?;
            Some((id, known.name.as_str()))
        })
    }

    /// Returns the number of targets, sessions and changes.
    pub fn size(&self) -> usize {
        self.targets.len() + self.sessions.len() + self.protection.len()
    }

    /// Whether a session covered any part of one of these places, while it was active.
    pub fn covers(&self, session: BreakGlassSessionId, places: &BTreeSet<Place>) -> bool {
        let Some(KnownSession { scope, active, .. }) = self.sessions.get(&session) else { return false };
        scope.iter().any(|covered| self.overlaps_any(*covered, places, active))
    }

    /// Whether a session covered a whole cluster that counted as this environment name then.
    pub fn covers_cluster_counting_as(&self, session: BreakGlassSessionId, name: &str) -> bool {
        self.sessions.get(&session).is_some_and(|session| session.cluster_names.contains(&names::key(name)))
    }

    /// Returns the own events of the sessions that covered a place from each of the `groups`. Their uses aren't among them.
    pub fn session_events(&self, groups: &[BTreeSet<Place>], within: Span) -> impl Iterator<Item = (u64, K)> {
        let events = self.session_events.range(within);
        let covering = events.filter(|(_, (_, session))| groups.iter().all(|places| self.covers(*session, places)));
        covering.map(|(event, (kind, _))| (*event, *kind))
    }

    /// Returns the events that changed the protection of any part of these places. The log doesn't say which schedules
    /// reached them.
    pub fn protection_changes(
        &self,
        places: &BTreeSet<Place>,
        today: &PolicySet,
        schedule_names: &BTreeSet<String>,
        within: Span,
    ) -> BTreeSet<u64> {
        self.protection.find(|place, span| self.overlaps_any(place, places, span), today, schedule_names, &within)
    }

    /// Returns the events of a resource's **History**, except the uses of break-glass: the changes of its protection as
    /// a whole, and the start, end and review of its sessions.
    pub fn of_resource(&self, resource: Place, today: &PolicySet, schedule_names: &BTreeSet<String>) -> BTreeSet<u64> {
        let contains = |place: Place, span: &Span| {
            let can_contain =
                [resource, Place::Organization].contains(&place) || resource.scope() == Scope::Environment;
            can_contain && self.overlap(place, resource, span)
        };
        let mut events = self.protection.find(contains, today, schedule_names, &WHOLE_LOG);

        let is_milestone = |kind: K| {
            matches!(kind, K::BreakGlassStarted | K::BreakGlassRevoked | K::BreakGlassExpired | K::BreakGlassReviewed)
        };
        let groups = [BTreeSet::from([resource])];
        let milestones = self.session_events(&groups, WHOLE_LOG).filter(|(_, kind)| is_milestone(*kind));
        events.extend(milestones.map(|(event, _)| event));
        events
    }

    fn overlaps_any(&self, place: Place, others: &BTreeSet<Place>, span: &Span) -> bool {
        // Different places of one scope have nothing in common, and a name can select hundreds.
        if [others.first(), others.last()].iter().all(|other| other.map(Place::scope) == Some(place.scope())) {
            return others.contains(&place) && self.existed(place, span);
        }
        others.iter().any(|other| self.overlap(place, *other, span))
    }

    /// Whether two places had a part in common during `span`.
    fn overlap(&self, one: Place, other: Place, span: &Span) -> bool {
        if !self.existed(one, span) || !self.existed(other, span) {
            return false;
        }
        match (one.min(other), one.max(other)) {
            (Place::Organization, _) => true,
            (Place::Project(project), Place::Environment(id)) => {
                self.target(Place::Environment(id)).project == Some(project)
            }
            (Place::Cluster(cluster), Place::Environment(id)) => self.hosted(cluster, id, span),
            (project @ Place::Project(_), Place::Cluster(cluster)) => {
                self.environments_ever_in(project).any(|id| self.hosted(cluster, id, span))
            }
            _ => one == other,
        }
    }

    fn existed(&self, place: Place, span: &Span) -> bool {
        self.targets.get(&place).is_none_or(|known| {
            intersects(span, &(known.created..=known.deletion.map_or(u64::MAX, |deletion| deletion.event)))
        })
    }

    fn hosted(&self, cluster: ClusterId, environment: EnvironmentId, span: &Span) -> bool {
        let place = Place::Environment(environment);
        let mut hosts = self.targets.get(&place).into_iter().flat_map(|known| &known.hosts);
        hosts.any(|(host, during)| *host == cluster && intersects(span, during)) && self.existed(place, span)
    }
}

impl KnownTarget {
    fn cluster(&self) -> Option<ClusterId> {
        self.hosts.last().filter(|(_, during)| *during.end() == u64::MAX).map(|(cluster, _)| *cluster)
    }

    fn move_to(&mut self, cluster: Option<ClusterId>, event: u64) {
        if self.cluster() == cluster {
            return;
        }
        if let Some((_, during)) = self.hosts.last_mut() {
            *during = *during.start()..=event.min(*during.end());
        }
        self.hosts.extend(cluster.map(|cluster| (cluster, event..=u64::MAX)));
    }
}

fn intersects(one: &Span, other: &Span) -> bool {
    one.start() <= other.end() && other.start() <= one.end()
}

/// Reads the name from a subject such as "project api" or "environment api / production". Only that text has it.
fn name_in_subject(scope: Scope, subject: &str) -> &str {
    let separator = if scope == Scope::Environment { " / " } else { " " };
    subject.split_once(separator).map_or(subject, |(_, name)| name)
}
