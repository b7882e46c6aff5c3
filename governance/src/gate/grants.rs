//! Finds the resources whose access a request must pass, and words the refusal (docs/reference/rules.md, section 20).

use crate::facts::Facts;
use crate::ids::ClusterId;
use crate::organization::action::{Action, Definition, Executor};
use crate::organization::actor::Actor;
use crate::organization::grants::{AccessScope, Resource};
use crate::organization::resources::{Place, Resources, Scope, Target};
use crate::refusal::Violation;
use crate::support::list::join_with_conjunction;
use crate::support::names::sort_key;

/// Returns the targets' projects, and their clusters if the action is one for clusters. `host` is the cluster of a target
/// that names none. Changes of policies and starts of break-glass belong to the whole organization.
pub fn access_scope(definition: &Definition, targets: &[Target], host: Option<ClusterId>) -> AccessScope {
    if matches!(definition.action, Action::EnvironmentPolicyUpdate | Action::BreakGlassInitiate) {
        return AccessScope::default();
    }
    let is_for_clusters = definition.targets.contains(&Scope::Cluster);
    AccessScope::new(targets.iter().flat_map(|target| {
        let project = target.project.map(|id| (Resource::Project(id), target.environment));
        let cluster = if is_for_clusters { target.cluster.or(host) } else { None };
        project.into_iter().chain(cluster.map(|id| (Resource::Cluster(id), None)))
    }))
}

/// The same for a request that would be opened now. Several targets share their cluster.
pub fn current_access_scope(action: Action, targets: &[Target], resources: &Resources) -> AccessScope {
    let host = targets.iter().find_map(|target| resources.cluster_of(target));
    access_scope(&resources.actions().definition_or_placeholder(action), targets, host)
}

impl From<Resource> for Place {
    fn from(resource: Resource) -> Self {
        match resource {
            Resource::Project(id) => Self::Project(id),
            Resource::Cluster(id) => Self::Cluster(id),
        }
    }
}

/// The way in which a request arrives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    Caller,
    /// A change on a cluster, for which its gate opens the request.
    ClusterGate,
    /// A person asks for a role in other systems, which always takes a second person or break-glass.
    Role,
}

impl Origin {
    /// Kubernetes has authorized what reaches a gate, and the actions that Countersign runs have their own permissions.
    pub fn needs_grant(self, action: Action) -> bool {
        self != Self::ClusterGate && action.executor() != Executor::Countersign
    }
}

/// A restricted resource that a request has no right to reach.
pub(crate) struct MissingGrant {
    resource: String,
    cause: Cause,
}

enum Cause {
    /// The opener can't request there. The `teams` can, and are sorted.
    Opener { name: String, teams: Vec<String> },
    /// The resource wasn't part of the request at its opening.
    AddedLater,
}

impl MissingGrant {
    pub fn find(origin: Origin, opener: &Actor, action: Action, targets: &[Target], facts: &Facts) -> Option<Self> {
        let Facts { roster, resources, .. } = facts;
        if !roster.has_restrictions() || !origin.needs_grant(action) {
            return None;
        }
        let member = opener.member_id()?;
        let (resource, environment, teams) =
            roster.missing_grant(member, &current_access_scope(action, targets, resources))?;
        let mut teams: Vec<String> = teams.into_iter().filter_map(|id| Some(roster.team(id)?.name.clone())).collect();
        teams.sort_by_cached_key(|name| sort_key(name));
        Some(Self {
            resource: environment.map_or(resource.into(), Place::Environment).describe(resources),
            cause: Cause::Opener { name: roster.member_name(member).to_owned(), teams },
        })
    }

    pub fn added_later(resource: Resource, resources: &Resources) -> Self {
        Self { resource: Place::from(resource).describe(resources), cause: Cause::AddedLater }
    }

    pub fn refusal(self) -> Violation {
        let resource = self.resource;
        Violation::no_access(match self.cause {
            Cause::Opener { name, teams } if teams.is_empty() => t!(grants.ask_admin, name, resource),
            Cause::Opener { name, teams } => {
                t!(grants.ask_teams, name, resource, teams = join_with_conjunction(&teams, t!(grants.or)))
            }
            Cause::AddedLater => t!(grants.added, resource),
        })
    }

    /// Returns what a break-glass session records as skipped.
    pub fn skipped(self) -> Violation {
        Violation::no_access(t!(grants.skipped, resource = self.resource))
    }

    /// Returns the warning for the approvers of a pending request.
    pub fn warning(self) -> String {
        match self.cause {
            Cause::Opener { name, .. } => t!(grants.lost_warning, name, resource = self.resource),
            Cause::AddedLater => t!(grants.added_warning, resource = self.resource),
        }
    }

    pub fn lost(self) -> Violation {
        Violation::access_lost(match self.cause {
            Cause::Opener { name, .. } => t!(grants.lost, name, resource = self.resource),
            Cause::AddedLater => t!(grants.added, resource = self.resource),
        })
    }
}
