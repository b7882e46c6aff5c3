//! Finding check boxes in a long list.

use leptos::prelude::*;
use words::view;

use super::Script;

/// From how many choices on there is something to search.
const MANY: usize = 21;

/// A field that narrows the groups of choices within it while someone types. Shown for many choices only; without
/// JavaScript all of them stay in sight.
#[component]
pub fn ChoiceSearch(
    /// What the field says: "Search actions".
    #[prop(into)]
    label: String,
    /// How many choices there are.
    count: usize,
    /// The choices.
    children: Children,
) -> impl IntoView {
    if count < MANY {
        return children().into_any();
    }
    view! {
        <choice-search
            class="grid gap-2"
            data-says-found=t!(controls.found, count = "{count}")
            data-says-none=t!(controls.nothing_found)
        >
            <input type="search" class="input" placeholder=label.clone() aria-label=label autocomplete="off" hidden=true />
            {children()}
            <p class="field-hint" role="status"></p>
        </choice-search>
        <Script name="choice-search.js" text=include_str!("../../../public/choice-search.js") />
    }
    .into_any()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_few_choices_need_no_search() {
        let html = |count| {
            Owner::new()
                .with(|| view! { <ChoiceSearch label="Search actions" count>"choices"</ChoiceSearch> }.to_html())
        };
        assert!(!html(16).contains("<choice-search"), "{}", html(16));
        assert!(html(200).contains(r#"aria-label="Search actions""#), "{}", html(200));
    }
}
