//! The search dialog, which opens on top of any page.

use leptos::prelude::*;
use words::view;

use crate::kit::{FilterForm, Glyph, Icon, Script};

/// The element ID of the results, both on the search page and in the dialog.
pub const SEARCH_RESULTS_ID: &str = "found";

pub const SEARCH_LABEL: &str = t!(search.field_label);

/// Renders a link to the search page. With JavaScript, the link and Ctrl+K open a dialog instead.
#[component]
pub(super) fn SearchDialog(
    /// The current page's path. The search page itself gets no dialog.
    path: String,
) -> impl IntoView {
    let dialog = (path != "/search").then(|| {
        view! {
            <dialog class="dialog search-dialog" aria-label=t!(search.title)>
                <FilterForm parts=SEARCH_RESULTS_ID>
                    <form method="get" action="/search">
                        <div class="search">
                            <Icon glyph=Glyph::Search />
                            <input
                                type="search"
                                class="input"
                                name="q"
                                aria-label=SEARCH_LABEL
                                placeholder=t!(search.placeholder)
                                autocomplete="off"
                            />
                        </div>
                    </form>
                </FilterForm>
                <div id=SEARCH_RESULTS_ID></div>
            </dialog>
        }
    });
    view! {
        <search-dialog>
            <a class="btn btn-ghost search-link" href="/search" aria-keyshortcuts="Control+K Meta+K">
                <Icon glyph=Glyph::Search />
                <span class="search-link-words">{t!(search.title)}</span>
                <kbd class="key" aria-hidden="true">{t!(search.shortcut)}</kbd>
            </a>
            {dialog}
        </search-dialog>
        <Script name="search-dialog.js" text=include_str!("../../../../public/search-dialog.js") />
    }
}
