//! Loads the text files (`words/AREA.toml`) of the crate that is being compiled.

use crate::text::{TextEntry, parse_entries};
use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};
use std::time::SystemTime;

/// The parsed files by path. A file is parsed again if its modification time changes, because a language server keeps
/// running across edits.
static CACHE: Mutex<BTreeMap<PathBuf, CachedArea>> = Mutex::new(BTreeMap::new());

struct CachedArea {
    modified: SystemTime,
    entries: BTreeMap<String, TextEntry>,
}

pub fn load_entry(area: &str, key: &str) -> Result<TextEntry, String> {
    let name = format!("words/{area}.toml");
    let path = words_folder()?.join(area).with_extension("toml");
    let unreadable = |error| format!("{name} can't be read: {error}");
    let modified = fs::metadata(&path).and_then(|file| file.modified()).map_err(unreadable)?;
    let mut cache = CACHE.lock().unwrap_or_else(PoisonError::into_inner);
    if cache.get(&path).is_none_or(|area| area.modified != modified) {
        let entries = parse_entries(&fs::read_to_string(&path).map_err(unreadable)?)
            .map_err(|reason| format!("{name}: {reason}"))?;
        cache.insert(path.clone(), CachedArea { modified, entries });
    }
    cache[&path].entries.get(key).cloned().ok_or_else(|| format!("{name} has no text {key}"))
}

/// Returns the sorted paths of all text files.
pub fn files() -> Result<Vec<String>, String> {
    let unreadable = |error| format!("the folder words can't be read: {error}");
    let mut files = Vec::new();
    for file in fs::read_dir(words_folder()?).map_err(unreadable)? {
        let path = file.map_err(unreadable)?.path();
        if path.extension().is_some_and(|extension| extension == "toml") {
            files.push(path.to_string_lossy().into_owned());
        }
    }
    files.sort();
    Ok(files)
}

fn words_folder() -> Result<PathBuf, String> {
    let package = std::env::var_os("CARGO_MANIFEST_DIR").ok_or("CARGO_MANIFEST_DIR isn't set. Compile with cargo")?;
    Ok(PathBuf::from(package).join("words"))
}
