//! What the policy editor's preview needs to know of an organization, small enough for a browser.
//!
//! The preview runs in the browser on the very code that decides, so it needs the facts that decide:
//! who is who, and in which zone. Two thousand members are some 200 kB before compression.

use crate::action::{Actions, CustomAction, Definition};
use crate::ids::{MemberId, OrgRoleId, TeamId};
use crate::labels;
use crate::people::{Member, OrgRole, Permission, Roster, Team};
use crate::policy::PolicyBody;
use crate::policy::clocks::ZoneTable;
use crate::preview::Draft;
use crate::zone::Tz;
use crate::{Facts, Place, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use uuid::Uuid;

/// For how long ahead the browser knows local times: the preview looks a week ahead, and a page may
/// stay open for some weeks.
const WEEKS: u32 = 6;

/// The facts of one organization, as of one instant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StudioFacts {
    members: Vec<MemberFact>,
    teams: Vec<(TeamId, String)>,
    roles: Vec<(OrgRoleId, String, BTreeSet<Permission>)>,
    /// The organization's own actions.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    actions: Vec<Definition>,
    /// The names that environments have here.
    pub environments: BTreeSet<String>,
    /// The labels that environments and clusters have here: "tier: critical".
    #[serde(default)]
    pub labels: BTreeSet<String>,
    /// The organization's zone.
    pub zone: Tz,
    /// Local times of the coming weeks.
    pub clocks: ZoneTable,
    /// The server's time, to the millisecond. A browser reads a number with less code than a date.
    #[serde(with = "chrono::serde::ts_milliseconds")]
    pub now: Timestamp,
    /// The member who edits, and who is the first member of new teams.
    #[serde(default)]
    reader: Option<MemberId>,
}

/// A member; teams and roles as places in their lists.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct MemberFact {
    id: MemberId,
    name: String,
    email: String,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    inactive: bool,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    teams: Vec<usize>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    roles: Vec<usize>,
}

impl StudioFacts {
    /// Picks what the preview needs.
    pub fn of(facts: &Facts, now: Timestamp) -> Self {
        let roster = &facts.roster;
        let teams: Vec<_> = roster.teams().map(|team| (team.id, team.name.clone())).collect();
        let roles: Vec<_> = roster.roles().map(|role| (role.id, role.name.clone(), role.permissions.clone())).collect();
        let members = roster.members().map(|member| MemberFact {
            id: member.id,
            name: member.name.clone(),
            email: member.email.clone(),
            inactive: !member.active || roster.duplicate_of(member.id).is_some(),
            teams: member.teams.iter().filter_map(|id| teams.iter().position(|team| team.0 == *id)).collect(),
            roles: member.roles.iter().filter_map(|id| roles.iter().position(|role| role.0 == *id)).collect(),
        });
        let environments = facts.directory.environments().map(|environment| environment.name.clone());
        let of_clusters = facts.directory.clusters().filter_map(|cluster| cluster.environment.clone());
        let places = facts.directory.environments().map(|environment| Place::Environment(environment.id));
        let places = places.chain(facts.directory.clusters().map(|cluster| Place::Cluster(cluster.id)));
        Self {
            members: members.collect(),
            actions: own_actions(facts),
            environments: environments.chain(of_clusters).collect(),
            labels: places.flat_map(|place| labels::texts(facts.directory.labels(place))).collect(),
            zone: facts.settings.timezone,
            clocks: ZoneTable::of(now, WEEKS * 7),
            now,
            reader: None,
            teams,
            roles,
        }
    }

    /// The same for this member.
    #[must_use]
    pub fn read_by(self, reader: MemberId) -> Self {
        Self { reader: Some(reader), ..self }
    }

    /// Who is who once these teams are created, each with the reader as its first member. Teams that exist stay as they are.
    pub fn roster_with(&self, new_teams: &[String]) -> Roster {
        with_teams(self.roster(), new_teams, self.reader)
    }

    /// What can be requested.
    pub fn actions(&self) -> Actions {
        actions_with(&self.actions)
    }

    /// Who is who.
    pub fn roster(&self) -> Roster {
        let member = |fact: &MemberFact| Member {
            id: fact.id,
            name: fact.name.clone(),
            email: fact.email.clone(),
            active: !fact.inactive,
            teams: fact.teams.iter().filter_map(|place| self.teams.get(*place)).map(|team| team.0).collect(),
            roles: fact.roles.iter().filter_map(|place| self.roles.get(*place)).map(|role| role.0).collect(),
        };
        // Whether a role is built in decides nothing that the preview shows.
        let role = |(id, name, permissions): &(OrgRoleId, String, BTreeSet<Permission>)| OrgRole {
            id: *id,
            name: name.clone(),
            permissions: permissions.clone(),
            built_in: false,
        };
        Roster::new(
            self.members.iter().map(member),
            self.teams.iter().map(|(id, name)| Team { id: *id, name: name.clone() }),
            self.roles.iter().map(role),
        )
    }
}

/// The preview that a browser draws from [`StudioFacts`], drawn from the facts themselves. It copies the members only if
/// one of `new_teams` doesn't exist yet.
pub fn draft(facts: &Facts, reader: MemberId, body: &PolicyBody, new_teams: &[String], now: Timestamp) -> Draft {
    // A browser knows no delegations and no archived actions.
    let roster = with_teams(facts.roster.clone().with_delegations(Vec::new()), new_teams, Some(reader));
    Draft::of(body, &roster, &actions_with(&own_actions(facts)), facts.settings.timezone, now)
}

/// The organization's own actions that aren't archived.
fn own_actions(facts: &Facts) -> Vec<Definition> {
    let all = facts.directory.actions().all();
    all.filter(|definition| Definition::of_built_in(definition.action).is_none()).cloned().collect()
}

/// The built-in actions and these.
fn actions_with(own: &[Definition]) -> Actions {
    let custom = |definition: &Definition| CustomAction {
        definition: definition.clone(),
        payload_schema: None,
        archived: false,
    };
    Actions::new(own.iter().map(custom))
}

/// The roster with those of these teams that it lacks, each with one member.
fn with_teams(roster: Roster, new_teams: &[String], first_member: Option<MemberId>) -> Roster {
    let missing = new_teams.iter().filter(|name| roster.find_team(name).is_none()).enumerate();
    let missing: Vec<Team> = missing
        .map(|(place, name)| Team { id: TeamId(Uuid::from_u128(place as u128 + 1)), name: name.clone() })
        .collect();
    if missing.is_empty() {
        return roster;
    }
    let joined = |member: &Member| {
        let mut member = member.clone();
        if Some(member.id) == first_member {
            member.teams.extend(missing.iter().map(|team| team.id));
        }
        member
    };
    Roster::new(
        roster.members().map(joined),
        roster.teams().cloned().chain(missing.iter().cloned()),
        roster.roles().cloned(),
    )
    .with_duplicates(roster.duplicates())
}
