//! The summary of a replay, which tests a policy on past requests. Shown next to the editor and above the report.

use chrono::TimeDelta;
use governance::authoring::replay::Difference;
use governance::timing::time::length_in_words;
use governance::wire::replays::{ReplayView, WaitingView};
use leptos::prelude::*;
use words::view;

use crate::kit::{Glyph, Icon};

/// Summarizes a replay, such as "Of 120 requests in the last 30 days, 14 would have needed approval."
#[component]
pub fn ReplaySummary(replay: ReplayView) -> impl IntoView {
    let newly = replay.count(Difference::NewlyGated);
    let lines = replay.differences.iter().map(|group| {
        view! {
            <li class="requirement">
                <Icon glyph={difference_icon(group.difference)} class="icon-sm" />
                {match group.extra_approvals {
                    Some(_) => view! { <span>{group.description.clone()}</span> }.into_any(),
                    None => view! { <span>{group.difference.title()} ": " <strong>{group.count}</strong></span> }.into_any(),
                }}
            </li>
        }
    });
    let differences = if replay.differences.is_empty() {
        view! { <p>{t!(replay.no_difference)}</p> }.into_any()
    } else {
        view! { <ul class="requirements">{lines.collect_view()}</ul> }.into_any()
    };
    let waiting = (newly > 0).then(|| view! { <p class="text-sm">{describe_wait_estimate(newly, replay.waiting)}</p> });
    view! {
        <div class="grid gap-2">
            <p>{summary_sentence(&replay)}</p>
            {differences}
            {(replay.bypassed > 0).then(|| view! { <p>{t!(replay.bypassed, count = replay.bypassed)}</p> })}
            {waiting}
            <p class="text-sm text-muted">{describe_caveats(&replay)}</p>
        </div>
    }
}

pub(super) fn difference_icon(difference: Difference) -> Glyph {
    match difference {
        Difference::NewlyGated => Glyph::Lock,
        Difference::NoLongerGated => Glyph::Unlink,
        Difference::AsksOthers => Glyph::Users,
        Difference::GatedAlso => Glyph::Plus,
        Difference::GatedLess => Glyph::X,
        Difference::OtherRequirements => Glyph::Hourglass,
    }
}

fn summary_sentence(replay: &ReplayView) -> String {
    let places = match replay.places.as_slice() {
        [] => t!(replay.places_none).to_owned(),
        [one] => t!(replay.places_one, place = one, count = replay.gated_now),
        [one, two] => t!(replay.places_two, first = one, second = two, count = replay.gated_now),
        many => t!(replay.places_many, first = many[0], others = many.len() - 1, count = replay.gated_now),
    };
    let requests = t!(replay.request_count, count = replay.requests);
    let days = t!(replay.day_count, count = replay.days);
    t!(replay.summary, places, requests, days)
}

/// Describes the estimated wait for the requests that would newly require approval. `newly` is their number.
fn describe_wait_estimate(newly: u64, waiting: Option<WaitingView>) -> String {
    let Some(waiting) = waiting else {
        return t!(replay.no_estimate).to_owned();
    };
    t!(replay.estimate, count = newly, median = length_in_words(TimeDelta::seconds(waiting.median_seconds)))
}

/// Describes the replay's assumptions and limits.
fn describe_caveats(replay: &ReplayView) -> String {
    let mut sentences = vec![t!(replay.caveat).to_owned()];
    if replay.gone > 0 {
        sentences.push(t!(replay.caveat_gone, count = replay.gone));
    }
    if replay.in_doubt > 0 {
        sentences.push(t!(replay.caveat_in_doubt, count = replay.in_doubt));
    }
    if replay.observed > 0 {
        sentences.push(t!(replay.caveat_test_mode, count = replay.observed));
    }
    sentences.join(" ")
}
