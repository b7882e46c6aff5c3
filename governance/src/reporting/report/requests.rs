//! Follows each request through its events.

use super::history::History;
use super::new_rights::NeededRight;
use super::quorum::{GivenApproval, OpenRequest, QuorumCheck};
use super::rejections::{Rejection, Rejections};
use super::rows::RequestDetails;
use super::selection::{Selection, Subject, Subjects};
use crate::Timestamp;
use crate::audit::SealedEntry;
use crate::event::{EventDetail, EventKind, PolicyRef};
use crate::gate::CLUSTER_ACTIONS;
use crate::ids::{BreakGlassSessionId, MemberId, RequestId};
use crate::organization::action::{Action, Executor};
use crate::organization::grants::AccessScope;
use crate::organization::people::Requesters;
use crate::payloads::payload::Digest;
use crate::policy::Approval;
use crate::reporting::evidence::{ApprovalBasis, Approver, CHANGE_KINDS, Evidence, parse_subject};
use crate::support::state::{StateName, Verdict};
use crate::wire::events::names_access;
use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

/// More problems would only lengthen the row of a request that has failed already.
const MAX_PROBLEMS_PER_REQUEST: usize = 10;

/// One request can apply a whole file of policies.
const MAX_CHANGES_PER_REQUEST: usize = 3;

#[derive(Clone, Debug, Default)]
pub(super) struct Requests {
    all: Vec<TrackedRequest>,
    positions: HashMap<RequestId, usize>,
    subjects: Interner<Subject>,
    policies: Interner<Vec<String>>,
    approvers: Interner<Vec<Approver>>,
    rejections: Rejections,
}

/// A request, in little memory: it shares the values that repeat.
#[derive(Clone, Debug)]
pub(super) struct TrackedRequest {
    pub id: RequestId,
    pub number: u64,
    pub subject: Arc<Subject>,
    pub requester: Option<MemberId>,
    pub digest: Option<Digest>,
    pub opened_at: Timestamp,
    pub approved_at: Option<Timestamp>,
    pub ran_at: Option<Timestamp>,
    pub state: StateName,
    pub basis: Option<ApprovalBasis>,
    pub session: Option<BreakGlassSessionId>,
    pub policies: Option<Arc<Vec<String>>>,
    pub requirements: Option<Arc<Vec<String>>>,
    pub approvers: Option<Arc<Vec<Approver>>>,
    /// Under break-glass, only if the approvals met every policy.
    pub has_other_approver: bool,
    /// The freezes and other waits that break-glass skipped.
    pub skipped_waits: Vec<String>,
    /// The new rights that its approvals needed. At the end of the log, only those that are reported stay.
    pub arranged: Vec<NeededRight>,
    /// A rejected release that this one can include, if only that one's requester approved.
    pub overruled: Option<Box<Rejection>>,
    pub details: RequestDetails,
    /// Whether the request was opened after the baseline, and no process of an earlier release handled it.
    pub is_checkable: bool,
    /// Each problem, with the first event that showed it.
    pub problems: Vec<(u64, String)>,
    /// The first changes that a policy change made, in words.
    pub changes: Vec<String>,
    pub further_changes: u32,
    /// Whether it allows changes on a cluster, which a gate there lets pass if the request is for access.
    pub allows_cluster_changes: bool,
    /// Whether its run failed. Access that someone stopped didn't.
    pub has_failed: bool,
    /// The times of the events with a problem, within the period for which the log is read.
    problem_times: Vec<Timestamp>,
    open: Option<Box<OpenRequest>>,
}

#[derive(Clone, Debug)]
struct Interner<T>(BTreeSet<Arc<T>>);

impl<T> Default for Interner<T> {
    fn default() -> Self {
        Self(BTreeSet::new())
    }
}

impl<T: Ord> Interner<T> {
    fn share(&mut self, value: T) -> Arc<T> {
        self.0.get(&value).cloned().unwrap_or_else(|| {
            let value = Arc::new(value);
            self.0.insert(value.clone());
            value
        })
    }
}

