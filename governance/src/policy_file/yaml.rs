//! The file as YAML, or as JSON, which is YAML too.

use super::PolicyFile;
use crate::yaml::{Path, Problem, Tree, documents, write};
use serde::de::IgnoredAny;

impl PolicyFile {
    /// Reads a file of exactly one document.
    ///
    /// # Errors
    /// The place at which its shape is wrong, with line, column and field.
    pub fn read(text: &str) -> Result<Self, Problem> {
        let empty = t!(policy_files.empty);
        let mut documents = documents::<Self>(text, empty)?.into_iter();
        let (first, second) = (documents.next(), documents.next());
        match (first, second) {
            (Some(first), None) => Ok(first.value),
            (_, Some(second)) => {
                Err(Problem::at(text, second.number, &Path::default(), t!(policy_files.several_documents)))
            }
            (None, None) => Err(Problem::at(text, 1, &Path::default(), empty)),
        }
    }

    /// What stands in a file that can be read and is probably not meant.
    pub fn doubts(text: &str) -> Vec<Problem> {
        let documents = documents::<IgnoredAny>(text, "").unwrap_or_default();
        documents.iter().flat_map(|document| open_to_everyone(text, document.number, &document.tree)).collect()
    }

    /// The file as YAML, which tools for YAML 1.1 read the same.
    pub fn to_yaml(&self) -> String {
        write(self)
    }
}

/// The policies of a document with an `approvers` key that holds nothing. It counts as absent, so that everyone can
/// approve, where somebody may have meant to name people.
pub(crate) fn open_to_everyone(text: &str, document: usize, tree: &Tree) -> Vec<Problem> {
    let Some(Tree::List(policies)) = tree.get("policies") else { return Vec::new() };
    let empty = policies.iter().enumerate().filter(|(_, policy)| policy.get("approvers").is_some_and(Tree::is_nothing));
    let says = t!(policy_files.approvers_empty);
    let problem = |(number, _): (usize, &Tree)| {
        Problem::at(text, document, &Path::of("policies").index(number).key("approvers"), says)
    };
    empty.map(problem).collect()
}
