//! Extracts shell snippets from the documentation.

use serde::Deserialize;
use std::fs;
use std::path::{Path, PathBuf};
use yaml_serde::{Deserializer, Value};

/// Recipes without a shell script, because their systems call the API directly.
const RECIPES_WITHOUT_SHELL: [&str; 3] = ["argo-rollouts.yaml", "flagger.yaml", "kargo.yaml"];

/// A code block of a page, or an integration recipe.
pub struct DocSnippet {
    /// The file and, for a code block, its line, such as `README.md:61`.
    pub location: String,
    /// Scripts to run in order until one fails: a single code block, or the jobs of a pipeline.
    pub jobs: Vec<String>,
}

const PAGE_FOLDERS: [&str; 4] = ["docs/start", "docs/guides", "docs/operation", "docs/reference"];

fn pages() -> impl Iterator<Item = String> {
    let pages_in = |folder| file_names(folder).into_iter().map(move |name| format!("{folder}/{name}"));
    std::iter::once("README.md".to_owned()).chain(PAGE_FOLDERS.into_iter().flat_map(pages_in))
}

/// Returns the commands of all `console` blocks, which show them with their output.
pub fn shown_commands() -> Vec<String> {
    let blocks = pages().flat_map(|page| code_blocks(&page)).filter(|block| block.language == "console");
    let text: String = blocks.map(|block| block.text.replace("\\\n", "")).collect();
    text.lines().filter_map(|line| line.trim_start().strip_prefix("$ ")).map(str::to_owned).collect()
}

/// Returns every snippet that contains a shell script.
pub fn all() -> Vec<DocSnippet> {
    let mut texts: Vec<DocSnippet> =
        pages().flat_map(|page| page_snippets(&page)).filter(|text| !text.jobs.is_empty()).collect();
    for name in file_names("docs/integrations") {
        let place = format!("docs/integrations/{name}");
        let jobs = recipe_scripts(&place);
        assert_eq!(jobs.is_empty(), RECIPES_WITHOUT_SHELL.contains(&name.as_str()), "{place}");
        if !jobs.is_empty() {
            texts.push(DocSnippet { location: place, jobs });
        }
    }
    texts
}

/// Reads a file by its path relative to the repository root.
pub fn read(path: &str) -> String {
    fs::read_to_string(repository_root().join(path)).unwrap()
}

/// Returns the page's first code block in the given language.
pub fn first_code_block(page: &str, language: &str) -> String {
    code_blocks(page).into_iter().find(|block| block.language == language).unwrap().text
}

/// Returns the page's first code block that starts with this text.
pub fn code_block_starting_with(page: &str, start: &str) -> String {
    code_blocks(page).into_iter().find(|block| block.text.starts_with(start)).unwrap().text
}

fn repository_root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// Returns the sorted names of the files in a folder.
fn file_names(folder: &str) -> Vec<String> {
    let files = fs::read_dir(repository_root().join(folder)).unwrap().map(Result::unwrap);
    let files = files.filter(|file| file.file_type().unwrap().is_file());
    let mut names: Vec<String> = files.map(|file| file.file_name().into_string().unwrap()).collect();
    names.sort();
    names
}

struct CodeBlock {
    line: usize,
    language: String,
    text: String,
}

fn code_blocks(page: &str) -> Vec<CodeBlock> {
    let mut blocks: Vec<CodeBlock> = Vec::new();
    let mut open = false;
    for (number, line) in (1..).zip(read(page).lines()) {
        if let Some(language) = line.trim_start().strip_prefix("```") {
            open = !open;
            if open {
                blocks.push(CodeBlock { line: number, language: language.to_owned(), text: String::new() });
            }
        } else if let Some(block) = blocks.last_mut().filter(|_| open) {
            block.text.extend([line, "\n"]);
        }
    }
    assert!(!open, "{page} ends within a block");
    blocks
}

/// Returns one snippet per code block. Blocks without a shell script have no jobs.
fn page_snippets(page: &str) -> Vec<DocSnippet> {
    let text = |block: CodeBlock| {
        let jobs = match block.language.as_str() {
            "sh" | "bash" | "shell" => vec![block.text],
            "yaml" => yaml_scripts(&block.text),
            _ => Vec::new(),
        };
        DocSnippet { location: format!("{page}:{}", block.line), jobs }
    };
    code_blocks(page).into_iter().map(text).collect()
}

/// Returns the shell scripts in an integration recipe.
fn recipe_scripts(path: &str) -> Vec<String> {
    let text = read(path);
    match Path::new(path).extension().and_then(|extension| extension.to_str()) {
        Some("yml" | "yaml") => yaml_scripts(&text),
        Some("sh") => vec![format!("set -- api production 'Fix checkout' release.yaml -- ./deploy.sh\n{text}")],
        // In a Jenkinsfile, scripts are between triple quotes.
        _ => text.split("'''").skip(1).step_by(2).map(str::to_owned).collect(),
    }
}

/// Returns the shell scripts in a YAML file, in order.
fn yaml_scripts(text: &str) -> Vec<String> {
    let mut found = Vec::new();
    for document in Deserializer::from_str(text) {
        collect_scripts(&Value::deserialize(document).unwrap(), &mut found);
    }
    found
}

fn collect_scripts(value: &Value, scripts: &mut Vec<String>) {
    match value {
        Value::Mapping(fields) => {
            for (key, value) in fields {
                match (key.as_str(), as_script(value)) {
                    (Some("args" | "before_script" | "run" | "script"), Some(script)) => scripts.push(script),
                    _ => collect_scripts(value, scripts),
                }
            }
        }
        Value::Sequence(items) => items.iter().for_each(|item| collect_scripts(item, scripts)),
        _ => {}
    }
}

/// Reads a script that is either a string or a list of lines.
fn as_script(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text.clone()),
        Value::Sequence(items) => Some(items.iter().map(Value::as_str).collect::<Option<Vec<_>>>()?.join("\n")),
        _ => None,
    }
}
