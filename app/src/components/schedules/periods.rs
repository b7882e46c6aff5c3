//! Shows what a schedule does: its state, windows, places and coming periods.

use governance::Timestamp;
use governance::policy::Mode;
use governance::timing::time::instant_in_words;
use governance::timing::zone::Tz;
use governance::wire::schedules::{ClosedPeriod, SchedulePlace, ScheduleView};
use leptos::prelude::*;
use service::schedules::SchedulePreview;
use words::view;

use super::editor::field_label;
use crate::AppError;
use crate::components::policies::scope::scope_icon;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::components::requests::policy_changes::PolicyChangesCard;
use crate::form::form_state::summary_message;
use crate::kit::{Badge, Card, Chip, Disclosure, Glyph, Notice, Tone};

const MAX_PLACE_CHIPS: usize = 6;

/// Says until when a schedule freezes changes, or when it does next. A schedule that isn't enforced freezes nothing.
pub fn schedule_badge(schedule: &ScheduleView, large: bool) -> AnyView {
    let zone = schedule.schedule.zone(Tz::UTC).unwrap_or_default();
    let (words, next) = (|at| instant_in_words(at, zone), schedule.upcoming.first());
    let (tone, text) = match next {
        _ if schedule.places.is_empty() => (Tone::Neutral, t!(schedules.unbound).to_owned()),
        _ if schedule.places.iter().all(|place| place.mode == Mode::Observe) => {
            (Tone::Neutral, t!(bindings.test_mode).to_owned())
        }
        Some(ClosedPeriod { until: Some(until), .. }) if schedule.closed => {
            (Tone::Info, t!(coverage.frozen_until, when = words(*until)))
        }
        _ if schedule.closed => (Tone::Info, t!(coverage.frozen).to_owned()),
        Some(ClosedPeriod { from: Some(from), .. }) => (Tone::Neutral, t!(schedules.next_freeze, when = words(*from))),
        _ => (Tone::Neutral, t!(schedules.no_freeze).to_owned()),
    };
    view! { <Badge tone icon=Glyph::Snowflake large>{text}</Badge> }.into_any()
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
    let mut chips: Vec<_> = places.into_iter().map(chip).collect();
    let rest = chips.split_off(chips.len().min(MAX_PLACE_CHIPS));
    let summary = t!(schedules.more_places, count = rest.len());
    let rest = (!rest.is_empty())
        .then(|| view! { <Disclosure summary class="disclosure-small"><div class="chips">{rest}</div></Disclosure> });
    view! { <div><div class="chips">{unbound} {chips}</div> {rest}</div> }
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
            let windows = schedule.window_descriptions.clone();
            view! {
                <Card title=t!(schedules.in_words_title)><WindowList windows most=5 /></Card>
                <ComingPeriods schedule />
                <PolicyChangesCard changes=Vec::from_iter(change) />
            }
            .into_any()
        }
    }
}
