//! The report's result for each request.

use super::Report;
use super::requests::TrackedRequest;
use crate::Timestamp;
use crate::action::Action;
use crate::evidence::ApprovalBasis;
use crate::ids::{BreakGlassSessionId, RequestId};
use crate::payload::Digest;
use crate::state::StateName;
use serde::Serialize;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum CheckResult {
    Passed,
    Failed,
    /// The request was opened before the log held evidence.
    NotCheckable,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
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
    /// The enforced policies with their versions. Under break-glass, they were skipped.
    pub policies: Vec<String>,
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
}

impl ReportRow {
    /// Names the action and its target. A policy change's target is only what it affected at the time, so it also says
    /// what changed: a binding to the organization can affect a single project.
    pub(super) fn describe(&self) -> String {
        match self.action {
            None => self.target.clone(),
            Some(action @ Action::EnvironmentPolicyUpdate) => {
                let affecting = t!(report.affecting, action, target = self.target);
                if self.changes.is_empty() { affecting } else { format!("{affecting} – {}", self.changes.join("; ")) }
            }
            Some(action) => action.describe_with_target(&self.target),
        }
    }
}

impl TrackedRequest {
    pub fn check(&self) -> CheckResult {
        match (self.problems.is_empty(), self.is_checkable) {
            (false, _) => CheckResult::Failed,
            (true, true) => CheckResult::Passed,
            (true, false) => CheckResult::NotCheckable,
        }
    }
}

impl Report {
    /// Returns the requests in the order of their opening. People have their newest names.
    pub fn rows(&self) -> impl Iterator<Item = ReportRow> {
        self.requests.iter().map(|request| self.row(request))
    }

    pub(super) fn row(&self, request: &TrackedRequest) -> ReportRow {
        let name = |id| self.history.name(id);
        let session = request.session.and_then(|id| self.history.sessions.get(&id));
        let further = (request.further_changes > 0).then(|| t!(report.more_changes, count = request.further_changes));
        ReportRow {
            number: request.number,
            check: request.check(),
            problems: request.problems.iter().map(|(event, problem)| t!(report.at_event, problem, event)).collect(),
            basis: request.basis,
            action: request.subject.action,
            target: request.subject.target.clone(),
            requester: request.requester.map(name),
            approvers: request
                .approvers
                .as_deref()
                .into_iter()
                .flatten()
                .map(|approver| approver.describe(name))
                .collect(),
            policies: request.policies.as_deref().cloned().unwrap_or_default(),
            opened_at: request.opened_at,
            approved_at: request.approved_at,
            ran_at: request.ran_at,
            result: request.state,
            session: request.session,
            session_reason: session.map(|session| session.reason.clone()),
            session_justified: session.and_then(|session| session.justified),
            session_reviewer: session.and_then(|session| session.reviewer).map(name),
            digest: request.digest,
            id: request.id,
            changes: request.changes.iter().cloned().chain(further).collect(),
        }
    }
}
