//! Policy test files: an administrator's tests for policies, run against the production decision functions
//! ([`crate::gate::Proposed::decide`], [`crate::Request::open`], [`crate::Request::review`]).
//!
//! # Format
//!
//! A file contains one or more YAML or JSON documents. Each document is self-contained, with its own members,
//! resources, policies and test cases. Unknown keys, duplicate keys and undefined names are errors. See
//! `governance/tests/files` for examples. [`run_files`] also tests policy files, on the documents without policies.
//!
//! | key | contents |
//! |---|---|
//! | `organization` | `timezone`: the default time zone for conditions. Defaults to UTC |
//! | `members` | by name: `teams`, `orgRoles`, `permissions`, `active` (defaults to true). Naming a team or org role here or in a policy creates it. Members can open and review requests unless `permissions` is set. Org roles grant no permissions here |
//! | `projects` | by name: `access`, and `environments`, by name: `cluster`, `labels`, and `frozen`: true, or `{ reason }` |
//! | `clusters` | by name: `access`, `labels`, and `environment`, the environment name that conditions see if the target is only the cluster |
//! | `actions` | custom actions, with the fields of [`crate::organization::action::ActionBody`]. Only `key` is required |
//! | `schedules` | schedules, with the fields of [`crate::timing::schedule::ScheduleBody`] |
//! | `policies` | policies, with the fields of [`crate::policy::PolicyBody`]. An empty quorum can't be saved in the product, but only causes a warning here |
//! | `bindings` | `policy` or `schedule`, one of `organization: true`, `project`, `environment: project/name`, `cluster`, and `mode`: enforce (the default) or observe |
//! | `breakGlass` | sessions: `holder`, `actions`, `scope` (`organization: true`, lists of `projects`, `environments`, `clusters`), `from` (inclusive), `until` (exclusive), and optionally `revokedAt`. A session that can't cover any request causes a warning |
//! | `cases` | at least one: `name`, `request`, `reviews`, `expect` |
//!
//! A `request` has `requester`, `action`, `target` (`project`, `environment`, `cluster`, or none for the organization),
//! `reason`, `changes` (the dangers in its payload; omit it for no payload) and `at`, the RFC 3339 time of the request
//! and all its reviews. It can have `notBefore`, `notAfter`, `ticket`, and `succeededIn`: the time at which its artifact
//! succeeded, by environment. Policy tests don't check that the requester
//! is active and has permission, or that the target is valid for the action. A review has `by`, `verdict` (approve or
//! reject) and optionally `expect`: recorded, not-eligible, already-reviewed, closed or not-your-turn.
//!
//! # Expectations
//!
//! Every key of `expect` is optional, and missing keys aren't checked. Lists are compared as sets, so order and
//! duplicates don't matter. An empty list means none.
//!
//! | key | compared with |
//! |---|---|
//! | `gate` | the gate decision: allowed, pending, blocked, or bypassed by a `breakGlass` session |
//! | `state` | the request's state after the reviews: approved, pending or rejected. A blocked request has no state |
//! | `policies` | the names of the matched policies, including observed ones |
//! | `unsatisfied` | the names of the matched enforced policies whose quorum isn't met after the reviews |
//! | `violations` | the codes of the violations that block the request |
//! | `eligible` | the members who can approve for at least one matched enforced policy |
//! | `waitsFor` | the codes of the reasons why the request can't run at once if it's approved at `at` |
//! | `startsAt` | the earliest time at which it can run then |
//!
//! As an exception, an empty `unsatisfied` is ignored together with `state: pending`, which contradicts it. Imported
//! cases have this combination if their source names no policy.

mod case;
mod compare;
mod entries;
mod explain;
mod facts;
mod file;
mod policy_files;
mod report;

pub use crate::support::yaml::Problem;
pub use report::{CaseReport, Difference, Report, ReportValue};

use crate::authoring::policy_file::check_approvers_have_values;
use crate::authoring::simulation::dry_run;
use crate::policy::Policy;
use crate::support::yaml::{Path, Positions, parse_documents};
use file::TestDocument;
use policy_files::{TestedFile, is_policy_file, trace};

/// An error or warning at a path in a document, before its line number is resolved.
struct DocumentIssue {
    path: Path,
    message: String,
}

impl DocumentIssue {
    fn new(path: Path, message: impl Into<String>) -> Self {
        Self { path, message: message.into() }
    }

    fn into_problem(self, positions: &Positions, document: usize) -> Problem {
        Problem::at(positions, document, &self.path, self.message)
    }
}

/// Runs every case in a policy test file. If the file is invalid, returns the first structural error, or else all
/// invalid values.
pub fn run(text: &str) -> Result<Report, Vec<Problem>> {
    run_cases(text, &mut [], &mut false)
}

