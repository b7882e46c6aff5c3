//! Small inline labels: status badges, counters and chips.

use leptos::prelude::*;

use super::{Glyph, Icon, Tone, classes};

/// Shows a status with a colour, an icon and a label.
#[component]
pub fn Badge(
    #[prop(optional)] tone: Tone,
    #[prop(optional)] icon: Option<Glyph>,
    /// Uses the large style, for a badge next to a page title.
    #[prop(optional)]
    large: bool,
    /// Omits the border, which would be distracting on every row of a list.
    #[prop(optional)]
    plain: bool,
    children: Children,
) -> impl IntoView {
    let size = if large { "badge-lg" } else { "" };
    let class = if plain { classes(&["status", tone.class()]) } else { classes(&["badge", size, tone.class()]) };
    view! { <span class=class>{icon.map(|glyph| view! { <Icon glyph /> })} <span>{children()}</span></span> }
}

/// Shows a counter in a tab or next to a heading.
#[component]
pub fn Count(
    /// Values above 99 are shown as "99+".
    value: u64,
    /// Highlights the counter, for items that need the user's attention.
    #[prop(optional)]
    accent: bool,
    /// The name under which `public/live.js` updates the counter while the page is open.
    #[prop(optional)]
    live: Option<&'static str>,
) -> impl IntoView {
    let text = if value > 99 { "99+".to_owned() } else { value.to_string() };
    view! { <span class=if accent { "count count-accent" } else { "count" } data-count=live>{text}</span> }
}

/// Shows the name of an item such as a team, a role or a resource. With an `href`, it's a link.
#[component]
pub fn Chip(
    #[prop(optional)] icon: Option<Glyph>,
    #[prop(into, optional)] href: String,
    children: Children,
) -> impl IntoView {
    let content = view! { {icon.map(|glyph| view! { <Icon glyph /> })} <span>{children()}</span> };
    if href.is_empty() {
        view! { <span class="chip">{content}</span> }.into_any()
    } else {
        view! { <a class="chip" href=href>{content}</a> }.into_any()
    }
}