impl Requests {
    pub fn read(
        &mut self,
        entry: &SealedEntry,
        detail: &EventDetail,
        evidence: Evidence,
        history: &History,
        selection: &Selection,
    ) {
        let Some(id) = entry.request else { return };
        let is_new = !self.positions.contains_key(&id);
        let position = *self.positions.entry(id).or_insert(self.all.len());
        if is_new {
            let subject = Subject::new(entry, evidence.request.as_ref()).with_environment_ids(&history.targets);
            let subject = self.subjects.share(subject);
            self.all.push(TrackedRequest::new(id, entry, subject, &evidence, history));
        }
        self.rejections.read(id, entry, detail, &evidence);
        let request = &mut self.all[position];
        let needs_evidence = matches!(
            detail.kind(),
            EventKind::RequestOpened
                | EventKind::RequestApproved
                | EventKind::RequestClaimed
                | EventKind::RequestReevaluated
        );
        let lacks_facts = history.is_stale || (history.is_upgrading() && evidence.is_empty());
        request.is_checkable &= !(needs_evidence && lacks_facts);
        let mut problems = Vec::from_iter(request.check_order(detail, is_new).map(str::to_owned));
        match (detail, request.open.as_deref_mut()) {
            (EventDetail::RequestOpened { policies, triggered_by, .. }, _) if is_new => {
                request.details = RequestDetails::new(detail, &evidence);
                let starter = triggered_by.as_ref().and_then(|starter| starter.id);
                problems.extend(request.start(entry, starter, policies, &evidence, history));
            }
            (EventDetail::RequestApproved { .. } | EventDetail::RequestClaimed { .. }, Some(open)) => {
                let QuorumCheck { basis, approvers, has_other_approver, problems: found } =
                    if request.is_checkable { open.check(entry, &evidence, history) } else { open.describe(entry) };
                let policies = open.policies.iter().chain(open.let_through.iter().flat_map(|(_, further)| further));
                let requirements = policies
                    .clone()
                    .filter_map(|one| history.requirements_of((one.id, one.version), evidence.scope.as_ref()));
                request.requirements = Some(self.policies.share(requirements.collect()));
                request.policies = Some(self.policies.share(policies.map(describe_policy).collect()));
                if detail.kind() == EventKind::RequestApproved && !request.subject.is_outside_production {
                    let counted = if entry.session.is_none() || has_other_approver { &approvers[..] } else { &[] };
                    request.arranged = open.find_arranged(entry, &evidence, counted, history);
                }
                let approvals = approvers.iter().map(|approver| approver.approval);
                request.overruled = self.rejections.find_overruled(id, approvals).map(Box::new);
                request.has_other_approver =
                    has_other_approver && (entry.session.is_none() || request.overruled.is_none());
                request.details.credentials = evidence.credentials;
                request.approvers = Some(self.approvers.share(approvers));
                (request.basis, request.session) = (Some(basis), entry.session);
                problems.extend(found);
            }
            // After the claim, this names the policies that began to apply since the opening.
            (EventDetail::BreakGlassBypassed { policies, .. }, None) => {
                request.has_other_approver &= policies.is_empty();
                let earlier = request.policies.as_deref().into_iter().flatten().cloned();
                request.policies =
                    Some(self.policies.share(earlier.chain(policies.iter().map(describe_policy)).collect()));
            }
            (_, Some(open)) => {
                problems.extend(
                    open.follow(entry, detail, &evidence, history).into_iter().filter(|_| request.is_checkable),
                );
            }
            (_, None) => {}
        }
        if let EventDetail::BreakGlassBypassed { freezes, .. } = detail {
            request.skipped_waits.extend_from_slice(freezes);
        }
        request.advance(entry, detail);
        request.note_change(entry, detail);
        request.problem_times.extend((!problems.is_empty() && selection.contains(entry.at)).then_some(entry.at));
        // A long log then needs memory only for the texts of the period.
        if request.ran_at.is_some() && !request.is_in_period(selection) {
            request.details = RequestDetails::default();
        }
        for problem in problems {
            if request.problems.len() < MAX_PROBLEMS_PER_REQUEST
                && request.problems.iter().all(|(_, known)| *known != problem)
            {
                request.problems.push((entry.sequence, problem));
            }
        }
    }

