//! Groups audit events by day and by break-glass session.

use std::collections::BTreeMap;

use governance::event::{EventDetail, EventKind};
use governance::timing::time::length_in_words;
use governance::wire::events::{EventView, SessionRef};
use leptos::prelude::*;
use words::view;

use super::fold::EventRow;
use crate::components::break_glass::HazardBand;
use crate::components::events::provide_titles;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::kit::Timeline;
use crate::moment::Moment;
use crate::pages::days::group_by_day;

/// Lists events by day, newest first.
///
/// A break-glass session's events are grouped under one banner, at the position of its newest event on that day. If
/// other events happened in between, a line links to them.
#[component]
pub fn EventDays(
    events: Vec<EventView>,
    moment: Moment,
    /// Whether each request is one row.
    #[prop(optional)]
    folded: bool,
    /// The steps of the requests whose first events aren't among `events`.
    #[prop(optional)]
    steps: Vec<EventView>,
) -> impl IntoView {
    provide_titles(events.iter().chain(&steps));
    let rows = if folded { EventRow::folded(events, steps) } else { EventRow::unfolded(events) };
    group_by_day(
        &rows,
        moment,
        |row| row.newest().at,
        |rows| {
            let sessions = sessions_of(rows);
            let render = |part: &Vec<usize>| render_group(rows, part, sessions[part[0]], moment);
            let parts = group_by_session(&sessions).iter().map(render).collect_view();
            view! { <div class="day-events">{parts}</div> }
        },
    )
}

/// Returns the session of each row. The request that started a session belongs to it, too.
fn sessions_of<'a>(rows: &'a [EventRow]) -> Vec<Option<&'a SessionRef>> {
    let mut by_start = BTreeMap::new();
    for event in rows.iter().map(EventRow::newest) {
        if let (Some(session), Some(EventDetail::BreakGlassStarted { number, .. })) = (&event.session, event.detail()) {
            by_start.insert(number, session);
        }
    }
    let started = |event: &EventView| by_start.get(&event.request.as_ref()?.number).copied();
    let own = |row: &'a EventRow| row.events().iter().find_map(|event| event.session.as_ref());
    rows.iter().map(|row| own(row).or_else(|| started(row.newest()))).collect()
}

/// Splits a day's rows into groups of indices. A group is either all rows of one session, or a run of consecutive rows
/// without a session.
fn group_by_session(sessions: &[Option<&SessionRef>]) -> Vec<Vec<usize>> {
    let mut parts: Vec<Vec<usize>> = Vec::new();
    let session = |at: usize| sessions[at];
    for at in 0..sessions.len() {
        let existing_group = match session(at) {
            Some(one) => parts.iter_mut().find(|part| part.first().and_then(|first| session(*first)) == Some(one)),
            None => parts.last_mut().filter(|part| part.first().is_some_and(|first| session(*first).is_none())),
        };
        match existing_group {
            Some(part) => part.push(at),
            None => parts.push(vec![at]),
        }
    }
    parts
}

fn render_group(events: &[EventRow], indices: &[usize], session: Option<&SessionRef>, moment: Moment) -> AnyView {
    let group_events: Vec<&EventView> =
        indices.iter().filter_map(|at| events.get(*at)).flat_map(EventRow::events).collect();
    let Some((session, newest)) = session.zip(group_events.first()) else {
        let rows = indices.iter().filter_map(|at| events.get(*at)).map(|row| row.render(moment, &[])).collect_view();
        return view! { <Timeline>{rows}</Timeline> }.into_any();
    };
    let starts = group_events.iter().filter(|event| event.kind == Some(EventKind::BreakGlassStarted));
    let reasons = Vec::from_iter(starts.filter_map(|event| event.text.as_deref()));
    let mut last = None;
    let items = indices.iter().map(|at| {
        let skipped = last.replace(*at).and_then(|last| events.get(last + 1..*at));
        (skipped.and_then(skipped_events_link), events[*at].render(moment, &reasons))
    });
    let items = items.collect_view();
    let timeline = view! { <Timeline>{items}</Timeline> };
    let heading = view! {
        <a href=format!("/break-glass/{}", session.id)>{t!(audit.session_title, name = reveal_hidden(&session.holder.name).0)}</a>
        " "
        <span class="hazard-story">{summarize_session(&group_events)}</span>
    };
    let id = format!("session-{}", newest.sequence);
    // Use the muted banner if the group has only routine events from after the session's end.
    let class = if group_events.iter().any(|event| is_alarming(event)) { "" } else { "hazard-after" };
    view! { <HazardBand id summary=heading.into_any() class>{timeline}</HazardBand> }.into_any()
}

/// Renders a line that counts the other events between two events of a session, and links to the newest.
fn skipped_events_link(others: &[EventRow]) -> Option<AnyView> {
    let href = format!("#{}", others.first()?.id());
    let label = t!(audit.events_between, count = others.len());
    Some(view! { <li class="event-between"><a href=href>{label}</a></li> }.into_any())
}

/// Returns whether the event happened while the session was active, or reports an overdue review or follow-up.
fn is_alarming(event: &EventView) -> bool {
    use EventKind as K;
    !matches!(
        event.kind,
        Some(
            K::BreakGlassExpired | K::BreakGlassReviewDue | K::BreakGlassReviewed | K::FollowUpAsked | K::FollowUpDone
        )
    )
}

/// Summarizes a session's events on one day, such as "started for 1 hour, used 2 times, ended early, not justified".
fn summarize_session(events: &[&EventView]) -> String {
    use EventKind as K;
    let count = |kind| events.iter().filter(|event| event.kind == Some(kind)).count();
    let counted = |kind, says: fn(usize) -> String| Some(count(kind)).filter(|count| *count > 0).map(says);
    // Later starts only widen the session.
    let start = events.iter().rev().find_map(|event| match event.detail()? {
        EventDetail::BreakGlassStarted { until, .. } => {
            Some(t!(audit.session_started, length = length_in_words(until - event.at)))
        }
        _ => None,
    });
    let verdict = events.iter().find_map(|event| match event.detail()? {
        EventDetail::BreakGlassReviewed { justified: true, .. } => Some(t!(audit.session_justified).to_owned()),
        EventDetail::BreakGlassReviewed { justified: false, .. } => Some(t!(audit.session_not_justified).to_owned()),
        _ => None,
    });

    let phrases = [
        start,
        counted(K::BreakGlassBypassed, |count| t!(audit.session_skipped, count)),
        counted(K::BreakGlassRevoked, |count| t!(audit.session_ended_early, count)),
        counted(K::BreakGlassExpired, |count| t!(audit.session_ended, count)),
        counted(K::BreakGlassReviewDue, |count| t!(audit.session_review_due, count)),
        counted(K::BreakGlassReviewOverdue, |count| t!(audit.session_review_overdue, count)),
        verdict,
        counted(K::FollowUpAsked, |count| t!(audit.session_follow_ups, count)),
        counted(K::FollowUpOverdue, |count| t!(audit.session_follow_ups_overdue, count)),
        counted(K::FollowUpDone, |count| t!(audit.session_follow_ups_done, count)),
    ];
    let phrases = Vec::from_iter(phrases.into_iter().flatten());
    if phrases.is_empty() { t!(audit.events, count = events.len()) } else { phrases.join(", ") }
}
