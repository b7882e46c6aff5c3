//! Islands: components that are hydrated and run in the browser.
//!
//! An island's props are sent to the browser, so never pass data that the user isn't allowed to see.
//!
//! Every page with an island loads the code of all islands that aren't `lazy`. So make an island lazy if neither the
//! inbox nor the audit log needs it. Islands that aren't lazy take only children, and read the rest from the page: the
//! JSON parser for props would make that code a fifth larger.
//!
//! Each lazy island gets a wasm file of its own. So builds use `cargo leptos --split`, or `wasm-split-cli` in
//! `script/serve` and `script/test`.
//!
//! `public/islands.js` loads the wasm, and hydrates each island once. It replaces Leptos's script, which misses islands
//! that arrive with live updates, and panics if a lazy one can't be downloaded.

pub mod audit_timeline;
pub mod choice_filter;
pub mod decision;
mod dom;
pub mod editor;
pub mod export_verifier;
mod facts;
mod inline_errors;
pub mod list_keys;
pub mod name_picker;
pub mod selection;

use leptos::prelude::*;

/// The id of the element that holds the inbox's rows.
pub const INBOX_LIST_ID: &str = "inbox-list";
/// The id of the element that holds the rows beside a request.
pub const BESIDE_LIST_ID: &str = "beside-list";

/// Returns the value of an island's `data-hydrated` attribute: `"true"` after hydration, and absent before.
///
/// Tests wait for the attribute, and `style/` can use it to hide controls that need JavaScript.
pub fn hydrated() -> impl Fn() -> Option<&'static str> + Copy + Send + 'static {
    let ready = RwSignal::new(false);
    Effect::new(move |_| ready.set(true));
    move || ready.get().then_some("true")
}
