//! Arranges the exceptions for people: the worst first, repeats together, and reviewed emergencies apart.
//!
//! Pages, HTML and the terminal list the entries in this order, and otherwise the oldest first:
//!
//! 1. A failed check.
//! 2. Break-glass that was found not justified.
//! 3. An approval with a new right that was taken back within 30 days.
//! 4. A release that can include a rejected one, and that only that one's requester approved.
//! 5. A built-in critical action, such as a deletion, that no one else approved.
//! 6. Weaker protection.
//! 7. Break-glass without a review, or with a late one.
//! 8. A change that is stricter in one way and weaker in another, or only possibly weaker.
//! 9. Other changes that only their requester approved, and then those that no one approved.
//! 10. Other approvals with a new right, first those in doubt.
//!
//! The requests whose approvals one break-glass session skipped share an entry. So do changes without another's approval
//! that have the same action, target and cause.

use super::details::OverdueReview;
use super::exceptions::{ExceptionKind, Finding, with_others};
use super::history::Session;
use super::requests::TrackedRequest;
use super::{Report, Section};
use crate::ids::{BreakGlassSessionId, RequestId};
use crate::organization::action::{Action, Actions, Risk};
use crate::support::letters::capital;
use std::collections::{BTreeMap, BTreeSet};

const MAX_NAMED_SUBJECTS: usize = 10;

/// The worst comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Severity {
    FailedCheck,
    Unjustified,
    ShortLivedRight,
    AfterRejection,
    /// A critical action, such as a deletion, that no one else approved.
    CriticalUnapproved,
    Weaker,
    /// Break-glass without a review, or with a late one.
    Unreviewed,
    /// A change that is stricter in one way and weaker in another, or only possibly weaker.
    PartlyWeaker,
    SelfApproved,
    Unapproved,
    /// A new right that raises a doubt, although it wasn't taken back.
    DoubtfulRight,
    NewRight,
    Reviewed,
}

/// One row for people, which holds one finding or its repeats.
#[derive(Debug)]
pub(super) struct Entry {
    severity: Severity,
    /// Positions in the report's findings.
    pub findings: Vec<usize>,
}

/// The part that all findings of one entry share.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Repeat<'a> {
    Never(usize),
    Session(BreakGlassSessionId),
    Change(ExceptionKind, Option<Action>, &'a str, &'a [String]),
}

impl Entry {
    pub fn is_reviewed(&self) -> bool {
        self.severity == Severity::Reviewed
    }

    /// Whether it's about a new right that leaves its changes approved.
    pub fn is_routine_right(&self) -> bool {
        self.severity == Severity::NewRight
    }

    /// Whether it stands before the overdue review of a session that ran nothing.
    pub fn is_worse_than_overdue_review(&self) -> bool {
        self.severity <= Severity::Unreviewed
    }
}

impl Report {
    pub(super) fn arrange_entries(&self) -> Vec<Entry> {
        let mut by_repeat: BTreeMap<(Severity, Repeat), Vec<usize>> = BTreeMap::new();
        for (position, finding) in self.findings.iter().enumerate() {
            let key = (self.severity(finding), self.repeat(finding).unwrap_or(Repeat::Never(position)));
            by_repeat.entry(key).or_default().push(position);
        }
        let entries = by_repeat.into_iter().map(|((severity, _), findings)| Entry { severity, findings });
        let mut entries = Vec::from_iter(entries);
        entries
            .sort_by_key(|entry| (entry.severity, self.time_of(&self.findings[entry.findings[0]]), entry.findings[0]));
        entries
    }

