//! Selects the recipients of alerts: break-glass events (docs/reference/rules.md, section 9) and a tampered audit log.
//! Members are alerted because of their permissions, or because the event affects them personally.
//!
//! Unlike a notification, an alert can't be turned off, and is sent regardless of who acted. No one can suppress it.
//!
//! The recipients depend only on the event's kind, its evidence and the people that it's about. Alerts are written with
//! their event, so no operation can forget one. A burst of bypasses at a cluster's gate shares one alert.

use super::{Event, EventKind};
use crate::ids::MemberId;
use crate::organization::people::{OWNER, Permission, Roster};
use chrono::TimeDelta;
use std::collections::BTreeSet;

/// The time in which a cluster's gate raises one alert for a session's bypasses of one action on one target.
pub const BYPASS_BURST: TimeDelta = TimeDelta::minutes(1);

/// The audience that is alerted about a kind of event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Alert {
    /// Members with `security.alerts`.
    Security,
    /// Members with `break_glass.review`, who can act on the alert.
    Reviewers,
    /// Members with `security.alerts` or `break_glass.review`.
    SecurityAndReviewers,
    /// Members with `security.alerts`, and owners.
    SecurityAndOwners,
}

impl Alert {
    /// Returns the audience for `kind`, or `None` if the kind raises no alert.
    pub const fn for_kind(kind: EventKind) -> Option<Self> {
        match kind {
            EventKind::BreakGlassStarted | EventKind::BreakGlassBypassed => Some(Self::Security),
            // An ended session needs a review, so reviewers are alerted too.
            EventKind::BreakGlassRevoked | EventKind::BreakGlassExpired | EventKind::BreakGlassReviewOverdue => {
                Some(Self::SecurityAndReviewers)
            }
            EventKind::BreakGlassReviewDue | EventKind::FollowUpOverdue => Some(Self::Reviewers),
            EventKind::BreakGlassReviewed => Some(Self::Security),
            EventKind::BreakGlassFrequent | EventKind::AuditBroken => Some(Self::SecurityAndOwners),
            _ => None,
        }
    }

    /// Returns the active members of this audience.
    pub fn recipients(self, roster: &Roster) -> BTreeSet<MemberId> {
        let owners = roster.roles().find(|role| role.name == OWNER && self == Self::SecurityAndOwners);
        let is_recipient = |id: MemberId| {
            self.permissions().iter().any(|permission| roster.has_permission(id, *permission))
                || owners.is_some_and(|owner| roster.active(id).is_some_and(|member| member.roles.contains(&owner.id)))
        };
        roster.members().map(|member| member.id).filter(|id| is_recipient(*id)).collect()
    }

    const fn permissions(self) -> &'static [Permission] {
        match self {
            Self::Security | Self::SecurityAndOwners => &[Permission::SecurityAlerts],
            Self::Reviewers => &[Permission::BreakGlassReview],
            Self::SecurityAndReviewers => &[Permission::SecurityAlerts, Permission::BreakGlassReview],
        }
    }
}

/// Returns the active members whom the event affects personally, such as the holder of a session that someone else
/// ended or reviewed, the owner of a follow-up, the member for whom a login link was created, or both parties of a
/// delegation. The actor is included only as a party of a delegation.
pub fn affected_members(event: &Event, roster: &Roster) -> BTreeSet<MemberId> {
    let other = event.concerns.filter(|member| event.actor.member_id() != Some(*member));
    other.into_iter().chain(event.detail.parties()).filter(|id| roster.active(*id).is_some()).collect()
}

/// Returns the active members who are alerted about every event of this kind.
pub fn alert_recipients(kind: EventKind, roster: &Roster) -> BTreeSet<MemberId> {
    Alert::for_kind(kind).map(|alert| alert.recipients(roster)).unwrap_or_default()
}
