//! Resolves the names in a document's test cases, so that the cases can be run.

use super::Found;
use super::facts::{unknown, unknown_cluster, unknown_project};
use super::file::{CaseEntry, Document, Expect, Received, ReviewEntry, TargetEntry};
use crate::Timestamp;
use crate::facts::Facts;
use crate::ids::{MemberId, RequestId};
use crate::names;
use crate::payload;
use crate::request::{RequestInput, Verdict};
use crate::resources::{Directory, Target};
use crate::yaml::Path;
use std::collections::BTreeSet;
use uuid::Uuid;

/// A test case with all its names resolved to ids.
pub(super) struct Case {
    pub path: Path,
    pub name: String,
    pub input: RequestInput,
    pub at: Timestamp,
    pub reviews: Vec<Reviewed>,
    pub expect: Expect,
}

/// A review to submit in a test case.
pub(super) struct Reviewed {
    pub by: MemberId,
    pub verdict: Verdict,
    pub expect: Option<Received>,
}

/// Resolves all cases of a document. Undefined names are added to `errors`.
pub(super) fn all(document: &Document, facts: &Facts, errors: &mut Vec<Found>) -> Vec<Case> {
    if document.cases.is_empty() {
        errors.push(Found::new(Path::of("cases"), t!(policy_tests.no_cases)));
    }
    let numbered = document.cases.iter().enumerate();
    numbered.filter_map(|(number, entry)| case(number, entry, document, facts, errors)).collect()
}

fn case(number: usize, entry: &CaseEntry, document: &Document, facts: &Facts, errors: &mut Vec<Found>) -> Option<Case> {
    let path = Path::of("cases").index(number);
    let asked = path.key("request");
    check_expected(&entry.expect, &path.key("expect"), document, errors);
    let requester = member(&entry.request.requester, &asked.key("requester"), facts, errors);
    if let Err(unknown) = facts.directory.actions().find(entry.request.action.key()) {
        errors.push(Found::new(asked.key("action"), unknown.to_string()));
    }
    let target = target(&entry.request.target, &facts.directory)
        .map_err(|(key, message)| errors.push(Found::new(asked.key("target").key(key), message)));
    let reviews: Vec<Option<Reviewed>> = (entry.reviews.iter().enumerate())
        .map(|(number, review)| reviewed(review, &path.key("reviews").index(number), facts, errors))
        .collect();
    Some(Case {
        input: RequestInput {
            id: RequestId(Uuid::from_u128(1)),
            number: 1,
            action: entry.request.action,
            target: target.ok()?,
            touches: Default::default(),
            requester: requester?,
            token: None,
            opened_by: None,
            triggered_by: None,
            reason: entry.request.reason.clone(),
            digest: payload::digest(None),
            resubmission_of: None,
        },
        path,
        name: entry.name.clone(),
        at: entry.request.at,
        reviews: reviews.into_iter().collect::<Option<_>>()?,
        expect: as_defined(&entry.expect, document),
    })
}

fn reviewed(entry: &ReviewEntry, path: &Path, facts: &Facts, errors: &mut Vec<Found>) -> Option<Reviewed> {
    let by = member(&entry.by, &path.key("by"), facts, errors)?;
    Some(Reviewed { by, verdict: entry.verdict, expect: entry.expect })
}

fn member(text: &str, path: &Path, facts: &Facts, errors: &mut Vec<Found>) -> Option<MemberId> {
    let found = facts.roster.find_member(text).map(|member| member.id);
    if found.is_none() {
        let known = facts.roster.members().map(|member| member.name.clone());
        errors.push(Found::new(path.clone(), unknown(t!(policy_files.noun_member), text, known)));
    }
    found
}

/// Resolves a target. On failure, returns the invalid key and an error message.
fn target(entry: &TargetEntry, directory: &Directory) -> Result<Target, (&'static str, String)> {
    let mut target = Target::ORGANIZATION;
    if let Some(text) = &entry.project {
        let project = directory.find_project(text).ok_or_else(|| ("project", unknown_project(text, directory)))?;
        target.project = Some(project.id);
    }
    if let Some(text) = &entry.environment {
        let project =
            target.project.ok_or_else(|| ("environment", t!(policy_tests.environment_needs_project).to_owned()))?;
        let found = directory.find_environment(Some(project), text).ok_or_else(|| {
            let here = directory.environments().filter(|environment| environment.project == project);
            (
                "environment",
                unknown(t!(policy_files.noun_environment), text, here.map(|environment| environment.name.clone())),
            )
        })?;
        target.environment = Some(found.id);
    }
    if let Some(text) = &entry.cluster {
        let cluster = directory.find_cluster(text).ok_or_else(|| ("cluster", unknown_cluster(text, directory)))?;
        target.cluster = Some(cluster.id);
    }
    Ok(target)
}

fn policies(document: &Document) -> Vec<String> {
    document.policies.iter().map(|policy| policy.name.trim().to_owned()).collect()
}

fn members(document: &Document) -> Vec<String> {
    document.members.iter().map(|(name, _)| name.to_owned()).collect()
}

/// Finds the document's own spelling of a name.
fn defined<'a>(name: &str, known: &'a [String]) -> Option<&'a String> {
    names::only(&names::find(known.iter(), name, |known| [known.as_str()]))
}

/// Returns the expectations with each name spelled as in its definition.
fn as_defined(expect: &Expect, document: &Document) -> Expect {
    let (policies, members) = (policies(document), members(document));
    let each = |names: &Option<BTreeSet<String>>, known: &[String]| {
        let spelled = |name: &String| defined(name, known).unwrap_or(name).clone();
        names.as_ref().map(|names| names.iter().map(spelled).collect())
    };
    Expect {
        policies: each(&expect.policies, &policies),
        unsatisfied: each(&expect.unsatisfied, &policies),
        eligible: each(&expect.eligible, &members),
        ..expect.clone()
    }
}

/// Reports undefined names in the expectations, because they could never match.
fn check_expected(expect: &Expect, path: &Path, document: &Document, errors: &mut Vec<Found>) {
    let (policies, members) = (policies(document), members(document));
    let mut check = |key: &str, noun: &str, names: &Option<BTreeSet<String>>, known: &[String]| {
        for name in names.iter().flatten().filter(|name| defined(name, known).is_none()) {
            errors.push(Found::new(path.key(key), unknown(noun, name, known.iter().cloned())));
        }
    };
    check("policies", t!(policy_files.noun_policy), &expect.policies, &policies);
    check("unsatisfied", t!(policy_files.noun_policy), &expect.unsatisfied, &policies);
    check("eligible", t!(policy_files.noun_member), &expect.eligible, &members);
}
