//! The rights that people give one another, and that can let someone approve.

use super::{Evidence, StateChange};
use crate::Timestamp;
use crate::event::EventKind;
use crate::ids::{MemberId, OrgRoleId, TeamId, TokenId};
use crate::organization::grants::{Resource, ResourceAccess};
use crate::policy::Template;
use serde::{Deserialize, Serialize};
use std::fmt::Display;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "camelCase")]
pub(crate) enum Right {
    Team {
        member: MemberId,
        team: TeamId,
    },
    Role {
        member: MemberId,
        role: OrgRoleId,
    },
    /// The role got the permission `requests.review`.
    Review {
        role: OrgRoleId,
    },
    /// The access to a restricted resource changed.
    Access {
        resource: Resource,
        before: ResourceAccess,
        after: ResourceAccess,
    },
    /// The member accepted an invitation, so the event's actor isn't the giver.
    Invitation {
        member: MemberId,
        by: MemberId,
        /// Whether it was sent before the organization's first approval. Recorded since 0.8.0.
        #[serde(rename = "fromSetup", default, skip_serializing_if = "std::ops::Not::not")]
        is_from_setup: bool,
        /// Whether the account counted as the inviter until someone else confirmed it.
        #[serde(rename = "needsConfirmation", default, skip_serializing_if = "std::ops::Not::not")]
        needs_confirmation: bool,
    },
    Reactivation {
        member: MemberId,
    },
    PasswordLink {
        member: MemberId,
    },
    /// A service account's token got a secret.
    Token {
        token: TokenId,
    },
    /// A right that a later release recorded.
    #[serde(other)]
    Unknown,
}

/// A right, with the member who gave it, and the event that records that.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct GivenRight {
    pub event: u64,
    pub at: Timestamp,
    pub by: MemberId,
    pub(crate) right: Right,
}

impl Evidence {
    /// `is_from_setup` says whether the invitation was sent before the organization's first approval.
    pub fn accept_invitation(&mut self, member: MemberId, by: MemberId, is_from_setup: bool) {
        self.rights.push(Right::Invitation { member, by, is_from_setup, needs_confirmation: !is_from_setup });
    }

    pub fn reactivate(&mut self, member: MemberId) {
        self.rights.push(Right::Reactivation { member });
    }

    pub fn create_password_link(&mut self, member: MemberId) {
        self.rights.push(Right::PasswordLink { member });
    }

    pub fn create_token_secret(&mut self, token: TokenId) {
        self.rights.push(Right::Token { token });
    }

    pub fn set_token_owner(&mut self, account: MemberId) {
        self.token_owner = Some(account);
    }

    pub fn revoke_token(&mut self, token: TokenId) {
        self.revoked_token = Some(token);
    }

    pub fn allow_review(&mut self, role: OrgRoleId) {
        self.rights.push(Right::Review { role });
    }

    /// Records the access that a change replaces. Restricting an open resource gives no one a right.
    pub fn replace_access(&mut self, resource: Resource, before: ResourceAccess, after: &ResourceAccess) {
        if before.is_restricted() {
            self.rights.push(Right::Access { resource, before, after: after.clone() });
        }
    }

    /// Returns the rights that an event gives. SCIM and single sign-on give none, because their events have no actor.
    pub fn given_rights(&self, kind: EventKind, actor: Option<MemberId>, event: u64, at: Timestamp) -> Vec<GivenRight> {
        let Some(actor) = actor else { return Vec::new() };
        // A new member's teams and roles come from the invitation, although that member is the actor.
        let changes = if kind == EventKind::MemberJoined { &[] } else { &self.changes[..] };
        let give = |right: Right| {
            let by = if let Right::Invitation { by, .. } = right { by } else { actor };
            GivenRight { event, at, by, right }
        };
        memberships(changes).chain(self.rights.iter().cloned()).map(give).collect()
    }

    /// Whether the event gives someone a team or a role.
    pub fn gives_membership(&self) -> bool {
        memberships(&self.changes).next().is_some()
    }

    /// Returns the roles that the event gives. A baseline only repeats them.
    pub fn given_roles(&self) -> Vec<OrgRoleId> {
        let mut roles = Vec::new();
        for change in &self.changes {
            match change {
                StateChange::Baseline => return Vec::new(),
                StateChange::RoleGranted { role, .. } => roles.push(*role),
                _ => {}
            }
        }
        roles
    }

    /// Returns the service account's token whose secret the event's actor saw.
    pub fn token_with_new_secret(&self) -> Option<TokenId> {
        self.rights.iter().find_map(|right| if let Right::Token { token } = right { Some(*token) } else { None })
    }

    /// Whether the event gives someone a team or a role that this policy names.
    pub fn gives_membership_for(&self, policy: &Template) -> bool {
        self.changes.iter().any(|change| match change {
            StateChange::TeamJoined { team, .. } => policy.named_teams().any(|named| named == team),
            StateChange::RoleGranted { role, .. } => policy.named_roles().any(|named| named == role),
            _ => false,
        })
    }
}

/// Returns the teams and roles that these changes give.
pub(crate) fn memberships(changes: &[StateChange]) -> impl Iterator<Item = Right> {
    changes.iter().filter_map(|change| match *change {
        StateChange::TeamJoined { member, team } => Some(Right::Team { member, team }),
        StateChange::RoleGranted { member, role } => Some(Right::Role { member, role }),
        _ => None,
    })
}

impl GivenRight {
    /// Whether it's an invitation that a second person must confirm, or one of the invitations and tokens that every new
    /// organization needs. `has_first_approval` says whether reviewers had approved any request when it was given.
    pub const fn counts_only_if_taken_back(&self, has_first_approval: bool) -> bool {
        match self.right {
            Right::Invitation { is_from_setup, needs_confirmation, .. } => {
                is_from_setup || needs_confirmation || !has_first_approval
            }
            Right::Token { .. } => !has_first_approval,
            _ => false,
        }
    }

    /// Returns the name of the team or the role that was given, or an empty text.
    pub(crate) fn group_name<'a>(
        &self,
        team_name: impl FnOnce(TeamId) -> &'a str,
        role_name: impl FnOnce(OrgRoleId) -> &'a str,
    ) -> &'a str {
        match self.right {
            Right::Team { team, .. } => team_name(team),
            Right::Role { role, .. } | Right::Review { role } => role_name(role),
            _ => "",
        }
    }

    /// Says who gave what: "Di added Fay to the team SRE". `group` is the [`Self::group_name`].
    pub(crate) fn describe<N: Display>(&self, name_of: impl Fn(MemberId) -> N, group: &str) -> String {
        let by = name_of(self.by);
        match self.right {
            Right::Team { member, .. } if member == self.by => t!(evidence.joined_team, by, team = group),
            Right::Team { member, .. } => t!(evidence.gave_team, by, member = name_of(member), team = group),
            Right::Role { member, .. } if member == self.by => t!(evidence.took_role, by, role = group),
            Right::Role { member, .. } => t!(evidence.gave_role, by, member = name_of(member), role = group),
            Right::Review { .. } => t!(evidence.gave_review, by, role = group),
            Right::Access { .. } => t!(evidence.gave_access, by),
            Right::Invitation { member, .. } => t!(evidence.gave_invitation, by, member = name_of(member)),
            Right::Reactivation { member } => t!(evidence.gave_reactivation, by, member = name_of(member)),
            Right::PasswordLink { member } => t!(evidence.gave_password_link, by, member = name_of(member)),
            Right::Token { .. } => t!(evidence.gave_token, by),
            Right::Unknown => t!(evidence.gave_other, by),
        }
    }
}