    /// Makes the event's request count for every resource.
    pub fn mark_organization_wide(&mut self, entry: &SealedEntry) {
        if let Some(position) = entry.request.and_then(|id| self.positions.get(&id)) {
            let subject = &mut self.all[*position].subject;
            *subject = self.subjects.share(subject.organization_wide());
        }
    }

    /// Whether the request with this number is starting a break-glass session for `holder`, and has failed no check.
    pub fn is_starting_session(&self, number: u64, holder: Option<MemberId>) -> bool {
        self.all.iter().rfind(|request| request.number == number).is_some_and(|request| {
            let is_start = request.subject.action == Some(Action::BreakGlassInitiate) && request.requester == holder;
            is_start && request.state == StateName::Executing && request.problems.is_empty()
        })
    }

    pub fn subject_of(&self, entry: &SealedEntry) -> Option<Arc<Subject>> {
        Some(self.all[*self.positions.get(&entry.request?)?].subject.clone())
    }

    pub fn approximate_bytes(&self) -> usize {
        /// For its position, its rejections and its short texts.
        const FURTHER_BYTES: usize = 300;
        self.all.iter().map(|request| size_of::<TrackedRequest>() + request.details.reason.len() + FURTHER_BYTES).sum()
    }

    /// Returns the requests of the period, and the subjects of all requests.
    pub fn finish(mut self, selection: &Selection, history: &History) -> (Vec<TrackedRequest>, Subjects) {
        self.all.retain(|request| request.is_in_period(selection));
        for request in &mut self.all {
            request.arranged = history.choose_reported(&request.arranged);
        }
        (self.all, self.subjects.0)
    }
}

fn allows_cluster_changes(entry: &SealedEntry, evidence: &Evidence) -> bool {
    let Some(opening) = &evidence.request else { return false };
    // All access has `token.issue`.
    let is_change = |action: &Action| CLUSTER_ACTIONS.contains(action) && *action != Action::TokenIssue;
    let has_cluster = entry.target.is_some_and(|target| target.cluster.is_some());
    has_cluster && opening.other_actions.iter().chain([&opening.action]).any(is_change)
}

impl TrackedRequest {
    fn is_in_period(&self, selection: &Selection) -> bool {
        self.ran_at.or(self.approved_at).iter().chain(&self.problem_times).any(|at| selection.contains(*at))
    }

    fn new(id: RequestId, entry: &SealedEntry, subject: Arc<Subject>, evidence: &Evidence, history: &History) -> Self {
        let number = evidence.request.as_ref().map(|opening| opening.number);
        Self {
            id,
            number: number.or_else(|| Some(parse_subject(&entry.subject)?.0)).unwrap_or_default(),
            subject,
            requester: None,
            digest: evidence.digest,
            opened_at: entry.at,
            approved_at: None,
            ran_at: None,
            state: StateName::Pending,
            basis: None,
            session: None,
            policies: None,
            requirements: None,
            approvers: None,
            has_other_approver: false,
            skipped_waits: Vec::new(),
            arranged: Vec::new(),
            overruled: None,
            details: RequestDetails::default(),
            is_checkable: history.since.is_some(),
            problems: Vec::new(),
            changes: Vec::new(),
            further_changes: 0,
            allows_cluster_changes: allows_cluster_changes(entry, evidence),
            has_failed: false,
            problem_times: Vec::new(),
            open: None,
        }
    }

