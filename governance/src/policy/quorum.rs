//! What a policy needs before it is satisfied (docs/rules.md, section 5).

use super::approvals::NeededApprovals;
use crate::ids::{MemberId, OrgRoleId, TeamId};
use crate::letters::lower;
use crate::people::Roster;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// All fields are combined with AND. Nothing here is a percentage, unanimous or timed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Quorum {
    /// How many distinct members must approve.
    pub min_approvals: u32,
    /// From how many different teams approvals must come; 0 does not restrict.
    pub min_distinct_teams: u32,
    /// Members who must approve, whatever the count.
    pub required_user_ids: BTreeSet<MemberId>,
    /// Teams of which at least one member must approve, each.
    pub required_team_ids: BTreeSet<TeamId>,
    /// Org roles of which at least one holder must approve, each.
    pub required_org_roles: BTreeSet<OrgRoleId>,
}

impl Default for Quorum {
    fn default() -> Self {
        Self {
            min_approvals: 1,
            min_distinct_teams: 0,
            required_user_ids: BTreeSet::new(),
            required_team_ids: BTreeSet::new(),
            required_org_roles: BTreeSet::new(),
        }
    }
}

impl Quorum {
    /// Whether it would be satisfied by nobody at all. Refused at save.
    pub fn asks_for_nothing(&self) -> bool {
        self.min_approvals == 0
            && self.min_distinct_teams == 0
            && self.required_user_ids.is_empty()
            && self.required_team_ids.is_empty()
            && self.required_org_roles.is_empty()
    }

    /// What it needs before anyone has approved.
    pub fn needed(&self, roster: &Roster) -> NeededApprovals {
        NeededApprovals {
            count: self.min_approvals as usize,
            teams: self.min_distinct_teams as usize,
            required_teams: self.required_team_ids.iter().map(|id| roster.team_name(*id).to_owned()).collect(),
            required_roles: self.required_org_roles.iter().map(|id| a(roster.role_name(*id))).collect(),
            required_people: self.required_user_ids.iter().map(|id| roster.member_name(*id).to_owned()).collect(),
            ..NeededApprovals::default()
        }
    }

    /// The quorum in a few words: "2 approvals from 2 different teams, including 1 from SRE and 1 from a tech-lead".
    pub fn sentence(&self, roster: &Roster) -> String {
        self.needed(roster).phrase().unwrap_or_else(|| t!(policy.no_approval).to_owned())
    }
}

/// A name with its indefinite article.
pub fn a(name: &str) -> String {
    let article = if lower(name).starts_with(['a', 'e', 'i', 'o', 'u']) { "an" } else { "a" };
    format!("{article} {name}")
}
