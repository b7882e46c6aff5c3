//! Keeps an unsent comment while someone without JavaScript follows the payload's links. With JavaScript, `drafts.js`
//! keeps it.

use leptos::prelude::*;
use words::view;

use super::review::submitted_text;
use crate::form;
use crate::kit::EnterGuard;
use crate::server_functions::requests::KeepDraft;

/// The ID of the form that has the comment box.
pub const DRAFT_FORM_ID: &str = "draft";

/// Returns the comment that a link has carried to this page, also across a new login.
pub fn carried_draft() -> String {
    form::draft().unwrap_or_else(|| submitted_text(&form::state_for::<KeepDraft>()))
}

/// Must precede each [`KeepsDraft`], or Enter in a field of the form would follow the first link.
#[component]
pub fn DraftEnterGuard() -> impl IntoView {
    view! { <noscript><EnterGuard form=DRAFT_FORM_ID.to_owned() /></noscript> }
}

/// Wraps a link to `href`. While the comment box has text, a button covers the link and submits that text.
#[component]
pub fn KeepsDraft(href: String, #[prop(into)] label: String, children: Children) -> impl IntoView {
    let action = form::action::<KeepDraft>();
    view! {
        <span class="keeps-draft">
            {children()}
            <noscript><button form=DRAFT_FORM_ID formaction=action name="to" value=href aria-label=label></button></noscript>
        </span>
    }
}
