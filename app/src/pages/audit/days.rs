//! Groups audit events by day and by break-glass session.

use governance::event::EventKind;
use governance::wire::events::{EventView, SessionRef};
use leptos::prelude::*;
use words::view;

use crate::components::break_glass::HazardBand;
use crate::components::events::EventItem;
use crate::components::requests::visible::visible;
use crate::kit::Timeline;
use crate::moment::Moment;
use crate::pages::days::by_day;

/// Lists events by day, newest first.
///
/// A break-glass session's events are grouped in one band, at the position of its newest event on that day. If other
/// events happened in between, a line links to them.
#[component]
pub fn EventDays(events: Vec<EventView>, moment: Moment) -> impl IntoView {
    by_day(
        &events,
        moment,
        |event| event.at,
        |events| {
            let parts = parts(events).iter().map(|part| show(events, part, moment)).collect_view();
            view! { <div class="day-events">{parts}</div> }
        },
    )
}

/// Splits a day's events into groups of indices. A group is either all events of one session, or a run of consecutive
/// events without a session.
fn parts(events: &[EventView]) -> Vec<Vec<usize>> {
    let mut parts: Vec<Vec<usize>> = Vec::new();
    let session = |at: usize| events.get(at).and_then(of);
    for at in 0..events.len() {
        let together = match session(at) {
            Some(one) => parts.iter_mut().find(|part| part.first().and_then(|first| session(*first)) == Some(one)),
            None => parts.last_mut().filter(|part| part.first().is_some_and(|first| session(*first).is_none())),
        };
        match together {
            Some(part) => part.push(at),
            None => parts.push(vec![at]),
        }
    }
    parts
}

fn of(event: &EventView) -> Option<&SessionRef> {
    event.session.as_ref()
}

fn show(events: &[EventView], part: &[usize], moment: Moment) -> AnyView {
    let shown: Vec<&EventView> = part.iter().filter_map(|at| events.get(*at)).collect();
    let session = shown.first().copied().and_then(of);
    let mut last = None;
    let items = part.iter().zip(&shown).map(|(at, event)| {
        let skipped = last.replace(*at).and_then(|last| events.get(last + 1..*at)).filter(|_| session.is_some());
        let event = (*event).clone();
        view! { {skipped.and_then(between)} <EventItem event moment audit=true /> }
    });
    let items = items.collect_view();
    let timeline = view! { <Timeline>{items}</Timeline> };
    let (Some(session), Some(newest)) = (session, shown.first()) else { return timeline.into_any() };
    let says = view! {
        <a href=format!("/break-glass/{}", session.id)>{t!(audit.session_title, name = visible(&session.holder.name).0)}</a>
        " "
        <span class="hazard-story">{story(&shown, moment)}</span>
    };
    let id = format!("session-{}", newest.sequence);
    // Events after the session's end get a quieter style than its bypasses.
    let class = if shown.iter().any(|event| alarms(event)) { "" } else { "hazard-after" };
    view! { <HazardBand id says=says.into_any() class>{timeline}</HazardBand> }.into_any()
}

/// Renders a line that counts the other events between two events of a session, and links to the newest.
fn between(others: &[EventView]) -> Option<AnyView> {
    let first = others.first()?;
    let says = t!(audit.events_between, count = others.len());
    let href = format!("#event-{}", first.sequence);
    Some(view! { <li class="event-between"><a href=href>{says}</a></li> }.into_any())
}

/// Returns whether the event happened while the session was active, or reports an overdue review or follow-up.
fn alarms(event: &EventView) -> bool {
    use EventKind as K;
    !matches!(
        event.kind,
        Some(
            K::BreakGlassExpired | K::BreakGlassReviewDue | K::BreakGlassReviewed | K::FollowUpAsked | K::FollowUpDone
        )
    )
}

/// Summarizes a session's events on one day, such as "started, 2 skipped approvals, ended early, 09:12 to 09:40".
fn story(events: &[&EventView], moment: Moment) -> String {
    use EventKind as K;
    let mut told: Vec<String> = Vec::new();
    let count = |kind| events.iter().filter(|event| event.kind == Some(kind)).count();
    let mut tell = |kind, says: fn(usize) -> String| match count(kind) {
        0 => {}
        count => told.push(says(count)),
    };
    tell(K::BreakGlassStarted, |count| t!(audit.session_started, count));
    tell(K::BreakGlassBypassed, |count| t!(audit.session_skipped, count));
    tell(K::BreakGlassRevoked, |count| t!(audit.session_ended_early, count));
    tell(K::BreakGlassExpired, |count| t!(audit.session_ended, count));
    tell(K::BreakGlassReviewDue, |count| t!(audit.session_review_due, count));
    tell(K::BreakGlassReviewOverdue, |count| t!(audit.session_review_overdue, count));
    tell(K::BreakGlassReviewed, |count| t!(audit.session_reviewed, count));
    tell(K::FollowUpAsked, |count| t!(audit.session_follow_ups, count));
    tell(K::FollowUpOverdue, |count| t!(audit.session_follow_ups_overdue, count));
    tell(K::FollowUpDone, |count| t!(audit.session_follow_ups_done, count));
    if told.is_empty() {
        told.push(t!(audit.events, count = events.len()));
    }
    let clock = |event: Option<&&EventView>| event.map(|event| moment.local(event.at).format("%H:%M").to_string());
    let span = match (clock(events.last()), clock(events.first())) {
        (Some(from), Some(until)) if from != until => t!(audit.session_times, from, until),
        (from, _) => from.unwrap_or_default(),
    };
    format!("{}, {span}", told.join(", "))
}
