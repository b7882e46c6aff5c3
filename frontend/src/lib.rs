//! The browser's entry point. All interactive parts are islands in `app`.

// Link `app` for its islands, which register themselves.
use app as _;

/// Hydrates the islands. The page's script calls this once the wasm has loaded.
#[wasm_bindgen::prelude::wasm_bindgen]
pub fn hydrate() {
    leptos::mount::hydrate_islands();
}
