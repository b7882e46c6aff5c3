//! The report's scope, counts, tables and limits, in words.

use super::requests::TrackedRequest;
use super::{CheckResult, Report, ReportRow, WeakerPeriod};
use crate::Timestamp;
use crate::delivery::credentials::IssuedCredentials;
use crate::ids::RequestId;
use crate::reporting::evidence::ApprovalBasis;
use crate::support::letters::capital;
use crate::support::state::StateName;
use crate::timing::zone::Tz;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// A table of the report.
pub struct Section<'a> {
    pub title: &'static str,
    pub description: &'static str,
    pub columns: Vec<&'static str>,
    pub count: usize,
    /// Each row's cells, and its request if it has one. The cells hold text that users wrote.
    pub rows: Box<dyn Iterator<Item = (Vec<String>, Option<RequestId>)> + 'a>,
}

type Column = (&'static str, fn(&ReportRow) -> String);

/// The columns of the table of all requests, after the request and its time.
const COLUMNS: &[Column] = &[
    (t!(report.requester), |row| row.requester.clone().unwrap_or_default()),
    (t!(report.result), |row| match row.result {
        StateName::Executing => t!(report.running).to_owned(),
        state if row.ran_at.is_none() => t!(report.not_run, state = state.into_str()),
        state => capital(state.into_str()),
    }),
    (t!(report.basis), |row| row.basis.map_or("", ApprovalBasis::label).to_owned()),
    (t!(report.approvers), |row| row.approvers.join("; ")),
    (t!(report.policies), |row| match row.policies.join("; ") {
        policies if row.skipped_approvals && !policies.is_empty() => t!(report.skipped, policies),
        policies => policies,
    }),
    (t!(report.check), |row| {
        let label = match row.check {
            CheckResult::Passed => t!(report.passed),
            CheckResult::Failed => t!(report.failed),
            CheckResult::NotCheckable => t!(report.not_checkable),
        };
        label.to_owned()
    }),
    (t!(report.tickets), |row| row.tickets.join(", ")),
    (t!(report.reason), |row| row.reason.clone()),
    (t!(report.artifact), |row| row.artifact.clone().unwrap_or_default()),
    (t!(report.commit), |row| row.commit.clone().unwrap_or_default()),
    (t!(report.requirements), |row| row.requirements.join("; ")),
    (t!(report.token_audiences), |row| row.token_audiences.join(", ")),
    (t!(report.token_subject), |row| row.token_subject.clone().unwrap_or_default()),
    (t!(report.let_through_by), |row| row.let_through_by.clone().unwrap_or_default()),
    (t!(report.session_reason), |row| row.session_reason.clone().unwrap_or_default()),
    (t!(report.review), describe_review),
    (t!(report.people_ids), describe_ids),
];

impl Report {
    pub fn title(&self) -> String {
        t!(report.title, organization = self.header.organization_name)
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
        let targets = self.selection.describe_targets(&self.history.targets);
        let head = &self.header.head;
        let mut scope = vec![
            (t!(report.period), period),
            (
                t!(report.targets),
                if targets.is_empty() { t!(report.all_targets).to_owned() } else { targets.join(", ") },
            ),
            (t!(report.timezone), self.selection.timezone.name().to_owned()),
        ];
        scope.extend(self.count_tokens().map(|counts| (t!(report.tokens), counts)));
        if self.fault.is_none() {
            scope.push((
                t!(report.log),
                t!(report.log_verified, count = head.sequence, when = self.time(head.at), key = head.key),
            ));
            scope.push((t!(report.hash), head.hash.to_string()));
        }
        scope
    }

    /// Returns each audience with its number of tokens: "vault (12)". `None` if no claim returned one.
    fn count_tokens(&self) -> Option<String> {
        let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
        for issued in self.requests.iter().filter_map(|request| request.details.credentials.as_ref()) {
            issued.audiences.iter().for_each(|audience| *counts.entry(audience).or_default() += 1);
        }
        let counts = Vec::from_iter(counts.iter().map(|(audience, count)| format!("{audience} ({count})")));
        (!counts.is_empty()).then(|| counts.join(", "))
    }

    /// Returns three groups of labelled counts: by the check's result, by basis, and by place. A log that proves nothing has none.
    pub fn counts(&self) -> Vec<Vec<(&'static str, usize)>> {
        let results = vec![
            (t!(report.requests), self.requests.len()),
            (t!(report.passed), self.count(CheckResult::Passed)),
            (t!(report.failed), self.count(CheckResult::Failed)),
            (t!(report.not_checkable), self.count(CheckResult::NotCheckable)),
        ];
        let bases = ApprovalBasis::ALL.iter().map(|basis| (basis.label(), self.count_basis(*basis))).collect();
        let changes = self.change_counts();
        let roles = self.requests.iter().filter(|request| request.is_only_role()).count();
        let mut places = vec![
            (t!(report.in_production), changes.production),
            (t!(report.elsewhere), changes.elsewhere),
            (t!(report.own_actions), changes.own_actions),
            (t!(report.did_not_run), self.requests.iter().filter(|request| request.ran_at.is_none()).count()),
        ];
        places.extend((roles > 0).then_some((t!(report.access_title), roles)));
        if self.problem.is_some() { Vec::new() } else { vec![results, bases, places] }
    }

    pub(super) fn count_basis(&self, basis: ApprovalBasis) -> usize {
        self.requests.iter().filter(|request| request.basis == Some(basis)).count()
    }

    /// Returns the table of the changes in production with their approvers, the newest first. `None` if it would be empty.
    pub fn changes_section(&self) -> Option<Section<'_>> {
        let mut changes = Vec::from_iter(self.requests.iter().filter(|request| request.is_change_in_production()));
        changes.sort_by_key(|request| Reverse((request.ran_at, request.number)));
        let cells = |request: &TrackedRequest| {
            let approvers = self.describe_approvers(request);
            let cells =
                vec![self.request_title(request), self.time(request.time()), self.name(request.requester), approvers];
            (cells, Some(request.id))
        };
        (!changes.is_empty()).then(|| Section {
            title: t!(report.changes_title),
            description: "",
            columns: vec![t!(report.change), t!(report.when), t!(report.requester), t!(report.approvers)],
            count: changes.len(),
            rows: Box::new(changes.into_iter().map(cells)),
        })
    }

    /// Returns the table of who had which access with tokens, the newest first. `None` if it would be empty.
    pub fn access_section(&self) -> Option<Section<'_>> {
        let mut roles =
            Vec::from_iter(self.requests.iter().filter_map(|request| Some((request, request.details.role()?))));
        roles.sort_by_key(|(request, _)| Reverse((request.ran_at, request.number)));
        let cells = |(request, issued): (&TrackedRequest, &IssuedCredentials)| {
            let cells = vec![
                self.request_title(request),
                self.name(request.requester),
                self.time(request.time()),
                self.time(issued.expires_at),
                self.describe_approvers(request),
            ];
            (cells, Some(request.id))
        };
        (!roles.is_empty()).then(|| Section {
            title: t!(report.access_title),
            description: t!(report.access_text),
            columns: vec![
                t!(report.request),
                t!(report.member),
                t!(report.from),
                t!(report.tokens_until),
                t!(report.approvers),
            ],
            count: roles.len(),
            rows: Box::new(roles.into_iter().map(cells)),
        })
    }

    pub(super) fn describe_approvers(&self, request: &TrackedRequest) -> String {
        match &self.other_approvers(request)[..] {
            [] => request.basis.map_or("", ApprovalBasis::label).to_owned(),
            names => names.join(", "),
        }
    }

    /// Returns the table of all requests. Leaves out the columns that would be empty.
    pub(super) fn appendix(&self) -> Section<'_> {
        let mut is_used = vec![false; COLUMNS.len()];
        for row in self.rows() {
            for (is_used, (_, cell)) in is_used.iter_mut().zip(COLUMNS).filter(|(is_used, _)| !**is_used) {
                *is_used = !cell(&row).is_empty();
            }
        }
        let used =
            Vec::from_iter(COLUMNS.iter().zip(is_used).filter_map(|(column, is_used)| is_used.then_some(column)));
        let columns =
            [t!(report.request), t!(report.when)].into_iter().chain(used.iter().map(|(name, _)| *name)).collect();
        let cells = move |request: &TrackedRequest| {
            let row = self.row(request);
            let first = [self.request_title(request), self.time(request.time())];
            (first.into_iter().chain(used.iter().map(|(_, cell)| cell(&row))).collect(), Some(row.id))
        };
        Section {
            title: t!(report.all_title),
            description: t!(report.all_text),
            columns,
            count: self.requests.len(),
            rows: Box::new(self.requests.iter().map(cells)),
        }
    }

    /// Returns the heading and the sentences that say what the report can't prove.
    pub fn limits(&self) -> (&'static str, Vec<String>) {
        let mut limits = Vec::from(
            [
                t!(report.limit_around),
                t!(report.limit_policies),
                t!(report.limit_gates),
                t!(report.limit_other_rules),
                t!(report.limit_code),
                t!(report.limit_truth),
            ]
            .map(str::to_owned),
        );
        let has_roles = self.requests.iter().any(|request| request.details.role().is_some());
        limits.extend(has_roles.then(|| t!(report.limit_logins).to_owned()));
        limits.extend((self.erased_events > 0).then(|| t!(report.limit_erased, count = self.erased_events)));
        if self.history.has_older_events && self.problem.is_none() {
            let since = self.history.since.map(|at| t!(report.limit_older, when = self.time(at)));
            limits.push(since.unwrap_or_else(|| t!(report.limit_all_older).to_owned()));
            limits.extend(self.selection.environment.as_ref().map(|_| t!(report.limit_older_environments).to_owned()));
        }
        (t!(report.limits_title), limits)
    }

    /// Returns the table of all periods of weaker protection, also those that are no exception. `None` if it would be empty.
    pub fn weaker_section(&self) -> Option<Section<'_>> {
        let cells = |period: &WeakerPeriod| {
            let open = if period.uncertain { t!(report.end_unknown) } else { t!(report.not_ended) };
            let until = period.until.map_or_else(|| open.to_owned(), |at| self.time(at));
            (vec![capital(&period.change), self.time(period.from), until, period.by.clone()], None)
        };
        (!self.weaker.is_empty()).then(|| Section {
            title: t!(report.weaker_title),
            description: t!(report.weaker_text),
            columns: vec![t!(report.change), t!(report.from), t!(report.until), t!(report.by)],
            count: self.weaker.len(),
            rows: Box::new(self.weaker.iter().map(cells)),
        })
    }

    pub(super) fn time(&self, at: Timestamp) -> String {
        format_time(at, self.selection.timezone)
    }
}

pub(super) fn format_time(at: Timestamp, zone: Tz) -> String {
    at.with_timezone(&zone).format("%-d %b %Y, %H:%M").to_string()
}

fn describe_review(row: &ReportRow) -> String {
    let name = row.session_reviewer.as_deref().unwrap_or_default();
    let when = row.session_reviewed_at.map(|at| format_time(at, Tz::UTC)).unwrap_or_default();
    match row.session_justified {
        Some(true) => t!(report.justified, name, when),
        Some(false) => t!(report.not_justified, name, when),
        None if row.session.is_some() => t!(report.not_reviewed).to_owned(),
        None => String::new(),
    }
}

/// Names can change and repeat, so only IDs tell people apart.
fn describe_ids(row: &ReportRow) -> String {
    let requester = row.requester_id.map(|id| t!(report.requester_id, id));
    let approvers = row.approver_ids.iter().map(|id| t!(report.approver_id, id));
    let holder = row.let_through_by_id.map(|id| t!(report.holder_id, id));
    let reviewer = row.session_reviewer_id.map(|id| t!(report.reviewer_id, id));
    Vec::from_iter(requester.into_iter().chain(approvers).chain(holder).chain(reviewer)).join("; ")
}
