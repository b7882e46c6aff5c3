//! Derives how a request's wait for approval ended from the request's events.

use super::teams::TeamWait;
use crate::Timestamp;
use crate::event::{EventDetail, EventKind};
use crate::gate::Gate;
use crate::ids::{MemberId, ProjectId, TeamId, TemplateId};
use crate::support::state::{Basis, Verdict};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The event kinds that [`FinishedWait::from_events`] needs.
pub const HISTORY_EVENT_KINDS: [EventKind; 8] = [
    EventKind::RequestOpened,
    EventKind::RequestReviewed,
    EventKind::ReviewRetracted,
    EventKind::RequestCommented,
    EventKind::RequestApproved,
    EventKind::RequestRejected,
    EventKind::RequestCancelled,
    EventKind::RequestExpired,
];

/// An event in a request's history.
#[derive(Clone, Debug, PartialEq)]
pub struct HistoryEvent {
    pub sequence: i64,
    pub at: Timestamp,
    pub by: Option<MemberId>,
    pub project: Option<ProjectId>,
    pub detail: EventDetail,
}

/// The way in which a wait for approval ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum WaitOutcome {
    Approved,
    Rejected,
    Cancelled,
    Expired,
}

impl WaitOutcome {
    /// The event kinds that can end a wait.
    pub const KINDS: [EventKind; 4] = [
        EventKind::RequestApproved,
        EventKind::RequestRejected,
        EventKind::RequestCancelled,
        EventKind::RequestExpired,
    ];

    /// Whether reviewers decided the request.
    pub const fn is_decision(self) -> bool {
        matches!(self, Self::Approved | Self::Rejected)
    }
}

/// A summary of a request's first wait for approval, after that wait has ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FinishedWait {
    /// The sequence number of the event that ended the wait.
    pub sequence: i64,
    pub at: Timestamp,
    pub end: WaitOutcome,
    pub requester: Option<MemberId>,
    pub project: Option<ProjectId>,
    /// The policies that required approval when the request was opened.
    pub policies: BTreeSet<TemplateId>,
    /// The seconds from opening until the wait ended.
    pub seconds: u64,
    /// The seconds from opening until the first review, if there was one.
    pub first_review: Option<u64>,
    /// The reviews that counted at the end, each with the seconds since the request was opened.
    pub reviews: BTreeMap<MemberId, (Verdict, u64)>,
    /// Every review and every request for changes in order, with its seconds. A delegate answers for the absent member.
    pub answers: Vec<(MemberId, u64)>,
    /// Empty until [`Self::with_teams`] adds them.
    pub teams: BTreeMap<TeamId, TeamWait>,
}

impl FinishedWait {
    /// Summarizes the ordered events of one request. Returns `None` if the request is still waiting, or if it never
    /// waited for people because no policy required approval or break-glass skipped it.
    pub fn from_events(history: &[HistoryEvent]) -> Option<Self> {
        let mut events = history.iter();
        let (opened, policies, triggered_by) = events.find_map(|event| match &event.detail {
            EventDetail::RequestOpened { gate: Gate::Pending, policies, triggered_by, .. } => {
                Some((event, policies, triggered_by))
            }
            _ => None,
        })?;
        // The member who started a job counts as the requester, not the token's owner.
        let requester = triggered_by.as_ref().and_then(|by| by.id).or(opened.by);
        let since = |at: Timestamp| u64::try_from((at - opened.at).num_seconds()).unwrap_or_default();
        let mut first_review = None;
        let mut reviews = BTreeMap::new();
        let mut answers = Vec::new();
        for event in events {
            let end = match &event.detail {
                EventDetail::RequestReviewed { verdict, on_behalf_of, .. } => {
                    let member = on_behalf_of.as_ref().map(|member| member.id).or(event.by);
                    answers.extend(member.map(|member| (member, since(event.at))));
                    first_review = first_review.or(Some(since(event.at)));
                    reviews.extend(event.by.map(|by| (by, (*verdict, since(event.at)))));
                    continue;
                }
                EventDetail::RequestCommented { changes_requested: true, .. } => {
                    answers.extend(event.by.map(|member| (member, since(event.at))));
                    continue;
                }
                EventDetail::ReviewRetracted => {
                    reviews.retain(|by, _| Some(*by) != event.by);
                    continue;
                }
                EventDetail::RequestApproved { basis: Basis::Quorum } => WaitOutcome::Approved,
                // The request was approved without a quorum, so no reviewer decided it.
                EventDetail::RequestApproved { .. } => return None,
                EventDetail::RequestRejected => WaitOutcome::Rejected,
                EventDetail::RequestCancelled { .. } => WaitOutcome::Cancelled,
                EventDetail::RequestExpired { .. } => WaitOutcome::Expired,
                _ => continue,
            };
            return Some(Self {
                sequence: event.sequence,
                at: event.at,
                end,
                requester,
                project: opened.project,
                policies: policies.iter().map(|policy| policy.id).collect(),
                seconds: since(event.at),
                first_review,
                reviews,
                answers,
                teams: BTreeMap::new(),
            });
        }
        None
    }
}
