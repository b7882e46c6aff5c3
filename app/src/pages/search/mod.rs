//! `/search`: finds requests, policies, people, resources and pages. `public/search-dialog.js` shows the same results
//! in a dialog on any other page.

mod results;
mod site_pages;

use leptos::prelude::*;
use leptos_meta::Title;
use service::search::{SearchResults, search};
use words::view;

use crate::components::shell::{SEARCH_LABEL, SEARCH_RESULTS_ID};
use crate::kit::{Button, FilterForm, Glyph, PageHeader, SearchInput};
use crate::session::{Viewer, system, viewer};
use crate::{AppError, page};
use results::Results;

/// `/search?q=…`. Without a query, it lists the pages that the viewer can open.
#[component]
pub fn SearchPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<(Viewer, String, SearchResults), AppError> {
    let text = page::query("q").unwrap_or_default();
    let viewer = viewer().await?;
    let found = search(&system()?, &viewer.caller, &text).await?;
    Ok((viewer, text, found))
}

fn render((viewer, text, found): (Viewer, String, SearchResults)) -> impl IntoView {
    let searched = text.clone();
    view! {
        <Title text=t!(search.title) />
        <div class="page page-narrow">
            <PageHeader title=t!(search.title) />
            <FilterForm parts=SEARCH_RESULTS_ID>
                <form method="get" action="/search" class="filters" role="search" aria-label=t!(search.form_label) autocomplete="off">
                    <SearchInput label=SEARCH_LABEL value=searched />
                    <Button icon=Glyph::Search class="filters-send">{t!(search.title)}</Button>
                </form>
            </FilterForm>
            <Results viewer text found />
        </div>
    }
}
