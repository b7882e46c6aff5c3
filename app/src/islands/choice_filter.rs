//! A search field that filters a long list of checkboxes.

use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::js_sys::JsString;
use leptos::web_sys::{Element, HtmlElement};
use leptos::{ev, html};

use super::{dom, hydrated};

/// Filters the choices in the surrounding `.choice-search` as the user types. A matching legend keeps its whole group
/// visible. The field has no name, so forms don't submit it, and it's hidden until it works.
#[component]
pub fn ChoiceFilter(
    /// The field's label and placeholder.
    label: String,
) -> impl IntoView {
    provide_context(FieldLabel(label));
    view! { <ChoiceFilterField /> }
}

#[derive(Clone)]
struct FieldLabel(String);

#[island]
fn ChoiceFilterField() -> impl IntoView {
    // Only the server has the label. Hydration leaves its attributes alone.
    let label = use_context().map(|FieldLabel(label)| label);
    let hydrated = hydrated();
    let field = NodeRef::<html::Input>::new();
    let matches = RwSignal::new(None::<usize>);
    let filter = move || {
        let Some(field) = field.get_untracked() else { return };
        let Some(container) = dom::closest(&field, ".choice-search") else { return };
        let query = fold(&field.value());
        let count = filter_choices(&container, &query);
        matches.set((!query.is_empty()).then_some(count));
    };
    field.on_load(move |field| {
        move_below_legend(&field);
        // The browser restores the field's value on back navigation.
        filter();
    });
    let status = move || match matches.get()? {
        0 => Some(t!(controls.nothing_found).to_owned()),
        count => Some(t!(controls.found, count)),
    };
    view! {
        <div class="choice-filter" hidden=move || hydrated().is_none() data-hydrated=hydrated>
            <input
                type="search"
                class="input"
                placeholder=label.clone()
                aria-label=label
                autocomplete="off"
                node_ref=field
                // Listeners on the form only need changes to the checkboxes.
                on:input=move |event| {
                    event.stop_propagation();
                    filter();
                }
                on:change=|event| event.stop_propagation()
                on:keydown=|event: ev::KeyboardEvent| {
                    if event.has_type::<ev::KeyboardEvent>() && event.key() == "Enter" && !event.is_composing() {
                        event.prevent_default();
                    }
                }
            />
            <p class="field-hint" role="status">{status}</p>
        </div>
    }
}

/// Moves the island below the legend of the whole field, if there is one.
fn move_below_legend(field: &Element) -> Option<()> {
    let legend: Element = dom::find_in(&dom::closest(field, ".choice-search")?, ".choices > legend")?;
    legend.after_with_node_1(dom::closest(field, "leptos-island")?.as_ref()).ok()
}

/// Hides the choices that don't contain `query`, opens the folded groups that do, and returns the number of matches.
fn filter_choices(container: &Element, query: &str) -> usize {
    let contains_query = |element: &Element| query.is_empty() || fold(&dom::text(element)).contains(query);
    let groups: Vec<HtmlElement> = dom::find_all_in(container, "fieldset:not(.choices), .choices > .choices-list");
    let filter_group = |group: &HtmlElement| {
        let legend_matches = dom::find_in(group, "legend").is_some_and(|legend| contains_query(&legend));
        let mut count = 0;
        for label in dom::find_all_in::<HtmlElement>(group, "label") {
            let is_match = legend_matches || contains_query(&label);
            label.set_hidden(!is_match);
            count += usize::from(is_match);
        }
        group.set_hidden(count == 0);
        if let Some(details) = dom::closest(group, ".choice-search details") {
            let _ = details.toggle_attribute_with_force("hidden", count == 0);
            if count > 0 && !query.is_empty() {
                let _ = details.set_attribute("open", "");
            }
        }
        count
    };
    groups.iter().map(filter_group).sum()
}

/// Removes accents, case and repeated spaces, with the browser's Unicode tables.
fn fold(text: &str) -> String {
    let text = String::from(JsString::from(text).normalize("NFD").to_lower_case());
    let letters: String = text.chars().filter(|letter| !('\u{300}'..='\u{36f}').contains(letter)).collect();
    letters.split_whitespace().collect::<Vec<_>>().join(" ")
}
