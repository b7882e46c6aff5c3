//! Builds the roster of a policy test document. Teams and org roles are created implicitly when they're named.

use super::sequential_id;
use crate::authoring::cases::file::TestDocument;
use crate::ids::{MemberId, OrgRoleId, TeamId};
use crate::organization::people::{Member, OrgRole, Permission, Roster, Team};
use crate::support::names;
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// The ids and display names of teams or org roles, keyed by normalized name.
#[derive(Default)]
struct NameIndex(BTreeMap<String, (Uuid, String)>);

impl NameIndex {
    fn from_names<'a>(names: impl IntoIterator<Item = &'a String>) -> Self {
        let mut known = BTreeMap::new();
        for name in names {
            let next = sequential_id(known.len());
            known.entry(names::key(name)).or_insert_with(|| (next, name.trim().to_owned()));
        }
        Self(known)
    }

    fn ids<T: From<Uuid> + Ord>(&self, names: &[String]) -> BTreeSet<T> {
        names.iter().filter_map(|name| self.0.get(&names::key(name))).map(|(id, _)| T::from(*id)).collect()
    }
}

pub(super) fn build_roster(document: &TestDocument) -> Roster {
    let approvers = || document.policies.iter().filter_map(|policy| policy.approvers.as_ref());
    let quorums = || document.policies.iter().map(|policy| &policy.quorum);
    let reminders = document.policies.iter().filter_map(|policy| policy.reminders.as_ref());
    let escalated = || reminders.clone().filter_map(|reminders| reminders.escalate_to.as_ref());
    let members = || document.members.iter().map(|(_, member)| member);
    let teams = NameIndex::from_names(
        (members().flat_map(|member| &member.teams))
            .chain(approvers().flat_map(|approvers| &approvers.teams))
            .chain(quorums().flat_map(|quorum| &quorum.required_team_ids))
            .chain(escalated()),
    );
    let roles = NameIndex::from_names(
        (members().flat_map(|member| &member.org_roles))
            .chain(approvers().flat_map(|approvers| &approvers.org_roles))
            .chain(quorums().flat_map(|quorum| &quorum.required_org_roles)),
    );
    // Session holders implicitly get the permission to start break-glass.
    let known: Vec<String> = document.members.iter().map(|(name, _)| name.to_owned()).collect();
    let holders: BTreeSet<&str> = (document.break_glass.iter())
        .flat_map(|session| names::find(known.iter(), &session.holder, |name| [name.as_str()]))
        .map(String::as_str)
        .collect();
    let holder_permission = |name: &str| holders.contains(name).then_some(Permission::BreakGlassInitiate);
    let mut people = Vec::new();
    let mut hidden_roles = Vec::new();
    for (number, (name, entry)) in document.members.iter().enumerate() {
        let default_permissions = || BTreeSet::from([Permission::RequestsOpen, Permission::RequestsReview]);
        let permissions = OrgRole {
            id: OrgRoleId(sequential_id(roles.0.len() + number)),
            // This hidden role holds one member's permissions. Its name contains NUL, so no policy can refer to it.
            name: t!(policy_tests.role_of_member, name),
            permissions: entry
                .permissions
                .clone()
                .unwrap_or_else(default_permissions)
                .into_iter()
                .chain(holder_permission(name))
                .collect(),
            built_in: false,
        };
        let mut role_ids: BTreeSet<OrgRoleId> = roles.ids(&entry.org_roles);
        role_ids.insert(permissions.id);
        hidden_roles.push(permissions);
        people.push(Member {
            id: MemberId(sequential_id(number)),
            name: name.to_owned(),
            // Don't derive the email from the name, so that members are only matched by name.
            email: format!("{number}@policy-test.invalid"),
            active: entry.active,
            teams: teams.ids(&entry.teams),
            roles: role_ids,
        });
    }
    let team = |(id, name): &(Uuid, String)| Team { id: TeamId(*id), name: name.clone() };
    let role = |(id, name): &(Uuid, String)| OrgRole {
        id: OrgRoleId(*id),
        name: name.clone(),
        permissions: BTreeSet::new(),
        built_in: false,
    };
    Roster::new(people, teams.0.values().map(team), roles.0.values().map(role).chain(hidden_roles))
}
