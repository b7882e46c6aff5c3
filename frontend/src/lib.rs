//! The browser's entry point. All interactive parts are islands in `app`.

// Link `app` for its islands, which register themselves.
use app as _;
use std::sync::atomic::{AtomicU32, Ordering};
use wasm_bindgen::prelude::wasm_bindgen;

/// Hydrates the islands. The page's script calls this once the wasm has loaded.
#[wasm_bindgen]
pub fn hydrate() {
    leptos::mount::hydrate_islands();
}

/// One bit for each lazy island whose code has loaded.
static LOADED: AtomicU32 = AtomicU32::new(0);

/// Returns the callback with which `public/islands.js` loads a lazy island, as an index into the function table.
/// Leptos's own callback leads to a panic if the download fails, such as when the user leaves the page.
#[wasm_bindgen]
pub fn load_callback() -> usize {
    extern "C" fn record_load(island: u32, succeeded: bool) {
        LOADED.fetch_or(u32::from(succeeded) << island, Ordering::Relaxed);
    }
    record_load as *const () as usize
}

#[wasm_bindgen]
pub fn has_loaded(island: u32) -> bool {
    LOADED.load(Ordering::Relaxed) & (1 << island) != 0
}
