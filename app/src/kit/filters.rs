//! The filter bar above a list.

use leptos::prelude::*;
use words::view;

use super::{Button, Count, Glyph, Icon, SearchInput, non_empty};

/// A GET form, so that a filtered list has a shareable URL and needs no JavaScript. Inside a
/// [`FilterForm`](super::FilterForm), changes apply immediately.
///
/// Autocomplete is off, so that after back navigation the browser shows the server's values instead of restoring its
/// own.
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
    /// The number of active filters. If set, the fields collapse on a phone, so set it for forms with many fields.
    #[prop(optional)]
    active: Option<u64>,
    /// The selects and date inputs, each with its `label`, and any hidden fields to preserve.
    children: Children,
) -> impl IntoView {
    let (inline_fields, collapsible_fields) = match active {
        Some(active) => (None, Some(view! { <CollapsibleFilters active>{children()}</CollapsibleFilters> })),
        None => (Some(view! { <div class="filters-fields">{children()}</div> }), None),
    };
    view! {
        <form method="get" class="filters" role="search" aria-label=label autocomplete="off">
            {non_empty(search).map(|label| view! { <SearchInput label value=searched /> })}
            {inline_fields}
            <Button icon=Glyph::Funnel class="filters-send">{t!(controls.filter_button)}</Button>
            {collapsible_fields}
        </form>
    }
}

/// Filter fields that collapse on narrow screens, followed by their own submit button.
#[component]
pub fn CollapsibleFilters(
    /// The number of active filters.
    active: u64,
    /// Whether the toggle also reveals the form's search field. It's then an icon.
    #[prop(optional)]
    has_search: bool,
    children: Children,
) -> impl IntoView {
    view! {
        <details class="filters-fold">
            <summary>
                {match has_search {
                    true => view! { <Icon glyph=Glyph::Funnel /> <span class="sr-only">{t!(controls.search_and_filters)}</span> }.into_any(),
                    false => view! { <Icon glyph=Glyph::ChevronRight /> {t!(controls.filters)} }.into_any(),
                }}
                <span id="filters-active" data-part="">
                    {(active > 0).then(|| view! { <Count value=active accent=true /> <span class="sr-only">{t!(controls.filters_active)}</span> })}
                </span>
            </summary>
            <div class="filters-fields">
                {children()}
                <Button class="filters-apply">{t!(controls.apply_filters)}</Button>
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
