//! Resolves the names in a document's test cases, so that the cases can be run.

use super::DocumentIssue;
use super::facts::{not_found_message, unknown_cluster, unknown_project};
use super::file::{
    CaseEntry, CaseExpectations, ExpectedReviewResult, RequestEntry, ReviewEntry, TargetEntry, TestDocument,
};
use crate::Timestamp;
use crate::facts::Facts;
use crate::ids::{MemberId, RequestId};
use crate::organization::resources::{Resources, Target};
use crate::payloads::danger::{Assessment, Danger};
use crate::request::{ArtifactHistory, ArtifactRun, RequestInput, Verdict};
use crate::support::names;
use crate::support::yaml::Path;
use crate::timing::options::OptionsBody;
use std::collections::BTreeSet;
use uuid::Uuid;

/// A test case with all its names resolved to ids. `path` locates the case in the YAML document.
pub(super) struct ResolvedCase {
    pub path: Path,
    pub name: String,
    pub input: RequestInput,
    pub history: ArtifactHistory,
    pub at: Timestamp,
    pub reviews: Vec<ResolvedReview>,
    pub expect: CaseExpectations,
}

/// A review to submit in a test case.
pub(super) struct ResolvedReview {
    pub by: MemberId,
    pub verdict: Verdict,
    pub expect: Option<ExpectedReviewResult>,
}

/// Resolves all cases of a document. Undefined names are added to `errors`.
pub(super) fn resolve_cases(
    document: &TestDocument,
    facts: &Facts,
    errors: &mut Vec<DocumentIssue>,
) -> Vec<ResolvedCase> {
    if document.cases.is_empty() {
        errors.push(DocumentIssue::new(Path::from_key("cases"), t!(policy_tests.no_cases)));
    }
    let numbered = document.cases.iter().enumerate();
    numbered.filter_map(|(number, entry)| resolve_case(number, entry, document, facts, errors)).collect()
}

fn resolve_case(
    number: usize,
    entry: &CaseEntry,
    document: &TestDocument,
    facts: &Facts,
    errors: &mut Vec<DocumentIssue>,
) -> Option<ResolvedCase> {
    let path = Path::from_key("cases").index(number);
    let request_path = path.key("request");
    validate_expected_names(&entry.expect, &path.key("expect"), document, errors);
    let requester = resolve_member(&entry.request.requester, &request_path.key("requester"), facts, errors);
    if let Err(unknown) = facts.resources.actions().find(entry.request.action.key()) {
        errors.push(DocumentIssue::new(request_path.key("action"), unknown.to_string()));
    }
    let target = resolve_target(&entry.request.target, &facts.resources)
        .map_err(|(key, message)| errors.push(DocumentIssue::new(request_path.key("target").key(key), message)));
    let reviews: Vec<Option<ResolvedReview>> = (entry.reviews.iter().enumerate())
        .map(|(number, review)| resolve_review(review, &path.key("reviews").index(number), facts, errors))
        .collect();
    let assessment = entry.request.changes.as_ref().map_or(Assessment::NO_PAYLOAD, |words| {
        let parse = |word: &String| {
            word.parse::<Danger>()
                .map_err(|message| errors.push(DocumentIssue::new(request_path.key("changes"), message)))
                .ok()
        };
        Assessment::certain(words.iter().filter_map(parse).collect())
    });
    let (request, target) = (&entry.request, target.ok()?);
    let options = OptionsBody {
        not_before: request.not_before.clone(),
        not_after: request.not_after.clone(),
        artifact: Some(t!(policy_tests.artifact).to_owned()),
        ticket: request.ticket.clone(),
    };
    let options = options.check(request.action, &target, facts, request.at).map_err(|found| {
        errors
            .extend(found.0.into_iter().map(|error| DocumentIssue::new(request_path.key(&error.field), error.message)));
    });
    Some(ResolvedCase {
        history: resolve_history(request, &target, &request_path.key("succeededIn"), facts, errors),
        input: RequestInput {
            reason: request.reason.clone(),
            options: options.ok()?,
            assessment: Some(assessment),
            ..RequestInput::new(RequestId(Uuid::from_u128(1)), 1, request.action, target, requester?)
        },
        path,
        name: entry.name.clone(),
        at: entry.request.at,
        reviews: reviews.into_iter().collect::<Option<_>>()?,
        expect: normalize_names(&entry.expect, document),
    })
}

