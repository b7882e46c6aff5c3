//! The frame of the pages that everyone can read, for people who aren't logged in.

use leptos::prelude::*;
use words::view;

use super::{BrandMark, Theme, theme::ThemeMenu};
use crate::kit::LinkButton;
use crate::page;

/// The bar and the page.
#[component]
pub fn OpenFrame(
    /// The reader's theme.
    theme: Theme,
    /// Path and query of this page. The theme form and the login lead back to it.
    return_to: String,
    /// The page.
    children: Children,
) -> impl IntoView {
    view! {
        <a class="skip-link" href="#main">
            {t!(frame.skip_to_content)}
        </a>
        <div class="frame frame-open">
            <header class="frame-bar">
                <a class="brand" href="/">
                    <BrandMark />
                    "Countersign"
                </a>
                <div class="frame-end">
                    <LinkButton href=page::login_address(&return_to)>{t!(frame.log_in)}</LinkButton>
                    <ThemeMenu theme return_to />
                </div>
            </header>
            <main class="frame-main" id="main" tabindex="-1">
                {children()}
            </main>
        </div>
    }
}
