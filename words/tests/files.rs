//! Lints for the user-facing texts of every crate.

use crate::text::{TextEntry, TextPart, parse_entries};
use proc_macro2::{Delimiter, TokenStream, TokenTree};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

const CRATES: [&str; 8] = ["admission", "app", "cli", "governance", "messages", "reader", "server", "service"];

/// Words that the product avoids, each with its replacement.
const AVOIDED_WORDS: [(&str, &str); 7] = [
    ("somebody", "someone"),
    ("nobody", "no one"),
    ("anybody", "anyone"),
    ("everybody", "everyone"),
    ("whoever", "the person's role"),
    ("cannot", "can't"),
    ("may", "can or must"),
];

/// Attributes whose values are shown to users.
const USER_FACING_ATTRIBUTES: [&str; 10] =
    ["label", "title", "hint", "text", "description", "term", "legend", "caption", "summary", "blank"];

#[test]
fn every_text_is_used() {
    for name in CRATES {
        let mut used = BTreeSet::new();
        for (_, code) in tokenize_sources(name) {
            for_each_macro_call(code, &mut |called, input| {
                if called == "t" || called == "rich" {
                    used.insert(input.into_iter().take(3).map(|token| token.to_string()).collect::<String>());
                }
            });
        }
        let unused: Vec<_> = load_texts(name).into_keys().filter(|key| !used.contains(key)).collect();
        assert!(unused.is_empty(), "remove these from {name}/words: {unused:?}");
    }
}

#[test]
fn texts_use_everyday_words() {
    let mut found = Vec::new();
    let is_month = |key: &str| key == "policy.may";
    for (key, entry) in CRATES.into_iter().flat_map(load_texts).filter(|(key, _)| !is_month(key)) {
        let parts = match entry {
            TextEntry::Plain(text) => text.parts,
            TextEntry::Plural { one, other } => [one.parts, other.parts].concat(),
        };
        for part in parts {
            let TextPart::Literal(words) = part else { continue };
            for word in words.to_lowercase().split(|letter: char| !letter.is_alphabetic()) {
                let avoided = AVOIDED_WORDS.iter().filter(|(avoided, _)| *avoided == word);
                found.extend(avoided.map(|(_, better)| format!("{key}: say {better}, not {word}")));
            }
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn markup_has_no_hard_coded_text() {
    let mut found = Vec::new();
    for (path, code) in tokenize_sources("app") {
        for_each_macro_call(code, &mut |called, input| {
            if called == "view" {
                found.extend(hard_coded_texts(input).map(|words| format!("{}: {words}", path.display())));
            }
        });
    }
    assert!(found.is_empty(), "move these to app/words: {found:#?}");
}

/// Returns the string literals that start with a capitalized word, in children and user-facing attributes.
fn hard_coded_texts(markup: TokenStream) -> impl Iterator<Item = String> {
    let tokens: Vec<String> = markup.into_iter().map(|token| token.to_string()).collect();
    let is_prose = |literal: &str| {
        matches!(literal.as_bytes(), [b'"', b'A'..=b'Z', b'a'..=b'z', ..]) && literal != "\"Countersign\""
    };
    let found = tokens.windows(3).filter_map(|three| {
        let is_user_facing = three[1] != "=" || USER_FACING_ATTRIBUTES.contains(&three[0].as_str());
        (is_user_facing && is_prose(&three[2])).then(|| three[2].clone())
    });
    found.collect::<Vec<_>>().into_iter()
}

/// Loads a crate's texts, keyed by `area.key`.
fn load_texts(name: &str) -> BTreeMap<String, TextEntry> {
    let load_area = |path: PathBuf| {
        let area = path.file_stem().expect("the file has no name").to_string_lossy().into_owned();
        let entries = parse_entries(&fs::read_to_string(&path).expect("failed to read the file"))
            .expect("failed to parse the texts");
        entries.into_iter().map(move |(key, entry)| (format!("{area}.{key}"), entry))
    };
    list_files_recursively(&workspace_root().join(name).join("words")).into_iter().flat_map(load_area).collect()
}

fn tokenize_sources(name: &str) -> impl Iterator<Item = (PathBuf, TokenStream)> {
    let rust = |path: &PathBuf| path.extension().is_some_and(|extension| extension == "rs");
    list_files_recursively(&workspace_root().join(name).join("src")).into_iter().filter(rust).map(|path| {
        let code =
            fs::read_to_string(&path).expect("failed to read the file").parse().expect("failed to tokenize the file");
        (path, code)
    })
}

/// Visits every macro call with its name and input, at any depth, except in test modules.
fn for_each_macro_call(code: TokenStream, found: &mut impl FnMut(&str, TokenStream)) {
    let tokens: Vec<TokenTree> = code.into_iter().collect();
    for (at, token) in tokens.iter().enumerate() {
        let TokenTree::Group(group) = token else { continue };
        if matches!(&tokens[..at], [.., TokenTree::Ident(item), TokenTree::Ident(name)] if item == "mod" && name == "tests")
        {
            continue;
        }
        if let [.., TokenTree::Ident(name), TokenTree::Punct(bang)] = &tokens[..at]
            && bang.as_char() == '!'
            && group.delimiter() != Delimiter::Bracket
        {
            found(&name.to_string(), group.stream());
        }
        for_each_macro_call(group.stream(), found);
    }
}

fn list_files_recursively(folder: &Path) -> Vec<PathBuf> {
    let paths = fs::read_dir(folder)
        .expect("failed to read the folder")
        .map(|file| file.expect("failed to read a folder entry").path());
    paths.flat_map(|path| if path.is_dir() { list_files_recursively(&path) } else { vec![path] }).collect()
}

fn workspace_root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the crate has no parent folder")
}