fn resolve_history(
    request: &RequestEntry,
    target: &Target,
    path: &Path,
    facts: &Facts,
    errors: &mut Vec<DocumentIssue>,
) -> ArtifactHistory {
    let mut history = ArtifactHistory::default();
    for (name, at) in request.succeeded_in.iter() {
        let run =
            ArtifactRun { request: RequestId(Uuid::nil()), number: 0, succeeded: true, at: at.0, replaced_at: None };
        match facts.resources.find_environment(target.project, name).map(|environment| environment.id) {
            None => errors.push(DocumentIssue::new(
                path.key(name),
                facts.resources.environment_lookup_error(target.project, name),
            )),
            Some(id) if Some(id) == target.environment => history.on_target = Some(run),
            Some(id) => drop(history.runs.insert(id, run)),
        }
    }
    history
}

fn resolve_review(
    entry: &ReviewEntry,
    path: &Path,
    facts: &Facts,
    errors: &mut Vec<DocumentIssue>,
) -> Option<ResolvedReview> {
    let by = resolve_member(&entry.by, &path.key("by"), facts, errors)?;
    Some(ResolvedReview { by, verdict: entry.verdict, expect: entry.expect })
}

fn resolve_member(text: &str, path: &Path, facts: &Facts, errors: &mut Vec<DocumentIssue>) -> Option<MemberId> {
    let found = facts.roster.find_member(text).map(|member| member.id);
    if found.is_none() {
        let known = facts.roster.members().map(|member| member.name.clone());
        errors.push(DocumentIssue::new(path.clone(), not_found_message(t!(policy_files.noun_member), text, known)));
    }
    found
}

/// Resolves a target. On failure, returns the invalid key and an error message.
fn resolve_target(entry: &TargetEntry, resources: &Resources) -> Result<Target, (&'static str, String)> {
    let mut target = Target::ORGANIZATION;
    if let Some(text) = &entry.project {
        let project = resources.find_project(text).ok_or_else(|| ("project", unknown_project(text, resources)))?;
        target.project = Some(project.id);
    }
    if let Some(text) = &entry.environment {
        let project =
            target.project.ok_or_else(|| ("environment", t!(policy_tests.environment_needs_project).to_owned()))?;
        let found = resources.find_environment(Some(project), text).ok_or_else(|| {
            let in_project = resources.environments().filter(|environment| environment.project == project);
            (
                "environment",
                not_found_message(
                    t!(policy_files.noun_environment),
                    text,
                    in_project.map(|environment| environment.name.clone()),
                ),
            )
        })?;
        target.environment = Some(found.id);
    }
    if let Some(text) = &entry.cluster {
        let cluster = resources.find_cluster(text).ok_or_else(|| ("cluster", unknown_cluster(text, resources)))?;
        target.cluster = Some(cluster.id);
    }
    Ok(target)
}

fn policy_names(document: &TestDocument) -> Vec<String> {
    document.policies.iter().map(|policy| policy.name.trim().to_owned()).collect()
}

fn member_names(document: &TestDocument) -> Vec<String> {
    document.members.iter().map(|(name, _)| name.to_owned()).collect()
}

/// Finds the document's own spelling of a name.
fn find_defined_name<'a>(name: &str, known: &'a [String]) -> Option<&'a String> {
    names::only(&names::find(known.iter(), name, |known| [known.as_str()]))
}

/// Returns the expectations with each name spelled as in its definition.
fn normalize_names(expect: &CaseExpectations, document: &TestDocument) -> CaseExpectations {
    let (policies, members) = (policy_names(document), member_names(document));
    let normalize = |names: &Option<BTreeSet<String>>, known: &[String]| {
        let spelled = |name: &String| find_defined_name(name, known).unwrap_or(name).clone();
        names.as_ref().map(|names| names.iter().map(spelled).collect())
    };
    CaseExpectations {
        policies: normalize(&expect.policies, &policies),
        unsatisfied: normalize(&expect.unsatisfied, &policies),
        eligible: normalize(&expect.eligible, &members),
        ..expect.clone()
    }
}

/// Reports undefined names in the expectations, because they could never match.
fn validate_expected_names(
    expect: &CaseExpectations,
    path: &Path,
    document: &TestDocument,
    errors: &mut Vec<DocumentIssue>,
) {
    let (policies, members) = (policy_names(document), member_names(document));
    let mut check = |key: &str, noun: &str, names: &Option<BTreeSet<String>>, known: &[String]| {
        for name in names.iter().flatten().filter(|name| find_defined_name(name, known).is_none()) {
            errors.push(DocumentIssue::new(path.key(key), not_found_message(noun, name, known.iter().cloned())));
        }
    };
    check("policies", t!(policy_files.noun_policy), &expect.policies, &policies);
    check("unsatisfied", t!(policy_files.noun_policy), &expect.unsatisfied, &policies);
    check("eligible", t!(policy_files.noun_member), &expect.eligible, &members);
}
