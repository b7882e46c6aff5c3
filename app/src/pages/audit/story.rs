//! Says what a request's events come to, for its row in the log. A time stands only beside what happened at that time.

use governance::StateName;
use governance::event::{EventDetail, EventKind};
use governance::organization::people::summarize_names;
use governance::request::{Basis, Verdict};
use governance::wire::events::EventView;

use crate::components::events::{is_change, is_highlighted, proposed_change};
use crate::components::requests::badges::state_appearance;
use crate::moment::Moment;

/// The events of one row, the newest first. There is at least one.
#[derive(Clone, Copy)]
pub(super) struct Story<'a> {
    pub events: &'a [EventView],
    pub moment: Moment,
}

impl Story<'_> {
    /// Says what happened at the row's time: the state that began then, or else that event.
    pub fn latest(&self) -> String {
        let newest = &self.events[0];
        begun_state(newest).map_or_else(|| newest.headline(), |state| state_appearance(state).2.to_owned())
    }

    /// Returns the second line: "Lena requested it at 09:33 · Ana and Cy approved".
    pub fn summary(&self) -> String {
        let mut parts = Vec::from_iter(self.opening());
        parts.extend(self.decisions());
        parts.extend(self.changes());
        parts.extend(self.earlier_state());
        if parts.is_empty() { t!(audit.events, count = self.events.len()) } else { parts.join(" · ") }
    }

    /// Returns "at 09:33", or "on 31 Dec 2026, 13:20" if the row stands under another day.
    pub fn when(&self, event: &EventView) -> String {
        let at = self.moment.local(event.at);
        if at.date_naive() == self.moment.local(self.events[0].at).date_naive() {
            t!(audit.at_time, time = at.format("%H:%M"))
        } else {
            t!(audit.on_day, time = at.format("%-d %b %Y, %H:%M"))
        }
    }

    fn opening(&self) -> Option<String> {
        let event = self.events.iter().find(|event| event.kind == Some(EventKind::RequestOpened))?;
        let Some(EventDetail::RequestOpened { triggered_by, .. }) = event.detail() else { return None };
        let actor = event.actor_name();
        let when = self.when(event);
        Some(match triggered_by {
            Some(starter) => t!(audit.requested_for, actor, starter = starter.name, when),
            None => t!(audit.requested, actor, when),
        })
    }

    /// Names the members whose approvals stand, and the one who rejected or cancelled.
    fn decisions(&self) -> Vec<String> {
        let mut approvals = Vec::new();
        let mut others = Vec::new();
        for event in self.events.iter().rev() {
            let reviewer = event.actor.as_ref().map(|actor| actor.id);
            let mut name = event.actor_name();
            match event.detail() {
                Some(EventDetail::RequestReviewed { verdict, on_behalf_of, .. }) => {
                    if let Some(absent) = on_behalf_of {
                        name = t!(audit.delegate_for, name, absent = absent.name);
                    }
                    approvals.retain(|(by, _)| *by != reviewer);
                    match verdict {
                        Verdict::Approve => approvals.push((reviewer, name)),
                        Verdict::Reject => others.push(t!(audit.rejected_by, name)),
                    }
                }
                Some(EventDetail::ReviewRetracted) => approvals.retain(|(by, _)| *by != reviewer),
                Some(EventDetail::RequestReevaluated { unconfirmed, .. }) => {
                    approvals.retain(|(by, _)| unconfirmed.iter().all(|member| Some(member.id.0) != *by));
                }
                Some(EventDetail::RequestApproved { basis: Basis::NoPolicy }) => {
                    others.push(t!(audit.no_approval).to_owned())
                }
                Some(EventDetail::RequestCancelled { .. }) => others.push(t!(audit.cancelled_by, name)),
                _ => {}
            }
        }
        let names = summarize_names(approvals.iter().map(|(_, name)| name.as_str()), approvals.len() as u64);
        let approved = (!approvals.is_empty()).then(|| t!(audit.approved_by, names));
        approved.into_iter().chain(others).collect()
    }

    /// Says what Countersign changed for the request, or else what it would change. An important change has a line of its own.
    fn changes(&self) -> Vec<String> {
        let changes = Vec::from_iter(self.events.iter().rev().filter(|event| is_change(event)));
        let Some(first) = changes.first() else { return self.events.iter().filter_map(proposed_change).collect() };
        let mut parts = Vec::new();
        if changes.iter().all(|change| !is_highlighted(change)) {
            parts.push(first.headline_with_subject());
        }
        if changes.len() > 1 {
            parts.push(t!(audit.more_changes, count = changes.len() - 1));
        }
        parts
    }

    /// Gives the state with its own time, if a later event such as a comment has moved the row.
    fn earlier_state(&self) -> Option<String> {
        let (position, state) =
            self.events.iter().enumerate().find_map(|(at, event)| Some((at, begun_state(event)?)))?;
        if position == 0 || state == StateName::Pending {
            return None;
        }
        let word = if state == StateName::Executing { t!(audit.started) } else { state_appearance(state).2 };
        Some(format!("{word} {}", self.when(&self.events[position])))
    }
}

/// Returns the state that an event puts its request in.
pub(super) fn begun_state(event: &EventView) -> Option<StateName> {
    match event.kind? {
        EventKind::RequestOpened | EventKind::RequestReopened => Some(StateName::Pending),
        kind => kind.resulting_state(),
    }
}
