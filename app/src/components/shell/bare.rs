//! The minimal layout for login, setup, invitation and error pages.

use leptos::prelude::*;

use super::{BrandMark, Flash};
use crate::kit::Notice;

/// Renders the logo above a single column. Pages put their form in a [`Card`](crate::kit::Card).
#[component]
pub fn BareFrame(
    /// Uses a wider column, as the setup page does.
    #[prop(optional)]
    wide: bool,
    /// The result of the user's last action.
    #[prop(optional_no_strip)]
    flash: Option<Flash>,
    /// The page content. Its first element must be or contain an `<h1>`.
    children: Children,
) -> impl IntoView {
    view! {
        <div class="bare">
            <header>
                <a class="brand" href="/">
                    <BrandMark />
                    "Countersign"
                </a>
            </header>
            <main class=if wide { "bare-main bare-wide" } else { "bare-main" } id="main">
                // Don't set the notice's `live` prop, which would take the focus from the login page's first field.
                {flash.map(|flash| view! { <Notice tone=flash.tone attr:role="status"><p>{flash.text}</p></Notice> })}
                {children()}
            </main>
        </div>
    }
}