/// Like [`run`] for each text, but some can be policy files, which have no cases of their own. Each document without
/// `policies` is tested with the contents of them all.
pub fn run_files(texts: &[&str]) -> Vec<Result<Report, Vec<Problem>>> {
    let kinds = Vec::from_iter(texts.iter().map(|text| (*text, is_policy_file(text))));
    let policy_texts = kinds.iter().filter(|(_, is_policies)| *is_policies);
    let mut files = Vec::from_iter(policy_texts.map(|(text, _)| TestedFile::read(text)));
    let mut are_tested = false;
    let case_texts = kinds.iter().filter(|(_, is_policies)| !is_policies);
    let results = Vec::from_iter(case_texts.map(|(text, _)| run_cases(text, &mut files, &mut are_tested)));
    // Passing would claim that a file is fine, although no case has seen it.
    if !are_tested && results.iter().all(Result::is_ok) {
        for file in files.iter_mut().filter(|file| file.is_readable()) {
            file.add_problem(DocumentIssue::new(Path::default(), t!(policy_tests.file_untested)));
        }
    }
    let mut results = results.into_iter();
    let mut files = files.into_iter().map(|TestedFile { problems, warnings, .. }| {
        if problems.is_empty() { Ok(Report { warnings, ..Report::default() }) } else { Err(problems) }
    });
    kinds.iter().filter_map(|(_, is_policies)| if *is_policies { files.next() } else { results.next() }).collect()
}

/// Adds the faults of the policy `files` to them, and sets `are_tested` if a document uses them.
fn run_cases(text: &str, files: &mut [TestedFile], are_tested: &mut bool) -> Result<Report, Vec<Problem>> {
    let mut report = Report::default();
    let mut problems = Vec::new();
    let empty = t!(policy_tests.empty);
    let documents = parse_documents::<TestDocument>(text, empty).map_err(|problem| vec![problem])?;
    let positions = Positions::read(text);
    for read in documents {
        let number = read.number;
        problems.extend(check_approvers_have_values(text, number, &read.tree).err());
        let mut document = read.value;
        let files = if document.policies.is_empty() { &mut *files } else { &mut [] };
        *are_tested |= !files.is_empty();
        // Without one file's policies, cases would fail for no reason of their own.
        if !files.iter().all(TestedFile::is_readable) {
            continue;
        }
        // Such a binding would let the cases pass, although the applied file lacks it.
        let is_own_schedule =
            |name: &str| document.schedules.iter().any(|own| crate::support::names::same(&own.name, name));
        let own_binding =
            document.bindings.iter().position(|binding| !binding.schedule.as_deref().is_some_and(is_own_schedule));
        if let (Some(index), false) = (own_binding, files.is_empty()) {
            let issue = DocumentIssue::new(Path::from_key("bindings").index(index), t!(policy_tests.binding_in_cases));
            problems.push(issue.into_problem(&positions, number));
            continue;
        }
        for file in files.iter() {
            file.add_to(&mut document);
        }
        let mut errors = Vec::new();
        let (facts, warnings) = facts::from_document(&document, &mut errors);
        let cases = case::resolve_cases(&document, &facts, &mut errors);
        let is_valid = errors.is_empty();
        for mut issue in errors {
            match trace(&mut issue, &document, files) {
                Some(file) => files[file].add_problem(issue),
                None => problems.push(issue.into_problem(&positions, number)),
            }
        }
        if !is_valid || !problems.is_empty() {
            continue;
        }
        for mut issue in warnings {
            match trace(&mut issue, &document, files) {
                Some(file) => files[file].add_warning(issue),
                None => report.warnings.push(issue.into_problem(&positions, number)),
            }
        }
        // A policy file doesn't have the organization's zone, so the cases could disagree with the server.
        let uses_default_zone =
            |policy: &Policy| policy.template.conditions.limits_time() && policy.template.conditions.timezone.is_none();
        let needs_zone = facts.policies.policies.iter().any(uses_default_zone)
            || document.schedules.iter().any(|schedule| schedule.timezone.is_none());
        if !files.is_empty() && read.tree.get("organization").is_none() && needs_zone {
            report.warnings.push(Problem::at(&positions, number, &Path::default(), t!(policy_tests.zone_missing)));
        }
        let first_case = report.cases.len();
        for case in cases {
            let reviews: Vec<_> = case.reviews.iter().map(|review| (review.by, review.verdict)).collect();
            let mut actual = dry_run(&case.input, &reviews, &facts, case.at);
            actual.opened.iter_mut().for_each(|request| request.history = Some(case.history.clone()));
            let differences = compare::differences(&case, &actual, &facts);
            let line = (!differences.is_empty()).then(|| positions.locate(number, &case.path, None).0);
            report.cases.push(CaseReport { document: number, line, name: case.name, differences });
        }
        if document.policies.is_empty() && !report.cases[first_case..].iter().all(CaseReport::passed) {
            report.warnings.push(Problem::at(&positions, number, &Path::default(), t!(policy_tests.no_policies)));
        }
    }
    if problems.is_empty() { Ok(report) } else { Err(problems) }
}

#[cfg(test)]
mod tests;
