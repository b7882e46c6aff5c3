//! Pagination links for long lists.

use leptos::prelude::*;
use words::view;

use super::{Glyph, Icon, LinkButton, Size, non_empty};

/// Links to the first page and the next page of a list. Without either link, only the summary is shown.
#[component]
pub fn Pagination(
    /// The first page's URL, or `None` on the first page.
    #[prop(optional_no_strip)]
    newest: Option<String>,
    /// The next page's URL, or `None` on the last page.
    #[prop(optional_no_strip)]
    older: Option<String>,
    /// The label of the link to the first page. Set it if the list isn't sorted newest first.
    #[prop(default = t!(controls.newest))]
    to_newest: &'static str,
    /// The label of the link to the next page. Set it if the list isn't sorted newest first.
    #[prop(default = t!(controls.older))]
    to_older: &'static str,
    /// Puts the link to older items on the left, as in a calendar.
    #[prop(optional)]
    calendar: bool,
    /// A description of the current page, such as "50 requests".
    #[prop(into, optional)]
    summary: String,
) -> impl IntoView {
    let (newest, older) = (newest.map(|href| (href, to_newest)), older.map(|href| (href, to_older)));
    let (left, right) = if calendar { (older, newest) } else { (newest, older) };
    view! {
        <nav class="pagination" aria-label=t!(controls.pagination_label)>
            {non_empty(summary).map(|summary| view! { <p>{summary}</p> })}
            <div class="actions">
                {left.map(|(href, label)| view! { <LinkButton href size=Size::Small icon=Glyph::ChevronLeft>{label}</LinkButton> })}
                {right.map(|(href, label)| view! { <LinkButton href size=Size::Small>{label} <Icon glyph=Glyph::ChevronRight /></LinkButton> })}
            </div>
        </nav>
    }
}
