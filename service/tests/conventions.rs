//! Conventions that the compiler can't check, checked on the source.

use std::collections::BTreeMap;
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

/// Once released, an exhaustive type can never get a field or a variant.
#[test]
fn new_public_types_can_grow() {
    let released: String = sources("service/tests/released_api").into_iter().map(|(_, text)| text).collect();
    // The checks of a released type take it as `v: crate::module::Type`.
    let is_path = |letter: char| letter.is_alphanumeric() || "_:".contains(letter);
    let mut shapes: BTreeMap<&str, String> = BTreeMap::new();
    for check in released.split("fn ").filter(|check| check.contains("let _") || check.contains("match v")) {
        let Some((_, rest)) = check.split_once("(v: ") else { continue };
        let path = rest.split(|letter| !is_path(letter)).next().unwrap();
        shapes.entry(path.rsplit("::").next().unwrap()).or_default().push_str(rest);
    }
    let (mut count, mut new) = (0, Vec::new());
    for (path, text) in ["governance/src", "service/src"].into_iter().flat_map(sources) {
        if path.components().any(|part| part.as_os_str() == "store") {
            continue;
        }
        for (name, members) in types_that_cannot_grow(&text) {
            count += 1;
            // The members tell a new type from a released one of the same name.
            if !shapes.get(name).is_some_and(|shape| members.iter().all(|member| shape.contains(member))) {
                new.push(format!("{}: {name}", path.display()));
            }
        }
    }
    assert!(count > 400, "{count}");
    assert!(
        new.is_empty(),
        "make these `pub(crate)`, or `#[non_exhaustive]` like their variants with fields: {new:#?}"
    );
}

/// Returns the public types of a formatted file that can't grow, or have a variant that can't, with their members.
fn types_that_cannot_grow(text: &str) -> Vec<(&str, Vec<&str>)> {
    fn word(text: &str) -> &str {
        text.split(|letter: char| !letter.is_alphanumeric() && letter != '_').next().unwrap()
    }
    let lines: Vec<&str> = text.lines().collect();
    let is_marked = |at: usize| {
        let mut attributes = lines[..at].iter().rev().map(|line| line.trim()).take_while(|line| line.starts_with('#'));
        attributes.any(|line| line == "#[non_exhaustive]")
    };
    let describe = |at: usize| {
        let (kind, rest) = lines[at].strip_prefix("pub ")?.split_once(' ')?;
        let body = (at + 1..lines.len()).take_while(|next| rest.ends_with('{') && lines[*next] != "}");
        let members = body.filter_map(|at| Some((at, lines[at].strip_prefix("    ")?)));
        let mut members: Vec<_> = members.filter(|(_, line)| line.starts_with(char::is_alphabetic)).collect();
        let can_grow = match kind {
            "enum" if is_marked(at) => {
                members.retain(|(at, line)| line.contains(['{', '(']) && !is_marked(*at));
                members.is_empty()
            }
            "enum" => false,
            "struct" => {
                let is_private_tuple = rest.contains('(') && !rest.contains("(pub ");
                is_marked(at) || is_private_tuple || members.iter().any(|(_, line)| !line.starts_with("pub "))
            }
            _ => true,
        };
        (!can_grow)
            .then(|| (word(rest), members.iter().map(|(_, line)| word(line.trim_start_matches("pub "))).collect()))
    };
    (0..lines.len()).filter_map(describe).collect()
}

#[test]
fn types_that_cannot_grow_are_recognized() {
    for (text, can_grow) in [
        ("pub struct A {\n    pub a: u8,\n}", false),
        ("pub struct A(pub u8);", false),
        ("pub enum A {\n    B,\n}", false),
        ("#[non_exhaustive]\npub enum A {\n    B { a: u8 },\n}", false),
        ("#[non_exhaustive]\npub enum A {\n    #[non_exhaustive]\n    B { a: u8 },\n    C,\n}", true),
        ("#[non_exhaustive]\n#[derive(Debug)]\npub struct A {\n    pub a: u8,\n}", true),
        ("pub struct A {\n    pub a: u8,\n    b: u8,\n}", true),
        ("pub struct A(u8);", true),
        ("pub(crate) enum A {\n    B,\n}", true),
    ] {
        assert_eq!(types_that_cannot_grow(text).is_empty(), can_grow, "{text}");
    }
}
