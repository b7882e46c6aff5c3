//! Things of a kind that have the same name.

use std::collections::BTreeMap;

use governance::names;
use leptos::prelude::*;

use crate::kit::{Notice, Tone};

/// Asks to rename one of them. New ones are refused, but some may have been created earlier.
#[component]
pub fn SameNames(
    /// What they are: "teams".
    kind: &'static str,
    /// The name of each, and the address of its page.
    things: Vec<(String, String)>,
) -> impl IntoView {
    let mut groups: BTreeMap<String, Vec<(String, String)>> = BTreeMap::new();
    for thing in things {
        groups.entry(names::key(&thing.0)).or_default().push(thing);
    }
    let notice = |group: Vec<(String, String)>| {
        let title = t!(settings.same_names, count = group.len(), kind);
        let links: Vec<_> =
            group.into_iter().map(|(name, href)| view! { <li><a class="link" href=href>{name}</a></li> }).collect();
        view! { <Notice tone=Tone::Warn title><ul>{links}</ul></Notice> }
    };
    groups.into_values().filter(|group| group.len() > 1).map(notice).collect_view()
}
