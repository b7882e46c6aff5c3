//! Finds what needs an auditor's attention, and says why in one sentence (docs/guides/audit.md).

use super::details::Details;
use super::document::format_time;
use super::history::Session;
use super::recorded::RecordedSession;
use super::requests::TrackedRequest;
use super::selection::Subjects;
use super::{CheckResult, Report, WeakerPeriod};
use crate::Timestamp;
use crate::event::describe_freezes;
use crate::ids::{BreakGlassSessionId, MemberId};
use crate::organization::action::{Action, Executor};
use crate::reporting::evidence::ApprovalBasis;
use crate::support::letters::capital;
use crate::support::list::abridge;
use crate::timing::zone::Tz;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};

/// The kinds in the order of the JSON's list.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum ExceptionKind {
    FailedCheck,
    ArrangedApproval,
    RecordedLater,
    BreakGlass,
    SelfApproved,
    WeakerProtection,
    NoApproval,
    AfterRejection,
}

/// An exception, by positions in the report's lists.
#[derive(Debug)]
pub(super) enum Finding {
    Request(ExceptionKind, usize),
    /// A right, and the requests whose approvals needed it.
    Right(usize, Vec<usize>),
    Period(usize),
    Recorded(usize),
    /// Break-glass that was found not justified, and has no request in the report.
    Session(BreakGlassSessionId),
}

/// An exception in words, as the JSON has it.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Exception {
    pub kind: ExceptionKind,
    pub subject: String,
    pub why: String,
    pub at: Timestamp,
    /// The numbers of its requests.
    pub requests: Vec<u64>,
    /// The event that gave the right, weakened protection, or recorded the session.
    pub event: Option<u64>,
    /// The position of its entry among those that people read, from 1 for the worst.
    pub rank: usize,
    /// Whether it's break-glass that was found justified in time.
    pub reviewed: bool,
    #[serde(flatten)]
    pub details: Details,
}

impl TrackedRequest {
    pub fn is_own_action(&self) -> bool {
        self.subject.action.is_some_and(|action| action.executor() == Executor::Countersign)
    }

    /// Whether it only gave a person tokens. Countersign doesn't know what they did with those.
    pub fn is_only_role(&self) -> bool {
        self.details.role().is_some() && !self.allows_cluster_changes
    }

    fn ran_in_production(&self) -> bool {
        // Countersign's other actions change only its own rules.
        let changes_target = !self.is_own_action() || self.subject.action == Some(Action::ProjectDelete);
        self.ran_at.is_some() && self.subject.is_production && changes_target
    }

    pub fn is_change_in_production(&self) -> bool {
        self.ran_in_production() && !self.is_only_role()
    }
}

impl Finding {
    pub const fn kind(&self) -> ExceptionKind {
        match self {
            Self::Request(kind, _) => *kind,
            Self::Right(..) => ExceptionKind::ArrangedApproval,
            Self::Period(_) => ExceptionKind::WeakerProtection,
            Self::Recorded(_) => ExceptionKind::RecordedLater,
            Self::Session(_) => ExceptionKind::BreakGlass,
        }
    }

    pub fn request_positions(&self) -> &[usize] {
        match self {
            Self::Request(_, position) => std::slice::from_ref(position),
            Self::Right(_, positions) => positions,
            Self::Period(_) | Self::Recorded(_) | Self::Session(_) => &[],
        }
    }
}

impl Report {
    /// A period is an exception only in the report of its start. Otherwise, one lower quorum would mark every later quarter.
    pub(super) fn find_exceptions(
        &self,
        selected: &Subjects,
        mut unjustified: Vec<BreakGlassSessionId>,
    ) -> Vec<Finding> {
        let (mut findings, mut by_right) = (Vec::new(), BTreeMap::<usize, Vec<usize>>::new());
        for (position, request) in self.requests.iter().enumerate() {
            findings.extend(self.exception_kind(request).map(|kind| Finding::Request(kind, position)));
            for right in request.arranged_rights() {
                by_right.entry(right).or_default().push(position);
            }
        }
        findings.extend(by_right.into_iter().map(|(right, requests)| Finding::Right(right, requests)));
        let is_exception = |WeakerPeriod { subject, from, .. }: &WeakerPeriod| {
            subject.is_production && selected.contains(subject) && self.selection.contains(*from)
        };
        let periods = self.weaker.iter().enumerate().filter(|(_, period)| is_exception(period));
        findings.extend(periods.map(|(position, _)| Finding::Period(position)));
        findings.extend((0..self.recorded.len()).map(Finding::Recorded));

        let mentioned = BTreeSet::from_iter(findings.iter().filter_map(|finding| self.session_of(finding)));
        unjustified.retain(|id| !mentioned.contains(id));
        findings.extend(unjustified.into_iter().map(Finding::Session));
        findings.sort_by_key(Finding::kind);
        findings
    }

