//! Tabs that link to the views of a page or the sections of an area.

use leptos::prelude::*;

use super::Count;

/// A link in [`Tabs`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tab {
    pub label: String,
    pub href: String,
    /// Whether this tab is the one being shown.
    pub current: bool,
    /// The number of items in the tab, shown as a counter.
    pub count: Option<u64>,
    /// The title of the group that this link starts, in a side navigation.
    pub heading: Option<&'static str>,
}

impl Tab {
    pub fn new(label: impl Into<String>, href: impl Into<String>, current: bool) -> Self {
        Self { label: label.into(), href: href.into(), current, count: None, heading: None }
    }

    #[must_use]
    pub fn count(self, count: u64) -> Self {
        Self { count: Some(count), ..self }
    }
}

/// A row of tabs, or the side navigation of a settings page.
#[component]
pub fn Tabs(
    /// The accessible name of the navigation.
    #[prop(into)]
    label: String,
    tabs: Vec<Tab>,
    /// Stacks the links next to the content. On a phone, they become a horizontal strip.
    #[prop(optional)]
    side: bool,
) -> impl IntoView {
    let links: Vec<_> = tabs
        .into_iter()
        .map(|tab| {
            view! {
                {tab.heading.map(|heading| view! { <p>{heading}</p> })}
                <a class=(!side).then_some("tab") href=tab.href aria-current=tab.current.then_some("page")>
                    {tab.label}
                    {tab.count.map(|value| view! { <Count value /> })}
                </a>
            }
        })
        .collect();
    view! { <nav class=if side { "side-nav" } else { "tabs" } aria-label=label>{links}</nav> }
}
