//! Lets the server know the browser's time zone.

use leptos::prelude::*;

use crate::kit::Script;

/// The login page has it, too, so that the first page after it already shows the reader's times.
#[component]
pub fn BrowserZone() -> impl IntoView {
    view! {
        <browser-zone hidden=true></browser-zone>
        <Script name="browser-zone.js" text=include_str!("../../../../public/browser-zone.js") />
    }
}
