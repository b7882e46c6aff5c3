//! Filter forms that apply on every change, and chips for the active filters.

use leptos::prelude::*;
use words::view;

use super::{Glyph, Icon, LinkButton, Script, Size, Variant, non_empty};

/// Submits the form inside it whenever a control changes, and reloads parts of the page.
///
/// Works with [`Filters`](super::Filters) and with any `method="get"` form whose submit button has the class
/// `filters-send`. That button is only visible without JavaScript.
///
/// The parts must contain everything that depends on the filters, including [`FilterChips`]. A part can report the
/// number of results in `data-found`. Inside the form, only elements with an ID and `data-part` are reloaded.
#[component]
pub fn FilterForm(
    /// The element IDs of the parts to reload, separated by spaces.
    parts: &'static str,
    children: Children,
) -> impl IntoView {
    view! {
        <filter-form parts=parts>{children()}</filter-form>
        <Script name="filter-form.js" text=include_str!("../../../public/filter-form.js") />
    }
}

/// A filter that is currently applied to a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ActiveFilter {
    /// The filter's description, such as "Team: SRE".
    pub label: String,
    /// The list's URL without this filter.
    pub remove_url: String,
}

impl ActiveFilter {
    pub fn new(label: impl Into<String>, remove_url: impl Into<String>) -> Self {
        Self { label: label.into(), remove_url: remove_url.into() }
    }
}

/// Shows an active filter as a link that removes it.
#[component]
pub fn FilterChip(filter: ActiveFilter) -> impl IntoView {
    view! {
        <li>
            <a class="chip" href=filter.remove_url>
                <span dir="auto">{filter.label}</span>
                <Icon glyph=Glyph::X />
                <span class="sr-only">{t!(controls.remove_filter)}</span>
            </a>
        </li>
    }
}

/// Lists the active filters as removable chips. Renders nothing if there are none.
#[component]
pub fn FilterChips(
    filters: Vec<ActiveFilter>,
    /// The list's URL without any filters, for the "Clear all" link. Leave it empty to omit the link.
    #[prop(into, optional)]
    clear: String,
) -> impl IntoView {
    if filters.is_empty() {
        return None;
    }
    let chips: Vec<_> = filters.into_iter().map(|filter| view! { <FilterChip filter /> }).collect();
    let clear = non_empty(clear).map(|href| {
        view! { <LinkButton href variant=Variant::Ghost size=Size::Small>{t!(controls.clear_filters)}</LinkButton> }
    });
    Some(view! {
        <div class="filter-chips">
            <ul class="chips" aria-label=t!(controls.active_filters_label)>{chips}</ul>
            {clear}
        </div>
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn chips_link_to_removing_one_filter_or_all() {
        let html = |filters: Vec<ActiveFilter>| {
            Owner::new().with(|| view! { <FilterChips filters clear="/settings/members" /> }.to_html())
        };
        let some = html(vec![ActiveFilter::new("Team: SRE", "/settings/members?q=ana")]);
        assert!(some.contains(r#"href="/settings/members?q=ana""#) && some.contains("Team: SRE"), "{some}");
        assert!(some.contains("Clear all"), "{some}");
        assert!(!html(Vec::new()).contains("filter-chips"));
    }
}
