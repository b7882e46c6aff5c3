//! `/search`: finds requests, policies, people, resources and pages. `public/search-dialog.js` shows the same results
//! in a dialog on any other page.

mod found;
mod places;

use leptos::prelude::*;
use leptos_meta::Title;
use service::search::{Found, search};
use words::view;

use crate::components::shell::{FOUND, SEARCH_LABEL};
use crate::kit::{Button, FilterForm, Glyph, PageHeader, SearchInput};
use crate::session::{Viewer, system, viewer};
use crate::{Refused, page};
use found::Results;

/// `/search?q=…`. Without a query, it lists the pages that the viewer can open.
#[component]
pub fn SearchPage() -> impl IntoView {
    page::inside(load(), body)
}

async fn load() -> Result<(Viewer, String, Found), Refused> {
    let text = page::query("q").unwrap_or_default();
    let viewer = viewer().await?;
    let found = search(&system()?, &viewer.caller, &text).await?;
    Ok((viewer, text, found))
}

fn body((viewer, text, found): (Viewer, String, Found)) -> impl IntoView {
    let searched = text.clone();
    view! {
        <Title text=t!(search.title) />
        <div class="page page-narrow">
            <PageHeader title=t!(search.title) />
            <FilterForm parts=FOUND>
                <form method="get" action="/search" class="filters" role="search" aria-label=t!(search.form_label) autocomplete="off">
                    <SearchInput label=SEARCH_LABEL value=searched />
                    <Button icon=Glyph::Search class="filters-send">{t!(search.title)}</Button>
                </form>
            </FilterForm>
            <Results viewer text found />
        </div>
    }
}
