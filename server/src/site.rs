//! Where the built site is: styles, wasm, fonts.

pub mod inside;

use std::path::{Path, PathBuf};

use leptos::config::LeptosOptions;

use crate::config::Config;

/// How the names of styles, script and wasm begin in a folder; `output-name` in Cargo.toml.
const OUTPUT_NAME: &str = "countersign";

/// What the pages need to know to link to the built files.
pub fn options(config: &Config) -> LeptosOptions {
    let folder = folder(config);
    LeptosOptions::builder()
        .output_name(if folder.is_some() { OUTPUT_NAME } else { inside::NAME })
        // The list of hashed names lies beside the program; a test binary has none.
        .hash_files(folder.is_some() && beside_program("hash.txt").is_some())
        .site_root(folder.unwrap_or_default().to_string_lossy().into_owned())
        .site_pkg_dir("pkg")
        .reload_port(std::env::var("LEPTOS_RELOAD_PORT").ok().and_then(|port| port.parse().ok()).unwrap_or(3001))
        .build()
}

/// The folder with the built site; none where the program has it inside.
fn folder(config: &Config) -> Option<PathBuf> {
    if config.site_root.is_some() || !inside::FILES.is_empty() {
        return config.site_root.clone();
    }
    Some(beside_program("site").unwrap_or_else(|| Path::new(env!("CARGO_MANIFEST_DIR")).join("../target/site")))
}

/// Whether the site is in the program.
pub fn is_inside(options: &LeptosOptions) -> bool {
    options.site_root.is_empty()
}

/// Whether pages can load wasm. A program that `cargo install` built has none.
pub fn has_wasm() -> bool {
    inside::HAS_WASM || inside::FILES.is_empty()
}

/// What to tell the administrator at the start.
pub fn warning(config: &Config) -> Option<String> {
    match folder(config) {
        Some(folder) if !folder.is_dir() => Some(t!(settings.site_missing, folder = folder.display())),
        None if !has_wasm() => Some(t!(settings.no_wasm).to_owned()),
        _ => None,
    }
}

fn beside_program(name: &str) -> Option<PathBuf> {
    let path = std::env::current_exe().ok()?.parent()?.join(name);
    path.exists().then_some(path)
}
