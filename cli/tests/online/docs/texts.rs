//! Extracts shell snippets from the documentation.

use serde::Deserialize;
use std::fs;
use std::path::{Path, PathBuf};
use yaml_serde::{Deserializer, Value};

/// Recipes without a shell script, because their systems call the API directly.
const NO_SHELL: [&str; 3] = ["argo-rollouts.yaml", "flagger.yaml", "kargo.yaml"];

/// A code block of a page, or an integration recipe.
pub struct Text {
    /// The file and, for a code block, its line, such as `README.md:61`.
    pub place: String,
    /// Scripts to run in order until one fails: a single code block, or the jobs of a pipeline.
    pub jobs: Vec<String>,
}

/// Returns every snippet that contains a shell script.
pub fn all() -> Vec<Text> {
    let pages = names("docs").into_iter().filter(|name| name.ends_with(".md")).map(|name| format!("docs/{name}"));
    let pages = ["README.md".to_owned(), "docs/integrations/README.md".to_owned()].into_iter().chain(pages);
    let mut texts: Vec<Text> = pages.flat_map(|page| blocks(&page)).filter(|text| !text.jobs.is_empty()).collect();
    for name in names("docs/integrations").into_iter().filter(|name| name != "README.md") {
        let place = format!("docs/integrations/{name}");
        let jobs = recipe(&place);
        assert_eq!(jobs.is_empty(), NO_SHELL.contains(&name.as_str()), "{place}");
        if !jobs.is_empty() {
            texts.push(Text { place, jobs });
        }
    }
    texts
}

/// Reads a file by its path relative to the repository root.
pub fn read(path: &str) -> String {
    fs::read_to_string(root().join(path)).unwrap()
}

/// Returns the page's first code block in the given language.
pub fn block(page: &str, language: &str) -> String {
    fenced(page).into_iter().find(|block| block.language == language).unwrap().text
}

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// Returns the sorted names of the files in a folder.
fn names(folder: &str) -> Vec<String> {
    let files = fs::read_dir(root().join(folder)).unwrap().map(Result::unwrap);
    let files = files.filter(|file| file.file_type().unwrap().is_file());
    let mut names: Vec<String> = files.map(|file| file.file_name().into_string().unwrap()).collect();
    names.sort();
    names
}

struct Block {
    line: usize,
    language: String,
    text: String,
}

fn fenced(page: &str) -> Vec<Block> {
    let mut blocks: Vec<Block> = Vec::new();
    let mut open = false;
    for (number, line) in (1..).zip(read(page).lines()) {
        if let Some(language) = line.trim_start().strip_prefix("```") {
            open = !open;
            if open {
                blocks.push(Block { line: number, language: language.to_owned(), text: String::new() });
            }
        } else if let Some(block) = blocks.last_mut().filter(|_| open) {
            block.text.extend([line, "\n"]);
        }
    }
    assert!(!open, "{page} ends within a block");
    blocks
}

/// Returns one snippet per code block. Blocks without a shell script have no jobs.
fn blocks(page: &str) -> Vec<Text> {
    let text = |block: Block| {
        let jobs = match block.language.as_str() {
            "sh" | "bash" | "shell" | "console" => vec![block.text],
            "yaml" => jobs(&block.text),
            _ => Vec::new(),
        };
        Text { place: format!("{page}:{}", block.line), jobs }
    };
    fenced(page).into_iter().map(text).collect()
}

/// Returns the shell scripts in an integration recipe.
fn recipe(place: &str) -> Vec<String> {
    let text = read(place);
    match Path::new(place).extension().and_then(|extension| extension.to_str()) {
        Some("yml" | "yaml") => jobs(&text),
        Some("sh") => vec![format!("set -- api production 'Fix checkout' release.yaml -- ./deploy.sh\n{text}")],
        // In a Jenkinsfile, scripts are between triple quotes.
        _ => text.split("'''").skip(1).step_by(2).map(str::to_owned).collect(),
    }
}

/// Returns the shell scripts in a YAML file, in order.
fn jobs(text: &str) -> Vec<String> {
    let mut found = Vec::new();
    for document in Deserializer::from_str(text) {
        collect(&Value::deserialize(document).unwrap(), &mut found);
    }
    found
}

fn collect(value: &Value, found: &mut Vec<String>) {
    match value {
        Value::Mapping(fields) => {
            for (key, value) in fields {
                match (key.as_str(), lines(value)) {
                    (Some("args" | "run" | "script"), Some(script)) => found.push(script),
                    _ => collect(value, found),
                }
            }
        }
        Value::Sequence(items) => items.iter().for_each(|item| collect(item, found)),
        _ => {}
    }
}

/// Reads a script that is either a string or a list of lines.
fn lines(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text.clone()),
        Value::Sequence(items) => Some(items.iter().map(Value::as_str).collect::<Option<Vec<_>>>()?.join("\n")),
        _ => None,
    }
}
