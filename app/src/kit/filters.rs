//! The filter bar above a list.

use leptos::prelude::*;
use words::view;

use super::{Button, Count, Glyph, Icon, SearchInput, classes, non_empty};

/// A GET form, so that a filtered list has a shareable URL and needs no JavaScript. Inside a
/// [`FilterForm`](super::FilterForm), changes apply immediately.
///
/// Autocomplete is off, so that after back navigation the browser shows the server's values instead of restoring its
/// own. It stays on for a form with an `id`, whose outside fields hold a selection.
#[component]
pub fn Filters(
    /// The accessible name, such as "Filter requests".
    #[prop(into)]
    label: String,
    /// The label of the search field, which is submitted as `q`. Leave it empty to omit the field.
    #[prop(into, optional)]
    search: String,
    /// The current search text.
    #[prop(into, optional)]
    searched: String,
    /// The number of active filters. If set, the fields are behind one button, so set it for forms with many fields.
    #[prop(optional)]
    active: Option<u64>,
    /// The control for the period, which stands between the search and the other fields.
    #[prop(optional_no_strip)]
    period: Option<AnyView>,
    /// The form's ID, for fields outside it.
    #[prop(optional)]
    id: Option<&'static str>,
    #[prop(optional)] class: &'static str,
    /// The selects, each with its `label`, and any hidden fields to preserve.
    children: Children,
) -> impl IntoView {
    let fields = match active {
        Some(active) => view! { <CollapsibleFilters active>{children()}</CollapsibleFilters> }.into_any(),
        None => view! {
            <div class="filters-fields">{children()}</div>
            <Button icon=Glyph::Funnel class="filters-send">{t!(controls.filter_button)}</Button>
        }
        .into_any(),
    };
    view! {
        <form method="get" id=id class=classes(&["filters", class]) role="search" aria-label=label autocomplete=id.is_none().then_some("off")>
            {non_empty(search).map(|label| view! { <SearchInput label value=searched /> })}
            {period.map(|period| view! { <div class="filters-period">{period}</div> })}
            {fields}
        </form>
    }
}

/// Filter fields behind one button, followed by their own submit button.
#[component]
fn CollapsibleFilters(
    /// The number of active filters.
    active: u64,
    children: Children,
) -> impl IntoView {
    view! {
        <details class="filters-fold">
            <summary class="btn btn-secondary">
                <Icon glyph=Glyph::Funnel />
                <span>{t!(controls.filter_button)}</span>
                <span id="filters-active" data-part="">
                    {(active > 0).then(|| view! { <Count value=active accent=true /> <span class="sr-only">{t!(controls.filters_active)}</span> })}
                </span>
            </summary>
            <div class="filters-fields">
                {children()}
                <Button class="filters-send">{t!(controls.apply_filters)}</Button>
            </div>
        </details>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn collapsible_filters_show_the_active_count() {
        let html =
            |active| Owner::new().with(|| view! { <Filters label="Filter events" active>"fields"</Filters> }.to_html());
        let folded = html(2);
        assert!(folded.contains("<details") && folded.contains(">2<") && folded.contains(" active"), "{folded}");
        assert!(!html(0).contains(" active"), "{}", html(0));
    }
}
