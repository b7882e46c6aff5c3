//! Loads members' provider groups, from their last login and from SCIM, and syncs the teams and org roles that the
//! groups grant.

use super::Provider;
use crate::accounts::provisioning::add_member;
use crate::directory::members::describe_membership_changes;
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::identity::scim::groups::GroupUserSelection;
use crate::store::identity::scim::{self, Lookup};
use crate::store::identity::{logins, providers};
use crate::store::organization::members;
use crate::{Error, System};
use governance::event::{Actor, EventDetail};
use governance::ids::{MemberId, OrganizationId};
use governance::organization::people::{Member, Roster};
use governance::organization::scim::KnownGroups;
use governance::organization::single_sign_on::{ProviderIdentity, SignOnRules};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// Group names by member, for the members whose groups at a provider are known.
pub(super) type GroupsByMember = BTreeMap<MemberId, BTreeSet<String>>;

/// Loads the provider groups of one member, or of all members if `only` is `None`.
pub(super) async fn load(
    tx: &Tx,
    organization: OrganizationId,
    provider: &Provider,
    only: Option<MemberId>,
) -> Result<GroupsByMember, Error> {
    let links = match only {
        _ if !provider.sends_groups => Vec::new(),
        None => providers::for_organization(tx, organization).await?,
        Some(member) => {
            let login = logins::for_member(tx, member).await?;
            providers::for_login(tx, login.id).await?.into_iter().map(|link| (member, link)).collect()
        }
    };
    let mut known: BTreeMap<MemberId, KnownGroups> = BTreeMap::new();
    for (member, link) in links.into_iter().filter(|(_, link)| link.issuer == provider.issuer) {
        known.entry(member).or_default().at_login = link.groups;
    }
    for (member, left) in scim::removals::left_groups(tx, organization, &provider.issuer, only).await? {
        known.entry(member).or_default().left = left;
    }
    let any_group_was_sent = match scim::connections::find(tx, organization, &provider.issuer).await? {
        Some(connection) => add_scim_groups(tx, connection.id, only, &mut known).await?,
        None => false,
    };
    Ok(known.into_iter().filter_map(|(member, groups)| Some((member, groups.all(any_group_was_sent)?))).collect())
}

/// Adds members' SCIM groups to `known`, and returns whether any SCIM group was found.
async fn add_scim_groups(
    tx: &Tx,
    connection: Uuid,
    only: Option<MemberId>,
    known: &mut BTreeMap<MemberId, KnownGroups>,
) -> Result<bool, Error> {
    let (with, users) = match only {
        None => (GroupUserSelection::All, scim::users::find(tx, connection, Lookup::All).await?),
        Some(member) => match scim::users::for_member(tx, connection, member).await? {
            Some(user) => (GroupUserSelection::Only(user.resource.id), vec![user]),
            None => return Ok(false),
        },
    };
    let groups = scim::groups::find(tx, connection, Lookup::All, with).await?;
    let mut groups_by_user: BTreeMap<Uuid, BTreeSet<String>> = BTreeMap::new();
    for group in &groups {
        for user in &group.attributes.users {
            groups_by_user.entry(*user).or_default().extend(group.attributes.names());
        }
    }
    for (member, user) in users.iter().filter_map(|user| Some((user.member?, user.resource.id))) {
        known.entry(member).or_default().sent = Some(groups_by_user.remove(&user).unwrap_or_default());
    }
    Ok(!groups.is_empty())
}

/// Returns a copy of the member with the teams and org roles that the rules grant for `groups`.
pub(super) fn apply_rules(
    rules: &SignOnRules,
    provider: &Provider,
    member: &Member,
    groups: &BTreeSet<String>,
) -> Member {
    rules.apply_to_member(
        member,
        &ProviderIdentity { issuer: &provider.issuer, email: &member.email, groups: Some(groups) },
    )
}

/// The context for applying a provider's changes to an organization's members. The organization must be locked.
#[derive(Clone, Copy)]
pub(super) struct MemberSync<'a> {
    pub tx: &'a Tx,
    pub system: &'a System,
    pub organization: OrganizationId,
    pub provider: &'a Provider,
    /// The roster before these changes.
    pub roster: &'a Roster,
}

impl MemberSync<'_> {
    pub(super) async fn rules(self) -> Result<SignOnRules, Error> {
        Ok(providers::rules(self.tx, self.organization).await?.without_deleted(self.roster))
    }

    /// Updates a member from `before` to the teams and org roles of `desired`, with the group rules applied on top.
    pub(super) async fn sync_groups(self, before: &Member, desired: &Member) -> Result<(), Error> {
        match load(self.tx, self.organization, self.provider, Some(before.id)).await?.get(&before.id) {
            Some(groups) => {
                self.save_memberships(before, &apply_rules(&self.rules().await?, self.provider, desired, groups)).await
            }
            None => self.save_memberships(before, desired).await,
        }
    }

    /// Applies the group rules to every member whose groups are known.
    pub(super) async fn sync_all_groups(self) -> Result<(), Error> {
        let rules = self.rules().await?;
        if rules.groups.is_empty() {
            return Ok(());
        }
        for (id, groups) in load(self.tx, self.organization, self.provider, None).await? {
            let member = self.roster.member(id).ok_or(Error::NotFound(t!(errors.member)))?;
            self.save_memberships(member, &apply_rules(&rules, self.provider, member, &groups)).await?;
        }
        Ok(())
    }

    /// Saves and records the teams and org roles that a member gains and loses.
    pub(super) async fn save_memberships(self, before: &Member, after: &Member) -> Result<(), Error> {
        let changes = describe_membership_changes(before, after, self.roster);
        if changes.is_empty() {
            return Ok(());
        }
        members::sync_teams_and_roles(self.tx, before, after).await?;
        self.log_change(&after.name, changes.join("; ")).await
    }

    /// Records an audit event for a change that the provider made to the named member.
    pub(super) async fn log_change(self, name: &str, change: String) -> Result<(), Error> {
        self.log(name, EventDetail::MemberSynced { provider: self.provider.name.clone(), change }).await
    }

    /// Records an audit event about the named member, with the system as the actor.
    pub(super) async fn log(self, name: &str, detail: EventDetail) -> Result<(), Error> {
        events::record_as(self.tx, self.system, self.organization, Actor::System, t!(subjects.member, name), detail)
            .await
    }

    /// Adds a login as a member without teams or org roles.
    pub(super) async fn add_member(self, login: &logins::Login, name: String) -> Result<Member, Error> {
        let Self { tx, system, organization, .. } = self;
        let id = add_member(tx, system, organization, login, &name, [], []).await?;
        let subject = t!(subjects.member, name);
        events::record_as(tx, system, organization, Actor::member(id), subject, EventDetail::MemberJoined).await?;
        Ok(Member {
            id,
            name,
            email: login.email.clone(),
            active: true,
            teams: BTreeSet::new(),
            roles: BTreeSet::new(),
        })
    }
}
