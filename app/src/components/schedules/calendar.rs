//! The calendar of an environment: a grid of weeks, or a list of days on a narrow screen.

use chrono::{Datelike, Days, NaiveDate};
use governance::Timestamp;
use governance::policy::Mode;
use governance::timing::time::start_of_day;
use governance::wire::schedules::{CalendarSchedule, CalendarView, ClosedPeriod};
use leptos::prelude::*;
use std::ops::Range;
use words::view;

use super::schedule_path;
use crate::actions;
use crate::moment::Moment;

/// Shows each day with its freezes and planned requests. The calendar must start on a Monday.
#[component]
pub fn CalendarGrid(calendar: CalendarView, moment: Moment) -> impl IntoView {
    let [first, end] = [calendar.from, calendar.until].map(|at| moment.local(at).date_naive());
    let days =
        first.iter_days().take_while(|day| *day < end).map(|day| day_cell(day, &calendar, moment)).collect_view();
    view! { <ol class="calendar">{days}</ol> }
}

fn day_cell(day: NaiveDate, calendar: &CalendarView, moment: Moment) -> AnyView {
    let range = start_of_day(day, moment.zone)..start_of_day(day + Days::new(1), moment.zone);
    let clock = |at: Timestamp| moment.local(at).format("%H:%M").to_string();
    let mut entries: Vec<(Timestamp, &str, String, String, Option<String>)> = Vec::new();
    // A freeze by hand has no known end, so it's shown through today.
    let frozen = calendar.frozen_since.filter(|_| range.start <= moment.now);
    if let Some(hours) = frozen.and_then(|from| hours(ClosedPeriod { from: Some(from), until: None }, &range, clock)) {
        entries.push((range.start, "calendar-closed", hours, t!(schedules.frozen_by_hand).to_owned(), None));
    }
    for CalendarSchedule { id, name, mode, closed } in &calendar.schedules {
        let (class, name) = match mode {
            Mode::Observe => ("calendar-observed", t!(schedules.observed_name, name)),
            Mode::Enforce => ("calendar-closed", name.clone()),
        };
        entries.extend(closed.iter().filter_map(|period| {
            let start = period.from.map_or(range.start, |from| from.max(range.start));
            Some((start, class, hours(*period, &range, clock)?, name.clone(), Some(schedule_path(*id))))
        }));
    }
    for request in calendar.requests.iter().filter(|request| range.contains(&request.starts_at)) {
        let name = t!(
            schedules.planned_request,
            number = request.number,
            action = actions::shorten(&request.action_name),
            state = request.state.into_str()
        );
        let link = format!("/approvals/{}", request.id);
        entries.push((request.starts_at, "calendar-request", clock(request.starts_at), name, Some(link)));
    }
    entries.sort_by_key(|(start, ..)| *start);
    let is_today = range.contains(&moment.now);
    let class = if entries.is_empty() && !is_today { "calendar-day calendar-free" } else { "calendar-day" };
    let shows_month = day.day() == 1 || day.weekday().num_days_from_monday() == 0 || !entries.is_empty();
    let title = day.format(if shows_month { "%a %-d %b" } else { "%a %-d" }).to_string();
    let entries = entries.into_iter().map(|(_, class, time, name, link)| {
        view! { <li class=class><a href=link><span>{time}</span> " " {name}</a></li> }
    });
    view! {
        <li class=class aria-current=is_today.then_some("date")>
            <time datetime=day.to_string()>{title}</time>
            <ul>{entries.collect_view()}</ul>
        </li>
    }
    .into_any()
}

/// Describes the part of a period that lies within a day, such as "from 16:00". `None` if there is none.
fn hours(period: ClosedPeriod, day: &Range<Timestamp>, clock: impl Fn(Timestamp) -> String) -> Option<String> {
    if period.from.is_some_and(|from| from >= day.end) || period.until.is_some_and(|until| until <= day.start) {
        return None;
    }
    let from = period.from.filter(|from| *from > day.start).map(&clock);
    Some(match (from, period.until.filter(|until| *until < day.end).map(&clock)) {
        (None, None) => t!(schedules.all_day).to_owned(),
        (Some(time), None) => t!(schedules.from_time, time),
        (None, Some(time)) => t!(schedules.until_time, time),
        (Some(from), Some(until)) => format!("{from}–{until}"),
    })
}
