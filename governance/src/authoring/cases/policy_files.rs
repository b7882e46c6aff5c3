//! Policy files that are tested together with files of cases. A document without policies of its own gets theirs.

use super::file::TestDocument;
use super::{DocumentIssue, Problem};
use crate::authoring::policy_file::PolicyFile;
use crate::organization::people::parse_people_list;
use crate::support::yaml::{Positions, parse_documents};
use serde::de::IgnoredAny;

/// Whether the text is meant as a policy file, which has no cases.
pub(super) fn is_policy_file(text: &str) -> bool {
    let Ok(documents) = parse_documents::<IgnoredAny>(text, "") else { return false };
    let has = |key: &str| documents.iter().any(|document| document.tree.get(key).is_some());
    !has("cases") && !has("members") && (has("policies") || has("bindings"))
}

/// One policy file, with the errors and warnings that reading and testing it have found.
pub(super) struct TestedFile {
    positions: Positions,
    /// `None` if it can't be read.
    content: Option<PolicyFile>,
    pub problems: Vec<Problem>,
    pub warnings: Vec<Problem>,
}

impl TestedFile {
    pub fn read(text: &str) -> Self {
        let positions = Positions::read(text);
        match PolicyFile::read(text) {
            Ok(content) => Self { positions, content: Some(content), problems: Vec::new(), warnings: Vec::new() },
            Err(problem) => Self { positions, content: None, problems: vec![problem], warnings: Vec::new() },
        }
    }

    pub fn is_readable(&self) -> bool {
        self.content.is_some()
    }

    pub fn add_problem(&mut self, issue: DocumentIssue) {
        add_once(&mut self.problems, issue.into_problem(&self.positions, 1));
    }

    pub fn add_warning(&mut self, issue: DocumentIssue) {
        add_once(&mut self.warnings, issue.into_problem(&self.positions, 1));
    }

    /// Appends the file's lists to the document's.
    pub fn add_to(&self, document: &mut TestDocument) {
        let Some(PolicyFile { actions, schedules, policies, bindings, .. }) = self.content.clone() else { return };
        // A policy file defines no people and no resources, so those that it names exist without being declared.
        for policy in &policies {
            let approvers = policy.approvers.iter().flat_map(|approvers| &approvers.users);
            for text in approvers.chain(&policy.quorum.required_user_ids) {
                let is_pasted = text.contains('<');
                let address = if is_pasted { parse_people_list(text).pop() } else { None };
                document.members.declare(address.as_ref().unwrap_or(text));
            }
        }
        for binding in &bindings {
            if let Some(slug) = &binding.project {
                document.projects.declare(slug);
            }
            if let Some(slug) = &binding.cluster {
                document.clusters.declare(slug);
            }
            if let Some((slug, name)) = binding.environment.as_ref().and_then(|path| path.split_once('/')) {
                document.projects.declare(slug).environments.declare(name);
            }
        }
        document.actions.extend(actions.unwrap_or_default());
        document.schedules.extend(schedules.unwrap_or_default());
        document.policies.extend(policies);
        document.bindings.extend(bindings);
    }

    fn length_of(&self, list: &str) -> usize {
        self.content.as_ref().map_or(0, |content| match list {
            "actions" => content.actions.as_ref().map_or(0, Vec::len),
            "schedules" => content.schedules.as_ref().map_or(0, Vec::len),
            "policies" => content.policies.len(),
            "bindings" => content.bindings.len(),
            _ => 0,
        })
    }
}

/// Several documents can find the same fault in a policy file.
fn add_once(all: &mut Vec<Problem>, problem: Problem) {
    if !all.contains(&problem) {
        all.push(problem);
    }
}

/// If an issue of a merged document is about an entry of a policy file, returns that file's index, and changes the path
/// to the one within it. The files' entries stand at the end of each list.
pub(super) fn trace(issue: &mut DocumentIssue, merged: &TestDocument, files: &[TestedFile]) -> Option<usize> {
    let (list, index) = issue.path.list_entry()?;
    let mut start = match list {
        "actions" => merged.actions.len(),
        "schedules" => merged.schedules.len(),
        "policies" => merged.policies.len(),
        "bindings" => merged.bindings.len(),
        _ => return None,
    };
    for (number, file) in files.iter().enumerate().rev() {
        start -= file.length_of(list);
        if index >= start {
            issue.path = issue.path.with_list_index(index - start);
            return Some(number);
        }
    }
    None
}
