//! Finds out whether a right that someone gave was taken back later.

use crate::Timestamp;
use crate::audit::SealedEntry;
use crate::evidence::{Evidence, GivenRight, Right, StateChange};
use crate::ids::{MemberId, OrgRoleId, TeamId};
use crate::people::Permission;
use std::collections::BTreeMap;

/// The right that an event took away.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Removal {
    Deactivation(MemberId),
    Team(TeamId),
    TeamOf(MemberId, TeamId),
    Role(OrgRoleId),
    RoleOf(MemberId, OrgRoleId),
    ReviewOf(OrgRoleId),
}

/// The time of each removal, by the number of its event.
#[derive(Debug, Default)]
pub(super) struct Removals(BTreeMap<(Removal, u64), Timestamp>);

impl Removals {
    pub fn read(&mut self, entry: &SealedEntry, evidence: &Evidence) {
        for change in &evidence.changes {
            let removal = match change {
                StateChange::Member { id, active: false, .. } => Removal::Deactivation(*id),
                StateChange::TeamDeleted { id } => Removal::Team(*id),
                StateChange::TeamLeft { member, team } => Removal::TeamOf(*member, *team),
                StateChange::RoleDeleted { id } => Removal::Role(*id),
                StateChange::RoleRevoked { member, role } => Removal::RoleOf(*member, *role),
                StateChange::Role { id, permissions, .. } if !permissions.contains(&Permission::RequestsReview) => {
                    Removal::ReviewOf(*id)
                }
                _ => continue,
            };
            self.0.insert((removal, entry.sequence), entry.at);
        }
    }

    /// Returns the first removal that ended a right, and its time.
    pub fn find(&self, given: &GivenRight) -> Option<(Removal, Timestamp)> {
        let ends = match given.right {
            Right::Team { member, team } => {
                vec![Removal::Deactivation(member), Removal::TeamOf(member, team), Removal::Team(team)]
            }
            Right::Role { member, role } => {
                vec![Removal::Deactivation(member), Removal::RoleOf(member, role), Removal::Role(role)]
            }
            Right::Review { role } => vec![Removal::ReviewOf(role), Removal::Role(role)],
            Right::Invitation { member, .. } | Right::Reactivation { member } | Right::PasswordLink { member } => {
                vec![Removal::Deactivation(member)]
            }
            Right::Access { .. } | Right::Token { .. } | Right::Unknown => Vec::new(),
        };
        let first_after =
            |removal: Removal| self.0.range((removal, given.event.saturating_add(1))..=(removal, u64::MAX)).next();
        let ((removal, _), at) = ends.into_iter().filter_map(first_after).min_by_key(|((_, event), _)| *event)?;
        Some((*removal, *at))
    }
}
