//! Parses query parameters, and warns about invalid values.

use leptos::prelude::*;
use words::view;

use crate::components::requests::visible::visible;
use crate::kit::{Notice, Tone};
use crate::page;

/// Parses a query parameter. If it's invalid, adds a warning that consists of the quoted value and `problem`.
pub fn read_value<T>(
    name: &str,
    strange: &mut Vec<String>,
    mean: impl Fn(&str) -> Option<T>,
    words: &str,
) -> Option<T> {
    let text = page::query(name)?;
    let meant = mean(&text);
    if meant.is_none() {
        strange.push(format!("“{text}” {words}"));
    }
    meant
}

pub fn parsed<T: std::str::FromStr>(text: &str) -> Option<T> {
    text.parse().ok()
}

/// Renders a notice that lists the ignored values. `href` is the list's URL without them.
pub fn strange(said: &[String], href: String) -> Option<AnyView> {
    let said: Vec<_> = said.iter().map(|said| view! { <li>{format!("{}.", visible(said).0)}</li> }).collect();
    (!said.is_empty()).then(|| {
        view! {
            <Notice tone=Tone::Danger title=t!(filters.ignored_title)>
                <ul>{said}</ul>
                <p><a class="link" href=href>{t!(filters.remove_ignored)}</a></p>
            </Notice>
        }
        .into_any()
    })
}