    fn repeat(&self, finding: &Finding) -> Option<Repeat<'_>> {
        let Finding::Request(kind, position) = *finding else { return None };
        let request = &self.requests[position];
        match kind {
            ExceptionKind::BreakGlass if !request.has_other_approver => request.session.map(Repeat::Session),
            ExceptionKind::SelfApproved | ExceptionKind::NoApproval => {
                Some(Repeat::Change(kind, request.subject.action, &request.subject.target, &request.details.observed))
            }
            _ => None,
        }
    }

    fn severity(&self, finding: &Finding) -> Severity {
        match *finding {
            Finding::Request(ExceptionKind::FailedCheck, _) => Severity::FailedCheck,
            Finding::Request(ExceptionKind::AfterRejection, _) => Severity::AfterRejection,
            Finding::Request(ExceptionKind::BreakGlass, _) | Finding::Recorded(_) | Finding::Session(_) => {
                match self.session_of(finding).and_then(|id| self.history.sessions.get(&id)) {
                    Some(Session { justified: Some(false), .. }) => Severity::Unjustified,
                    Some(session) if session.is_justified_in_time() => Severity::Reviewed,
                    _ => Severity::Unreviewed,
                }
            }
            Finding::Request(_, position) if self.requests[position].subject.action.is_some_and(is_critical) => {
                Severity::CriticalUnapproved
            }
            Finding::Request(ExceptionKind::SelfApproved, _) => Severity::SelfApproved,
            Finding::Request(..) => Severity::Unapproved,
            Finding::Right(position, _) if self.history.is_short_lived(position) => Severity::ShortLivedRight,
            Finding::Right(..) if self.is_doubt(finding) => Severity::DoubtfulRight,
            Finding::Right(..) => Severity::NewRight,
            Finding::Period(position) => {
                let period = &self.weaker[position];
                if period.is_exchange || period.is_only_possible() { Severity::PartlyWeaker } else { Severity::Weaker }
            }
        }
    }

    pub(super) fn session_of(&self, finding: &Finding) -> Option<BreakGlassSessionId> {
        match *finding {
            Finding::Request(ExceptionKind::BreakGlass, position) => self.requests[position].session,
            Finding::Recorded(position) => Some(self.recorded[position].id),
            Finding::Session(id) => Some(id),
            _ => None,
        }
    }

    /// Returns the entries that need attention, and the reviewed emergencies.
    pub(super) fn split_entries(&self) -> (&[Entry], &[Entry]) {
        self.entries.split_at(self.entries.partition_point(|entry| !entry.is_reviewed()))
    }

    /// Returns the overdue reviews that no entry mentions, such as that of a session which ran nothing.
    pub(super) fn further_overdue_reviews(&self) -> Vec<OverdueReview> {
        let mentioned = BTreeSet::from_iter(self.findings.iter().filter_map(|finding| self.session_of(finding)));
        let mut reviews = self.overdue_reviews();
        reviews.retain(|review| !mentioned.contains(&review.session));
        reviews
    }

    /// Returns the tables of what needs attention, of further overdue reviews, and of reviewed emergencies. Leaves out
    /// empty ones.
    pub fn exceptions(&self) -> Vec<Section<'_>> {
        let (attention, reviewed) = self.split_entries();
        let overdue = self.further_overdue_reviews();
        let describe_review = |review: OverdueReview| {
            let (subject, why) = self.describe_overdue_review(&review);
            (vec![subject, self.time(review.started_at), why], None)
        };
        let overdue = Section {
            title: t!(report.overdue_title),
            description: "",
            columns: vec![t!(report.session), t!(report.when), t!(report.why)],
            count: overdue.len(),
            rows: Box::new(overdue.into_iter().map(describe_review)),
        };
        let sections = [
            self.entry_section(t!(report.exceptions_title), "", attention),
            overdue,
            self.entry_section(t!(report.reviewed_title), t!(report.reviewed_text), reviewed),
        ];
        sections.into_iter().filter(|section| section.count > 0).collect()
    }

    /// Returns its subject, and why it stands out.
    pub(super) fn describe_overdue_review(&self, review: &OverdueReview) -> (String, String) {
        let subject = t!(report.session_of, holder = review.holder);
        let why = t!(report.why_overdue, reason = review.reason, when = self.time(review.overdue_at));
        (subject, why)
    }

    fn entry_section<'a>(
        &'a self,
        title: &'static str,
        description: &'static str,
        entries: &'a [Entry],
    ) -> Section<'a> {
        Section {
            title,
            description,
            columns: vec![t!(report.change), t!(report.when), t!(report.why)],
            count: entries.len(),
            rows: Box::new(entries.iter().map(|entry| self.describe_entry(entry))),
        }
    }

    /// Names each action and target once, with the numbers of its repeats. A session can have run quite different things.
    fn name_requests(&self, requests: &[&TrackedRequest]) -> String {
        let mut by_subject: BTreeMap<_, Vec<&TrackedRequest>> = BTreeMap::new();
        for request in requests {
            by_subject.entry((request.subject.action, &request.subject.target)).or_default().push(request);
        }
        let mut groups = Vec::from_iter(by_subject.into_values());
        groups.sort_by_key(|group| group[0].number);
        let name = |group: &Vec<&TrackedRequest>| with_others(self.request_title(group[0]), &group[1..]);
        let mut names = Vec::from_iter(groups.iter().take(MAX_NAMED_SUBJECTS).map(name));
        if groups.len() > MAX_NAMED_SUBJECTS {
            names.push(t!(report.more_changes, count = groups.len() - MAX_NAMED_SUBJECTS));
        }
        names.join("; ")
    }

    /// Returns an entry's cells, and the request that it links to.
    fn describe_entry(&self, entry: &Entry) -> (Vec<String>, Option<RequestId>) {
        let (subject, linked) = self.name_entry(entry);
        let at = self.time_of(&self.findings[entry.findings[0]]);
        (vec![subject, self.time(at), self.explain_entry(entry)], linked)
    }

    pub(super) fn requests_of_entry(&self, entry: &Entry) -> Vec<&TrackedRequest> {
        entry.findings.iter().flat_map(|position| self.requests_of(&self.findings[*position])).collect()
    }

    /// Returns an entry's subject, and the request that it links to.
    pub(super) fn name_entry(&self, entry: &Entry) -> (String, Option<RequestId>) {
        match self.findings[entry.findings[0]] {
            Finding::Period(position) => {
                let period = &self.weaker[position];
                (capital(&period.headline), period.request)
            }
            Finding::Recorded(position) => {
                (self.recorded[position].headline(|action| self.actions.short_name(action).into_owned()), None)
            }
            Finding::Session(id) => (self.session_title(id), None),
            Finding::Request(..) | Finding::Right(..) => {
                let requests = self.requests_of_entry(entry);
                (self.name_requests(&requests), Some(requests[0].id))
            }
        }
    }

    pub(super) fn explain_entry(&self, entry: &Entry) -> String {
        let first = &self.findings[entry.findings[0]];
        match entry.findings.len() {
            1 => self.explain_with_details(first),
            _ => self.explain_repeats(first.kind(), &self.requests_of_entry(entry)),
        }
    }

    pub(super) fn explain_with_details(&self, finding: &Finding) -> String {
        let why = self.explain_finding(finding);
        match self.details(finding).details {
            Some(details) => format!("{why} {details}"),
            None => why,
        }
    }
}

/// An export doesn't define your own actions. So only built-in ones count, and the order is the same everywhere.
fn is_critical(action: Action) -> bool {
    Actions::default().definition(action).is_some_and(|definition| definition.risk == Risk::Critical)
}
