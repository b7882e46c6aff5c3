//! A segmented progress bar.

use leptos::prelude::*;

/// A total above this number is scaled down to this many segments.
const MAX_SEGMENTS: u32 = 8;

/// Draws `done` out of `total` steps as filled segments.
#[component]
pub fn Progress(
    done: u32,
    total: u32,
    /// The accessible name, such as "1 of 2 approvals".
    #[prop(into)]
    label: String,
) -> impl IntoView {
    let segments = total.clamp(1, MAX_SEGMENTS);
    let filled = if total <= MAX_SEGMENTS { done.min(total) } else { done.min(total) * MAX_SEGMENTS / total };
    let class = if done >= total { "progress progress-complete" } else { "progress" };
    let steps: Vec<_> =
        (0..segments).map(|step| view! { <span class=(step < filled).then_some("done")></span> }).collect();
    view! { <span class=class role="img" aria-label=label>{steps}</span> }
}
