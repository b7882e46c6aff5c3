//! Finds the resources whose access a request must pass, and words the refusal (docs/rules.md, section 20).

use crate::action::{Action, Definition, Executor};
use crate::facts::Facts;
use crate::grants::{AccessScope, Resource};
use crate::ids::{ClusterId, MemberId};
use crate::list::join_with_conjunction;
use crate::names::sort_key;
use crate::refusal::Violation;
use crate::resources::{Directory, Place, Scope, Target};

/// Returns the targets' projects, and their clusters if the action is one for clusters. `host` is the cluster of a target
/// that names none. Changes of policies and starts of break-glass belong to the whole organization.
pub fn access_scope(definition: &Definition, targets: &[Target], host: Option<ClusterId>) -> AccessScope {
    if matches!(definition.action, Action::EnvironmentPolicyUpdate | Action::BreakGlassInitiate) {
        return AccessScope::default();
    }
    let is_for_clusters = definition.targets.contains(&Scope::Cluster);
    AccessScope::new(targets.iter().flat_map(|target| {
        let project = target.project.map(|id| (Resource::Project(id), target.environment));
        let cluster = target.cluster.or(host).filter(|_| is_for_clusters).map(|id| (Resource::Cluster(id), None));
        project.into_iter().chain(cluster)
    }))
}

/// The same for a request that would be opened now. Several targets share their cluster.
pub fn current_access_scope(action: Action, targets: &[Target], directory: &Directory) -> AccessScope {
    let host = targets.iter().find_map(|target| directory.cluster_of(target));
    access_scope(&directory.actions().definition_or_placeholder(action), targets, host)
}

impl From<Resource> for Place {
    fn from(resource: Resource) -> Self {
        match resource {
            Resource::Project(id) => Self::Project(id),
            Resource::Cluster(id) => Self::Cluster(id),
        }
    }
}

/// A resource in which someone can't request.
pub(crate) struct MissingGrant {
    name: String,
    resource: String,
    /// The teams that can, sorted.
    teams: Vec<String>,
}

impl MissingGrant {
    /// The actions that Countersign runs need their own permissions instead of a grant.
    pub fn find(member: MemberId, action: Action, targets: &[Target], facts: &Facts) -> Option<Self> {
        let Facts { roster, directory, .. } = facts;
        if !roster.has_restrictions() || action.executor() == Executor::Countersign {
            return None;
        }
        let (resource, environment, teams) =
            roster.missing_grant(member, &current_access_scope(action, targets, directory))?;
        let mut teams: Vec<String> = teams.into_iter().filter_map(|id| Some(roster.team(id)?.name.clone())).collect();
        teams.sort_by_cached_key(|name| sort_key(name));
        Some(Self {
            name: roster.member_name(member).to_owned(),
            resource: environment.map_or(resource.into(), Place::Environment).describe(directory),
            teams,
        })
    }

    pub fn refusal(self) -> Violation {
        let Self { name, resource, teams } = self;
        Violation::no_access(match teams.is_empty() {
            true => t!(grants.ask_admin, name, resource),
            false => t!(grants.ask_teams, name, resource, teams = join_with_conjunction(&teams, t!(grants.or))),
        })
    }

    /// Returns what a break-glass session records as skipped.
    pub fn skipped(self) -> Violation {
        Violation::no_access(t!(grants.skipped, resource = self.resource))
    }

    /// Returns the warning for the approvers of a pending request.
    pub fn warning(self) -> String {
        t!(grants.lost_warning, name = self.name, resource = self.resource)
    }

    pub fn lost(self) -> Violation {
        Violation::access_lost(t!(grants.lost, name = self.name, resource = self.resource))
    }
}
