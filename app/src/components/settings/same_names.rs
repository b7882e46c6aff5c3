//! Warns about items of one kind, such as teams, that have the same name.

use std::collections::BTreeMap;

use governance::support::names;
use leptos::prelude::*;

use crate::kit::{Notice, Tone};

/// Asks the user to rename items that share a name. Saving such a name is refused, but older data can contain some.
#[component]
pub fn DuplicateNamesNotice(
    /// The plural noun for the items, such as "teams".
    kind: &'static str,
    /// Each item's name and page URL.
    items: Vec<(String, String)>,
) -> impl IntoView {
    let mut groups: BTreeMap<String, Vec<(String, String)>> = BTreeMap::new();
    for item in items {
        groups.entry(names::key(&item.0)).or_default().push(item);
    }
    let notice = |group: Vec<(String, String)>| {
        let title = t!(settings.same_names, count = group.len(), kind);
        let links: Vec<_> =
            group.into_iter().map(|(name, href)| view! { <li><a class="link" href=href>{name}</a></li> }).collect();
        view! { <Notice tone=Tone::Warn title><ul>{links}</ul></Notice> }
    };
    groups.into_values().filter(|group| group.len() > 1).map(notice).collect_view()
}
