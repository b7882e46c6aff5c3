//! Loads the scripts in `public/`.
//!
//! Each script defines one custom element. The server renders the element's whole content, so it works without the
//! script, which only adds browser behaviour.
//!
//! Scripts contain no user-facing text. They read it from `data-says-…` attributes, with placeholders for values that
//! only the script knows: `t!(controls.found, count = "{count}")`.

use std::hash::{DefaultHasher, Hash, Hasher};

use leptos::prelude::*;

/// Loads a script. The browser runs it only once, even if a page includes it several times.
#[component]
pub fn Script(
    /// The file name in `public/`.
    name: &'static str,
    /// The file's contents from `include_str!`, which are hashed for cache busting.
    text: &'static str,
) -> impl IntoView {
    view! { <script type="module" src=format!("/{}", versioned_file_name(name, text))></script> }
}

/// Appends a hash of the file's contents to its name, so that browsers never use an outdated cached copy.
pub fn versioned_file_name(name: &str, text: &str) -> String {
    let mut hasher = DefaultHasher::new();
    text.hash(&mut hasher);
    format!("{name}?v={:016x}", hasher.finish())
}