    /// Reads the opening, and returns its problems. `starter` is the member who started the requesting job.
    fn start(
        &mut self,
        entry: &SealedEntry,
        starter: Option<MemberId>,
        policies: &[PolicyRef],
        evidence: &Evidence,
        history: &History,
    ) -> Vec<String> {
        let opening = evidence.request.as_ref();
        self.requester = starter.or(entry.actor);
        self.open = Some(Box::new(OpenRequest {
            requesters: Requesters::from(self.requester)
                .and(entry.actor)
                .with_co_requester(opening.and_then(|opening| opening.co_requester)),
            token: entry.token,
            actions: opening
                .iter()
                .flat_map(|opening| opening.other_actions.iter().copied().chain([opening.action]))
                .collect(),
            digest: self.digest,
            policies: policies.to_vec(),
            approvals: Vec::new(),
            let_through: None,
        }));
        match opening.filter(|_| self.digest.is_some()) {
            _ if !self.is_checkable => Vec::new(),
            None => vec![t!(report.no_evidence).to_owned()],
            Some(opening) if Some(opening.requester) != self.requester => vec![t!(report.other_requester).to_owned()],
            Some(_) => {
                let lacks_grant = |(id, scope): &(MemberId, &AccessScope)| {
                    !history.with_access(history.roster([*id].into_iter(), &[]), scope).has_grant(*id, scope)
                };
                let outsider = entry.actor.zip(evidence.scope.as_ref()).filter(lacks_grant);
                let problem = outsider.map(|(id, _)| t!(grants.opened_without_access, name = history.name(id)));
                outdated_versions(policies, history).into_iter().chain(problem).collect()
            }
        }
    }

    /// Returns the problem if the request's state doesn't allow this event. That needs no evidence.
    fn check_order(&self, detail: &EventDetail, is_new: bool) -> Option<&'static str> {
        match detail {
            EventDetail::RequestOpened { .. } => (!is_new).then_some(t!(report.opened_twice)),
            _ if is_new => Some(t!(report.never_opened)),
            EventDetail::RequestApproved { .. } if self.open.is_none() => Some(t!(report.approved_after_end)),
            EventDetail::RequestClaimed { .. } if self.ran_at.is_some() => Some(t!(report.claimed_twice)),
            EventDetail::RequestClaimed { .. } if self.state != StateName::Approved => {
                Some(t!(report.claimed_unapproved))
            }
            EventDetail::RequestSucceeded { .. } | EventDetail::RequestFailed { .. } if self.ran_at.is_none() => {
                Some(t!(report.never_claimed))
            }
            EventDetail::RequestSucceeded { .. } | EventDetail::RequestFailed { .. }
                if self.state != StateName::Executing =>
            {
                Some(t!(report.ended_twice))
            }
            EventDetail::BreakGlassBypassed { .. } => None,
            _ if self.ran_at.is_some() && CHANGE_KINDS.contains(&detail.kind()) => {
                let is_own_action =
                    self.subject.action.is_some_and(|action| action.executor() == Executor::Countersign);
                (!is_own_action || self.state != StateName::Executing).then_some(t!(report.foreign_change))
            }
            // The other kinds record what Countersign changed when it ran the request.
            _ => (self.ran_at.is_none() && !detail.kind().key().starts_with("request."))
                .then_some(t!(report.never_claimed)),
        }
    }

    fn note_change(&mut self, entry: &SealedEntry, detail: &EventDetail) {
        let is_about_request = |prefix| detail.kind().key().starts_with(prefix);
        if self.subject.action != Some(Action::EnvironmentPolicyUpdate)
            || self.ran_at.is_none()
            || ["request.", "break_glass."].into_iter().any(is_about_request)
        {
            return;
        }
        if self.changes.len() == MAX_CHANGES_PER_REQUEST {
            self.further_changes += 1;
            return;
        }
        let mut sentence = detail.sentence();
        // A schedule's event goes on to list its fields, which would fill the row.
        if matches!(detail, EventDetail::ScheduleCreated { .. } | EventDetail::ScheduleChanged { .. }) {
            sentence.truncate(sentence.find(". ").unwrap_or(sentence.len()));
        }
        self.changes.push(format!("{}: {sentence}", entry.subject));
    }

    fn advance(&mut self, entry: &SealedEntry, detail: &EventDetail) {
        self.state = match detail {
            EventDetail::RequestReopened { .. } => StateName::Pending,
            EventDetail::RequestReviewed { verdict: Verdict::Reject, .. } => StateName::Rejected,
            _ => detail.kind().resulting_state().unwrap_or(self.state),
        };
        match detail {
            EventDetail::RequestApproved { .. } => self.approved_at = Some(entry.at),
            EventDetail::RequestClaimed { .. } => _ = self.ran_at.get_or_insert(entry.at),
            EventDetail::RequestReopened { .. } if self.ran_at.is_none() => {
                (self.approved_at, self.basis) = (None, None)
            }
            _ => {}
        }
        if detail.kind() == EventKind::RequestFailed {
            self.has_failed = !(detail.ends_access() && names_access(&self.subject.target));
        }
        if let Some(issued) = &mut self.details.credentials
            && issued.review.is_for_person()
            && self.state.is_final()
        {
            issued.expires_at = issued.expires_at.min(entry.at);
        }
        if !self.state.is_open() {
            self.open = None;
        }
    }
}

