//! Embeds the static site in the binary, so that installing the server means copying one file.
//!
//! `COUNTERSIGN_SITE` names the folder of the built site. If it's empty, or unset in a debug build, nothing is embedded
//! and the site is read from disk. If it's unset in a release build, such as with `cargo install`, the styles and
//! public files are embedded without the wasm bundle. Pages have a fallback for that.

use std::collections::hash_map::DefaultHasher;
use std::fmt::Write as _;
use std::hash::{Hash as _, Hasher as _};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::UNIX_EPOCH;
use std::{env, fs, io};

const MISSING_NODE_MESSAGE: &str = "The server's styles need Node.js 26 or newer. Install it from https://nodejs.org and run this \
                          again, or set COUNTERSIGN_SITE to an empty text to build a server without styles.";

const MISSING_SETTINGS_MESSAGE: &str = "Countersign needs settings that `cargo install` doesn't read from the repository. \
                              Run:\n  \
                              export LIBSQLITE3_FLAGS=-DSQLITE_ENABLE_QPSG\n  \
                              SERVER_FN_PREFIX=/forms RUSTFLAGS='--cfg erase_components' cargo install …";

fn main() -> io::Result<()> {
    // In a checkout, .cargo/config.toml sets `erase_components` and `SERVER_FN_PREFIX`.
    let are_set =
        ["CARGO_CFG_ERASE_COMPONENTS", "SERVER_FN_PREFIX"].into_iter().all(|name| env::var_os(name).is_some());
    if !are_set {
        MISSING_SETTINGS_MESSAGE.lines().for_each(|line| println!("cargo::error={line}"));
        return Ok(());
    }
    println!("cargo::rerun-if-env-changed=COUNTERSIGN_SITE");
    let out = path_from_env("OUT_DIR");
    // Pairs of a path in the site and the file on disk.
    let mut files = Vec::new();
    match env::var("COUNTERSIGN_SITE") {
        Ok(site) if site.is_empty() => {}
        Ok(site) => {
            println!("cargo::rerun-if-changed={site}");
            collect_files(&mut files, Path::new(&site), "")?;
        }
        Err(_) if env::var("PROFILE").as_deref() == Ok("release") => {
            let root = path_from_env("CARGO_MANIFEST_DIR").join("..");
            for source in ["app/src", "package-lock.json", "public", "style"] {
                println!("cargo::rerun-if-changed={}", root.join(source).display());
            }
            collect_files(&mut files, &root.join("public"), "")?;
            files.push(("pkg/countersign.css".to_owned(), build_styles(&root, &out)?));
        }
        Err(_) => {}
    }
    fs::write(out.join("site.rs"), generate_file_table(&files)?)
}

fn path_from_env(variable: &str) -> PathBuf {
    env::var_os(variable).map(PathBuf::from).unwrap_or_default()
}

/// Adds the files in `folder` recursively, sorted by name. Their paths in the site start with `prefix`.
fn collect_files(files: &mut Vec<(String, PathBuf)>, folder: &Path, prefix: &str) -> io::Result<()> {
    let mut entries = fs::read_dir(folder)?.collect::<io::Result<Vec<_>>>()?;
    entries.sort_by_key(fs::DirEntry::file_name);
    for entry in entries {
        let path = format!("{prefix}{}", entry.file_name().to_string_lossy());
        if entry.path().is_dir() {
            collect_files(files, &entry.path(), &format!("{path}/"))?;
        } else {
            files.push((path, entry.path()));
        }
    }
    Ok(())
}

/// Builds the stylesheet with the checkout's Tailwind. If Tailwind is missing, installs it into `out` first.
fn build_styles(root: &Path, out: &Path) -> io::Result<PathBuf> {
    let mut modules = root.join("node_modules");
    if !modules.join(".bin/tailwindcss").exists() {
        let folder = out.join("node");
        fs::create_dir_all(&folder)?;
        for file in ["package.json", "package-lock.json"] {
            fs::copy(root.join(file), folder.join(file))?;
        }
        run_or_panic(
            Command::new("npm").args(["install", "--no-audit", "--no-fund", "--ignore-scripts"]).current_dir(&folder),
        );
        modules = folder.join("node_modules");
    }
    let styles = out.join("countersign.css");
    let mut tailwind = Command::new(modules.join(".bin/tailwindcss"));
    tailwind.arg("--minify").arg("--input").arg(root.join("style/tailwind.css")).arg("--output").arg(&styles);
    run_or_panic(tailwind.env("NODE_PATH", &modules));
    Ok(styles)
}

fn run_or_panic(command: &mut Command) {
    match command.status() {
        Ok(status) if status.success() => {}
        Ok(status) => panic!("{command:?} failed with {status}. {MISSING_NODE_MESSAGE}"),
        Err(error) => panic!("{command:?} can't be run: {error}. {MISSING_NODE_MESSAGE}"),
    }
}

/// Generates the Rust source that embeds `files`, for server/src/site/embedded.rs to include.
fn generate_file_table(files: &[(String, PathBuf)]) -> io::Result<String> {
    let mut hasher = DefaultHasher::new();
    for (_, file) in files.iter().filter(|(path, _)| path.starts_with("pkg/")) {
        fs::read(file)?.hash(&mut hasher);
    }
    let name = format!("countersign.{:016x}", hasher.finish());
    let mut table = format!("pub const NAME: &str = {name:?};\n");
    table.push_str("pub static FILES: Files = &[\n");
    for (path, file) in files {
        let file = file.canonicalize()?;
        let modified = file.metadata()?.modified()?.duration_since(UNIX_EPOCH).map_or(0, |time| time.as_secs());
        let _ = writeln!(table, "    ({:?}, {modified}, include_bytes!({file:?})),", served_path(path, &name));
    }
    table.push_str("];\n");
    Ok(table)
}

/// Returns the path that a file is served under. Built files get the hash in `name`, so that browsers can cache them
/// forever. The scripts and wasm files refer to each other by name, so they move into a folder together.
fn served_path(path: &str, name: &str) -> String {
    let Some(file) = path.strip_prefix("pkg/") else { return path.to_owned() };
    match file.find(".css") {
        Some(extension) => format!("pkg/{name}{}", &file[extension..]),
        None => format!("pkg/{name}/{file}"),
    }
}
