//! Parses YAML text into typed documents, and reports errors with their positions.

use super::error::YamlValueError;
use super::node::Node;
use super::path::Path;
use super::positions::Positions;
use super::problem::Problem;
use super::tree::Tree;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use std::cell::Cell;

/// Limits nesting, because parsing time is quadratic in the number of open brackets. The limit is generous, because
/// some brackets in strings count, too.
const MAX_OPEN_BRACKETS: usize = 1_000;

/// A parsed YAML document.
pub(crate) struct Document<T> {
    /// The document's number in the file, counting from 1.
    pub number: usize,
    pub value: T,
    /// The tree that `value` was deserialized from.
    pub tree: Tree,
}

/// Parses all documents in `text`, skipping empty ones. Fails with `empty_message` if all are empty.
pub(crate) fn parse_documents<T: DeserializeOwned>(
    text: &str,
    empty_message: &str,
) -> Result<Vec<Document<T>>, Problem> {
    let text = strip_bom(text);
    check_depth(text)?;
    let mut documents = Vec::new();
    // The parser can't find the next document after a syntax error, so stop at the first error.
    for (number, (shape, texts)) in (1..).zip(raw_documents(text).zip(raw_documents(text))) {
        let mut tree = Tree::deserialize(shape).map_err(|error| syntax_problem(text, number, &error))?;
        if tree.is_null() {
            continue;
        }
        tree.read_texts(texts).map_err(|error| syntax_problem(text, number, &error))?;
        let value =
            T::deserialize(Node::root(&tree)).map_err(|value_error| value_problem(text, number, value_error))?;
        documents.push(Document { number, value, tree });
    }
    if documents.is_empty() {
        return Err(Problem::at(&Positions::read(text), 1, &Path::default(), empty_message));
    }
    Ok(documents)
}

/// Parses all documents in `text` as JSON values, skipping empty ones. If a key repeats, its last value counts.
/// `max_bytes` limits the memory of all documents, because aliases can repeat a large value many times.
pub fn parse_as_json(text: &str, max_bytes: usize) -> Result<Vec<serde_json::Value>, Problem> {
    parse_as_json_within(text, &Cell::new(max_bytes))
}

/// Like [`parse_as_json`], but takes the memory from `budget`. If that runs out, it's left at zero.
pub fn parse_as_json_within(text: &str, budget: &Cell<usize>) -> Result<Vec<serde_json::Value>, Problem> {
    let text = strip_bom(text);
    check_depth(text)?;
    let mut values = Vec::new();
    for (number, document) in (1..).zip(raw_documents(text)) {
        let tree = Tree::read_within(document, budget).map_err(|error| syntax_problem(text, number, &error))?;
        values.extend((!tree.is_null()).then(|| tree.to_json()));
    }
    Ok(values)
}

fn check_depth(text: &str) -> Result<(), Problem> {
    let mut open = 0_usize;
    for (line, line_text) in (1..).zip(text.lines()) {
        // Brackets inside a quoted item are ignored.
        let (mut quote, mut previous) = (None, ' ');
        for (column, character) in (1..).zip(line_text.chars()).filter(|(_, character)| *character != ' ') {
            match (character, std::mem::replace(&mut previous, character)) {
                (_, before) if quote == Some(character) && before != '\\' => quote = None,
                _ if quote.is_some() => {}
                ('"' | '\'', '[' | '{' | ',' | ':') if open > 0 => quote = Some(character),
                ('[' | '{', _) => open += 1,
                (']' | '}', _) => open = open.saturating_sub(1),
                _ => {}
            }
            if open > MAX_OPEN_BRACKETS {
                let message = t!(yaml.too_many_open_brackets, max = MAX_OPEN_BRACKETS);
                return Err(Problem { document: 1, line, column, field: String::new(), message });
            }
        }
    }
    Ok(())
}

/// Removes the byte order mark that some editors put at the start of a file.
pub(super) fn strip_bom(text: &str) -> &str {
    text.strip_prefix('\u{feff}').unwrap_or(text)
}

fn raw_documents(text: &str) -> yaml_serde::Deserializer<'_> {
    yaml_serde::Deserializer::from_str(text)
}

fn value_problem(text: &str, document: usize, error: YamlValueError) -> Problem {
    let YamlValueError { message, location: place } = error;
    let positions = Positions::read(text);
    let Some(place) = place else { return Problem::at(&positions, document, &Path::default(), message) };
    let (line, column) = positions.locate_part(document, &place.source_path, place.part);
    let problem = Problem { document, line, column, field: place.field.to_string(), message };
    no_break_space_problem(text, document, line).unwrap_or(problem)
}

/// Pairs of a phrase in the parser's error message and the advice to show instead.
const SYNTAX_ERROR_ADVICE: [(&str, &str); 7] = [
    ("mapping values are not allowed", t!(yaml.colon_out_of_place)),
    ("did not find expected key", t!(yaml.line_does_not_fit)),
    ("could not find expected ':'", t!(yaml.colon_missing)),
    ("did not find expected node content", t!(yaml.value_out_of_place)),
    ("found unexpected end of stream", t!(yaml.ends_early)),
    ("unknown anchor", t!(yaml.anchor_unknown)),
    ("invalid type", t!(yaml.key_not_text)),
];

/// Converts a syntax error to a problem, with advice if there is any for this error.
fn syntax_problem(text: &str, document: usize, error: &yaml_serde::Error) -> Problem {
    let (line, column) = error.location().map_or((1, 1), |location| (location.line(), location.column()));
    if let Some(problem) = no_break_space_problem(text, document, line) {
        return problem;
    }
    let line_text = text.lines().nth(line.saturating_sub(1)).unwrap_or_default();
    let letter = line_text.chars().nth(column.saturating_sub(1));
    let parser_message = error.to_string();
    let message = match letter {
        Some('\t') => t!(yaml.tab_indents).to_owned(),
        Some('`') if line_text.starts_with("```") => t!(yaml.markdown_line).to_owned(),
        Some(letter) if parser_message.contains("cannot start any token") => {
            t!(yaml.needs_quotes, character = letter)
        }
        _ => {
            let advice = SYNTAX_ERROR_ADVICE
                .iter()
                .find(|(phrase, _)| parser_message.contains(phrase))
                .map(|(_, hint)| (*hint).to_owned());
            // Strip the position from messages like "found a duplicate directive at line 3 column 2, while parsing …".
            advice.unwrap_or_else(|| parser_message.split(" at line ").next().unwrap_or_default().to_owned())
        }
    };
    Problem { document, line, column, field: String::new(), message }
}

/// Looks for a no-break space after a key, on the failing line and the one before it. Text copied from a web page can
/// contain one, and YAML doesn't treat it as a space.
fn no_break_space_problem(text: &str, document: usize, line: usize) -> Option<Problem> {
    [line, line.saturating_sub(1)].into_iter().find_map(|line| {
        let line_text = text.lines().nth(line.checked_sub(1)?)?;
        let (before, _) = line_text.split_once(":\u{a0}")?;
        let key = before.trim_start_matches([' ', '-']);
        let column = before.chars().count() + 2;
        let message = t!(yaml.no_break_space, key);
        let plain = key.chars().all(char::is_alphanumeric);
        plain.then_some(Problem { document, line, column, field: String::new(), message })
    })
}
