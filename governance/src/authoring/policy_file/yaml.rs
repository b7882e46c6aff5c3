//! Reads and writes policy files as YAML. JSON works too, because it's valid YAML.

use super::PolicyFile;
use crate::support::yaml::{Path, Positions, Problem, Tree, parse_documents, write};
use serde::de::IgnoredAny;

impl PolicyFile {
    /// Parses a file with exactly one document. An error gives the line, column and field.
    pub fn read(text: &str) -> Result<Self, Problem> {
        let empty = t!(policy_files.empty);
        let mut documents = parse_documents::<Self>(text, empty)?.into_iter();
        let (first, second) = (documents.next(), documents.next());
        match (first, second) {
            (Some(first), None) => Ok(first.value),
            (_, Some(second)) => Err(Problem::at(
                &Positions::read(text),
                second.number,
                &Path::default(),
                t!(policy_files.several_documents),
            )),
            (None, None) => Err(Problem::at(&Positions::read(text), 1, &Path::default(), empty)),
        }
    }

    /// Returns warnings about content that's valid but probably unintended.
    pub fn warnings(text: &str) -> Vec<Problem> {
        let documents = parse_documents::<IgnoredAny>(text, "").unwrap_or_default();
        let positions = Positions::read(text);
        documents
            .iter()
            .flat_map(|document| empty_approvers_warnings(&positions, document.number, &document.tree))
            .collect()
    }

    /// Serializes the file as YAML that YAML 1.1 tools read the same way.
    pub fn to_yaml(&self) -> String {
        write(self)
    }
}

/// Warns about policies with an empty `approvers` key. The key counts as absent, so everyone can approve, although the
/// author might have meant to name people.
pub(crate) fn empty_approvers_warnings(positions: &Positions, document: usize, tree: &Tree) -> Vec<Problem> {
    let Some(Tree::List(policies)) = tree.get("policies") else { return Vec::new() };
    let empty = policies.iter().enumerate().filter(|(_, policy)| policy.get("approvers").is_some_and(Tree::is_null));
    let message = t!(policy_files.approvers_empty);
    let problem = |(number, _): (usize, &Tree)| {
        Problem::at(positions, document, &Path::from_key("policies").index(number).key("approvers"), message)
    };
    empty.map(problem).collect()
}
