//! The kinds of notifications that members get about a request.

use super::{Actor, Event, EventKind};
use crate::support::state::StateName;
use serde::{Deserialize, Serialize};

/// A kind of notification. Members choose which kinds they get.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Serialize,
    Deserialize,
    strum::EnumString,
    strum::IntoStaticStr,
)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum NotificationKind {
    /// A request needs the member's approval.
    Waiting,
    /// A request has waited too long, and its policy escalates it to one of the member's teams.
    Escalated,
    /// A request that the member opened or reviewed was decided or run.
    Decided,
    /// A request that the member opened or reviewed expired, or lost its approval.
    Lapsed,
    /// A pending request that the member opened or can approve expires soon.
    Expiring,
    /// Someone commented on a request that the member opened, reviewed or commented on.
    Commented,
}

impl NotificationKind {
    /// All kinds, in display order.
    pub const ALL: [Self; 6] =
        [Self::Waiting, Self::Escalated, Self::Decided, Self::Lapsed, Self::Expiring, Self::Commented];

    pub const fn title(self) -> &'static str {
        match self {
            Self::Waiting => t!(notifications.waiting_title),
            Self::Escalated => t!(notifications.escalated_title),
            Self::Decided => t!(notifications.decided_title),
            Self::Lapsed => t!(notifications.lapsed_title),
            Self::Expiring => t!(notifications.expiring_title),
            Self::Commented => t!(notifications.commented_title),
        }
    }

    /// Returns a sentence that explains when this kind of notification is sent.
    pub const fn description(self) -> &'static str {
        match self {
            Self::Waiting => t!(notifications.waiting_hint),
            Self::Escalated => t!(notifications.escalated_hint),
            Self::Decided => t!(notifications.decided_hint),
            Self::Lapsed => t!(notifications.lapsed_hint),
            Self::Expiring => t!(notifications.expiring_hint),
            Self::Commented => t!(notifications.commented_hint),
        }
    }

    /// Whether this kind can ask its recipient for an approval.
    pub const fn asks_for_approval(self) -> bool {
        matches!(self, Self::Waiting | Self::Escalated | Self::Expiring)
    }

    /// Returns the kind of notification that an event causes, if any. `after` is the request's resulting state.
    pub(crate) fn for_event(event: &Event, after: StateName) -> Option<Self> {
        match event.detail.kind() {
            // A caller sees its own refused claim, but a refused claim by Countersign needs a notification. If the
            // refusal also removes the approval, that loss is notified instead. Countersign doesn't retry a refused
            // claim, so no refusal is notified twice.
            EventKind::ClaimRefused if event.actor == Actor::System && after == StateName::Approved => {
                Some(Self::Decided)
            }
            EventKind::RequestApproved
            | EventKind::RequestReady
            | EventKind::RequestRejected
            | EventKind::RequestCancelled
            | EventKind::RequestClaimed
            | EventKind::RequestSucceeded
            | EventKind::RequestFailed => Some(Self::Decided),
            EventKind::RequestExpired | EventKind::RequestReopened => Some(Self::Lapsed),
            EventKind::RequestCommented => Some(Self::Commented),
            EventKind::RequestEscalated => Some(Self::Escalated),
            _ => None,
        }
    }
}
