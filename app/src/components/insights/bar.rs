//! A bar beside a figure.

use governance::wire::insights::LengthView;
use leptos::prelude::*;
use words::view;

/// Two lengths on one line: half of all requests within the dark part, 90% within the whole. The words stand beside it.
#[component]
pub fn Bar(
    /// What is drawn.
    length: LengthView,
    /// What would fill the line.
    most: u64,
) -> impl IntoView {
    view! {
        <svg class="bar" viewBox="0 0 100 10" preserveAspectRatio="none" aria-hidden="true">
            <rect class="bar-p90" width=share(length.p90_seconds, most) height="10"></rect>
            <rect class="bar-median" width=share(length.median_seconds, most) height="10"></rect>
        </svg>
    }
}

/// What the two colours mean.
#[component]
pub fn Legend() -> impl IntoView {
    let line = |class: &'static str, words: &'static str| {
        view! {
            <span>
                <svg viewBox="0 0 10 10" aria-hidden="true">
                    <rect class=class width="10" height="10"></rect>
                </svg>
                {words}
            </span>
        }
    };
    view! { <p class="legend">{line("bar-median", t!(insights.legend_median))} {line("bar-p90", t!(insights.legend_p90))}</p> }
}

/// How much of a hundred a figure fills; what is there can be seen.
pub(super) fn share(figure: u64, most: u64) -> String {
    let share = figure.saturating_mul(100) / most.max(1);
    share.clamp(u64::from(figure > 0), 100).to_string()
}