    pub(super) fn needs_attention(&self, request: &TrackedRequest) -> bool {
        self.exception_kind(request).is_some() || !request.arranged.is_empty()
    }

    /// Whether the approvals of a finding's requests might not be what they seem.
    pub(super) fn is_doubt(&self, finding: &Finding) -> bool {
        match finding {
            Finding::Request(kind, _) => matches!(kind, ExceptionKind::FailedCheck | ExceptionKind::AfterRejection),
            Finding::Right(position, _) => {
                let mut needed = self.requests_of(finding).into_iter().flat_map(|request| &request.arranged);
                needed.any(|right| right.position == *position && self.history.raises_doubt(*right))
            }
            Finding::Period(_) | Finding::Recorded(_) | Finding::Session(_) => false,
        }
    }

    /// Returns why a request is an exception, apart from its arranged approvals.
    fn exception_kind(&self, request: &TrackedRequest) -> Option<ExceptionKind> {
        if request.check() == CheckResult::Failed {
            return Some(ExceptionKind::FailedCheck);
        }
        let session = request.session.and_then(|id| self.history.sessions.get(&id));
        let is_unjustified = session.is_some_and(|session| session.justified == Some(false));
        // Break-glass is never routine, even for Countersign's own actions.
        if request.session.is_some() && request.ran_at.is_some() && (request.subject.is_production || is_unjustified) {
            return Some(ExceptionKind::BreakGlass);
        }
        if !request.ran_in_production() {
            return None;
        }
        if request.has_other_approver {
            return request.overruled.is_some().then_some(ExceptionKind::AfterRejection);
        }
        let is_own = request.basis == Some(ApprovalBasis::SelfApproved);
        Some(if is_own { ExceptionKind::SelfApproved } else { ExceptionKind::NoApproval })
    }

    /// Returns one sentence for each exception that a request is part of.
    pub(super) fn explain_request(&self, request: &TrackedRequest, zone: Tz) -> Vec<String> {
        let own = self.exception_kind(request).map(|kind| self.explain(kind, request, zone));
        own.into_iter()
            .chain(request.arranged_rights().map(|right| self.explain_right(right, &[request], zone)))
            .collect()
    }

    pub(super) fn describe_exceptions(&self) -> impl Iterator<Item = Exception> {
        let mut ranks = vec![0; self.findings.len()];
        for (position, entry) in self.entries.iter().enumerate() {
            for finding in &entry.findings {
                ranks[*finding] = position + 1;
            }
        }
        self.findings.iter().zip(ranks).map(|(finding, rank)| {
            let requests = self.requests_of(finding);
            let (subject, event) = match *finding {
                Finding::Request(..) => (self.key_subject(&requests), None),
                Finding::Right(right, _) => (self.key_subject(&requests), Some(self.history.rights[right].event)),
                Finding::Period(position) => {
                    (capital(&self.weaker[position].headline), Some(self.weaker[position].event))
                }
                Finding::Recorded(position) => {
                    let recorded = &self.recorded[position];
                    (recorded.headline(|action| action.to_string()), Some(recorded.event))
                }
                Finding::Session(id) => (self.session_title(id), Some(self.history.sessions[&id].event)),
            };
            Exception {
                kind: finding.kind(),
                subject,
                why: self.explain_finding(finding),
                at: self.time_of(finding),
                requests: requests.iter().map(|request| request.number).collect(),
                event,
                rank,
                reviewed: self.entries[rank - 1].is_reviewed(),
                details: self.details(finding),
            }
        })
    }

