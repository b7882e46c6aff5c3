//! The layout of public pages for visitors who aren't logged in.

use leptos::prelude::*;
use words::view;

use super::{BrandMark, Theme, theme::ThemeMenu};
use crate::kit::LinkButton;
use crate::page;

/// Renders a top bar with a login link and the theme menu above the page.
#[component]
pub fn PublicFrame(
    theme: Theme,
    /// The current page's path and query. The theme form and the login redirect back to it.
    return_to: String,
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
                    <LinkButton href=page::login_url(&return_to)>{t!(frame.log_in)}</LinkButton>
                    <ThemeMenu theme return_to />
                </div>
            </header>
            <main class="frame-main" id="main" tabindex="-1">
                {children()}
            </main>
        </div>
    }
}
