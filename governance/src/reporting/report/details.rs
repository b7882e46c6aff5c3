//! Adds what an auditor needs to judge an exception, and finds the reviews that are overdue.

use super::document::format_time;
use super::exceptions::Finding;
use super::removals::Removal;
use super::requests::TrackedRequest;
use super::{Report, WeakerPeriod};
use crate::Timestamp;
use crate::ids::BreakGlassSessionId;
use crate::support::letters::capital;
use crate::timing::time::length_in_words;
use serde::Serialize;

/// The facts that follow an exception's `why`.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Details {
    /// The facts in sentences.
    pub details: Option<String>,
    /// When the right of an arranged approval ended.
    pub taken_back_at: Option<Timestamp>,
    /// The approvers of a weakening.
    pub approvers: Vec<String>,
}

/// A break-glass session that no one has reviewed, although that was due. It can have run nothing.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct OverdueReview {
    pub session: BreakGlassSessionId,
    pub holder: String,
    pub reason: String,
    pub started_at: Timestamp,
    pub overdue_at: Timestamp,
}

impl Report {
    pub(super) fn details(&self, finding: &Finding) -> Details {
        match *finding {
            Finding::Right(position, _) => self.details_of_right(position).unwrap_or_default(),
            Finding::Period(position) => self.details_of_period(&self.weaker[position]),
            Finding::Request(..) | Finding::Recorded(_) | Finding::Session(_) => Details::default(),
        }
    }

    fn details_of_right(&self, position: usize) -> Option<Details> {
        let given = &self.history.rights[position];
        let (removal, at) = self.history.removals.find(given)?;
        let when = format_time(at, self.selection.timezone);
        let length = length_in_words(at - given.at);
        let sentence = match removal {
            Removal::Deactivation(id) => t!(report.taken_back_by_leaving, when, length, member = self.history.name(id)),
            _ => t!(report.taken_back, when, length),
        };
        Some(Details { details: Some(sentence), taken_back_at: Some(at), approvers: Vec::new() })
    }

    /// Says what changed, where, and who approved that.
    fn details_of_period(&self, period: &WeakerPeriod) -> Details {
        let mut sentences = Vec::new();
        let change = period.change.strip_prefix(&period.headline).unwrap_or_default().trim_matches(['.', ' ']);
        if !change.is_empty() {
            sentences.push(format!("{}.", capital(change)));
        }
        sentences.extend(period.subject.describe_production().map(|targets| t!(report.affects, targets)));
        let request = self.request_of_period(period);
        let approvers = request.map(|request| self.other_approvers(request)).unwrap_or_default();
        // The request can lie outside the report, or be too old to say.
        let is_known = period.request.is_none() || request.is_some_and(|request| request.is_checkable);
        if !approvers.is_empty() {
            sentences.push(t!(report.change_approved, approvers = approvers.join(", ")));
        } else if is_known {
            sentences.push(t!(report.change_not_approved).to_owned());
        }
        let details = (!sentences.is_empty()).then(|| sentences.join(" "));
        Details { details, taken_back_at: None, approvers }
    }

    fn request_of_period(&self, period: &WeakerPeriod) -> Option<&TrackedRequest> {
        self.weakening_requests.get(&period.request?).map(|position| &self.requests[*position])
    }

    /// Returns the names of a request's approvers, unless only its requester or break-glass let it run.
    pub(super) fn other_approvers(&self, request: &TrackedRequest) -> Vec<String> {
        if !request.has_other_approver {
            return Vec::new();
        }
        let approvers = request.approvers.as_deref().into_iter().flatten();
        approvers.map(|approver| approver.name(|id| self.history.name(id))).collect()
    }

    /// Returns the sessions for the selected targets that started before the period's end. The oldest comes first.
    pub(super) fn overdue_reviews(&self) -> Vec<OverdueReview> {
        let mut found = Vec::new();
        for (id, session) in &self.history.sessions {
            let (Some(overdue_at), None, None) = (session.overdue_at, session.justified, &self.problem) else {
                continue;
            };
            if self.sessions.contains(id) && self.selection.until.is_none_or(|until| session.started_at < until) {
                found.push(OverdueReview {
                    session: *id,
                    holder: self.name(session.holder),
                    reason: session.reason.clone(),
                    started_at: session.started_at,
                    overdue_at,
                });
            }
        }
        found.sort_by_key(|review| review.started_at);
        found
    }
}
