//! Locates the built site assets (styles, wasm and fonts), which are either in a folder or embedded in the binary.

pub mod embedded;

use std::path::{Path, PathBuf};

use app::shell::WasmFiles;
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

/// Returns the URLs of the wasm and its scripts. A binary built by `cargo install` has none. `script/serve` adds them to
/// the site folder while the server runs, so the folder is read on each call.
pub fn wasm_files(options: &LeptosOptions) -> Option<WasmFiles> {
    if is_embedded(options) {
        return find_embedded_wasm();
    }
    let folder = &options.site_pkg_dir;
    let files = std::fs::read_dir(Path::new(&*options.site_root).join(&**folder)).ok()?.flatten();
    let paths: Vec<String> = files.map(|file| format!("{folder}/{}", file.file_name().to_string_lossy())).collect();
    find_wasm(paths.iter().map(String::as_str))
}

fn find_embedded_wasm() -> Option<WasmFiles> {
    find_wasm(embedded::FILES.iter().map(|(path, ..)| *path))
}

/// Finds the files by the start and end of their names, because cargo-leptos puts a hash in between.
fn find_wasm<'a>(paths: impl Iterator<Item = &'a str> + Clone) -> Option<WasmFiles> {
    let url = |stem: &str, extension: &str| {
        let matches = |path: &&str| {
            let name = path.rsplit('/').next().unwrap_or_default();
            name.split('.').next() == Some(stem) && name.ends_with(extension)
        };
        paths.clone().find(matches).map(|path| format!("/{path}"))
    };
    Some(WasmFiles {
        script: url(OUTPUT_NAME, ".js")?,
        split_script: url("__wasm_split", ".js")?,
        module: url(OUTPUT_NAME, ".wasm")?,
    })
}

/// Returns a warning for the administrator if the site folder or the wasm is missing.
pub fn startup_warning(config: &Config) -> Option<String> {
    match site_folder(config) {
        Some(folder) if !folder.is_dir() => Some(t!(settings.site_missing, folder = folder.display())),
        None if find_embedded_wasm().is_none() => Some(t!(settings.no_wasm).to_owned()),
        _ => None,
    }
}

pub(crate) fn find_next_to_executable(name: &str) -> Option<PathBuf> {
    let path = std::env::current_exe().ok()?.parent()?.join(name);
    path.exists().then_some(path)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wasm_files_are_found_among_hashed_compressed_and_lazy_ones() {
        let paths = [
            "pkg/1/__wasm_split_manifest.c.json",
            "pkg/1/__wasm_split.d.js",
            "pkg/1/chunk_3.e.wasm",
            "pkg/1/countersign.a.js.br",
            "pkg/1/countersign.a.js",
            "pkg/1/countersign_bg.wasm.d.ts",
            "pkg/1/countersign.b.wasm",
        ];
        let expected = WasmFiles {
            script: "/pkg/1/countersign.a.js".to_owned(),
            split_script: "/pkg/1/__wasm_split.d.js".to_owned(),
            module: "/pkg/1/countersign.b.wasm".to_owned(),
        };
        assert_eq!(find_wasm(paths.into_iter()), Some(expected));
        assert_eq!(find_wasm(paths[..6].iter().copied()), None);
    }
}
