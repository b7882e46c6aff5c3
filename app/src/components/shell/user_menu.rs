//! The user menu in the top bar.

use leptos::prelude::*;
use words::view;

use crate::kit::{Avatar, Form, Glyph, Menu, MenuItem};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MenuUser {
    pub name: String,
    pub email: String,
    /// The time zone in which pages show times.
    pub zone: &'static str,
}

/// Links to the account page and the manual, and has a button that posts to `/logout`.
#[component]
pub(super) fn UserMenu(me: MenuUser) -> impl IntoView {
    let label = t!(frame.account_label, name = me.name);
    let button = view! { <Avatar name=me.name.clone() /> }.into_any();
    view! {
        <Menu id="me-menu" label class="frame-me" end=true button>
            <div class="menu-head">
                <p class="font-medium">{me.name}</p>
                <p class="text-sm text-muted truncate">{me.email}</p>
                <p class="text-sm text-muted">{t!(frame.time_zone, zone = me.zone)}</p>
            </div>
            <MenuItem href="/account" icon=Glyph::User>
                {t!(frame.account)}
            </MenuItem>
            <MenuItem href="/docs" icon=Glyph::CircleQuestionMark>
                {t!(frame.documentation)}
            </MenuItem>
            <Form action="/logout" bare=true>
                <MenuItem icon=Glyph::LogOut>{t!(frame.log_out)}</MenuItem>
            </Form>
        </Menu>
    }
}