    pub(super) fn requests_of(&self, finding: &Finding) -> Vec<&TrackedRequest> {
        finding.request_positions().iter().map(|position| &self.requests[*position]).collect()
    }

    pub(super) fn time_of(&self, finding: &Finding) -> Timestamp {
        match finding {
            Finding::Request(_, position) => self.requests[*position].time(),
            Finding::Right(_, positions) => self.requests[positions[0]].time(),
            Finding::Period(position) => self.weaker[*position].from,
            Finding::Recorded(position) => self.recorded[*position].at,
            Finding::Session(id) => self.history.sessions[id].started_at,
        }
    }

    /// Names the first request with its action's key, which programs can match.
    fn key_subject(&self, requests: &[&TrackedRequest]) -> String {
        let first = self.row(requests[0]);
        with_others(format!("#{} {}", first.number, first.describe()), &requests[1..])
    }

    pub(super) fn explain_finding(&self, finding: &Finding) -> String {
        let zone = self.selection.timezone;
        match *finding {
            Finding::Request(kind, position) => self.explain(kind, &self.requests[position], zone),
            Finding::Right(right, _) => self.explain_right(right, &self.requests_of(finding), zone),
            Finding::Period(position) => explain_period(&self.weaker[position], zone),
            Finding::Recorded(position) => self.explain_recorded(&self.recorded[position], zone),
            Finding::Session(id) => {
                let session = &self.history.sessions[&id];
                let holder = self.name(session.holder);
                let review = self.describe_review(session, zone);
                t!(report.why_unjustified, holder, scope = session.scope, reason = session.reason, review)
            }
        }
    }

    pub(super) fn session_title(&self, id: BreakGlassSessionId) -> String {
        t!(report.session_of, holder = self.name(self.history.sessions[&id].holder))
    }

    /// Explains several requests of one entry together.
    pub(super) fn explain_repeats(&self, kind: ExceptionKind, requests: &[&TrackedRequest]) -> String {
        let zone = self.selection.timezone;
        let first = requests[0];
        let count = requests.len();
        let people = BTreeSet::from_iter(requests.iter().map(|request| request.requester));
        let has_one_requester = people.len() == 1;
        let requesters = abridge(people.into_iter().map(|id| self.name(id)));
        let observed = &first.details.observed;
        match (kind, first.session.and_then(|id| self.history.sessions.get(&id))) {
            (ExceptionKind::BreakGlass, Some(session)) if !has_one_requester || session.holder != first.requester => {
                let holder = self.name(session.holder);
                let review = self.describe_review(session, zone);
                t!(report.why_break_glass_for, holder, requesters, reason = session.reason, review)
            }
            (ExceptionKind::SelfApproved, _) => t!(report.why_self_approved_often, requesters, total = count),
            (ExceptionKind::NoApproval, _) if observed.is_empty() => {
                t!(report.why_no_approval_often, requesters, total = count)
            }
            (ExceptionKind::NoApproval, _) => {
                let policies = abridge(observed.iter().cloned());
                t!(report.why_test_mode_often, requesters, total = count, policies, count = observed.len())
            }
            _ => self.explain(kind, first, zone),
        }
    }

    fn explain_recorded(&self, recorded: &RecordedSession, zone: Tz) -> String {
        let Some(session) = self.history.sessions.get(&recorded.id) else { return String::new() };
        let [from, until] = [recorded.stated.from, recorded.stated.until].map(|at| format_time(at, zone));
        let holder = self.name(session.holder);
        let review = self.describe_review(session, zone);
        t!(report.why_recorded, holder, from, until, reason = session.reason, review)
    }

    fn explain(&self, kind: ExceptionKind, request: &TrackedRequest, zone: Tz) -> String {
        let requester = self.name(request.requester);
        let observed = &request.details.observed;
        match kind {
            ExceptionKind::FailedCheck => request.describe_problems().join(" "),
            ExceptionKind::BreakGlass => self.explain_break_glass(request, zone),
            ExceptionKind::SelfApproved => t!(report.why_self_approved, requester),
            ExceptionKind::AfterRejection => self.explain_overruled(request),
            _ if observed.is_empty() => t!(report.why_no_approval, requester),
            _ => t!(
                report.why_test_mode,
                requester,
                count = observed.len(),
                policies = abridge(observed.iter().cloned())
            ),
        }
    }

