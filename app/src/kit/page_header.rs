//! The page header with its breadcrumb.

use leptos::prelude::*;
use words::view;

use super::{Glyph, Icon, non_empty};

/// A breadcrumb link to a parent page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Crumb {
    pub label: String,
    pub href: String,
}

impl Crumb {
    pub fn new(label: impl Into<String>, href: impl Into<String>) -> Self {
        Self { label: label.into(), href: href.into() }
    }
}

/// Shows a page's breadcrumb, title, description and action buttons.
#[component]
pub fn PageHeader(
    /// The page's only `<h1>`.
    #[prop(into)]
    title: String,
    /// One sentence below the title.
    #[prop(into, optional)]
    description: String,
    /// The parent pages, outermost first.
    #[prop(optional)]
    breadcrumb: Vec<Crumb>,
    /// Status badges next to the title.
    #[prop(optional)]
    badges: Option<AnyView>,
    /// Action buttons. Put the primary button last.
    #[prop(optional)]
    actions: Option<AnyView>,
) -> impl IntoView {
    let crumbs: Vec<_> = breadcrumb
        .into_iter()
        .map(|crumb| {
            view! {
                <li>
                    <a href=crumb.href>{crumb.label}</a>
                    <Icon glyph=Glyph::ChevronRight />
                </li>
            }
        })
        .collect();
    let trail = (!crumbs.is_empty()).then(|| {
        view! {
            <nav aria-label=t!(controls.breadcrumb_label)>
                <ol class="breadcrumb">{crumbs}</ol>
            </nav>
        }
    });
    view! {
        <header class="page-header">
            <div>
                {trail}
                <div class="flex flex-wrap items-center gap-x-2.5 gap-y-1">
                    <h1>{title}</h1>
                    {badges}
                </div>
                {non_empty(description).map(|description| view! { <p class="page-description">{description}</p> })}
            </div>
            {actions.map(|actions| view! { <div class="actions">{actions}</div> })}
        </header>
    }
}
