//! The grants of restricted and private projects and clusters (docs/reference/rules.md, section 20).

use crate::ids::{ClusterId, EnvironmentId, MemberId, ProjectId, TeamId};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// A resource whose access can be restricted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Resource {
    Project(ProjectId),
    Cluster(ClusterId),
}

impl From<ProjectId> for Resource {
    fn from(id: ProjectId) -> Self {
        Self::Project(id)
    }
}

impl From<ClusterId> for Resource {
    fn from(id: ClusterId) -> Self {
        Self::Cluster(id)
    }
}

impl Resource {
    pub const fn id(self) -> uuid::Uuid {
        match self {
            Self::Project(id) => id.0,
            Self::Cluster(id) => id.0,
        }
    }
}

/// The limit on opening and reading the requests of a project or a cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum AccessMode {
    /// Everyone with `requests.open`.
    #[default]
    Open,
    /// Only those of them who have a grant.
    Restricted,
    /// Like `restricted`, and its requests are hidden from members without a grant.
    Private,
}

/// The rights that a grant gives.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum GrantLevel {
    /// Opening requests, and approving those whose policies name no approvers.
    #[default]
    Request,
    /// Reading the requests of a private resource, which `request` includes.
    Read,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Grantee {
    Team(TeamId),
    ServiceAccount(MemberId),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct ResourceGrant {
    pub to: Grantee,
    pub level: GrantLevel,
    /// `None` stands for all. Deleted environments stay in the set, so that it never comes to mean that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub environments: Option<BTreeSet<EnvironmentId>>,
}

/// The access to one resource, as it's stored. An open resource keeps its grants, which then have no effect.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResourceAccess {
    pub(crate) mode: AccessMode,
    pub(crate) grants: BTreeSet<ResourceGrant>,
}

impl ResourceAccess {
    pub fn is_restricted(&self) -> bool {
        self.mode != AccessMode::Open
    }

    pub fn is_private(&self) -> bool {
        self.mode == AccessMode::Private
    }

    /// Returns the access of a resource that is restricted to one team.
    pub fn for_team(id: TeamId) -> Self {
        let grant = ResourceGrant { to: Grantee::Team(id), level: GrantLevel::Request, environments: None };
        Self { mode: AccessMode::Restricted, grants: [grant].into() }
    }

    /// Returns the teams that can request in some environment of a restricted resource. An open one has none.
    pub fn own_teams(&self) -> BTreeSet<TeamId> {
        if !self.is_restricted() {
            return BTreeSet::new();
        }
        self.requesters_anywhere().filter_map(|to| if let Grantee::Team(id) = to { Some(id) } else { None }).collect()
    }

    /// Returns the teams that can request in every environment.
    pub fn unlimited_teams(&self) -> BTreeSet<TeamId> {
        self.teams(None)
    }

    /// Returns the service accounts that have a grant to request in some environment.
    pub fn service_accounts(&self) -> BTreeSet<MemberId> {
        self.requesters_anywhere()
            .filter_map(|to| if let Grantee::ServiceAccount(id) = to { Some(id) } else { None })
            .collect()
    }

    fn requesters_anywhere(&self) -> impl Iterator<Item = Grantee> {
        self.grants.iter().filter(|grant| grant.level == GrantLevel::Request).map(|grant| grant.to)
    }

    /// Puts one team in place of those that can request in every environment. Other grants stay.
    #[must_use]
    pub fn moved_to(mut self, id: TeamId) -> Self {
        let replaced = &self.unlimited_teams() | &[id].into();
        self.grants.retain(|grant| !matches!(grant.to, Grantee::Team(team) if replaced.contains(&team)));
        self.grants.extend(Self::for_team(id).grants);
        self
    }

    /// Adds a grant for a service account in all environments.
    #[must_use]
    pub fn with_service_account(mut self, id: MemberId) -> Self {
        let to = Grantee::ServiceAccount(id);
        self.grants.retain(|grant| grant.to != to);
        self.grants.insert(ResourceGrant { to, level: GrantLevel::Request, environments: None });
        self
    }

