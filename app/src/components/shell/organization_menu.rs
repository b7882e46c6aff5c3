//! The organization switcher in the top bar.

use leptos::prelude::*;
use words::view;

use crate::kit::{Form, Glyph, Icon, Menu, MenuItem};

/// An organization that the user is a member of.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OrganizationLink {
    pub id: String,
    pub name: String,
    /// Whether the user is currently working in this organization.
    pub current: bool,
}

/// Shows the current organization's name. With several organizations, it's a menu that posts to `/organization`.
#[component]
pub(super) fn OrganizationMenu(organizations: Vec<OrganizationLink>) -> impl IntoView {
    let name = organizations.iter().find(|link| link.current).map(|link| link.name.clone()).unwrap_or_default();
    if organizations.len() < 2 {
        return view! { <span class="frame-organization"><span>{name}</span></span> }.into_any();
    }
    let items: Vec<_> = organizations
        .into_iter()
        .map(|link| {
            view! {
                <MenuItem name="organization" value=link.id icon=Glyph::Building2 current=link.current>
                    {link.name}
                </MenuItem>
            }
        })
        .collect();
    let button = view! { <span>{name}</span> <Icon glyph=Glyph::ChevronsUpDown /> }.into_any();
    view! {
        <Menu id="organization-menu" label=t!(frame.switch_organization) class="frame-organization" button>
            <Form action="/organization" bare=true>
                <p class="menu-label">{t!(frame.organizations)}</p>
                {items}
            </Form>
        </Menu>
    }
    .into_any()
}
