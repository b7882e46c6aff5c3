//! Decides which members to notify about a request's events.
//!
//! A member has at most one notification of each [`NotificationKind`] per request, and a new event marks it unread
//! again. Only active members are notified, and never about their own actions, even those made through a token. A
//! pending request notifies only the members whose approval can still help complete it.
//!
//! Three more modules decide who is interrupted:
//!
//! - `request/asking.rs` picks the approvers to ask.
//! - `audience/attention.rs` decides which notifications are emailed, and which count as unread.
//! - `audience/channels.rs` decides which events a chat channel skips.

mod attention;
mod channels;
mod reason;

pub use attention::Attention;
pub use channels::is_routine_step;
pub use reason::why_notified;

use crate::Timestamp;
use crate::event::{EventDetail, EventKind, NotificationKind};
use crate::facts::Settings;
use crate::ids::MemberId;
use crate::organization::people::Roster;
use crate::request::{Outcome, Request, StateName};
use chrono::TimeDelta;
use std::collections::{BTreeMap, BTreeSet};

/// Whether an event notifies all pending approvers again, including those who were already notified.
const fn renotifies_approvers(detail: &EventDetail) -> bool {
    match detail {
        EventDetail::RequestReopened { .. }
        | EventDetail::RequestNudged { .. }
        | EventDetail::RequestReminded { .. } => true,
        EventDetail::RequestReevaluated { unconfirmed, .. } => !unconfirmed.is_empty(),
        _ => false,
    }
}

/// The notifications to send for an [`Outcome`], which is one change to a request together with its events.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Audience {
    /// The notifications about events: at most one per kind, besides escalations and the start of a cool-off.
    pub news: Vec<PlannedNotification>,
    /// The members that the request now waits for. `None` if the outcome doesn't change them.
    pub waiting: Option<AwaitedApprovers>,
}

/// A notification and its recipients.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlannedNotification {
    pub kind: NotificationKind,
    /// The index of the triggering event in the outcome.
    pub event: usize,
    pub to: BTreeSet<MemberId>,
}

/// The members that a request waits for. The "waiting" notifications of all other members are marked as handled.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AwaitedApprovers {
    /// The members whose approval the request waits for.
    pub on: BTreeSet<MemberId>,
    /// The index of the triggering event in the outcome.
    pub event: usize,
    /// Whether to notify members who were already notified.
    pub again: bool,
}

/// Computes the notifications for an outcome. `before` is the request's previous state, or `None` for a new request.
///
/// `acting` holds the members who caused the outcome. `participants` holds those who commented on or reviewed the
/// request earlier. Runs the same search as [`Request::remaining_approvers`], so it can be slow.
pub fn audience(
    before: Option<&Request>,
    outcome: &Outcome,
    acting: &BTreeSet<MemberId>,
    participants: &BTreeSet<MemberId>,
    roster: &Roster,
) -> Audience {
    if let Some(approver) = outcome.asked {
        let ask = PlannedNotification { kind: NotificationKind::Waiting, event: 0, to: [approver].into() };
        return Audience { news: vec![ask], waiting: None };
    }
    let after = &outcome.request;
    let should_notify = |id: &MemberId| !acting.contains(id) && roster.active(*id).is_some();
    let reviewers = after.reviews.iter().flat_map(|review| [review.by, review.attribution().of]);
    let co_requester = roster.co_requester(after.id).filter(|id| before.is_some() && after.is_readable_by(*id, roster));
    let involved: BTreeSet<MemberId> =
        reviewers.chain([after.requester]).chain(co_requester).filter(should_notify).collect();
    let again = outcome.events().iter().position(|event| renotifies_approvers(&event.detail));
    let is_unchanged = |before: &Request| {
        before.state.name() == after.state.name() && before.reviews == after.reviews && before.matched == after.matched
    };
    let unchanged = before.is_some_and(is_unchanged) && again.is_none();
    let waiting = (!unchanged).then(|| AwaitedApprovers {
        on: after.awaited_approvers(roster),
        event: again.unwrap_or_default(),
        again: again.is_some(),
    });
    let mut news = BTreeMap::new();
    let mut to_others = Vec::new();
    for (event, happened) in outcome.events().iter().enumerate() {
        if let (EventDetail::RequestWaiting { .. }, None) = (&happened.detail, before.and_then(|before| before.wait)) {
            let watchers = after.cool_off_watchers(roster, happened.at).into_iter();
            let to = watchers.filter(|id| should_notify(id) && !involved.contains(id)).collect();
            to_others.push(PlannedNotification { kind: NotificationKind::Decided, event, to });
        }
        let Some(kind) = NotificationKind::for_event(happened, after.state.name()) else { continue };
        if let EventDetail::RequestEscalated { team, .. } = &happened.detail {
            let reminded =
                |id: &MemberId| waiting.as_ref().is_some_and(|waiting| waiting.again && waiting.on.contains(id));
            // Skip members who get a reminder from the same outcome.
            let to = after
                .escalation_recipients(team.id, roster)
                .into_iter()
                .filter(should_notify)
                .filter(|id| !reminded(id))
                .collect();
            to_others.push(PlannedNotification { kind, event, to });
            continue;
        }
        let mut to = involved.clone();
        if kind == NotificationKind::Commented {
            to.extend(participants.iter().copied().filter(|id| should_notify(id) && after.is_readable_by(*id, roster)));
        }
        // If several events lead to the same kind of notification, keep only the last.
        news.insert(kind, PlannedNotification { kind, event, to });
    }
    Audience { news: news.into_values().chain(to_others).filter(|news| !news.to.is_empty()).collect(), waiting }
}

/// Returns how long before its deadline a pending request counts as expiring soon: a quarter of the organization's
/// request TTL, and at most a day.
pub fn expiry_warning_period(request_ttl: TimeDelta) -> TimeDelta {
    (request_ttl / 4).min(TimeDelta::days(1))
}

/// Returns the members to warn that a request expires soon: the requester and the members it waits for. Returns `None`
/// if the request isn't about to expire.
pub fn expiry_warning_recipients(
    request: &Request,
    settings: &Settings,
    roster: &Roster,
    now: Timestamp,
) -> Option<BTreeSet<MemberId>> {
    if request.state_at(now) != StateName::Pending {
        return None;
    }
    let remaining = request.state.deadline()? - now;
    (remaining < expiry_warning_period(settings.request_ttl)).then(|| {
        if request.overtaken_by().is_some() {
            return BTreeSet::new();
        }
        let requester = roster.active(request.requester).map(|member| member.id);
        request.awaited_approvers(roster).into_iter().chain(requester).collect()
    })
}

/// The events that change membership or delegations, and so can change which members a request waits for.
pub const CHANGES_MEMBERSHIP: [EventKind; 13] = [
    EventKind::MemberJoined,
    EventKind::MemberChanged,
    EventKind::MemberSynced,
    EventKind::MemberDeactivated,
    EventKind::MemberReactivated,
    EventKind::DelegationCreated,
    EventKind::DelegationStarted,
    EventKind::DelegationEnded,
    EventKind::TeamCreated,
    EventKind::TeamChanged,
    EventKind::TeamDeleted,
    EventKind::OrgRoleChanged,
    EventKind::OrgRoleDeleted,
];