impl OpenRequest {
    /// Reads a change of the request's reviews or policies, and returns its problems.
    fn follow(
        &mut self,
        entry: &SealedEntry,
        detail: &EventDetail,
        evidence: &Evidence,
        history: &History,
    ) -> Vec<String> {
        match (detail, entry.actor) {
            (
                EventDetail::RequestReviewed { verdict: Verdict::Approve, on_behalf_of, confirmed, via, .. },
                Some(by),
            ) => {
                let approval = Approval { by, of: on_behalf_of.as_ref().map_or(by, |member| member.id) };
                self.withdraw(by);
                self.approvals.push(GivenApproval {
                    approval,
                    at: entry.at,
                    is_confirmed: confirmed.is_some(),
                    is_from_chat: via.is_some(),
                });
                if entry.token.is_some() {
                    return vec![t!(report.by_token, name = history.name(by))];
                }
                if approval.is_delegated() && !history.has_delegation(approval, entry.at) {
                    return vec![t!(
                        report.no_delegation,
                        name = history.name(by),
                        delegator = history.name(approval.of)
                    )];
                }
            }
            (EventDetail::BreakGlassBypassed { policies, .. }, Some(by))
                if evidence.let_through_for.is_some() && entry.token.is_none() =>
            {
                let is_further = |policy: &&PolicyRef| self.policies.iter().all(|own| own.id != policy.id);
                self.let_through = Some((by, policies.iter().filter(is_further).cloned().collect()));
            }
            (EventDetail::ReviewRetracted, Some(by)) => self.withdraw(by),
            (EventDetail::RequestReevaluated { policies, dropped, unconfirmed }, _) => {
                unconfirmed.iter().for_each(|member| self.withdraw(member.id));
                // The event also lists policies in test mode.
                let is_enforced = |policy: &&PolicyRef| match &evidence.quorums {
                    Some(quorums) => quorums.iter().any(|quorum| quorum.policy == policy.id),
                    None => self.policies.iter().any(|earlier| earlier.id == policy.id),
                };
                let newer: Vec<PolicyRef> = policies.iter().filter(is_enforced).cloned().collect();
                // Only a newer version can replace or drop a policy.
                self.policies.retain(|earlier| {
                    let is_current =
                        history.current_policy(earlier.id).is_some_and(|policy| policy.version == earlier.version);
                    is_current || policies.iter().chain(dropped).all(|policy| policy.id != earlier.id)
                });
                self.policies.extend(newer);
                return outdated_versions(policies, history);
            }
            _ => {}
        }
        Vec::new()
    }
}

fn describe_policy(policy: &PolicyRef) -> String {
    t!(events.skipped_policy, policy = policy.name, version = policy.version)
}

/// Returns a problem for each policy that isn't at the newest version that the log defines.
fn outdated_versions(policies: &[PolicyRef], history: &History) -> Vec<String> {
    let is_outdated =
        |policy: &&PolicyRef| history.current_policy(policy.id).is_none_or(|current| current.version != policy.version);
    policies
        .iter()
        .filter(is_outdated)
        .map(|policy| t!(report.other_version, policy = policy.name, version = policy.version))
        .collect()
}
