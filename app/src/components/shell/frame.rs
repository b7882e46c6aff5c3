//! The layout of all pages for logged-in members.

use leptos::prelude::*;
use words::view;

use super::{
    BrandMark, Flash, MenuUser, NavItem, OrganizationLink, Theme,
    browser_zone::BrowserZone,
    flash::FlashArea,
    live::{LiveUpdateState, LiveUpdates},
    navigation::Navigation,
    organization_menu::OrganizationMenu,
    search::SearchDialog,
    theme::ThemeMenu,
    user_menu::UserMenu,
};
use crate::form::SubmitOnceScript;
use crate::kit::{Glyph, LinkButton, Script, Variant};

/// Renders the top bar and the navigation around a page. The page must be a `<div class="page">`.
#[component]
pub fn Frame(
    items: Vec<NavItem>,
    /// The current page's path, without the query.
    #[prop(into)]
    path: String,
    /// The user's organizations, including the current one.
    organizations: Vec<OrganizationLink>,
    /// The link to the manual's section for this page.
    help: &'static str,
    /// The notification bell in the top bar.
    bell: AnyView,
    /// A banner above every page, such as for an active break-glass session or an audit log that failed verification.
    #[prop(optional)]
    bar: Option<AnyView>,
    me: MenuUser,
    #[prop(optional)] theme: Theme,
    /// The result of the user's last action.
    #[prop(optional_no_strip)]
    flash: Option<Flash>,
    live: LiveUpdateState,
    /// The path and query that the theme form redirects back to. Defaults to `path`.
    #[prop(into, optional)]
    return_to: String,
    children: Children,
) -> impl IntoView {
    let return_to = if return_to.is_empty() { path.clone() } else { return_to };
    view! {
        <a class="skip-link" href="#main">
            {t!(frame.skip_to_content)}
        </a>
        <div class="frame">
            <header class="frame-bar">
                <a class="brand" href="/" aria-label="Countersign">
                    <BrandMark />
                    <span class="brand-name">"Countersign"</span>
                </a>
                <span class="frame-slash" aria-hidden="true">
                    "/"
                </span>
                <OrganizationMenu organizations />
                <div class="frame-end">
                    <SearchDialog path=path.clone() />
                    <LinkButton href=help variant=Variant::Ghost icon=Glyph::CircleQuestionMark label=t!(frame.help) />
                    {bell}
                    <ThemeMenu theme return_to />
                    <UserMenu me />
                </div>
            </header>
            {bar}
            <Navigation items path />
            <main class="frame-main" id="main" tabindex="-1">
                <FlashArea flash />
                {children()}
            </main>
            <noscript><p class="unsaved-note">{t!(controls.unsaved)} " " <a href="">{t!(controls.discard_edits)}</a></p></noscript>
            <LiveUpdates from=live />
            <SubmitOnceScript />
            <BrowserZone />
            <Script name="drafts.js" text=include_str!("../../../../public/drafts.js") />
        </div>
    }
}
