//! Filters that apply as soon as one changes, and what narrows a list.

use leptos::prelude::*;
use words::view;

use super::{Glyph, Icon, LinkButton, Script, Size, Variant, given};

/// Applies the form within it as soon as a control changes, and shows parts of the page anew. Works with
/// [`Filters`](super::Filters) and with any form of `method="get"` whose button has the class `filters-send`: without
/// JavaScript that applies them, and otherwise it is hidden.
///
/// The parts hold everything that depends on the filters, [`FilterChips`] too. One that has `data-found` says by it how much
/// there is. The form stays as it is, but for what in it has an id and `data-part`.
#[component]
pub fn FilterForm(
    /// The ids of the parts, separated by spaces.
    parts: &'static str,
    /// The form.
    children: Children,
) -> impl IntoView {
    view! {
        <filter-form parts=parts>{children()}</filter-form>
        <Script name="filter-form.js" text=include_str!("../../../public/filter-form.js") />
    }
}

/// A filter that narrows a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ActiveFilter {
    /// What it asks for, such as "Team: SRE".
    pub label: String,
    /// The address of the list without it.
    pub without: String,
}

impl ActiveFilter {
    /// A filter and the address of the list without it.
    pub fn new(label: impl Into<String>, without: impl Into<String>) -> Self {
        Self { label: label.into(), without: without.into() }
    }
}

/// One filter in a list of them: a link that takes it away.
#[component]
pub fn FilterChip(
    /// The filter.
    filter: ActiveFilter,
) -> impl IntoView {
    view! {
        <li>
            <a class="chip" href=filter.without>
                <span dir="auto">{filter.label}</span>
                <Icon glyph=Glyph::X />
                <span class="sr-only">{t!(controls.remove_filter)}</span>
            </a>
        </li>
    }
}

/// What narrows a list, each to be taken away. Nothing where nothing does.
#[component]
pub fn FilterChips(
    /// The filters.
    filters: Vec<ActiveFilter>,
    /// The address of the list without any; empty where there is no such link.
    #[prop(into, optional)]
    clear: String,
) -> impl IntoView {
    if filters.is_empty() {
        return None;
    }
    let chips: Vec<_> = filters.into_iter().map(|filter| view! { <FilterChip filter /> }).collect();
    let clear = given(clear).map(|href| {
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
    fn each_filter_can_be_taken_away_and_all_of_them() {
        let html = |filters: Vec<ActiveFilter>| {
            Owner::new().with(|| view! { <FilterChips filters clear="/settings/members" /> }.to_html())
        };
        let some = html(vec![ActiveFilter::new("Team: SRE", "/settings/members?q=ana")]);
        assert!(some.contains(r#"href="/settings/members?q=ana""#) && some.contains("Team: SRE"), "{some}");
        assert!(some.contains("Clear all"), "{some}");
        assert!(!html(Vec::new()).contains("filter-chips"));
    }
}
