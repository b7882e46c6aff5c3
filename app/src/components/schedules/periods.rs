//! Shows what a schedule does: its state, windows, places and coming periods.

use governance::Timestamp;
use governance::policy::Mode;
use governance::time::instant_in_words;
use governance::wire::schedules::{ClosedPeriod, SchedulePlace, ScheduleView};
use governance::zone::Tz;
use leptos::prelude::*;
use service::schedules::SchedulePreview;
use words::view;

use super::editor::field_label;
use crate::AppError;
use crate::components::policies::scope::scope_icon;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::components::requests::policy_changes::PolicyChangesCard;
use crate::form::form_state::summary_message;
use crate::kit::{Badge, Card, Chip, Glyph, Notice, Tone};

#[component]
pub fn ScheduleBadge(closed: bool, #[prop(optional)] large: bool) -> impl IntoView {
    let (tone, icon, text) = match closed {
        true => (Tone::Info, Glyph::Snowflake, t!(schedules.closed_now)),
        false => (Tone::Ok, Glyph::Check, t!(schedules.open_now)),
    };
    view! { <Badge tone icon large>{text}</Badge> }
}

/// Lists the descriptions of windows, up to `most` of them.
#[component]
pub fn WindowList(windows: Vec<String>, #[prop(default = usize::MAX)] most: usize) -> impl IntoView {
    let count = windows.len().saturating_sub(most);
    let lines = windows.into_iter().take(most).map(|text| view! { <li>{reveal_hidden(&text).0}</li> }).collect_view();
    let more = (count > 0).then(|| view! { <li class="text-muted">{t!(schedules.more_windows, count)}</li> });
    view! { <ul class="grid gap-1">{lines} {more}</ul> }
}

#[component]
pub fn PlaceChips(places: Vec<SchedulePlace>) -> impl IntoView {
    let unbound = places.is_empty().then(|| view! { <span class="text-muted">{t!(schedules.unbound)}</span> });
    let chip = |SchedulePlace { level, name, mode }| {
        let name = if mode == Mode::Observe { t!(schedules.observed_name, name) } else { name };
        view! { <Chip icon=scope_icon(level)>{name}</Chip> }
    };
    view! { <div class="chips">{unbound} {places.into_iter().map(chip).collect_view()}</div> }
}

/// Lists the next periods in which a schedule is closed, in its own time zone, with its warning.
#[component]
pub fn ComingPeriods(schedule: ScheduleView) -> impl IntoView {
    let zone = schedule.schedule.zone(Tz::UTC).unwrap_or_default();
    let line = |ClosedPeriod { from, until }| {
        let words = |at: Timestamp| instant_in_words(at, zone);
        let from = from.map_or_else(|| t!(schedules.now).to_owned(), words);
        let until = until.map_or_else(|| t!(schedules.no_end).to_owned(), |at| t!(schedules.until, time = words(at)));
        view! { <li><div class="font-medium">{from}</div><div class="text-muted">{until}</div></li> }
    };
    let lines = schedule.upcoming.into_iter().map(line).collect_view();
    view! {
        <Card title=t!(schedules.coming_title)>
            <div class="grid gap-3">
                {schedule.warning.map(|text| view! { <Notice tone=Tone::Warn>{text}</Notice> })}
                <ol class="grid gap-3 tabular-nums">{lines}</ol>
            </div>
        </Card>
    }
}

/// Shows what the schedule in the form would do, or what is wrong with it.
#[component]
pub fn PreviewFragment(preview: Option<Result<SchedulePreview, AppError>>) -> impl IntoView {
    let hint = |lines: Vec<String>| {
        let lines = lines.into_iter().map(|line| view! { <li>{line}</li> }).collect_view();
        view! { <Card title=t!(schedules.coming_title)><ul class="grid gap-1 text-muted">{lines}</ul></Card> }
            .into_any()
    };
    match preview {
        None => hint(vec![t!(schedules.preview_empty).to_owned()]),
        Some(Err(refused)) if refused.errors.is_empty() => hint(vec![refused.message]),
        Some(Err(refused)) => {
            hint(refused.errors.iter().map(|(field, text)| summary_message(field, &field_label(field), text)).collect())
        }
        Some(Ok(SchedulePreview { schedule, change })) => {
            let windows = schedule.windows_say.clone();
            view! {
                <Card title=t!(schedules.in_words_title)><WindowList windows most=5 /></Card>
                <ComingPeriods schedule />
                <PolicyChangesCard changes=Vec::from_iter(change) />
            }
            .into_any()
        }
    }
}
