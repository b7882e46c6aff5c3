//! The approvals that satisfy a policy (docs/reference/rules.md, section 5).

use super::approvals::NeededApprovals;
use crate::ids::{MemberId, OrgRoleId, TeamId};
use crate::organization::people::Roster;
use crate::support::letters::lower;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The approval requirements of a policy, all of which must be met. There are no percentage, unanimity or time rules.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Quorum {
    /// The minimum number of distinct approvers.
    pub min_approvals: u32,
    /// The minimum number of distinct teams among the approvers. 0 means no minimum.
    pub min_distinct_teams: u32,
    /// The members who must approve, regardless of the count.
    pub required_user_ids: BTreeSet<MemberId>,
    /// The teams that must each provide at least one approval.
    pub required_team_ids: BTreeSet<TeamId>,
    /// The org roles that must each provide at least one approval.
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
    /// Whether the quorum needs no approval at all. Such a quorum is rejected on save.
    pub fn asks_for_nothing(&self) -> bool {
        self.min_approvals == 0
            && self.min_distinct_teams == 0
            && self.required_user_ids.is_empty()
            && self.required_team_ids.is_empty()
            && self.required_org_roles.is_empty()
    }

    /// Returns the approvals that are needed before anyone has approved.
    pub fn needed(&self, roster: &Roster) -> NeededApprovals {
        NeededApprovals {
            count: self.min_approvals as usize,
            teams: self.min_distinct_teams as usize,
            required_teams: self.required_team_ids.iter().map(|id| roster.team_name(*id).to_owned()).collect(),
            required_roles: self.required_org_roles.iter().map(|id| with_article(roster.role_name(*id))).collect(),
            required_people: self.required_user_ids.iter().map(|id| roster.member_name(*id).to_owned()).collect(),
            ..NeededApprovals::default()
        }
    }

    /// Describes the quorum: "2 approvals from 2 different teams, including 1 from SRE and 1 from a tech-lead".
    pub fn sentence(&self, roster: &Roster) -> String {
        self.needed(roster).phrase().unwrap_or_else(|| t!(policy.no_approval).to_owned())
    }
}

/// Prefixes a name with "a" or "an".
pub fn with_article(name: &str) -> String {
    let article = if lower(name).starts_with(['a', 'e', 'i', 'o', 'u']) { "an" } else { "a" };
    format!("{article} {name}")
}
