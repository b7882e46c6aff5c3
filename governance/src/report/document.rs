//! The report in words. The terminal, the HTML file and the page all show these parts.

use super::requests::TrackedRequest;
use super::{CheckResult, Report, ReportRow, WeakerPeriod};
use crate::Timestamp;
use crate::evidence::ApprovalBasis;
use crate::ids::RequestId;
use crate::letters::capital;
use crate::state::StateName;

/// A table of the report.
#[non_exhaustive]
pub struct Section<'a> {
    pub title: &'static str,
    pub description: &'static str,
    pub columns: Vec<&'static str>,
    pub count: usize,
    /// Each row's cells, and its request if it has one. The cells hold text that users wrote.
    pub rows: Box<dyn Iterator<Item = (Vec<String>, Option<RequestId>)> + 'a>,
}

type Column = (&'static str, fn(&ReportRow) -> String);

const APPROVERS: Column = (t!(report.approvers), |row| row.approvers.join("; "));
const POLICIES: Column = (t!(report.policies), |row| match row.policies.join("; ") {
    policies if row.session.is_some() && !policies.is_empty() => t!(report.skipped, policies),
    policies => policies,
});

impl Report {
    pub fn title(&self) -> String {
        t!(report.title, organization = self.header.organization_name)
    }

    /// Returns the result of the checks, followed by what needs attention although it fails none.
    pub fn verdict(&self) -> String {
        let sessions = || self.requests.iter().filter_map(|request| self.history.sessions.get(&request.session?));
        let [unjustified, unreviewed] =
            [Some(false), None].map(|review| sessions().filter(|session| session.justified == review).count());
        let lasting = self.weaker.iter().filter(|period| period.until.is_none() && !period.uncertain).count();
        let uncertain = self.weaker.iter().filter(|period| period.uncertain).count();
        let sentences = [
            Some(self.check_summary()),
            (unjustified > 0).then(|| t!(report.verdict_unjustified, count = unjustified)),
            (unreviewed > 0).then(|| t!(report.verdict_unreviewed, count = unreviewed)),
            (lasting > 0).then(|| t!(report.verdict_weaker, count = lasting)),
            (uncertain > 0).then(|| t!(report.verdict_uncertain, count = uncertain)),
        ];
        sentences.into_iter().flatten().collect::<Vec<_>>().join(" ")
    }

    fn check_summary(&self) -> String {
        let [passed, failed, older] =
            [CheckResult::Passed, CheckResult::Failed, CheckResult::NotCheckable].map(|result| self.count(result));
        match &self.problem {
            Some(problem) => problem.clone(),
            None if failed > 0 => t!(report.verdict_failed, count = failed),
            None if older > 0 => t!(report.verdict_partly, count = older),
            None if passed > 0 => t!(report.verdict_passed, count = passed),
            None => t!(report.verdict_empty).to_owned(),
        }
    }

    /// Returns terms and values that say what the report covers.
    pub fn scope(&self) -> Vec<(&'static str, String)> {
        let last = self.selection.until.map(|until| until - chrono::TimeDelta::nanoseconds(1));
        let period = match [self.selection.from, last].map(|at| at.map(|at| self.time(at))) {
            [Some(from), Some(until)] => t!(report.period_between, from, until),
            [Some(from), None] => t!(report.period_from, from),
            [None, Some(until)] => t!(report.period_until, until),
            [None, None] => t!(report.period_all).to_owned(),
        };
        let targets: Vec<String> = self.selection.targets().map(|(scope, name)| format!("{scope} {name}")).collect();
        let head = &self.header.head;
        let mut scope = vec![
            (t!(report.period), period),
            (
                t!(report.targets),
                if targets.is_empty() { t!(report.all_targets).to_owned() } else { targets.join(", ") },
            ),
            (t!(report.timezone), self.selection.timezone.name().to_owned()),
        ];
        if self.fault.is_none() {
            scope.push((
                t!(report.log),
                t!(report.log_verified, count = head.sequence, when = self.time(head.at), key = head.key),
            ));
            scope.push((t!(report.hash), head.hash.to_string()));
        }
        scope
    }

    /// Returns two groups of labelled counts: by the check's result, and by basis. A log that proves nothing has none.
    pub fn counts(&self) -> Vec<Vec<(&'static str, usize)>> {
        let results = vec![
            (t!(report.requests), self.requests.len()),
            (t!(report.passed), self.count(CheckResult::Passed)),
            (t!(report.failed), self.count(CheckResult::Failed)),
            (t!(report.not_checkable), self.count(CheckResult::NotCheckable)),
        ];
        let bases = ApprovalBasis::ALL.iter().map(|basis| (basis.label(), self.count_basis(*basis))).collect();
        if self.problem.is_some() { Vec::new() } else { vec![results, bases] }
    }

    pub(super) fn count_basis(&self, basis: ApprovalBasis) -> usize {
        self.requests.iter().filter(|request| request.basis == Some(basis)).count()
    }

    /// Returns the failed checks if there are any, and then each kind of exception.
    pub fn exceptions(&self) -> Vec<Section<'_>> {
        let failed = self.section(
            (t!(report.failed_title), t!(report.failed_text)),
            |request| request.check() == CheckResult::Failed,
            &[(t!(report.problems), |row| row.problems.join(" "))],
        );
        let unprotected = self.section(
            (t!(report.no_policy_title), t!(report.no_policy_text)),
            |request| request.basis == Some(ApprovalBasis::NoPolicy) && request.ran_at.is_some(),
            &[],
        );
        let self_approved = self.section(
            (ApprovalBasis::SelfApproved.label(), t!(report.self_approved_text)),
            |request| request.basis == Some(ApprovalBasis::SelfApproved),
            &[APPROVERS, POLICIES],
        );
        let break_glass = self.section(
            (ApprovalBasis::BreakGlass.label(), t!(report.break_glass_text)),
            |request| request.basis == Some(ApprovalBasis::BreakGlass),
            &[
                (t!(report.reason), |row| row.session_reason.clone().unwrap_or_default()),
                (t!(report.review), describe_review),
            ],
        );
        let all = Some(failed).filter(|failed| failed.count > 0).into_iter();
        all.chain([unprotected, self_approved, break_glass, self.weaker_section()])
            .filter(|_| self.problem.is_none())
            .collect()
    }

    /// Returns the table of all requests.
    pub(super) fn appendix(&self) -> Section<'_> {
        const CHECK: Column = (t!(report.check), |row| {
            let label = match row.check {
                CheckResult::Passed => t!(report.passed),
                CheckResult::Failed => t!(report.failed),
                CheckResult::NotCheckable => t!(report.not_checkable),
            };
            label.to_owned()
        });
        const BASIS: Column = (t!(report.basis), |row| row.basis.map_or("", ApprovalBasis::label).to_owned());
        self.section((t!(report.all_title), t!(report.all_text)), |_| true, &[BASIS, APPROVERS, POLICIES, CHECK])
    }

    /// Returns the heading and the sentences that say what the report can't prove.
    pub fn limits(&self) -> (&'static str, Vec<String>) {
        let mut limits = Vec::from(
            [
                t!(report.limit_around),
                t!(report.limit_policies),
                t!(report.limit_gates),
                t!(report.limit_other_rules),
                t!(report.limit_truth),
            ]
            .map(str::to_owned),
        );
        limits.extend((self.erased_events > 0).then(|| t!(report.limit_erased, count = self.erased_events)));
        if self.history.has_older_events && self.problem.is_none() {
            let since = self.history.since.map(|at| t!(report.limit_older, when = self.time(at)));
            limits.push(since.unwrap_or_else(|| t!(report.limit_all_older).to_owned()));
            limits.extend(self.selection.environment.as_ref().map(|_| t!(report.limit_older_environments).to_owned()));
        }
        (t!(report.limits_title), limits)
    }

    fn section(
        &self,
        (title, description): (&'static str, &'static str),
        includes: fn(&TrackedRequest) -> bool,
        more: &'static [Column],
    ) -> Section<'_> {
        let requests = self.requests.iter().filter(move |request| includes(request));
        let cells = move |row: ReportRow| {
            let action = row.describe();
            let result = match row.result {
                StateName::Executing => t!(report.running).to_owned(),
                state if row.ran_at.is_none() => t!(report.not_run, state = state.word()),
                state => capital(state.word()),
            };
            let when = self.time(row.ran_at.or(row.approved_at).unwrap_or(row.opened_at));
            let first = [format!("#{} {action}", row.number), when, row.requester.clone().unwrap_or_default(), result];
            (first.into_iter().chain(more.iter().map(|(_, cell)| cell(&row))).collect(), Some(row.id))
        };
        let first = [t!(report.request), t!(report.when), t!(report.requester), t!(report.result)];
        Section {
            title,
            description,
            columns: first.into_iter().chain(more.iter().map(|(name, _)| *name)).collect(),
            count: requests.clone().count(),
            rows: Box::new(requests.map(|request| self.row(request)).map(cells)),
        }
    }

    fn weaker_section(&self) -> Section<'_> {
        let cells = |period: &WeakerPeriod| {
            let open = if period.uncertain { t!(report.end_unknown) } else { t!(report.not_ended) };
            let until = period.until.map_or_else(|| open.to_owned(), |at| self.time(at));
            (vec![capital(&period.change), self.time(period.from), until, period.by.clone()], None)
        };
        Section {
            title: t!(report.weaker_title),
            description: t!(report.weaker_text),
            columns: vec![t!(report.change), t!(report.from), t!(report.until), t!(report.by)],
            count: self.weaker.len(),
            rows: Box::new(self.weaker.iter().map(cells)),
        }
    }

    fn time(&self, at: Timestamp) -> String {
        at.with_timezone(&self.selection.timezone).format("%-d %b %Y, %H:%M").to_string()
    }
}

fn describe_review(row: &ReportRow) -> String {
    let name = row.session_reviewer.as_deref().unwrap_or_default();
    match row.session_justified {
        Some(true) => t!(report.justified, name),
        Some(false) => t!(report.not_justified, name),
        None => t!(report.not_reviewed).to_owned(),
    }
}