    /// Removes a service account's grant to request.
    #[must_use]
    pub fn without_service_account(mut self, id: MemberId) -> Self {
        self.grants.retain(|grant| grant.to != Grantee::ServiceAccount(id) || grant.level != GrantLevel::Request);
        self
    }

    /// Whether a service account has a grant to request in an environment, or for the resource as a whole.
    pub fn grants_service_account(&self, id: MemberId, environment: Option<EnvironmentId>) -> bool {
        self.requesters(environment).any(|to| to == Grantee::ServiceAccount(id))
    }

    /// Whether a team can approve in an environment, or for the resource as a whole, that `other` leaves out.
    pub(crate) fn admits_more_than(&self, other: &Self, environment: Option<EnvironmentId>) -> bool {
        other.is_restricted() && !(self.is_restricted() && self.teams(environment).is_subset(&other.teams(environment)))
    }

    /// Like [`Self::admits_more_than`], anywhere in the resource.
    #[cfg(feature = "report")]
    pub(crate) fn is_wider_than(&self, other: &Self) -> bool {
        let named = self.grants.iter().flat_map(|grant| grant.environments.iter().flatten()).copied();
        named.map(Some).chain([None]).any(|environment| self.admits_more_than(other, environment))
    }

    /// Takes back what an earlier change added, and keeps what later ones did.
    pub(crate) fn undo(&mut self, before: &Self, after: &Self) {
        self.grants.retain(|grant| before.grants.contains(grant) || !after.grants.contains(grant));
        self.grants.extend(before.grants.difference(&after.grants).cloned());
        if !after.is_restricted() {
            self.mode = before.mode;
        }
    }

    /// Returns the grantees that can request in an environment, or for the resource as a whole.
    pub(crate) fn requesters(&self, environment: Option<EnvironmentId>) -> impl Iterator<Item = Grantee> {
        let covers = move |limit: &BTreeSet<EnvironmentId>| environment.is_some_and(|id| limit.contains(&id));
        let grants = self.grants.iter().filter(|grant| grant.level == GrantLevel::Request);
        grants.filter(move |grant| grant.environments.as_ref().is_none_or(covers)).map(|grant| grant.to)
    }

    pub(crate) fn teams(&self, environment: Option<EnvironmentId>) -> BTreeSet<TeamId> {
        let team = |grantee| if let Grantee::Team(id) = grantee { Some(id) } else { None };
        self.requesters(environment).filter_map(team).collect()
    }
}

/// The access of each resource that was ever given one. It outlives the resource, so that deleting opens nothing.
pub(crate) type AccessByResource = BTreeMap<Resource, ResourceAccess>;

/// The resources whose access a request must pass, each with the environment that the request names in it.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct AccessScope(Box<[(Resource, Option<EnvironmentId>)]>);

impl AccessScope {
    pub(crate) fn new(parts: impl IntoIterator<Item = (Resource, Option<EnvironmentId>)>) -> Self {
        Self(BTreeSet::from_iter(parts).into_iter().collect())
    }

    pub(crate) fn resources(&self) -> impl Iterator<Item = Resource> {
        self.0.iter().map(|(resource, _)| *resource)
    }

    pub(crate) fn restricted<'a>(
        &'a self,
        all: &'a AccessByResource,
    ) -> impl Iterator<Item = (Resource, Option<EnvironmentId>, &'a ResourceAccess)> {
        self.0.iter().filter_map(|(resource, environment)| {
            Some((*resource, *environment, all.get(resource).filter(|access| access.is_restricted())?))
        })
    }
}

/// The people who could request in a scope: those who are in a team of each set. Everyone, if there is no set.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Insiders(pub BTreeSet<BTreeSet<TeamId>>);

impl Insiders {
    pub fn is_everyone(&self) -> bool {
        self.0.is_empty()
    }

    pub fn includes(&self, teams: &BTreeSet<TeamId>) -> bool {
        self.0.iter().all(|granted| !granted.is_disjoint(teams))
    }
}
