//! Reads and writes policy files as YAML. JSON works too, because it's valid YAML.

use super::PolicyFile;
use crate::support::yaml::{Path, Positions, Problem, Tree, parse_documents, write};

impl PolicyFile {
    /// Parses a file with exactly one document. An error gives the line, column and field.
    pub fn read(text: &str) -> Result<Self, Problem> {
        let empty = t!(policy_files.empty);
        let mut documents = parse_documents::<Self>(text, empty)?.into_iter();
        let (first, second) = (documents.next(), documents.next());
        match (first, second) {
            (Some(first), None) => check_approvers_have_values(text, first.number, &first.tree).map(|()| first.value),
            (_, Some(second)) => Err(Problem::at(
                &Positions::read(text),
                second.number,
                &Path::default(),
                t!(policy_files.several_documents),
            )),
            (None, None) => Err(Problem::at(&Positions::read(text), 1, &Path::default(), empty)),
        }
    }

    /// Serializes the file as YAML that YAML 1.1 tools read the same way.
    pub fn to_yaml(&self) -> String {
        write(self)
    }
}

/// Refuses an `approvers` key without a value, as remains when its last entry is commented out. The key would count as absent,
/// so that everyone could approve.
pub(crate) fn check_approvers_have_values(text: &str, document: usize, tree: &Tree) -> Result<(), Problem> {
    let Some(Tree::List(policies)) = tree.get("policies") else { return Ok(()) };
    let Some(index) = policies.iter().position(|policy| policy.get("approvers").is_some_and(Tree::is_null)) else {
        return Ok(());
    };
    let path = Path::from_key("policies").index(index).key("approvers");
    Err(Problem::at(&Positions::read(text), document, &path, t!(policy_files.approvers_empty)))
}
