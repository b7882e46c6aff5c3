//! Folds the events of a request, or a person's consecutive reports, into one row that opens. Important events stay in
//! view.

use std::collections::{BTreeMap, BTreeSet};

use governance::event::{EventKind, ReportUse};
use governance::ids::RequestId;
use governance::wire::events::EventView;
use governance::wire::requests::RequestRef;
use leptos::prelude::*;
use words::view;

use super::story::{Story, begun_state};
use crate::actions;
use crate::components::events::{
    EventItem, highlight_badge, icon_and_tone, is_about_session, is_change, is_highlighted, request_title,
    version_difference,
};
use crate::components::plain_text::PlainText;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::kit::{Disclosure, TimelineItem};
use crate::moment::Moment;

/// The most events on a page of folded rows. A deployment has about six.
pub const MAX_FOLDED_EVENTS: u64 = 150;
const MAX_ROWS: usize = 50;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RowKind {
    Event,
    Request,
    Reports,
}

/// One event, or several, the newest first. It stands at the position of its newest event.
#[derive(Clone, Debug)]
pub struct EventRow {
    events: Vec<EventView>,
    /// The request's steps before those, which the period or the page's end has cut off.
    earlier: Vec<EventView>,
    kind: RowKind,
}

impl EventRow {
    fn new(event: EventView, kind: RowKind) -> Self {
        Self { events: vec![event], earlier: Vec::new(), kind }
    }

    pub fn unfolded(events: Vec<EventView>) -> Vec<Self> {
        events.into_iter().map(|event| Self::new(event, RowKind::Event)).collect()
    }

    /// A closed row shows its request's important steps, and one important change. So further changes get their own
    /// rows. `steps` are those of the [`cut_requests`], the newest first.
    pub fn folded(events: Vec<EventView>, steps: Vec<EventView>) -> Vec<Self> {
        let mut rows: Vec<Self> = Vec::new();
        let mut positions = BTreeMap::new();
        for event in events {
            if report_use(&event).is_some() {
                match rows.last_mut() {
                    Some(row) if row.kind == RowKind::Reports && row.newest().actor == event.actor => {
                        row.events.push(event)
                    }
                    _ => rows.push(Self::new(event, RowKind::Reports)),
                }
                continue;
            }

            let position = foldable_request(&event).map(|id| *positions.entry(id).or_insert(rows.len()));
            let kind = if position == Some(rows.len()) { RowKind::Request } else { RowKind::Event };
            match position.and_then(|position| rows.get_mut(position)) {
                Some(row) if !is_important_change(&event) || !row.events.iter().any(is_important_change) => {
                    row.events.push(event)
                }
                _ => rows.push(Self::new(event, kind)),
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

    pub fn events(&self) -> &[EventView] {
        &self.events
    }

    fn important(&self) -> impl Iterator<Item = &EventView> {
        self.events.iter().filter(|event| is_highlighted(event))
    }

    /// Returns the ID of the row's element. The timeline's island reads the number at its end.
    pub fn id(&self) -> String {
        format!("{}-{}", if self.kind == RowKind::Event { "event" } else { "change" }, self.newest().sequence)
    }

    /// `shown_reasons` are those of the row's break-glass session that are in view already.
    pub fn render(&self, moment: Moment, shown_reasons: &[&str]) -> AnyView {
        let newest = self.newest();
        match (self.kind, &newest.request) {
            (RowKind::Request, Some(request)) => self.render_request(request, moment, shown_reasons),
            (RowKind::Reports, _) => self.render_reports(moment),
            _ => view! { <EventItem event=newest.clone() moment audit=true /> }.into_any(),
        }
    }

    fn render_request(&self, request: &RequestRef, moment: Moment, shown_reasons: &[&str]) -> AnyView {
        let newest = self.newest();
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
        let (icon, tone) = icon_and_tone(self.important().next().unwrap_or(newest));
        let prominent = self.important().next().is_some();
        let important = self.important().map(|event| important_line(event, story)).collect_view();
        let bypass = self.important().find(|event| event.kind == Some(EventKind::BreakGlassBypassed));
        let justification = bypass.and_then(|event| event.text.clone());
        let justification = justification.filter(|text| !shown_reasons.contains(&text.as_str()));
        let justification = justification.map(|text| view! { <div class="quote"><PlainText text /></div> });
        let steps = self.steps(summary, &format!("request={}", request.number));
        let id = self.id();
        let time = moment.time_with_seconds(newest.at);
        view! { <TimelineItem id icon tone prominent sentence time>{important} {justification} {steps}</TimelineItem> }
            .into_any()
    }

    fn render_reports(&self, moment: Moment) -> AnyView {
        let newest = self.newest();
        let has_file = self.events.iter().any(|event| report_use(event) != Some(ReportUse::Viewed));
        let text = if has_file { t!(audit.report_exported) } else { t!(audit.report_viewed) };
        let sentence = view! { <strong>{reveal_hidden(&newest.actor_name()).0}</strong> " " {text} }.into_any();
        let summary = t!(audit.events, count = self.events.len());
        let steps = self.steps(summary, &format!("kind={}", EventKind::AuditExported.key()));
        let (icon, tone) = icon_and_tone(newest);
        let id = self.id();
        let time = moment.time_with_seconds(newest.at);
        view! { <TimelineItem id icon tone sentence time>{steps}</TimelineItem> }.into_any()
    }

    /// `filter` finds the row's events in the log. The timeline's island puts them in place of the link.
    fn steps(&self, summary: String, filter: &str) -> AnyView {
        let sequences = Vec::from_iter(self.events.iter().map(|event| event.sequence.to_string())).join(" ");
        let href = format!("/audit?{filter}&after={}", self.newest().sequence + 1);
        let show_events = t!(audit.show_steps, count = self.events.len());
        view! {
            <div class="event-about">
                <Disclosure summary class="disclosure-small event-steps">
                    <a class="link" href=href data-events=sequences>{show_events}</a>
                </Disclosure>
            </div>
        }
        .into_any()
    }
}

/// Shows an important event while its row is closed, with its own time.
fn important_line(event: &EventView, story: Story) -> AnyView {
    let is_in_first_line = event.sequence == story.events[0].sequence && begun_state(event).is_none();
    let text = match (is_change(event), is_in_first_line) {
        (true, true) => event.readable_subject(&actions::known()),
        (true, false) => format!("{} ({})", event.headline_with_subject(), story.when(event)),
        (false, true) => String::new(),
        (false, false) => format!("{} ({})", event.headline(), story.when(event)),
    };
    let text = reveal_hidden(&text).0;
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

fn is_important_change(event: &EventView) -> bool {
    is_highlighted(event) && is_change(event)
}

fn foldable_request(event: &EventView) -> Option<RequestId> {
    let request = event.request.as_ref()?;
    (event.kind.is_some() && !is_about_session(event)).then_some(request.id)
}

fn report_use(event: &EventView) -> Option<ReportUse> {
    if event.kind != Some(EventKind::AuditExported) {
        return None;
    }
    event.detail()?.report_use()
}
