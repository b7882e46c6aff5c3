//! A tile for a key metric.

use leptos::prelude::*;

use super::non_empty;

/// Shows a metric's label and value, with an optional note.
#[component]
pub fn Stat(
    #[prop(into)] label: String,
    #[prop(into)] value: String,
    /// A short explanation below the value.
    #[prop(into, optional)]
    note: String,
    /// A link to the underlying data.
    #[prop(into, optional)]
    href: String,
) -> impl IntoView {
    let figure = view! {
        <p class="stat-label">{label}</p>
        <p class="stat-value">{value}</p>
        {non_empty(note).map(|note| view! { <p class="stat-note">{note}</p> })}
    };
    match non_empty(href) {
        Some(href) => view! { <a class="stat" href=href>{figure}</a> }.into_any(),
        None => view! { <div class="stat">{figure}</div> }.into_any(),
    }
}
