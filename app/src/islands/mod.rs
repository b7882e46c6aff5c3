//! Islands: components that are hydrated and run in the browser.
//!
//! An island's props are sent to the browser, so never pass data that the user isn't allowed to see.

mod facts;
mod inline_errors;
pub mod studio;

use leptos::prelude::*;

/// Returns the value of an island's `data-hydrated` attribute: `"true"` after hydration, and absent before.
///
/// Tests wait for the attribute, and `style/` can use it to hide controls that need JavaScript.
pub fn hydrated() -> impl Fn() -> Option<&'static str> + Copy + Send + 'static {
    let ready = RwSignal::new(false);
    Effect::new(move |_| ready.set(true));
    move || ready.get().then_some("true")
}
