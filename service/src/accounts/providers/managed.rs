//! Member fields that a provider controls. They can't be changed manually, because the provider would undo the change.
//! Manual deactivation is always allowed, because an emergency can't wait for a provider.

use super::groups;
use crate::store::Tx;
use crate::store::identity::providers;
use crate::store::identity::scim::{Lookup, connections, users};
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::FieldErrors;
use governance::ids::{MemberId, OrgRoleId, OrganizationId, TeamId};
use governance::organization::people::{Member, Roster};
use governance::organization::single_sign_on::Memberships;
use std::collections::BTreeMap;

/// The member fields that providers control in an organization. Each `String` is the controlling provider's name.
#[derive(Clone, Debug, Default)]
pub struct ProviderManagedFields {
    memberships: BTreeMap<MemberId, Vec<(String, Memberships)>>,
    names: BTreeMap<MemberId, String>,
    deactivated: BTreeMap<MemberId, String>,
}

impl ProviderManagedFields {
    /// Loads the managed fields of all members in the caller's organization, for display.
    pub async fn show(system: &System, caller: &Caller) -> Result<Self, Error> {
        let tx = system.store.read().await?;
        tx.permissions(caller).await?;
        Self::for_organization(&tx, system, caller.organization).await
    }

    /// Loads the managed fields of one member. The result has no data about other members.
    pub async fn show_member(system: &System, caller: &Caller, member: MemberId) -> Result<Self, Error> {
        let tx = system.store.read().await?;
        tx.permissions(caller).await?;
        facts::roster(&tx, caller.organization).await?.member(member).ok_or(Error::NotFound(t!(errors.member)))?;
        Self::load(&tx, system, caller.organization, Some(member)).await
    }

    pub(crate) async fn for_organization(
        tx: &Tx,
        system: &System,
        organization: OrganizationId,
    ) -> Result<Self, Error> {
        Self::load(tx, system, organization, None).await
    }

    /// Loads the managed fields of one member, or of all members if `only` is `None`.
    async fn load(
        tx: &Tx,
        system: &System,
        organization: OrganizationId,
        only: Option<MemberId>,
    ) -> Result<Self, Error> {
        let mut managed = Self::default();
        if system.providers().is_empty() {
            return Ok(managed);
        }
        let rules = providers::rules(tx, organization).await?;
        for provider in system.providers() {
            let controlled = rules.managed(&provider.issuer);
            if controlled != Memberships::default() {
                for member in groups::load(tx, organization, provider, only).await?.into_keys() {
                    managed.memberships.entry(member).or_default().push((provider.name.clone(), controlled.clone()));
                }
            }
            let Some(connection) = connections::find(tx, organization, &provider.issuer).await? else { continue };
            let scim_users = match only {
                Some(member) => Vec::from_iter(users::for_member(tx, connection.id, member).await?),
                None => users::find(tx, connection.id, Lookup::All).await?,
            };
            for user in scim_users {
                let by_provider = user.member.map(|member| (member, provider.name.clone()));
                managed.names.extend(user.resource.attributes.member_name().and(by_provider.clone()));
                managed.deactivated.extend(by_provider.filter(|_| !user.active));
            }
        }
        Ok(managed)
    }

    /// Returns the provider that controls the member's name.
    pub fn name(&self, member: MemberId) -> Option<&str> {
        self.names.get(&member).map(String::as_str)
    }

    /// Returns the provider that deactivated the member. Only that provider can reactivate them.
    pub fn deactivated(&self, member: MemberId) -> Option<&str> {
        self.deactivated.get(&member).map(String::as_str)
    }

    /// Returns the provider whose groups control any of the member's teams or org roles.
    pub fn provider(&self, member: MemberId) -> Option<&str> {
        self.find_provider(member, |_| true)
    }

    /// Returns the provider whose groups control whether the member is in `team`.
    pub fn team(&self, member: MemberId, team: TeamId) -> Option<&str> {
        self.find_provider(member, |decided| decided.teams.contains(&team))
    }

    /// Returns the provider whose groups control whether the member has `role`.
    pub fn role(&self, member: MemberId, role: OrgRoleId) -> Option<&str> {
        self.find_provider(member, |decided| decided.roles.contains(&role))
    }

    fn find_provider(&self, member: MemberId, predicate: impl Fn(&Memberships) -> bool) -> Option<&str> {
        let entry = self.memberships.get(&member)?.iter().find(|(_, controlled)| predicate(controlled))?;
        Some(&entry.0)
    }

    /// Fails with [`Error::Invalid`] if a manual change to a member touches a field that a provider controls.
    pub(crate) fn check_member_change(&self, before: &Member, after: &Member, roster: &Roster) -> Result<(), Error> {
        let mut errors = FieldErrors::default();
        if let Some(provider) = self.name(before.id).filter(|_| before.name != after.name) {
            errors.add("name", t!(single_sign_on.name_managed, provider));
        }
        if let Some(provider) = self.deactivated(before.id).filter(|_| after.active && !before.active) {
            errors.add("active", t!(single_sign_on.deactivated_there, provider));
        }
        for team in before.teams.symmetric_difference(&after.teams) {
            if let Some(provider) = self.team(before.id, *team) {
                errors.add("teams", managed_by_provider_message(roster.team_name(*team), provider));
            }
        }
        for role in before.roles.symmetric_difference(&after.roles) {
            if let Some(provider) = self.role(before.id, *role) {
                errors.add("orgRoles", managed_by_provider_message(roster.role_name(*role), provider));
            }
        }
        Ok(errors.or(())?)
    }

    /// Fails with [`Error::Invalid`] if a provider controls the team membership of any `moved` member.
    pub(crate) fn check_team_change<'a>(
        &self,
        team: TeamId,
        moved: impl IntoIterator<Item = &'a MemberId>,
        roster: &Roster,
    ) -> Result<(), Error> {
        let mut errors = FieldErrors::default();
        for member in moved {
            if let Some(provider) = self.team(*member, team) {
                errors.add("members", managed_by_provider_message(roster.member_name(*member), provider));
            }
        }
        Ok(errors.or(())?)
    }
}

fn managed_by_provider_message(name: &str, provider: &str) -> String {
    t!(single_sign_on.groups_managed, name, provider)
}
