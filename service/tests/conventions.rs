//! Conventions that the compiler can't check, checked on the source.

use std::path::{Path, PathBuf};

/// Returns the path and text of every Rust file below a folder of the workspace.
fn sources(folder: impl AsRef<Path>) -> Vec<(PathBuf, String)> {
    let entries = std::fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(folder)).unwrap();
    let read = |path: PathBuf| match path.extension() {
        None => sources(path),
        Some(ending) if ending == "rs" => vec![(path.clone(), std::fs::read_to_string(path).unwrap())],
        Some(_) => Vec::new(),
    };
    entries.flat_map(|entry| read(entry.unwrap().path())).collect()
}

#[test]
fn every_operation_has_a_tracing_span() {
    let mut operations = 0;
    for (path, text) in sources("service/src") {
        if path.components().any(|part| part.as_os_str() == "store") {
            continue;
        }
        for (at, _) in text.match_indices("\npub async fn ") {
            let (name, parameters) = text[at..].split_once('(').unwrap();
            if parameters.trim_start().starts_with("system: &System") {
                operations += 1;
                // `#[operation]` would require a generic argument to be `Send`.
                let is_generic = parameters.split_once('{').unwrap().0.contains("impl ");
                let attribute = if is_generic { "#[tracing::instrument(skip_all)]" } else { "#[operation]" };
                assert!(text[..at].ends_with(attribute), "{}: {name}", path.display());
            }
        }
    }
    assert!(operations > 200, "{operations}");
}

/// With `==`, a new webhook format would silently take one of two branches. With `match`, it fails to compile.
#[test]
fn webhook_formats_are_never_compared_with_equality_operators() {
    for (path, text) in ["app/src", "messages/src", "server/src", "service/src"].into_iter().flat_map(sources) {
        let code = text.split("#[cfg(test)]").next().unwrap().replace("Some(", "");
        for comparison in ["== Format::Standard", "!= Format::Standard", "== Format::Slack", "!= Format::Slack"] {
            assert!(!code.contains(comparison), "{}: {comparison}", path.display());
        }
    }
}
