//! Lists the times at which a policy applies in the coming days.

use governance::authoring::preview::SchedulePreview;
use leptos::prelude::*;
use words::view;

use crate::kit::{Disclosure, Glyph, Icon};

/// The number of time spans that are shown before the rest is collapsed.
const MAX_VISIBLE_SPANS: usize = 8;

/// Lists the time spans in the next seven days in which the policy applies, and any daylight saving changes.
#[component]
pub(super) fn NextDays(when: SchedulePreview) -> impl IntoView {
    let changes: Vec<_> = when
        .changes
        .into_iter()
        .map(|change| {
            view! { <p class="flex gap-1.5 text-sm text-warn"><Icon glyph=Glyph::Clock class="icon mt-0.5" /><span>{change}</span></p> }
        })
        .collect();
    let line = |(span, duration): (String, String)| {
        view! { <li><span>{span}</span>" "<span class="text-muted">{duration}</span></li> }
    };
    let spans = if when.week.is_whole() {
        view! { <p>{t!(preview.always)}</p> }.into_any()
    } else if when.spans.is_empty() {
        view! { <p>{t!(preview.never)}</p> }.into_any()
    } else {
        let mut spans = when.spans;
        let rest = spans.split_off(spans.len().min(MAX_VISIBLE_SPANS));
        let more = (!rest.is_empty()).then(|| {
            let summary = t!(preview.more_times, count = rest.len());
            view! { <Disclosure summary><ul class="spans">{rest.into_iter().map(line).collect_view()}</ul></Disclosure> }
        });
        view! { <ul class="spans">{spans.into_iter().map(line).collect_view()}</ul> {more} }.into_any()
    };
    view! {
        <div class="grid gap-2">
            <p class="text-sm text-muted">{when.now}</p>
            {changes}
            {spans}
        </div>
    }
}
