//! Folds the events of a request into one row that opens. Break-glass and important events stay in view.

use std::collections::{BTreeMap, BTreeSet};

use governance::event::EventKind;
use governance::ids::RequestId;
use governance::wire::events::EventView;
use leptos::prelude::*;
use words::view;

use super::story::{Story, begun_state, is_change};
use crate::actions;
use crate::components::events::{EventItem, highlight_badge, icon_and_tone, request_title, version_difference};
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::kit::{Disclosure, TimelineItem};
use crate::moment::Moment;

/// The most events on a page of folded rows. A deployment has about six.
pub const MAX_FOLDED_EVENTS: u64 = 150;
const MAX_ROWS: usize = 50;

/// One event, or several of one request, the newest first. It stands at the position of its newest event.
#[derive(Clone, Debug)]
pub struct EventRow {
    events: Vec<EventView>,
    /// The request's steps before those, which the period or the page's end has cut off.
    earlier: Vec<EventView>,
    /// Whether the request is the row's subject. Otherwise, the row is its one event.
    is_request: bool,
}

impl EventRow {
    pub fn unfolded(events: Vec<EventView>) -> Vec<Self> {
        events.into_iter().map(|event| Self { events: vec![event], earlier: Vec::new(), is_request: false }).collect()
    }

    /// A closed row shows one important event. So further ones get their own rows. `steps` are those of the
    /// [`cut_requests`], the newest first.
    pub fn folded(events: Vec<EventView>, steps: Vec<EventView>) -> Vec<Self> {
        let mut rows: Vec<Self> = Vec::new();
        let mut positions = BTreeMap::new();
        for event in events {
            let position = foldable_request(&event).map(|id| *positions.entry(id).or_insert(rows.len()));
            let is_request = position == Some(rows.len());
            match position.and_then(|position| rows.get_mut(position)) {
                Some(row) if !event.prominent || row.important().is_none() => row.events.push(event),
                _ => rows.push(Self { events: vec![event], earlier: Vec::new(), is_request }),
            }
        }
        for step in steps {
            let position = step.request.as_ref().and_then(|request| positions.get(&request.id));
            if let Some(row) = position.and_then(|position| rows.get_mut(*position))
                && row.events.iter().all(|event| step.sequence < event.sequence)
            {
                row.earlier.push(step);
            }
        }
        rows
    }

    pub fn newest(&self) -> &EventView {
        &self.events[0]
    }

    fn important(&self) -> Option<&EventView> {
        self.events.iter().find(|event| event.prominent)
    }

    /// Returns the ID of the row's element. The timeline's island reads the number at its end.
    pub fn id(&self) -> String {
        format!("{}-{}", if self.is_request { "change" } else { "event" }, self.newest().sequence)
    }

    pub fn render(&self, moment: Moment) -> AnyView {
        let newest = self.newest();
        let (true, Some(request)) = (self.is_request, &newest.request) else {
            return view! { <EventItem event=newest.clone() moment audit=true /> }.into_any();
        };
        let all = [self.events.as_slice(), &self.earlier].concat();
        let story = Story { events: &all, moment };
        // The subject of a change is what it changed, such as a policy.
        let own = all.iter().find(|event| !is_change(event));
        let subject =
            own.map_or_else(|| format!("#{}", request.number), |event| event.readable_subject(&actions::known()));
        let subject = reveal_hidden(&subject).0;
        let summary = reveal_hidden(&story.summary()).0;
        let (title, summary) = match request_title(request.id) {
            Some(title) => (title, format!("{subject} · {summary}")),
            None => (subject, summary),
        };
        let sentence = view! {
            <a class="link" href=format!("/approvals/{}", request.id)><bdi>{title}</bdi></a>
            " · "
            {reveal_hidden(&story.latest()).0}
        };
        let sentence = sentence.into_any();
        let (icon, tone) = icon_and_tone(self.important().unwrap_or(newest));
        let prominent = self.important().is_some();
        let important = self.important().map(|event| important_line(event, story));
        let sequences = Vec::from_iter(self.events.iter().map(|event| event.sequence.to_string())).join(" ");
        // The timeline's island puts this page's events in place of the link.
        let href = format!("/audit?request={}&after={}", request.number, newest.sequence + 1);
        let show_events = t!(audit.show_steps, count = self.events.len());
        let id = self.id();
        let time = moment.time_with_seconds(newest.at);
        view! {
            <TimelineItem id icon tone prominent sentence time>
                {important}
                <div class="event-about">
                    <Disclosure summary class="disclosure-small event-steps">
                        <a class="link" href=href data-events=sequences>{show_events}</a>
                    </Disclosure>
                </div>
            </TimelineItem>
        }
        .into_any()
    }
}

/// Shows an important event while its row is closed, with its own time.
fn important_line(event: &EventView, story: Story) -> AnyView {
    let is_in_first_line = event.sequence == story.events[0].sequence && begun_state(event).is_none();
    let mut parts = Vec::new();
    if is_change(event) {
        parts.push(event.readable_subject(&actions::known()));
    }
    if !is_in_first_line {
        parts.push(format!("{} ({})", event.headline(), story.when(event)));
    }
    let text = reveal_hidden(&parts.join(": ")).0;
    let badge = highlight_badge(event);
    let difference = version_difference(event);
    view! { <p class="event-about">{badge} <span>{text}</span></p> {difference} }.into_any()
}

/// Returns the number of events to keep on a page. A page has at most [`MAX_ROWS`] rows, and ends where it splits the fewest
/// requests. `has_older` says whether the log goes on after `events`.
pub fn page_length(events: &[EventView], has_older: bool) -> usize {
    let (mut seen, mut unopened, mut rows) = (BTreeSet::new(), BTreeSet::new(), 0);
    // The number of split requests after each event.
    let mut splits = Vec::new();
    for event in events {
        let request = foldable_request(event);
        rows += usize::from(request.is_none_or(|id| seen.insert(id)));
        if rows > MAX_ROWS {
            break;
        }
        match request {
            Some(id) if event.kind == Some(EventKind::RequestOpened) => _ = unopened.remove(&id),
            _ => unopened.extend(request),
        }
        splits.push(unopened.len());
    }
    if splits.len() == events.len() && !has_older {
        return events.len();
    }
    let later_half = splits.iter().enumerate().skip(splits.len() / 2);
    later_half.rev().min_by_key(|(_, split)| **split).map_or(events.len(), |(last, _)| last + 1)
}

/// Returns the requests that have events, but whose opening isn't among them.
pub fn cut_requests(events: &[EventView]) -> Vec<RequestId> {
    let request = |event: &EventView| event.request.as_ref().map(|request| request.id);
    let all = BTreeSet::from_iter(events.iter().filter_map(request));
    let openings = events.iter().filter(|event| event.kind == Some(EventKind::RequestOpened));
    let whole = BTreeSet::from_iter(openings.filter_map(request));
    all.difference(&whole).copied().collect()
}

fn foldable_request(event: &EventView) -> Option<RequestId> {
    let request = event.request.as_ref()?;
    (event.kind.is_some() && event.session.is_none()).then_some(request.id)
}
