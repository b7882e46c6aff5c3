//! What an address asks for that means nothing.

use leptos::prelude::*;
use words::view;

use crate::components::requests::visible::visible;
use crate::kit::{Notice, Tone};
use crate::page;

/// A value of the address. One that means nothing is added to `strange`, with these words behind it.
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

/// What a text means, if anything.
pub fn parsed<T: std::str::FromStr>(text: &str) -> Option<T> {
    text.parse().ok()
}

/// What means nothing, a sentence each. The list is shown without it; `href` is its address.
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
