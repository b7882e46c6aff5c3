//! Groups audit events by day and by break-glass session.

use governance::event::EventKind;
use governance::wire::break_glass::SessionView;
use governance::wire::events::EventView;
use leptos::prelude::*;
use words::view;

use super::fold::EventRow;
use super::session_band::band_heading;
use crate::components::break_glass::HazardBand;
use crate::components::events::provide_titles;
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
    /// The sessions that the events belong to.
    #[prop(optional)]
    sessions: Vec<SessionView>,
) -> impl IntoView {
    provide_titles(events.iter().chain(&steps));
    let rows = if folded { EventRow::folded(events, steps) } else { EventRow::unfolded(events) };
    group_by_day(
        &rows,
        moment,
        |row| row.newest().at,
        |rows| {
            let sessions = Vec::from_iter(rows.iter().map(|row| session_of(row, &sessions)));
            let render = |part: &Vec<usize>| render_group(rows, part, sessions[part[0]], moment);
            let parts = group_by_session(&sessions).iter().map(render).collect_view();
            view! { <div class="day-events">{parts}</div> }
        },
    )
}

/// Returns a row's session. The request that started a session belongs to it, too.
fn session_of<'a>(row: &EventRow, sessions: &'a [SessionView]) -> Option<&'a SessionView> {
    let own = row.events().iter().find_map(|event| Some(event.session.as_ref()?.id));
    let request = row.newest().request.as_ref().map(|request| request.id);
    sessions.iter().find(|session| Some(session.id) == own || Some(session.request) == request)
}

/// Splits a day's rows into groups of indices. A group is either all rows of one session, or a run of consecutive rows
/// without a session.
fn group_by_session(sessions: &[Option<&SessionView>]) -> Vec<Vec<usize>> {
    let mut parts: Vec<Vec<usize>> = Vec::new();
    let session = |at: usize| sessions[at].map(|session| session.id);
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

fn render_group(events: &[EventRow], indices: &[usize], session: Option<&SessionView>, moment: Moment) -> AnyView {
    let group_events: Vec<&EventView> =
        indices.iter().filter_map(|at| events.get(*at)).flat_map(EventRow::events).collect();
    let Some((session, newest)) = session.zip(group_events.first()) else {
        let rows = indices.iter().filter_map(|at| events.get(*at)).map(|row| row.render(moment, &[])).collect_view();
        return view! { <Timeline>{rows}</Timeline> }.into_any();
    };
    let starts = group_events.iter().filter(|event| event.kind == Some(EventKind::BreakGlassStarted));
    let reasons = Vec::from_iter(starts.filter_map(|event| event.text.as_deref()).chain([&*session.reason]));
    let mut last = None;
    let items = indices.iter().map(|at| {
        let skipped = last.replace(*at).and_then(|last| events.get(last + 1..*at));
        (skipped.and_then(skipped_events_link), events[*at].render(moment, &reasons))
    });
    let items = items.collect_view();
    let timeline = view! { <Timeline>{items}</Timeline> };
    let heading = band_heading(session, moment);
    let id = format!("session-{}", newest.sequence);
    // Use the muted banner if the group has only routine events from after the session's end.
    let class = if group_events.iter().any(|event| is_alarming(event)) { "" } else { "hazard-after" };
    view! { <HazardBand id summary=heading class>{timeline}</HazardBand> }.into_any()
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
