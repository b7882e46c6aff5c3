//! A vertical timeline of events.

use leptos::prelude::*;

use super::{Glyph, Icon, Tone, classes, non_empty};

/// A list of events joined by a line.
#[component]
pub fn Timeline(
    /// The [`TimelineItem`]s, in display order.
    children: Children,
) -> impl IntoView {
    view! { <ol class="timeline">{children()}</ol> }
}

/// An event with an icon, a sentence, a time and optional details.
#[component]
pub fn TimelineItem(
    /// The element ID, for links and scripts.
    #[prop(into, optional)]
    id: String,
    icon: Glyph,
    #[prop(optional)] tone: Tone,
    /// The event's description. Names in it should be links or `<strong>`.
    sentence: AnyView,
    /// The event's [`Time`](super::Time).
    #[prop(optional)]
    time: Option<AnyView>,
    /// Highlights an event that users must not miss.
    #[prop(optional)]
    prominent: bool,
    /// Details below the sentence, such as a comment or a digest.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView {
    view! {
        <li id=non_empty(id) class=classes(&["event", if prominent { "event-prominent" } else { "" }, if prominent { tone.class() } else { "" }])>
            <span class=classes(&["event-mark", tone.class()])>
                <Icon glyph=icon />
            </span>
            <div class="event-body">
                <div class="event-line">
                    <p class="event-sentence">{sentence}</p>
                    {time.map(|time| view! { <span class="event-time">{time}</span> })}
                </div>
                {children.map(|children| children())}
            </div>
        </li>
    }
}
