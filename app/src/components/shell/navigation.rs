//! The main navigation: a sidebar on wide screens, and a bottom bar with the most used items on phones.

use leptos::prelude::*;
use words::view;

use crate::kit::{Count, Glyph, Icon, VisuallyHidden};

/// A navigation link to one area of the product.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NavItem {
    label: String,
    href: String,
    glyph: Glyph,
    waiting_count: Option<u64>,
}

impl NavItem {
    /// Creates an item. The label must be short enough for a phone's bottom bar.
    pub fn new(label: impl Into<String>, href: impl Into<String>, glyph: Glyph) -> Self {
        Self { label: label.into(), href: href.into(), glyph, waiting_count: None }
    }

    /// Adds a counter of the things in this area that wait for the user.
    #[must_use]
    pub fn with_waiting_count(self, count: u64) -> Self {
        Self { waiting_count: Some(count), ..self }
    }

    /// Returns `"page"` if `path` is this item's page, and `"true"` if it's a page below it.
    fn aria_current(&self, path: &str) -> Option<&'static str> {
        let owner = ADOPTED_PATHS.iter().find(|(start, _)| path.starts_with(start)).map(|(_, owner)| *owner);
        match (owner, path.strip_prefix(self.href.as_str())) {
            (Some(owner), _) => (owner == self.href).then_some("true"),
            (None, Some("")) => Some("page"),
            (None, Some(rest)) if rest.starts_with('/') => Some("true"),
            _ => None,
        }
    }
}

/// Paths that belong to an item, although they aren't below its own.
const ADOPTED_PATHS: [(&str, &str); 7] = [
    ("/schedules", "/approval-policies"),
    ("/calendar", "/approval-policies"),
    ("/resources/", "/environments"),
    ("/settings/environments/", "/environments"),
    ("/settings/projects/", "/environments"),
    ("/requests/new", "/approvals"),
    ("/requests/access", "/approvals"),
];

/// The number of slots in a phone's bottom bar. If there are more items, the last slot is "More".
const PHONE_BAR_SLOTS: usize = 5;

/// Returns whether a phone's bottom bar shows the item at `index`. It shows the first items and the current one.
fn is_in_phone_bar(index: usize, count: usize, current: Option<usize>) -> bool {
    // If the current item would be hidden under "More", it replaces the item in the slot next to "More".
    let last = PHONE_BAR_SLOTS - 2;
    count <= PHONE_BAR_SLOTS || index < last || index == current.unwrap_or(last).max(last)
}

/// Renders the navigation and highlights the item that `path` belongs to.
#[component]
pub(super) fn Navigation(items: Vec<NavItem>, path: String) -> impl IntoView {
    let (count, current) = (items.len(), items.iter().position(|item| item.aria_current(&path).is_some()));
    let (mut links, mut more) = (Vec::new(), Vec::new());
    for (index, item) in items.into_iter().enumerate() {
        let class = if is_in_phone_bar(index, count, current) {
            None
        } else {
            more.push(view! { <li>{nav_link(item.clone(), &path)}</li> });
            Some("nav-wide")
        };
        links.push(view! { <li class=class>{nav_link(item, &path)}</li> });
    }
    let more = (!more.is_empty()).then(|| {
        view! {
            <li class="nav-more">
                <details>
                    <summary class="nav-item">
                        <Icon glyph=Glyph::Ellipsis />
                        <span>{t!(frame.more)}</span>
                    </summary>
                    <ul>{more}</ul>
                </details>
            </li>
        }
    });
    view! {
        <nav class="frame-nav" aria-label=t!(frame.navigation_label)>
            <ul>{links} {more}</ul>
        </nav>
    }
}

fn nav_link(item: NavItem, path: &str) -> AnyView {
    let current = item.aria_current(path);
    let waiting = item.waiting_count.map(|waiting| {
        view! {
            <span data-counted="" hidden=waiting == 0>
                <Count value=waiting accent=true live="waiting" />
                <VisuallyHidden>{t!(frame.waiting_count)}</VisuallyHidden>
            </span>
        }
    });
    view! {
        <a class="nav-item" href=item.href aria-current=current>
            <Icon glyph=item.glyph />
            <span>{item.label}</span>
            {waiting}
        </a>
    }
    .into_any()
}

#[cfg(test)]
mod tests {
    use super::{NavItem, is_in_phone_bar};
    use crate::kit::Glyph;

    #[test]
    fn item_is_current_only_on_its_page_and_subpages() {
        let item = NavItem::new("Approvals", "/approvals", Glyph::Inbox);
        assert_eq!(item.aria_current("/approvals"), Some("page"));
        assert_eq!(item.aria_current("/approvals/42"), Some("true"));
        assert_eq!(item.aria_current("/approvals-policies"), None);
    }

    #[test]
    fn phone_bar_shows_the_first_items_and_the_current_one() {
        let visible =
            |count, current| (0..count).filter(|index| is_in_phone_bar(*index, count, current)).collect::<Vec<_>>();
        assert_eq!(visible(5, None), [0, 1, 2, 3, 4]);
        assert_eq!(visible(7, None), [0, 1, 2, 3]);
        assert_eq!(visible(7, Some(1)), [0, 1, 2, 3]);
        assert_eq!(visible(7, Some(6)), [0, 1, 2, 6]);
    }
}
