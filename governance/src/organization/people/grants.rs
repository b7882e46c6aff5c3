//! Applies [`crate::organization::grants`] to people. The roster holds the grants, because they decide who approves, as teams do.

use super::{Member, Permission, Roster};
use crate::ids::{EnvironmentId, MemberId, TeamId};
use crate::organization::grants::{AccessByResource, AccessScope, Grantee, Insiders, Resource, ResourceAccess};
use std::collections::BTreeSet;

impl Roster {
    /// Sets the access of these resources, and keeps that of all others.
    #[must_use]
    pub fn with_access(mut self, access: impl IntoIterator<Item = (Resource, ResourceAccess)>) -> Self {
        let mut all = AccessByResource::clone(&self.data.access);
        all.extend(access);
        self.data.has_restrictions = all.values().any(ResourceAccess::is_restricted);
        self.data.access = all.into();
        self
    }

    pub fn access(&self, resource: Resource) -> ResourceAccess {
        self.data.access.get(&resource).cloned().unwrap_or_default()
    }

    pub(crate) fn all_access(&self) -> &AccessByResource {
        &self.data.access
    }

    /// Whether the rosters differ in nothing but the access of resources.
    pub(crate) fn has_same_people(&self, other: &Self) -> bool {
        let mut own = self.clone();
        own.data.access = other.data.access.clone();
        own.data.has_restrictions = other.data.has_restrictions;
        own == *other
    }

    /// Whether any project or cluster is restricted.
    pub fn has_restrictions(&self) -> bool {
        self.data.has_restrictions
    }

    pub fn is_restricted(&self, scope: &AccessScope) -> bool {
        scope.restricted(&self.data.access).next().is_some()
    }

    pub fn has_private_resources(&self) -> bool {
        self.has_restrictions() && self.data.access.values().any(ResourceAccess::is_private)
    }

    /// Returns the parts of the scope that are private.
    pub fn private_resources(&self, scope: &AccessScope) -> impl Iterator<Item = Resource> {
        scope.resources().filter(|resource| self.data.access.get(resource).is_some_and(ResourceAccess::is_private))
    }

    /// Returns the private resources in which a member or service account has no grant of any level.
    pub(crate) fn hidden_resources(&self, id: MemberId) -> BTreeSet<Resource> {
        let is_granted = |access: &ResourceAccess| access.grants.iter().any(|grant| self.is_among(id, grant.to));
        let hidden = self.data.access.iter().filter(|(_, access)| access.is_private() && !is_granted(access));
        hidden.map(|(resource, _)| *resource).collect()
    }

    fn is_among(&self, id: MemberId, grantee: Grantee) -> bool {
        match grantee {
            Grantee::Team(team) => self.member(id).is_some_and(|member| member.teams.contains(&team)),
            Grantee::ServiceAccount(account) => account == id,
        }
    }

    /// Returns the first part of the scope in which a member or service account can't request, with the teams that can.
    pub(crate) fn missing_grant(
        &self,
        id: MemberId,
        scope: &AccessScope,
    ) -> Option<(Resource, Option<EnvironmentId>, BTreeSet<TeamId>)> {
        let includes = |grantee| self.is_among(id, grantee);
        let mut restricted = scope.restricted(&self.data.access);
        let (resource, environment, access) =
            restricted.find(|(_, environment, access)| !access.requesters(*environment).any(includes))?;
        Some((resource, environment, access.teams(environment)))
    }

    /// Counts the people who approve in a project that is restricted to these teams, if its policies name no one.
    pub fn count_approvers_in(&self, teams: impl IntoIterator<Item = TeamId>) -> usize {
        let members = BTreeSet::from_iter(teams.into_iter().flat_map(|team| self.all_in_team(team)).copied());
        let can_approve =
            |id: &MemberId| self.has_permission(*id, Permission::RequestsReview) && self.duplicate_of(*id).is_none();
        members.into_iter().filter(can_approve).count()
    }

    pub fn has_grant(&self, id: MemberId, scope: &AccessScope) -> bool {
        self.missing_grant(id, scope).is_none()
    }

    /// Returns the roster for judging one request: a policy that names no approvers is open only to those who could
    /// request in `scope`. Don't keep the result for other requests.
    #[must_use]
    pub fn within(&self, scope: &AccessScope) -> Self {
        self.narrowed_to(self.insiders_of(scope))
    }

    pub(crate) fn insiders_of(&self, scope: &AccessScope) -> Insiders {
        Insiders(
            scope.restricted(&self.data.access).map(|(_, environment, access)| access.teams(environment)).collect(),
        )
    }

    /// Without a restriction, an earlier narrowing stays. A closed request's snapshot relies on that.
    pub(crate) fn narrowed_to(&self, insiders: Insiders) -> Self {
        if insiders.is_everyone() {
            return self.clone();
        }
        Self { narrowing: Some(self.data.caches.narrowing(insiders)), ..self.clone() }
    }

    /// Whether [`Self::within`] has left anyone out.
    pub const fn is_narrowed(&self) -> bool {
        self.narrowing.is_some()
    }

    pub(crate) fn insiders(&self) -> Option<&Insiders> {
        self.narrowing.as_ref().map(|narrowing| &narrowing.insiders)
    }

    pub(crate) fn is_insider(&self, member: &Member) -> bool {
        self.narrowing.as_ref().is_none_or(|narrowing| narrowing.insiders.includes(&member.teams))
    }

    /// Returns the teams that approve where a policy names no one, if one list of teams says that exactly.
    pub(crate) fn insider_teams(&self) -> Option<&BTreeSet<TeamId>> {
        let sets = &self.narrowing.as_ref()?.insiders.0;
        sets.iter().find(|smallest| sets.iter().all(|other| smallest.is_subset(other)))
    }
}
