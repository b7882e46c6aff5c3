//! Keyboard shortcuts for lists of requests. No shortcut approves or rejects.

use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::{Element, HtmlElement, HtmlInputElement, HtmlTextAreaElement};

use super::{BESIDE_LIST_ID, INBOX_LIST_ID, dom, hydrated};

const ROW_LINK: &str = ".row-title > a";

/// Moves through the inbox, and opens or selects its rows.
#[island]
pub fn ListKeys(
    /// The button that opens the help, and its dialog.
    children: Children,
) -> impl IntoView {
    let root = NodeRef::<html::Div>::new();
    // A live update can replace the focused row, so remember its id.
    let last_row_id = StoredValue::new(String::new());
    root.on_load(move |root| {
        let help = dom::find_in::<HtmlElement>(&root, "button");
        dom::on_shortcut(&root, move |key| {
            let rows = inbox_rows();
            let focused = document().active_element().and_then(|element| dom::closest(&element, ".row"));
            let focused = focused.filter(|row| rows.contains(row));
            let click = |selector| dom::find_in::<HtmlElement>(focused.as_ref()?, selector).map(|part| part.click());
            let step = |forward| {
                let from = focused.as_ref().map_or_else(|| last_row_id.get_value(), Element::id);
                let index = rows.iter().position(|row| row.id() == from);
                let next = rows.get(index.map_or(0, |index| neighbour(index, forward).min(rows.len() - 1)))?;
                last_row_id.set_value(next.id());
                dom::find_in(next, ROW_LINK).map(|link| dom::focus(&link, true))
            };
            let handled = match key {
                "j" | "k" => step(key == "j"),
                "o" => click(ROW_LINK),
                "x" => click(".row-choose > input"),
                "/" => focus_search(),
                "?" => help.as_ref().map(HtmlElement::click),
                _ => None,
            };
            handled.is_some()
        });
    });
    view! { <div class="keys" node_ref=root data-hydrated=hydrated()>{children()}</div> }
}

/// Opens the next or the previous request of the list beside a request.
#[island]
pub fn NeighbourKeys() -> impl IntoView {
    let root = NodeRef::<html::Span>::new();
    root.on_load(move |root| {
        dom::on_shortcut(&root, move |key| matches!(key, "j" | "k") && open_neighbour(key == "j").is_some());
    });
    view! { <span hidden node_ref=root data-hydrated=hydrated()></span> }
}

fn open_neighbour(forward: bool) -> Option<()> {
    // Leaving the page would lose a typed comment.
    let fields: Vec<HtmlTextAreaElement> = dom::find_all_in(&dom::find("main")?, "textarea");
    if fields.iter().any(|field| !field.value().trim().is_empty()) {
        return None;
    }
    let links: Vec<HtmlElement> = dom::find_all_in(&document().get_element_by_id(BESIDE_LIST_ID)?, ROW_LINK);
    let current = links.iter().position(|link| link.has_attribute("aria-current"));
    let next = current.map_or(0, |current| neighbour(current, forward));
    links.get(next).filter(|_| current != Some(next)).map(HtmlElement::click)
}

fn inbox_rows() -> Vec<Element> {
    let rows =
        document().get_element_by_id(INBOX_LIST_ID).map(|list| dom::find_all_in(&list, ".row")).unwrap_or_default();
    rows.into_iter().filter(|row| !dom::is_folded(row)).collect()
}

const fn neighbour(index: usize, forward: bool) -> usize {
    if forward { index + 1 } else { index.saturating_sub(1) }
}

fn focus_search() -> Option<()> {
    let field: HtmlInputElement = dom::find("form[role=search] input[type=search]")?;
    dom::focus(&field, true);
    field.select();
    Some(())
}
