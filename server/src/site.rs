//! Locates the built site assets (styles, wasm and fonts), which are either in a folder or embedded in the binary.

pub mod embedded;

use std::path::{Path, PathBuf};

use leptos::config::LeptosOptions;

use crate::config::Config;

/// The file name prefix of the styles, script and wasm in a site folder. Must match `output-name` in Cargo.toml.
const OUTPUT_NAME: &str = "countersign";

/// Builds the Leptos options that pages need to link to the built assets.
pub fn leptos_options(config: &Config) -> LeptosOptions {
    let folder = site_folder(config);
    LeptosOptions::builder()
        .output_name(if folder.is_some() { OUTPUT_NAME } else { embedded::NAME })
        // The list of hashed file names is next to the executable. A test binary has no such list.
        .hash_files(folder.is_some() && find_next_to_executable("hash.txt").is_some())
        .site_root(folder.unwrap_or_default().to_string_lossy().into_owned())
        .site_pkg_dir("pkg")
        .reload_port(std::env::var("LEPTOS_RELOAD_PORT").ok().and_then(|port| port.parse().ok()).unwrap_or(3001))
        .build()
}

/// Returns the folder with the built site, or `None` if the embedded site is used.
fn site_folder(config: &Config) -> Option<PathBuf> {
    if config.site_root.is_some() || !embedded::FILES.is_empty() {
        return config.site_root.clone();
    }
    Some(
        find_next_to_executable("site").unwrap_or_else(|| Path::new(env!("CARGO_MANIFEST_DIR")).join("../target/site")),
    )
}

/// Returns whether the site is served from the binary instead of a folder.
pub fn is_embedded(options: &LeptosOptions) -> bool {
    options.site_root.is_empty()
}

/// Returns whether pages can load wasm. A binary built by `cargo install` has none. `script/serve` adds it to the site
/// folder while the server runs, so the folder is checked on each call.
pub fn has_wasm(options: &LeptosOptions) -> bool {
    if is_embedded(options) {
        return embedded::HAS_WASM;
    }
    let files = Path::new(&*options.site_root).join(&*options.site_pkg_dir).join(OUTPUT_NAME);
    let has_only_styles = files.with_extension("css").exists() && !files.with_extension("wasm").exists();
    !has_only_styles
}

/// Returns a warning for the administrator if the site folder or the wasm is missing.
pub fn startup_warning(config: &Config) -> Option<String> {
    match site_folder(config) {
        Some(folder) if !folder.is_dir() => Some(t!(settings.site_missing, folder = folder.display())),
        None if !embedded::HAS_WASM => Some(t!(settings.no_wasm).to_owned()),
        _ => None,
    }
}

fn find_next_to_executable(name: &str) -> Option<PathBuf> {
    let path = std::env::current_exe().ok()?.parent()?.join(name);
    path.exists().then_some(path)
}
