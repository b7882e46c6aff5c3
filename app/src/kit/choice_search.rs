//! A search field for long lists of checkboxes.

use leptos::prelude::*;

use crate::islands::choice_filter::ChoiceFilter;

const MIN_CHOICES_FOR_SEARCH: usize = 21;

/// Filters the choice groups inside it as the user types. The field only appears if there are many choices. Without
/// JavaScript, all choices stay visible.
#[component]
pub fn ChoiceSearch(
    /// The field's label and placeholder, such as "Search actions".
    #[prop(into)]
    label: String,
    count: usize,
    children: Children,
) -> impl IntoView {
    if count < MIN_CHOICES_FOR_SEARCH {
        return children().into_any();
    }
    view! { <div class="choice-search"><ChoiceFilter label />{children()}</div> }.into_any()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn search_field_is_omitted_for_few_choices() {
        let html = |count| {
            Owner::new()
                .with(|| view! { <ChoiceSearch label="Search actions" count>"choices"</ChoiceSearch> }.to_html())
        };
        assert!(!html(16).contains("choice-search"), "{}", html(16));
        assert!(html(200).contains(r#"aria-label="Search actions""#), "{}", html(200));
    }
}
