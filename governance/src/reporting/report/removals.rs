//! Finds out whether a right that someone gave was taken back later.

use crate::Timestamp;
use crate::audit::SealedEntry;
use crate::ids::{MemberId, OrgRoleId, TeamId, TokenId};
use crate::organization::people::Permission;
use crate::reporting::evidence::{Evidence, GivenRight, Right, StateChange};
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

#[derive(Clone, Debug, Default)]
pub(super) struct Removals {
    /// The time of each removal, by the number of its event.
    times: BTreeMap<(Removal, u64), Timestamp>,
    /// The secrets of service accounts' tokens, by the number of their event. Recorded since 0.8.0.
    secrets: BTreeMap<u64, TokenSecret>,
}

#[derive(Clone, Debug)]
struct TokenSecret {
    token: TokenId,
    account: MemberId,
    at: Timestamp,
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
        if let Some((token, account)) = evidence.token_with_new_secret().zip(evidence.token_owner) {
            self.secrets.insert(entry.sequence, TokenSecret { token, account, at: entry.at });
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
            Right::Token { .. } => self.ends_of_token(given.event),
            Right::Access { .. } | Right::Unknown => Vec::new(),
        };
        let first_after =
            |removal: Removal| self.times.range((removal, given.event.saturating_add(1))..=(removal, u64::MAX)).next();
        let ((removal, _), at) = ends.into_iter().filter_map(first_after).min_by_key(|((_, event), _)| *event)?;
        Some((*removal, *at))
    }

    /// Returns the removals that take back the secret of this event. Replacing an account's token is routine, so
    /// revoking the old one then takes nothing back.
    fn ends_of_token(&self, event: u64) -> Vec<Removal> {
        let Some(secret) = self.secrets.get(&event) else { return Vec::new() };
        let revocation = Removal::Token(secret.token);
        let revoked_at = self.times.range((revocation, 0)..=(revocation, u64::MAX)).next().map(|(_, at)| *at);
        let is_replacement = |later: &TokenSecret| {
            let is_in_time = revoked_at.is_some_and(|at| later.at - at <= TOKEN_REPLACEMENT_DELAY);
            later.account == secret.account && later.token != secret.token && is_in_time
        };

        let mut ends = vec![Removal::Deactivation(secret.account)];
        if !self.secrets.range(event..).any(|(_, later)| is_replacement(later)) {
            ends.push(revocation);
        }
        ends
    }
}
