//! Finds out whether a right that someone gave was taken back later.

use crate::Timestamp;
use crate::audit::SealedEntry;
use crate::evidence::{Evidence, GivenRight, Right, StateChange};
use crate::ids::{MemberId, OrgRoleId, TeamId, TokenId};
use crate::people::Permission;
use chrono::TimeDelta;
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
    Token(TokenId),
}

/// A token that gets its secret up to this long after another was revoked still replaces that one.
const TOKEN_REPLACEMENT_DELAY: TimeDelta = TimeDelta::days(1);

#[derive(Debug, Default)]
pub(super) struct Removals {
    /// The time of each removal, by the number of its event.
    times: BTreeMap<(Removal, u64), Timestamp>,
    /// The service accounts' tokens that got a secret, by the number of that event.
    new_secrets: BTreeMap<u64, (TokenId, Timestamp)>,
}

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
            self.times.insert((removal, entry.sequence), entry.at);
        }
        self.times.extend(evidence.revoked_token.map(|token| ((Removal::Token(token), entry.sequence), entry.at)));
        self.new_secrets.extend(evidence.token_with_new_secret().map(|token| (entry.sequence, (token, entry.at))));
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
            Right::Token { token } => vec![Removal::Token(token)],
            Right::Access { .. } | Right::Unknown => Vec::new(),
        };
        let first_after =
            |removal: Removal| self.times.range((removal, given.event.saturating_add(1))..=(removal, u64::MAX)).next();
        let ((removal, _), at) = ends.into_iter().filter_map(first_after).min_by_key(|((_, event), _)| *event)?;
        (!self.is_replaced_token(given, *at)).then_some((*removal, *at))
    }

    /// Replacing a pipeline's token is routine, and takes nothing back.
    fn is_replaced_token(&self, given: &GivenRight, revoked_at: Timestamp) -> bool {
        let Right::Token { token } = given.right else { return false };
        let mut later = self.new_secrets.range(given.event..).map(|(_, secret)| secret);
        later.any(|(other, at)| *other != token && *at - revoked_at <= TOKEN_REPLACEMENT_DELAY)
    }
}
