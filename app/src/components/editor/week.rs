//! The weekly schedule of a policy, drawn as a grid.

use governance::authoring::preview::SchedulePreview;
use governance::policy::{TimeMatch, Week, Weekday};
use leptos::prelude::*;

use crate::kit::VisuallyHidden;

/// Draws a grid of seven days by 24 hours, with a text version. A policy can require both its days and its hours to
/// match, or either one. Outlined cells show what the option that isn't selected would do.
#[component]
pub(super) fn WeekGrid(when: SchedulePreview) -> impl IntoView {
    let cell = |day: Weekday, hour: u8| {
        let inside = when.week.covers(day, hour);
        let outlined = when.other.is_some_and(|other| is_outlined(when.time_match, when.week, other, day, hour));
        match (inside, outlined) {
            (true, true) => "on other",
            (true, false) => "on",
            (false, true) => "other",
            (false, false) => "",
        }
    };
    let rows: Vec<_> = Weekday::ALL
        .into_iter()
        .map(|day| {
            let cells: Vec<_> = (0..24).map(|hour| view! { <i class=cell(day, hour)></i> }).collect();
            view! { <div class="week-day"><span>{day.short_title()}</span>{cells}</div> }
        })
        .collect();
    let lines: Vec<_> = when
        .lines
        .iter()
        .map(|line| view! { <div><dt>{line.days.clone()}</dt><dd>{line.hours.clone()}</dd></div> })
        .collect();
    let legend = when.other.map(|other| {
        let (swatch, text) = match when.time_match {
            TimeMatch::All => ("", t!(preview.outlined_if_either)),
            TimeMatch::Any => ("on", t!(preview.outlined_if_both)),
        };
        view! { <p class="week-legend"><i class=swatch aria-hidden="true"></i><span>{text}<VisuallyHidden>{format!(" {}.", other.describe())}</VisuallyHidden></span></p> }
    });
    view! {
        // Hidden from screen readers, because the text below has the same information.
        <div class="week" aria-hidden="true">
            {rows}
            <div class="week-hours"><b></b><span>"0"</span><span>"6"</span><span>"12"</span><span>"18"</span></div>
        </div>
        {legend}
        <dl class="week-lines">{lines}</dl>
    }
}

/// Returns whether to outline a cell. `week` is the schedule under `time_match`, and `other` under the other option.
/// With `All`, the cells that `Any` would add are outlined. With `Any`, the cells that `All` would keep are.
fn is_outlined(time_match: TimeMatch, week: Week, other: Week, day: Weekday, hour: u8) -> bool {
    other.covers(day, hour) && (time_match == TimeMatch::Any || !week.covers(day, hour))
}
