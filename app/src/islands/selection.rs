//! Selecting several requests in a list for a bulk review.

use governance::request::MAX_BULK_REVIEW_REQUESTS;
use leptos::prelude::*;
use leptos::web_sys::{Element, HtmlElement, HtmlInputElement};
use leptos::{ev, html};
use words::view;

use super::dom::{self, attribute};
use super::{INBOX_LIST_ID, hydrated};

/// The list's checkboxes refer to the form by this id.
pub const SELECTION_FORM_ID: &str = "selection";

/// The form that opens the bulk review. CSS shows it while a request is selected. Once hydrated, it counts the selection
/// and disables the requests that can't be reviewed together with the first selected one.
#[island]
pub fn SelectionBar() -> impl IntoView {
    let hydrated = hydrated();
    let count = RwSignal::new(0_usize);
    let addable = RwSignal::new(0);
    let (form, clear_button) = (NodeRef::<html::Form>::new(), NodeRef::<html::Button>::new());
    let rows = Rows::read;
    let update = move |rows: Rows| {
        rows.mark_mismatches();
        count.set(rows.selected().count());
        addable.set(rows.addable().len());
    };
    form.on_load(move |form| {
        update(rows());
        // The browser restores checked boxes on back navigation.
        dom::listen(&form, ev::pageshow, move |_| update(rows()));
        dom::listen(&form, ev::change, move |_| update(rows()));
    });
    // Either button disappears once pressed, so both move the focus.
    let select_alike = move |_| {
        let rows = rows();
        rows.addable().into_iter().for_each(|row| row.set_checked(true));
        update(rows);
        if let Some(button) = clear_button.get_untracked() {
            dom::focus(&button, false);
        }
    };
    let clear = move |event: ev::MouseEvent| {
        let rows = rows();
        let first = rows.selected().next().cloned();
        rows.0.iter().for_each(|row| row.set_checked(false));
        update(rows);
        if let Some(first) = first {
            // Scroll only after a key press, where `detail` is 0.
            dom::focus(&first, event.detail() == 0);
        }
    };
    let summary = move || t!(inbox.selected, count = count.get());
    view! {
        <form id=SELECTION_FORM_ID method="get" action="/approvals/bulk" class="selection" node_ref=form data-hydrated=hydrated>
            <p class="sr-only" role="status">{move || (count.get() > 0).then(summary)}</p>
            <div class="selection-bar">
                <p aria-hidden=hydrated>{move || hydrated().map_or_else(|| t!(inbox.selection_hint).to_owned(), |_| summary())}</p>
                <button type="button" class="btn btn-ghost" hidden=move || addable.get() == 0 on:click=select_alike>
                    {move || t!(inbox.select_alike, count = count.get() + addable.get())}
                </button>
                <button type="button" class="btn btn-ghost" hidden=move || hydrated().is_none() node_ref=clear_button on:click=clear>
                    {t!(inbox.clear_selection)}
                </button>
                <button type="submit" class="btn btn-primary">{t!(inbox.review_selected)}</button>
            </div>
        </form>
    }
}

/// The checkboxes of a list's rows.
struct Rows(Vec<HtmlInputElement>);

impl Rows {
    fn read() -> Self {
        let list = document().get_element_by_id(INBOX_LIST_ID);
        Self(list.map(|list| dom::find_all_in(&list, ".row-choose > input")).unwrap_or_default())
    }

    fn selected(&self) -> impl Iterator<Item = &HtmlInputElement> {
        self.0.iter().filter(|row| row.checked())
    }

    /// Returns the visible rows that can join the selection, up to the limit of a bulk review.
    fn addable(&self) -> Vec<&HtmlInputElement> {
        let Some(first) = self.selected().next() else { return Vec::new() };
        let room = MAX_BULK_REVIEW_REQUESTS.saturating_sub(self.selected().count());
        let fits = |row: &&HtmlInputElement| !row.checked() && describe_mismatch(first, row).is_none();
        self.0.iter().filter(fits).filter(|row| !dom::is_folded(row)).take(room).collect()
    }

    /// Disables the rows that don't match the first selected one, and says why beside each.
    fn mark_mismatches(&self) {
        let first = self.selected().next();
        for row in &self.0 {
            let mismatch = first.and_then(|first| describe_mismatch(first, row));
            // A box that was checked before hydration stays enabled, so that it can be unchecked.
            row.set_disabled(mismatch.is_some() && !row.checked());
            let note = dom::closest(row, ".row").and_then(|row| dom::find_in::<HtmlElement>(&row, ".row-unlike"));
            if let Some(note) = note {
                note.set_hidden(mismatch.is_none());
                note.set_text_content(mismatch);
            }
        }
    }
}

/// Says how a request differs from the first selected one, or returns `None` if they can be reviewed together.
fn describe_mismatch(first: &Element, other: &Element) -> Option<&'static str> {
    let differs = |name| attribute(first, name) != attribute(other, name);
    if differs("data-action") {
        Some(t!(inbox.different_action))
    } else {
        let is_same_run = first.has_attribute("data-run") && !differs("data-run");
        (differs("data-digest") && !is_same_run).then_some(t!(inbox.different_payload))
    }
}
