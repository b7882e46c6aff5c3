//! The roster: an organization's members, teams, org roles and permissions (docs/reference/rules.md, section 11).

mod accounts;
mod co_requesters;
mod delegation;
mod duplicates;
mod grants;
mod list_parser;
mod unconfirmed;

pub use crate::organization::permission::Permission;
pub use crate::organization::requesters::Requesters;
pub(crate) use accounts::starter_name;
pub use accounts::{CodeHost, ServiceAccount, account_name};
pub use delegation::Delegation;
pub use duplicates::Identifiers;
pub use list_parser::{parse_addresses, parse_people_list};
pub use unconfirmed::Unconfirmed;

use crate::ids::{MemberId, OrgRoleId, TeamId};
use crate::organization::action::Action;
use crate::organization::grants::AccessByResource;
use crate::support::memo::{Narrowing, RosterCaches};
use crate::support::names;
use crate::support::shared::Shared;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The role that holds every permission and whose last holder can't be removed.
pub const OWNER: &str = "owner";

/// Returns the built-in org roles of a new organization, with their permissions.
pub fn built_in_roles() -> [(&'static str, BTreeSet<Permission>); 4] {
    let all: BTreeSet<Permission> = Permission::ALL.iter().copied().collect();
    let mut admin = all.clone();
    admin.remove(&Permission::BreakGlassInitiate);
    [
        (OWNER, all),
        ("admin", admin),
        ("auditor", BTreeSet::from([Permission::AuditRead, Permission::BreakGlassReview])),
        ("member", BTreeSet::from([Permission::RequestsOpen, Permission::RequestsReview])),
    ]
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OrgRole {
    pub id: OrgRoleId,
    pub name: String,
    pub permissions: BTreeSet<Permission>,
    /// Built-in roles keep their name and can't be deleted.
    pub built_in: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Team {
    pub id: TeamId,
    pub name: String,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    pub id: MemberId,
    pub name: String,
    /// The lowercase email address, unique within the organization.
    pub email: String,
    pub active: bool,
    pub teams: BTreeSet<TeamId>,
    pub roles: BTreeSet<OrgRoleId>,
}

impl Member {
    /// For lists in which a name alone could mean the wrong person.
    pub fn name_with_email(&self) -> String {
        format!("{} ({})", self.name, self.email)
    }
}

/// A snapshot of the people in one organization. Clones share their data.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Roster {
    data: Shared<RosterData>,
    /// The delegations that are currently in effect.
    delegations: Shared<Vec<Delegation>>,
    /// Set by [`Self::within`].
    narrowing: Option<Arc<Narrowing>>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct RosterData {
    members: Shared<BTreeMap<MemberId, Member>>,
    teams: BTreeMap<TeamId, Team>,
    roles: BTreeMap<OrgRoleId, OrgRole>,
    /// The active members of each team. Precomputed for frequent lookups, as are `with_role` and `reviewers`.
    in_team: BTreeMap<TeamId, Vec<MemberId>>,
    with_role: BTreeMap<OrgRoleId, Vec<MemberId>>,
    reviewers: Vec<MemberId>,
    /// The number of members with each role, active or not.
    holder_counts: BTreeMap<OrgRoleId, usize>,
    /// The members of each team, active or not.
    all_in_team: BTreeMap<TeamId, Vec<MemberId>>,
    accounts: BTreeMap<MemberId, ServiceAccount>,
    /// Members by their lowercase username at each code host.
    code_hosts: BTreeMap<(CodeHost, String), MemberId>,
    /// Maps each member who is the same person as another member to the one who counts in their place.
    duplicates: BTreeMap<MemberId, MemberId>,
    unconfirmed: BTreeMap<uuid::Uuid, Unconfirmed>,
    co_requesters: BTreeMap<crate::ids::RequestId, MemberId>,
    access: Shared<AccessByResource>,
    has_restrictions: bool,
    caches: RosterCaches,
}

impl Roster {
    pub fn new(
        members: impl IntoIterator<Item = Member>,
        teams: impl IntoIterator<Item = Team>,
        roles: impl IntoIterator<Item = OrgRole>,
    ) -> Self {
        let mut data = RosterData {
            members: BTreeMap::from_iter(members.into_iter().map(|member| (member.id, member))).into(),
            teams: teams.into_iter().map(|team| (team.id, team)).collect(),
            roles: roles.into_iter().map(|role| (role.id, role)).collect(),
            ..RosterData::default()
        };
        let can_review = |role: &OrgRole| role.permissions.contains(&Permission::RequestsReview);
        let reviewing: BTreeSet<OrgRoleId> =
            data.roles.values().filter(|role| can_review(role)).map(|r| r.id).collect();
        for member in data.members.values().filter(|member| member.active) {
            for team in &member.teams {
                data.in_team.entry(*team).or_default().push(member.id);
            }
            for role in &member.roles {
                data.with_role.entry(*role).or_default().push(member.id);
            }
            if !member.roles.is_disjoint(&reviewing) {
                data.reviewers.push(member.id);
            }
        }
        for member in data.members.values() {
            for team in &member.teams {
                data.all_in_team.entry(*team).or_default().push(member.id);
            }
            for role in &member.roles {
                *data.holder_counts.entry(*role).or_default() += 1;
            }
        }
        Self { data: Shared::from(data), delegations: Shared::default(), narrowing: None }
    }

    /// Returns the roster with these delegations in effect, except any whose delegator or delegate is inactive.
    #[must_use]
    pub fn with_delegations(self, delegations: impl IntoIterator<Item = Delegation>) -> Self {
        let active = |id| self.active(id).is_some();
        let is_valid = |delegation: &Delegation| active(delegation.from) && active(delegation.to);
        let delegations: Vec<Delegation> = delegations.into_iter().filter(is_valid).collect();
        Self { delegations: Shared::from(delegations), ..self }
    }

    /// Whether both rosters share their data and have equal delegations. A cheap check that doesn't compare members.
    pub fn is_copy_of(&self, other: &Self) -> bool {
        self.data.is_copy_of(&other.data) && self.delegations == other.delegations && self.narrowing == other.narrowing
    }

    /// Returns the delegations that are currently in effect.
    pub fn delegations(&self) -> &[Delegation] {
        &self.delegations
    }

    /// Returns the delegation in which this member is the delegator.
    pub fn delegation_of(&self, id: MemberId) -> Option<&Delegation> {
        self.delegations.iter().find(|delegation| delegation.from == id)
    }

    /// Returns the members for whom this member acts as a delegate.
    pub fn acts_for(&self, id: MemberId) -> impl Iterator<Item = MemberId> {
        self.delegations.iter().filter(move |delegation| delegation.to == id).map(|delegation| delegation.from)
    }

    /// Returns all members, active or not.
    pub fn members(&self) -> impl Iterator<Item = &Member> + Clone {
        self.data.members.values()
    }

    pub fn teams(&self) -> impl Iterator<Item = &Team> + Clone {
        self.data.teams.values()
    }

    pub fn roles(&self) -> impl Iterator<Item = &OrgRole> + Clone {
        self.data.roles.values()
    }

    /// Returns the member, active or not.
    pub fn member(&self, id: MemberId) -> Option<&Member> {
        self.data.members.get(&id)
    }

    /// Returns the member only if they're active.
    pub fn active(&self, id: MemberId) -> Option<&Member> {
        self.member(id).filter(|member| member.active)
    }

    pub fn team(&self, id: TeamId) -> Option<&Team> {
        self.data.teams.get(&id)
    }

    pub fn role(&self, id: OrgRoleId) -> Option<&OrgRole> {
        self.data.roles.get(&id)
    }

    /// Returns the active members of a team, ordered by ID.
    pub fn in_team(&self, id: TeamId) -> &[MemberId] {
        self.data.in_team.get(&id).map_or(&[], Vec::as_slice)
    }

    /// Returns the members of a team, active or not, ordered by ID.
    pub fn all_in_team(&self, id: TeamId) -> &[MemberId] {
        self.data.all_in_team.get(&id).map_or(&[], Vec::as_slice)
    }

    /// Returns the members of a team, active or not, ordered by name. All teams are sorted once per roster.
    pub fn all_in_team_by_name(&self, id: TeamId) -> &[MemberId] {
        let sorted = self.data.caches.sorted_teams.get_or_init(|| {
            let mut teams = self.data.all_in_team.clone();
            for members in teams.values_mut() {
                members.sort_by_cached_key(|member| names::sort_key(self.member_name(*member)));
            }
            teams
        });
        sorted.get(&id).map_or(&[], Vec::as_slice)
    }

    /// Returns the active members who hold an org role, ordered by ID.
    pub fn with_role(&self, id: OrgRoleId) -> &[MemberId] {
        self.data.with_role.get(&id).map_or(&[], Vec::as_slice)
    }

    /// Counts the members who hold an org role, active or not.
    pub fn count_holders(&self, id: OrgRoleId) -> usize {
        self.data.holder_counts.get(&id).copied().unwrap_or_default()
    }

    /// Returns the active members who can review requests, ordered by ID.
    pub fn reviewers(&self) -> &[MemberId] {
        &self.data.reviewers
    }

    /// Returns the cached analyses of policies and requests for this roster.
    pub(crate) fn caches(&self) -> &RosterCaches {
        self.narrowing.as_ref().map_or(&self.data.caches, |narrowing| &narrowing.caches)
    }

    /// Returns the permissions of an active service account, or the union over an active member's roles. Empty for
    /// anyone else.
    pub fn permissions(&self, id: MemberId) -> BTreeSet<Permission> {
        if let Some(account) = self.service_account(id) {
            return if account.active { account.permissions.clone() } else { BTreeSet::new() };
        }
        self.active(id)
            .into_iter()
            .flat_map(|member| &member.roles)
            .filter_map(|role| self.data.roles.get(role))
            .flat_map(|role| role.permissions.iter().copied())
            .collect()
    }

    /// Whether an active member or service account holds the permission.
    pub fn has_permission(&self, id: MemberId, permission: Permission) -> bool {
        if let Some(account) = self.service_account(id) {
            return account.active && account.permissions.contains(&permission);
        }
        self.active(id).is_some_and(|member| self.roles_grant(member, permission))
    }

    /// Whether one of a member's org roles has the permission.
    pub(crate) fn roles_grant(&self, member: &Member, permission: Permission) -> bool {
        member.roles.iter().filter_map(|role| self.role(*role)).any(|role| role.permissions.contains(&permission))
    }

    /// Whether an active member has the permissions to request an action.
    pub fn can_request(&self, id: MemberId, action: Action) -> bool {
        action.required_permissions().iter().all(|needed| self.has_permission(id, *needed))
    }

    /// Finds a member by ID, email address (also `Name <a@example.com>`) or name, as people write them in policies.
    /// Returns `None` if the text is ambiguous, which [`Self::member_lookup_error`] explains.
    pub fn find_member(&self, text: &str) -> Option<&Member> {
        names::only(&self.members_named(text))
    }

    /// Finds a team by ID or name. Returns `None` if the text is ambiguous, which [`Self::team_lookup_error`] explains.
    pub fn find_team(&self, text: &str) -> Option<&Team> {
        let by_id = text.trim().parse().ok().and_then(|id| self.team(id));
        by_id.or_else(|| names::only(&self.teams_named(text)))
    }

    /// Finds an org role by ID or name. [`Self::role_lookup_error`] explains an unknown or ambiguous name.
    pub fn find_role(&self, text: &str) -> Option<&OrgRole> {
        let by_id = text.trim().parse().ok().and_then(|id| self.role(id));
        by_id.or_else(|| names::only(&self.roles_named(text)))
    }

    /// Whether the text matches several members.
    pub fn is_ambiguous_member(&self, text: &str) -> bool {
        self.members_named(text).len() > 1
    }

    /// Explains why [`Self::find_member`] finds nothing.
    pub fn member_lookup_error(&self, text: &str) -> String {
        let named = self.members_named(text).into_iter();
        let found = named.map(|member| (member.name.as_str(), member.email.clone())).collect();
        lookup_error(t!(people.member_not_found, text), t!(people.members), text, found)
    }

    /// Explains why [`Self::find_team`] finds nothing.
    pub fn team_lookup_error(&self, text: &str) -> String {
        let named = self.teams_named(text).into_iter();
        let found = named.map(|team| (team.name.as_str(), team.id.to_string())).collect();
        lookup_error(t!(people.team_not_found, text), t!(people.teams), text, found)
    }

    /// Explains why [`Self::find_role`] finds nothing.
    pub fn role_lookup_error(&self, text: &str) -> String {
        let named = self.roles_named(text).into_iter();
        let found = named.map(|role| (role.name.as_str(), role.id.to_string())).collect();
        lookup_error(t!(people.role_not_found, text), t!(people.roles), text, found)
    }

    fn members_named(&self, text: &str) -> Vec<&Member> {
        if let Some(member) = text.trim().parse().ok().and_then(|id| self.member(id)) {
            return vec![member];
        }
        let text = list_parser::extract_email(text).unwrap_or(text);
        let by_email = names::find(self.members(), text, |member| [member.email.as_str()]);
        if by_email.is_empty() { names::find(self.members(), text, |member| [member.name.as_str()]) } else { by_email }
    }

    fn teams_named(&self, text: &str) -> Vec<&Team> {
        names::find(self.teams(), text, |team| [team.name.as_str()])
    }

    fn roles_named(&self, text: &str) -> Vec<&OrgRole> {
        names::find(self.roles(), text, |role| [role.name.as_str()])
    }

    /// Returns the name of a member or service account, or a placeholder if the ID is unknown.
    pub fn member_name(&self, id: MemberId) -> &str {
        let member = self.member(id).map(|member| member.name.as_str());
        let account = || self.service_account(id).map(|account| account.name.as_str());
        member.or_else(account).unwrap_or(t!(people.former_member))
    }

    /// Returns a team's name, or a placeholder if the team was deleted.
    pub fn team_name(&self, id: TeamId) -> &str {
        self.team(id).map_or(t!(people.deleted_team), |team| &team.name)
    }

    /// Returns an org role's name, or a placeholder if the role was deleted.
    pub fn role_name(&self, id: OrgRoleId) -> &str {
        self.role(id).map_or(t!(people.deleted_role), |role| &role.name)
    }
}

/// Returns the message for a failed lookup, which had either no match or several.
fn lookup_error(not_found: String, kind: &str, text: &str, found: Vec<(&str, String)>) -> String {
    if found.is_empty() { not_found } else { names::ambiguous(kind, text, &found) }
}

/// Summarizes `count` members, given the first names in the list: "Ana", "Ana and Bo", "Ana, Bo and 2 others".
pub fn summarize_names<'a>(names: impl IntoIterator<Item = &'a str>, count: u64) -> String {
    let first: Vec<&str> = names.into_iter().take(3).collect();
    match (first.as_slice(), count) {
        ([], _) => t!(people.no_one).to_owned(),
        ([one], _) => (*one).to_owned(),
        ([one, two], _) => t!(people.two_names, first = one, second = two),
        ([one, two, three, ..], ..=3) => t!(people.three_names, first = one, second = two, third = three),
        ([one, two, ..], _) => t!(people.many_names, first = one, second = two, count = count - 2),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn admin_has_every_permission_except_starting_break_glass() {
        let [(_, owner), (_, admin), ..] = built_in_roles();
        let missing: Vec<_> = owner.difference(&admin).collect();
        assert_eq!(missing, [&Permission::BreakGlassInitiate]);
    }
}
