//! A horizontal bar that shows the median and 90th percentile of a wait time.

use governance::wire::insights::LengthView;
use leptos::prelude::*;
use words::view;

/// Draws the median as a dark bar over the 90th percentile. The bar has no text of its own.
#[component]
pub fn Bar(
    length: LengthView,
    /// The duration that fills the full width.
    most: u64,
) -> impl IntoView {
    view! {
        <svg class="bar" viewBox="0 0 100 10" preserveAspectRatio="none" aria-hidden="true">
            <rect class="bar-p90" width=share(length.p90_seconds, most) height="10"></rect>
            <rect class="bar-median" width=share(length.median_seconds, most) height="10"></rect>
        </svg>
    }
}

/// Explains the colours of the median and the 90th percentile.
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

/// Returns `value` as a percentage of `max_value`. A non-zero value gives at least 1, so it stays visible.
pub(super) fn share(figure: u64, most: u64) -> String {
    let share = figure.saturating_mul(100) / most.max(1);
    share.clamp(u64::from(figure > 0), 100).to_string()
}
