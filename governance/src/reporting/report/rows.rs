//! The report's result for each request.

use super::Report;
use super::history::Session;
use super::requests::TrackedRequest;
use super::selection::Subject;
use crate::Timestamp;
use crate::delivery::credentials::IssuedCredentials;
use crate::event::EventDetail;
use crate::ids::{BreakGlassSessionId, MemberId, RequestId};
use crate::organization::action::Action;
use crate::payloads::payload::Digest;
use crate::reporting::evidence::{ApprovalBasis, Evidence};
use crate::support::state::StateName;
use crate::timing::zone::Tz;
use crate::wire::events::request_title;
use serde::Serialize;

/// The report holds all its rows in memory. The log has the whole reason.
const MAX_REASON_CHARS: usize = 1_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum CheckResult {
    Passed,
    Failed,
    /// The request was opened before the log held evidence.
    NotCheckable,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ReportRow {
    pub number: u64,
    pub check: CheckResult,
    pub problems: Vec<String>,
    /// `None` only for a failed request that isn't approved.
    pub basis: Option<ApprovalBasis>,
    pub action: Option<Action>,
    pub target: String,
    pub requester: Option<String>,
    /// Those whose approvals counted, such as "Priya (SRE at the time)".
    pub approvers: Vec<String>,
    /// The enforced policies with their versions.
    pub policies: Vec<String>,
    /// Whether break-glass skipped those, and not just a freeze.
    #[serde(skip)]
    pub(super) skipped_approvals: bool,
    pub opened_at: Timestamp,
    pub approved_at: Option<Timestamp>,
    pub ran_at: Option<Timestamp>,
    pub result: StateName,
    pub session: Option<BreakGlassSessionId>,
    pub session_reason: Option<String>,
    /// `None` until the break-glass session is reviewed.
    pub session_justified: Option<bool>,
    pub session_reviewer: Option<String>,
    pub digest: Option<Digest>,
    pub id: RequestId,
    /// The first changes that a policy change made, in words, and the number of further ones.
    pub changes: Vec<String>,
    /// Whether the target's environment has or counts as a name that looks like production.
    pub production: bool,
    /// The reasons why the request needs attention, with times in UTC.
    pub exceptions: Vec<String>,
    pub tickets: Vec<String>,
    pub reason: String,
    pub artifact: Option<String>,
    /// The commit of the job's ID token.
    pub commit: Option<String>,
    /// What each of the `policies` required, in words.
    pub requirements: Vec<String>,
    pub requester_id: Option<MemberId>,
    /// In the order of `approvers`. For a delegate's approval, this is the delegate.
    pub approver_ids: Vec<MemberId>,
    /// The holder of the break-glass session.
    pub let_through_by: Option<String>,
    pub let_through_by_id: Option<MemberId>,
    pub session_reviewer_id: Option<MemberId>,
    pub session_reviewed_at: Option<Timestamp>,
    /// Whether the session's review became overdue. `None` without a session.
    pub session_review_overdue: Option<bool>,
    /// One for each token that the claim returned.
    pub token_audiences: Vec<String>,
    pub token_subject: Option<String>,
    /// The end of a person's access with tokens, which began at `ran_at`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub access_until: Option<Timestamp>,
}

/// The texts of a request's opening and claim.
#[derive(Clone, Debug, Default)]
pub(super) struct RequestDetails {
    tickets: Vec<String>,
    pub reason: String,
    artifact: Option<String>,
    commit: Option<String>,
    /// The policies that applied only in test mode.
    pub observed: Vec<String>,
    pub credentials: Option<Box<IssuedCredentials>>,
}

impl RequestDetails {
    /// Returns the tokens' record if they gave a person a role. Its `expires_at` is the role's real end.
    pub fn role(&self) -> Option<&IssuedCredentials> {
        self.credentials.as_deref().filter(|issued| issued.review.is_for_person())
    }

    pub fn new(opening: &EventDetail, evidence: &Evidence) -> Self {
        let EventDetail::RequestOpened { reason, options, observed, .. } = opening else { return Self::default() };
        let reason = match reason.char_indices().nth(MAX_REASON_CHARS) {
            Some((end, _)) => format!("{}…", &reason[..end]),
            None => reason.clone(),
        };
        Self {
            tickets: options.tickets.clone(),
            reason,
            artifact: options.artifact.clone(),
            commit: evidence.origin.as_ref().and_then(|origin| origin.deployed_commit()).map(str::to_owned),
            observed: observed.iter().map(|policy| policy.name.clone()).collect(),
            credentials: None,
        }
    }
}

impl ReportRow {
    /// Names the action and its target. A policy change's target is only what it affected at the time, so it also says
    /// what changed: a binding to the organization can affect a single project.
    pub(super) fn describe(&self) -> String {
        self.describe_as(Action::EnvironmentPolicyUpdate.key())
    }

    /// `policy_change` is the name for that action.
    fn describe_as(&self, policy_change: &str) -> String {
        match self.action {
            None => self.target.clone(),
            Some(Action::EnvironmentPolicyUpdate) => {
                let affecting = t!(report.affecting, action = policy_change, target = self.target);
                if self.changes.is_empty() { affecting } else { format!("{affecting} – {}", self.changes.join("; ")) }
            }
            Some(action) => action.describe_with_target(&self.target),
        }
    }
}

impl TrackedRequest {
    pub fn time(&self) -> Timestamp {
        self.ran_at.or(self.approved_at).unwrap_or(self.opened_at)
    }

    pub fn describe_problems(&self) -> Vec<String> {
        self.problems.iter().map(|(event, problem)| t!(report.at_event, problem, event)).collect()
    }

    pub fn check(&self) -> CheckResult {
        match (self.problems.is_empty(), self.is_checkable) {
            (false, _) => CheckResult::Failed,
            (true, true) => CheckResult::Passed,
            (true, false) => CheckResult::NotCheckable,
        }
    }
}

impl Report {
    /// Names a request as pages do: "#21 Roll back checkout / production".
    pub(super) fn request_title(&self, request: &TrackedRequest) -> String {
        let Subject { action, target, .. } = &*request.subject;
        let is_named = |action: &Action| *action != Action::EnvironmentPolicyUpdate;
        let title =
            action.filter(is_named).and_then(|action| request_title(request.number, action, target, &self.actions));
        title.unwrap_or_else(|| {
            format!("#{} {}", request.number, self.row(request).describe_as(t!(report.policy_change)))
        })
    }

    /// Returns the requests in the order of their opening. People have their newest names.
    pub fn rows(&self) -> impl Iterator<Item = ReportRow> {
        self.requests.iter().map(|request| self.row(request))
    }

    pub(super) fn row(&self, request: &TrackedRequest) -> ReportRow {
        let name = |id| self.history.name(id);
        let session = request.session.and_then(|id| self.history.sessions.get(&id));
        let further = (request.further_changes > 0).then(|| t!(report.more_changes, count = request.further_changes));
        let approvers = || request.approvers.as_deref().into_iter().flatten();
        let holder = session.and_then(|session| session.holder);
        let credentials = request.details.credentials.as_ref();
        ReportRow {
            number: request.number,
            check: request.check(),
            problems: request.describe_problems(),
            basis: request.basis,
            action: request.subject.action,
            target: request.subject.target.clone(),
            requester: request.requester.map(name),
            approvers: approvers().map(|approver| approver.describe(name)).collect(),
            policies: request.policies.as_deref().cloned().unwrap_or_default(),
            skipped_approvals: request.session.is_some() && !request.has_other_approver,
            opened_at: request.opened_at,
            approved_at: request.approved_at,
            ran_at: request.ran_at,
            result: request.state,
            session: request.session,
            session_reason: session.map(|session| session.reason.clone()),
            session_justified: session.and_then(|session| session.justified),
            session_reviewer: session.and_then(|session| session.reviewer).map(name),
            digest: request.digest,
            access_until: request.details.role().map(|issued| issued.expires_at),
            id: request.id,
            changes: request.changes.iter().cloned().chain(further).collect(),
            production: request.subject.is_production,
            exceptions: self.explain_request(request, Tz::UTC),
            tickets: request.details.tickets.clone(),
            reason: request.details.reason.clone(),
            artifact: request.details.artifact.clone(),
            commit: request.details.commit.clone(),
            requirements: request.requirements.as_deref().cloned().unwrap_or_default(),
            requester_id: request.requester,
            approver_ids: approvers().map(|approver| approver.approval.by).collect(),
            let_through_by: holder.map(name),
            let_through_by_id: holder,
            session_reviewer_id: session.and_then(|session| session.reviewer),
            session_reviewed_at: session.and_then(|session| session.reviewed_at),
            session_review_overdue: session.map(Session::was_overdue),
            token_audiences: credentials.map(|issued| issued.audiences.clone()).unwrap_or_default(),
            token_subject: credentials.map(|issued| issued.subject.clone()),
        }
    }
}
