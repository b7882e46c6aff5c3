//! Selecting several requests in a list for a bulk review.

use governance::request::MAX_BULK_REVIEW_REQUESTS;
use leptos::prelude::*;
use words::view;

use crate::kit::{Button, Script, Variant};

/// The list's checkboxes refer to the form by this id.
pub const SELECTION_FORM_ID: &str = "selection";

/// The form that opens the bulk review. CSS shows it while a request is selected. With JavaScript, it shows a count and
/// disables requests that can't be reviewed together with the first selected one.
#[component]
pub fn BulkSelectionForm(
    /// The id of the element whose children are the rows.
    list: &'static str,
) -> impl IntoView {
    view! {
        <row-selection
            list=list
            most=MAX_BULK_REVIEW_REQUESTS.to_string()
            other-action=t!(inbox.different_action)
            other-payload=t!(inbox.different_payload)
            data-says-selected=t!(inbox.selected, count = "{count}")
            data-says-select-alike=t!(inbox.select_alike, count = "{count}")
        >
            <form id=SELECTION_FORM_ID method="get" action="/approvals/bulk" class="selection">
                <p class="sr-only" role="status"></p>
                <div class="selection-bar">
                    <p>{t!(inbox.selection_hint)}</p>
                    <button type="button" class="btn btn-ghost" hidden=true></button>
                    <button type="button" class="btn btn-ghost" hidden=true>{t!(inbox.clear_selection)}</button>
                    <Button variant=Variant::Primary>{t!(inbox.review_selected)}</Button>
                </div>
            </form>
        </row-selection>
        <Script name="row-selection.js" text=include_str!("../../../../public/row-selection.js") />
    }
}
