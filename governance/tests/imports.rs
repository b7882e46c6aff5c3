//! Checks that a crate's top-level modules have no import cycles, so that each can be understood from the modules
//! below it.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

/// Maps each top-level module to the modules that it imports.
type ImportGraph = BTreeMap<String, BTreeSet<String>>;

/// These folders only group modules, so each module in them is judged alone.
const GROUPS: [&str; 7] = ["authoring", "delivery", "organization", "payloads", "reporting", "support", "timing"];

#[test]
fn governance_has_no_import_cycles() {
    let graph = build_import_graph("governance");
    assert!(graph["request"].contains("policy"), "imports are found");
    assert!(graph["superseding"].contains("action"), "modules in folders are found");
    assert!(graph["wire"].contains("people"), "paths through folders are found");
    assert_no_cycle(graph);
}

#[test]
fn admission_has_no_import_cycles() {
    let graph = build_import_graph("admission");
    assert!(graph["classify"].contains("helm"), "imports are found");
    assert_no_cycle(graph);
}

fn assert_no_cycle(mut remaining: ImportGraph) {
    // Repeatedly remove the modules that import no remaining module, since they can't be in a cycle.
    loop {
        let modules: BTreeSet<String> = remaining.keys().cloned().collect();
        remaining.retain(|_, imports| !imports.is_disjoint(&modules));
        if remaining.len() == modules.len() {
            break;
        }
    }
    assert!(
        remaining.is_empty(),
        "these modules import each other in a circle: {}. Move what they share to a module below them.",
        find_cycle(&remaining).join(" → ")
    );
}

/// Finds a cycle in a graph in which every module imports at least one other.
fn find_cycle(graph: &ImportGraph) -> Vec<&str> {
    let mut path: Vec<&str> = graph.keys().take(1).map(String::as_str).collect();
    while let Some(next) = path.last().and_then(|last| graph[*last].iter().find(|name| graph.contains_key(*name))) {
        let seen = path.iter().position(|name| name == next);
        path.push(next);
        if let Some(start) = seen {
            return path.split_off(start);
        }
    }
    path
}

fn build_import_graph(package: &str) -> ImportGraph {
    let src = Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(package).join("src");
    let passed_on = parse_reexports(&read_source(&src.join("lib.rs")));
    let mut imports = ImportGraph::new();
    for path in list_modules(&src) {
        let module = path.file_stem().unwrap().to_str().unwrap().to_owned();
        if !matches!(module.as_str(), "lib" | "mod") {
            // A file such as `resources.rs` and its folder `resources` count as one module.
            imports.entry(module).or_default().extend(imported_names(&read_source(&path)));
        }
    }
    let modules: BTreeSet<String> = imports.keys().cloned().collect();
    for (module, names) in &mut imports {
        let names_modules = names.iter().map(|name| passed_on.get(name).unwrap_or(name));
        *names = names_modules.filter(|name| *name != module && modules.contains(*name)).cloned().collect();
    }
    imports
}

fn list_modules(folder: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() && GROUPS.iter().any(|group| path.ends_with(Path::new("src").join(group))) {
            found.extend(list_modules(&path));
        } else {
            found.push(path);
        }
    }
    found
}

/// Maps each name that the crate root re-exports to its module, such as `Facts` to `facts`.
fn parse_reexports(root: &str) -> BTreeMap<String, String> {
    let lines = root.lines().filter_map(|line| line.strip_prefix("pub use ")?.strip_suffix(';')?.split_once("::"));
    let names = |(module, names): (&str, &str)| {
        let names = names.trim_matches(['{', '}']).split(", ").map(str::to_owned);
        names.map(|name| (name, module.to_owned())).collect::<Vec<_>>()
    };
    lines.flat_map(names).collect()
}

/// Reads the source of a file or folder, without comments and tests, and without the [`GROUPS`] in its paths.
fn read_source(path: &Path) -> String {
    if path.file_name().is_some_and(|name| name == "tests") {
        return String::new();
    }
    if path.is_dir() {
        return fs::read_dir(path).unwrap().map(|entry| read_source(&entry.unwrap().path())).collect();
    }
    let text = fs::read_to_string(path).unwrap();
    let without_tests = text.split("#[cfg(test)]\nmod tests").next().unwrap_or_default();
    let code = without_tests.lines().map(|line| format!("{}\n", line.split("//").next().unwrap_or_default())).collect();
    let without_group = |code: String, group: &&str| {
        code.replace(&format!("crate::{group}::"), "crate::").replace(&format!("pub use {group}::"), "pub use ")
    };
    GROUPS.iter().fold(code, without_group)
}

/// Returns the first path segment after each `crate::`, such as `a` and `c` for `crate::{a::b, c}`.
fn imported_names(code: &str) -> BTreeSet<String> {
    code.split("crate::").skip(1).flat_map(first_segments).collect()
}

fn first_segments(path: &str) -> Vec<String> {
    let first = |text: &str| text.chars().take_while(|c| c.is_alphanumeric() || *c == '_').collect::<String>();
    let Some(list) = path.strip_prefix('{') else { return vec![first(path)] };
    let (mut found, mut depth, mut begins) = (Vec::new(), 1, true);
    for (at, c) in list.char_indices() {
        match c {
            '{' => depth += 1,
            '}' if depth == 1 => break,
            '}' => depth -= 1,
            ',' if depth == 1 => begins = true,
            c if begins && !c.is_whitespace() => {
                found.push(first(&list[at..]));
                begins = false;
            }
            _ => {}
        }
    }
    found
}
