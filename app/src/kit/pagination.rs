//! The way through a long list.

use leptos::prelude::*;
use words::view;

use super::{Glyph, Icon, LinkButton, Size, given};

/// Links to the start and to what comes after this part of a list. With neither, only the summary is left.
#[component]
pub fn Pagination(
    /// The address of the start of the list, unless this is it.
    #[prop(optional_no_strip)]
    newest: Option<String>,
    /// The address of what is older than this page.
    #[prop(optional_no_strip)]
    older: Option<String>,
    /// The words of the way to the start, where the newest do not come first.
    #[prop(default = t!(controls.newest))]
    to_newest: &'static str,
    /// The words of the way further, where it does not lead to what is older.
    #[prop(default = t!(controls.older))]
    to_older: &'static str,
    /// Goes through time as a calendar does: what is older is on the left.
    #[prop(optional)]
    calendar: bool,
    /// What is shown, such as "50 requests".
    #[prop(into, optional)]
    summary: String,
) -> impl IntoView {
    let (newest, older) = (newest.map(|href| (href, to_newest)), older.map(|href| (href, to_older)));
    let (left, right) = if calendar { (older, newest) } else { (newest, older) };
    view! {
        <nav class="pagination" aria-label=t!(controls.pagination_label)>
            {given(summary).map(|summary| view! { <p>{summary}</p> })}
            <div class="actions">
                {left.map(|(href, says)| view! { <LinkButton href size=Size::Small icon=Glyph::ChevronLeft>{says}</LinkButton> })}
                {right.map(|(href, says)| view! { <LinkButton href size=Size::Small>{says} <Icon glyph=Glyph::ChevronRight /></LinkButton> })}
            </div>
        </nav>
    }
}
