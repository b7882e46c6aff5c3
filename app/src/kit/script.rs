//! The scripts of `public/`.
//!
//! A script defines one custom element. The server renders its whole content, so that it works without the script;
//! the script adds what only a browser can do.
//!
//! A script has no words of its own. It reads them from `data-says-…` attributes. A value that only the script knows
//! stays a placeholder: `t!(controls.found, count = "{count}")`.

use std::hash::{DefaultHasher, Hash, Hasher};

use leptos::prelude::*;

/// Loads a script. A page that names the same one several times loads and runs it once.
#[component]
pub fn Script(
    /// Its name in `public/`.
    name: &'static str,
    /// The file, by `include_str!`.
    text: &'static str,
) -> impl IntoView {
    view! { <script type="module" src=format!("/{}", versioned(name, text))></script> }
}

/// The script of [`PrefetchWasm`]. The server keeps the addresses of the wasm in a page that names it.
pub const PREFETCH_WASM: &str = "prefetch-wasm.js";

/// Loads the wasm into the browser's cache once the page is idle, unless the browser saves data. Use it where the reader's
/// next page is likely the policy editor.
#[component]
pub fn PrefetchWasm() -> impl IntoView {
    view! { <Script name=PREFETCH_WASM text=include_str!("../../../public/prefetch-wasm.js") /> }
}

/// The name of a file with its version. That changes with the text, so no browser keeps an old file.
pub fn versioned(name: &str, text: &str) -> String {
    let mut hasher = DefaultHasher::new();
    text.hash(&mut hasher);
    format!("{name}?v={:016x}", hasher.finish())
}