    fn explain_overruled(&self, request: &TrackedRequest) -> String {
        let Some(rejection) = &request.overruled else { return String::new() };
        let requester = self.history.name(rejection.requester);
        t!(report.why_after_rejection, number = rejection.number, requester, name = self.name(rejection.rejected_by))
    }

    fn explain_break_glass(&self, request: &TrackedRequest, zone: Tz) -> String {
        let Some(session) = request.session.and_then(|id| self.history.sessions.get(&id)) else {
            return t!(report.why_unknown_session).to_owned();
        };
        let (holder, reason, review) =
            (self.name(session.holder), &session.reason, self.describe_review(session, zone));
        if request.has_other_approver {
            let approvers = self.describe_approvers(request);
            let requester = self.name(request.requester);
            let skipped = describe_freezes(&request.skipped_waits);
            t!(report.why_approved_and_let_through, approvers, requester, holder, skipped, reason, review)
        } else if session.holder == request.requester {
            t!(report.why_break_glass, holder, reason, review)
        } else {
            t!(report.why_let_through, holder, requester = self.name(request.requester), reason, review)
        }
    }

    fn describe_review(&self, session: &Session, zone: Tz) -> String {
        let reviewer = self.name(session.reviewer);
        let when = session.reviewed_at.map(|at| format_time(at, zone)).unwrap_or_default();
        match (session.justified, session.was_overdue()) {
            (None, false) => t!(report.review_open).to_owned(),
            (None, true) => t!(report.review_overdue).to_owned(),
            (Some(true), false) => t!(report.review_justified, reviewer, when),
            (Some(true), true) => t!(report.review_justified_late, reviewer, when),
            (Some(false), _) => t!(report.review_not_justified, reviewer, when),
        }
    }

    fn explain_right(&self, position: usize, requests: &[&TrackedRequest], zone: Tz) -> String {
        let given = &self.history.rights[position];
        let right = given.describe(|id| self.history.name(id), &self.history.right_groups[position]);
        let uses = requests.iter().flat_map(|request| &request.arranged).filter(|right| right.position == position);
        let approvers = BTreeSet::from_iter(uses.map(|right| right.approver));
        let (when, count) = (format_time(given.at, zone), requests.len());
        if approvers == [given.by].into() {
            return t!(report.why_own_right, right, when, count);
        }
        let approvers = abridge(approvers.into_iter().map(|id| self.history.name(id)));
        let requesters = BTreeSet::from_iter(requests.iter().map(|request| request.requester));
        let requesters = abridge(requesters.into_iter().map(|id| self.name(id)));
        t!(report.why_given_right, right, when, approvers, requesters, count)
    }

    pub(super) fn name(&self, member: Option<MemberId>) -> String {
        member.map_or_else(|| t!(report.unknown_person).to_owned(), |id| self.history.name(id))
    }
}

fn explain_period(period: &WeakerPeriod, zone: Tz) -> String {
    let by = &period.by;
    match period.until {
        _ if period.is_only_possible() => t!(report.why_possibly_weaker, by),
        Some(until) if until == period.from => t!(report.why_removed, by),
        Some(until) => t!(report.why_weaker_until, by, until = format_time(until, zone)),
        None => t!(report.why_weaker, by),
    }
}

/// Adds the numbers of further requests to the title of the first.
pub(super) fn with_others(subject: String, others: &[&TrackedRequest]) -> String {
    if others.is_empty() {
        return subject;
    }
    t!(report.and_others, subject, others = abridge(others.iter().map(|request| format!("#{}", request.number))))
}

impl TrackedRequest {
    /// Several approvers can have needed the same right.
    fn arranged_rights(&self) -> impl Iterator<Item = usize> + use<> {
        BTreeSet::from_iter(self.arranged.iter().map(|right| right.position)).into_iter()
    }
}
