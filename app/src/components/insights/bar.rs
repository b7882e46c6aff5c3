//! A horizontal bar that shows the median and 90th percentile of a wait time.

use governance::wire::insights::LengthView;
use leptos::prelude::*;
use words::view;

/// Draws the median as a dark bar over the 90th percentile. The bar has no text of its own.
#[component]
pub fn PercentileBar(
    percentiles: LengthView,
    /// The duration that fills the full width.
    max_seconds: u64,
) -> impl IntoView {
    view! {
        <svg class="bar" viewBox="0 0 100 10" preserveAspectRatio="none" aria-hidden="true">
            <rect class="bar-p90" width=percent_of(percentiles.p90_seconds, max_seconds) height="10"></rect>
            <rect class="bar-median" width=percent_of(percentiles.median_seconds, max_seconds) height="10"></rect>
        </svg>
    }
}

/// Explains the colours of the median and the 90th percentile.
#[component]
pub fn Legend() -> impl IntoView {
    let line = |class: &'static str, label: &'static str| {
        view! {
            <span>
                <svg viewBox="0 0 10 10" aria-hidden="true">
                    <rect class=class width="10" height="10"></rect>
                </svg>
                {label}
            </span>
        }
    };
    view! { <p class="legend">{line("bar-median", t!(insights.legend_median))} {line("bar-p90", t!(insights.legend_p90))}</p> }
}

/// Returns `value` as a percentage of `max_value`. A non-zero value gives at least 1, so it stays visible.
pub(super) fn percent_of(value: u64, max_value: u64) -> String {
    let share = value.saturating_mul(100) / max_value.max(1);
    share.clamp(u64::from(value > 0), 100).to_string()
}
