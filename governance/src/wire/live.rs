//! Live updates that the server sends to open pages.

use super::Ref;
use super::requests::RequestRef;
use crate::Timestamp;
use crate::event::EventKind;
use crate::ids::OrganizationId;
use serde::{Deserialize, Serialize};

/// The changes since the client's last update.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LiveUpdate {
    /// The sequence number of the organization's newest event, from which the next update continues.
    pub last: i64,
    /// The organization of this update. If the user has switched to another one, the page gets no more updates.
    pub organization: OrganizationId,
    /// The request events, in order. After a long absence, only the newest ones.
    pub events: Vec<LiveEvent>,
    /// Whether there were more events than `events` holds.
    pub more: bool,
    /// Whether a break-glass session started or ended. Every page then refreshes, because all show active sessions.
    pub running: bool,
    /// Whether a break-glass session changed in any way. Only pages about sessions refresh for that.
    pub sessions: bool,
    pub counts: LiveCounts,
}

/// An event of a request. Every member can see it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LiveEvent {
    pub sequence: i64,
    pub at: Timestamp,
    pub request: RequestRef,
    pub kind: EventKind,
    /// Absent if Countersign itself acted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub actor: Option<Ref>,
    /// A short description, such as "Bo approved".
    #[serde(rename = "says")]
    pub description: String,
}

/// The counts shown in the navigation of every page.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LiveCounts {
    /// The number of requests that the user can approve now.
    pub waiting: u64,
    /// The number of unread notifications and alerts. Each of the two is capped at 100.
    pub unread: u64,
}
