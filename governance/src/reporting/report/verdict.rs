//! The report's first line.

use super::exceptions::Finding;
use super::requests::TrackedRequest;
use super::{CheckResult, Report};
use serde::Serialize;
use std::collections::BTreeSet;

/// The overall result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum ReportStatus {
    /// Changes ran in production, and nothing needs attention.
    Clean,
    /// Nothing needs attention, but no change ran in production, some are too old to check, or the filter leaves some out.
    Inconclusive,
    Exceptions,
    /// The log is broken or incomplete, or a check failed.
    Failed,
}

/// The requests that ran, by where they ran. A person's access with tokens is in none of these.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct ChangeCounts {
    pub production: usize,
    /// The changes in production that someone else approved, and that need no attention.
    pub approved: usize,
    pub elsewhere: usize,
    pub own_actions: usize,
}

impl Report {
    pub fn status(&self) -> ReportStatus {
        self.status_if(self.has_exceptions())
    }

    /// Returns the status that decides the verdict's colour. Unlike for programs, a reviewed emergency isn't trouble, and
    /// an overdue review is.
    pub fn status_for_people(&self) -> ReportStatus {
        let (attention, _) = self.split_entries();
        self.status_if(!attention.is_empty() || !self.overdue_reviews().is_empty())
    }

    fn status_if(&self, has_exceptions: bool) -> ReportStatus {
        if !self.is_ok() {
            ReportStatus::Failed
        } else if has_exceptions {
            ReportStatus::Exceptions
        } else if self.change_counts().production == 0
            || self.count(CheckResult::NotCheckable) > 0
            || self.left_out.is_some()
        {
            ReportStatus::Inconclusive
        } else {
            ReportStatus::Clean
        }
    }

    pub const fn has_exceptions(&self) -> bool {
        !self.findings.is_empty()
    }

    /// Says how many changes in production someone else approved beyond doubt, and then counts the entries of each table of exceptions.
    pub fn verdict(&self) -> String {
        if let Some(problem) = &self.problem {
            return problem.clone();
        }
        let (approved, doubtful) = self.count_approved();
        let changes = match self.change_counts().production {
            0 => t!(report.verdict_empty).to_owned(),
            count if count == approved => t!(report.verdict_all, count),
            count => t!(report.verdict_some, count, approved),
        };
        let (attention, reviewed) = self.split_entries();
        let counted = |count: usize, sentence: fn(usize) -> String| (count > 0).then(|| sentence(count));
        let sentences = [
            counted(self.count(CheckResult::Failed), |count| t!(report.verdict_failed, count)),
            Some(changes),
            counted(doubtful, |count| t!(report.verdict_doubtful, count)),
            counted(attention.len(), |count| t!(report.verdict_attention, count)),
            counted(self.further_overdue_reviews().len(), |count| t!(report.verdict_overdue, count)),
            counted(reviewed.len(), |count| t!(report.verdict_reviewed, count)),
            counted(self.count(CheckResult::NotCheckable), |count| t!(report.verdict_older, count)),
        ];
        sentences.into_iter().flatten().collect::<Vec<_>>().join(" ")
    }

    /// Says why the report isn't [ok](Self::is_ok).
    pub fn failure(&self) -> Option<String> {
        let count = self.count(CheckResult::Failed);
        self.problem.clone().or_else(|| (count > 0).then(|| t!(report.verdict_failed, count)))
    }

    /// Counts the changes that someone else approved: those beyond doubt, and those in doubt. Unlike
    /// [`ChangeCounts::approved`], the first include the changes that needed a routine new right.
    fn count_approved(&self) -> (usize, usize) {
        let doubts = self.findings.iter().filter(|finding| self.is_doubt(finding));
        let in_doubt = BTreeSet::from_iter(doubts.flat_map(Finding::request_positions));
        let is_approved = |request: &TrackedRequest| request.is_change_in_production() && request.has_other_approver;

        let all = self.requests.iter().filter(|request| is_approved(request)).count();
        let doubtful = in_doubt.into_iter().filter(|position| is_approved(&self.requests[**position])).count();
        (all - doubtful, doubtful)
    }

    /// Whether someone else approved a request that then ran under break-glass, and nothing else is wrong with it.
    pub(super) fn is_approved_despite_break_glass(&self, request: &TrackedRequest) -> bool {
        let is_doubted = request.arranged.iter().any(|right| self.history.raises_doubt(*right));
        request.session.is_some() && request.has_other_approver && request.problems.is_empty() && !is_doubted
    }

    pub(super) fn change_counts(&self) -> ChangeCounts {
        let mut counts = ChangeCounts::default();
        for request in self.requests.iter().filter(|request| request.ran_at.is_some()) {
            if request.is_change_in_production() {
                counts.production += 1;
                counts.approved += usize::from(!self.needs_attention(request));
            } else if request.is_own_action() {
                counts.own_actions += 1;
            } else if !request.is_only_role() {
                counts.elsewhere += 1;
            }
        }
        counts
    }
}
