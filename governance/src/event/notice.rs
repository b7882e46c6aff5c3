//! Renders notifications as sentences: "El requested your approval", "Approved by Bo. No action needed".

use super::quoting::to_plain_text;
use super::sentence::{join_violations, triggered_by_suffix};
use super::{EventDetail, NotificationKind};
use crate::support::state::{Basis, StateName, Verdict};

/// An event's details together with the actor's display name.
#[derive(Clone, Copy, Debug)]
pub struct AttributedEvent<'a> {
    /// The actor's name, "you" for the reader, or "Countersign" for the system.
    pub actor: &'a str,
    pub detail: &'a EventDetail,
}

/// A notification with all the data needed to render its sentence.
#[derive(Clone, Copy, Debug)]
pub struct Notice<'a> {
    pub kind: NotificationKind,
    /// Whether the reader opened the request.
    pub own: bool,
    /// Whether the request is still pending.
    pub pending: bool,
    /// The event that caused the notification. `None` if the cause was only time or a membership change.
    pub deed: Option<AttributedEvent<'a>>,
    /// `Some` if the reader no longer needs to act, with the event that resolved the notification, if any.
    pub handled: Option<Option<AttributedEvent<'a>>>,
    /// The number of the newest request that supersedes this one, if any.
    pub superseded_by: Option<u64>,
}

impl Notice<'_> {
    /// Returns the notification's sentence. It doesn't name the request, which is shown next to it.
    pub fn sentence(&self) -> String {
        if let Some(by) = self.handled {
            return self.handled_sentence(by);
        }
        let message = match self.kind {
            NotificationKind::Waiting => self.waiting_sentence(),
            NotificationKind::Expiring if self.own => t!(notifications.own_expires_soon).to_owned(),
            NotificationKind::Expiring => t!(notifications.expires_soon).to_owned(),
            NotificationKind::Escalated => self.escalated_sentence(),
            NotificationKind::Decided | NotificationKind::Lapsed | NotificationKind::Commented => {
                self.update_sentence()
            }
        };
        match self.superseded_by {
            // The request can still be approved, although the newer one is preferred.
            Some(newer) if self.kind == NotificationKind::Waiting => {
                t!(notifications.superseded, notification = message, newer)
            }
            _ => message,
        }
    }

    /// Returns the event's effect on the request, as a phrase to follow its number: "was approved", "has failed". The
    /// phrase stays true whatever happens later. `None` if the notification isn't about a decision or a run.
    pub fn outcome_phrase(&self) -> Option<&'static str> {
        let event = match (self.handled, self.kind) {
            (Some(by), _) => by.filter(|_| !self.pending),
            (None, NotificationKind::Decided | NotificationKind::Lapsed) => self.deed,
            (None, _) => None,
        };
        event.and_then(|event| outcome_phrase(event.detail))
    }

    /// Returns the event's free text: a comment, a cancellation reason or the detail of a result. A rejection's reason
    /// is a review comment, so it's shown with the review instead.
    pub fn text(&self) -> Option<&str> {
        self.quoted_event()?.text()
    }

    /// Returns [`Self::text`] as plain text for quoting in an email.
    pub fn plain_text(&self) -> Option<String> {
        let detail = self.quoted_event()?;
        detail.text().map(|text| to_plain_text(Some(detail.kind()), text))
    }

    /// Returns the event whose text the notification quotes.
    fn quoted_event(&self) -> Option<&EventDetail> {
        let event = match (self.handled, self.kind) {
            (Some(by), _) => by,
            (None, NotificationKind::Commented | NotificationKind::Decided) => self.deed,
            (None, _) => None,
        };
        event.map(|event| event.detail)
    }

    fn waiting_sentence(&self) -> String {
        match self.deed.map(|deed| (deed.actor, deed.detail)) {
            Some((_, EventDetail::RequestOpened { .. })) if self.own => {
                t!(notifications.own_approval_needed).to_owned()
            }
            Some((actor, EventDetail::RequestOpened { triggered_by, .. })) => {
                t!(notifications.approval_requested, actor, job = triggered_by_suffix(triggered_by.as_ref()))
            }
            Some((_, EventDetail::RequestReopened { .. })) => t!(notifications.approval_lost).to_owned(),
            Some(("you", EventDetail::RequestNudged { .. })) => t!(notifications.nudged_others).to_owned(),
            Some((actor, EventDetail::RequestNudged { .. })) => {
                t!(notifications.nudged, actor)
            }
            Some((_, EventDetail::RequestReminded { .. })) => t!(notifications.reminder).to_owned(),
            Some((_, EventDetail::ReviewRetracted)) => t!(notifications.approval_withdrawn).to_owned(),
            Some(_) => t!(notifications.needs_approval).to_owned(),
            None => t!(notifications.can_approve_now).to_owned(),
        }
    }

    fn escalated_sentence(&self) -> String {
        match self.deed.map(|deed| deed.detail) {
            Some(EventDetail::RequestEscalated { team, .. }) => {
                t!(notifications.escalated_to_team, team = team.name)
            }
            _ => t!(notifications.escalated).to_owned(),
        }
    }

    fn update_sentence(&self) -> String {
        let request_label = if self.own { t!(notifications.your_request) } else { t!(notifications.reviewed_request) };
        let Some(AttributedEvent { actor, detail }) = self.deed else { return request_label.to_owned() };
        match detail {
            EventDetail::RequestOpened { .. } => t!(notifications.awaits_your_session).to_owned(),
            EventDetail::RequestApproved { .. } => t!(notifications.approved, request = request_label),
            EventDetail::RequestWaiting { violations, .. } => {
                t!(timing.notice_can_stop, reasons = join_violations(violations))
            }
            EventDetail::RequestReady => t!(timing.notice_ready, request = request_label),
            EventDetail::RequestRejected => t!(notifications.rejected, request = request_label, actor),
            EventDetail::RequestCancelled { .. } => t!(notifications.cancelled, request = request_label, actor),
            EventDetail::RequestClaimed { executor: Some(executor_name), .. } => {
                t!(notifications.running_on_executor, request = request_label, place = executor_name)
            }
            EventDetail::RequestClaimed { executor: None, .. } => {
                t!(notifications.running, request = request_label, actor)
            }
            EventDetail::ClaimRefused { executor: Some(executor_name), violations } => {
                t!(
                    notifications.sending_refused,
                    request = request_label,
                    place = executor_name,
                    violations = join_violations(violations)
                )
            }
            EventDetail::ClaimRefused { executor: None, violations } => {
                t!(notifications.claim_refused, request = request_label, violations = join_violations(violations))
            }
            EventDetail::RequestSucceeded { executor: Some(executor_name), .. } => {
                t!(notifications.succeeded_on_executor, request = request_label, place = executor_name)
            }
            EventDetail::RequestSucceeded { executor: None, .. } => {
                t!(notifications.succeeded, request = request_label)
            }
            EventDetail::RequestFailed { executor: Some(executor_name), given_up: Some(why), .. } => {
                t!(notifications.given_up, request = request_label, actor, event = why.sentence(executor_name))
            }
            EventDetail::RequestFailed { executor: Some(executor_name), .. } => {
                t!(notifications.failed_on_executor, request = request_label, place = executor_name)
            }
            EventDetail::RequestFailed { executor: None, .. } => t!(notifications.failed, request = request_label),
            EventDetail::RequestExpired { approved: false, .. } => {
                t!(notifications.expired_undecided, request = request_label)
            }
            EventDetail::RequestExpired { session_over: true, .. } => {
                t!(notifications.expired_with_session, request = request_label)
            }
            EventDetail::RequestExpired { approved: true, .. } => {
                t!(notifications.expired_not_run, request = request_label)
            }
            EventDetail::RequestReopened { .. } => t!(notifications.reopened, request = request_label),
            EventDetail::RequestCommented { changes_requested: true, .. } => t!(notifications.changes_requested, actor),
            EventDetail::RequestCommented { .. } => t!(notifications.commented, actor),
            other => format!("{actor} {}", other.sentence()),
        }
    }

    fn handled_sentence(&self, by: Option<AttributedEvent<'_>>) -> String {
        let Some(AttributedEvent { actor, detail }) = by else {
            return t!(notifications.not_needed_anymore).to_owned();
        };
        let did = match detail {
            EventDetail::RequestReviewed { verdict, on_behalf_of, .. } => {
                let did = match verdict {
                    Verdict::Approve => t!(notifications.decision_approved),
                    Verdict::Reject => t!(notifications.decision_rejected),
                };
                let name =
                    on_behalf_of.as_ref().map(|of| t!(notifications.for_someone, name = of.name)).unwrap_or_default();
                t!(notifications.outcome_reviewed, decision = did, actor, for_someone = name)
            }
            EventDetail::ReviewRetracted => t!(notifications.outcome_withdrawn, actor),
            EventDetail::RequestCancelled { .. } => t!(notifications.outcome_cancelled, actor),
            EventDetail::RequestExpired { .. } => t!(notifications.outcome_expired).to_owned(),
            EventDetail::RequestApproved { .. } => t!(notifications.outcome_approved).to_owned(),
            EventDetail::RequestReevaluated { .. } => t!(notifications.outcome_reevaluated, actor),
            other => other.kind().title().to_owned(),
        };
        match (actor, self.pending) {
            ("you", _) => did,
            (_, true) => t!(notifications.handled_still_pending, outcome = did),
            (_, false) => t!(notifications.handled, outcome = did),
        }
    }
}

/// Describes an event's effect on a request, such as "was approved".
fn outcome_phrase(detail: &EventDetail) -> Option<&'static str> {
    let state = match detail {
        EventDetail::RequestApproved { basis: Basis::BreakGlass } => return Some(t!(notifications.was_let_through)),
        EventDetail::RequestApproved { .. } | EventDetail::RequestReviewed { verdict: Verdict::Approve, .. } => {
            return Some(t!(notifications.was_approved));
        }
        EventDetail::RequestReopened { .. } => return Some(t!(notifications.is_pending_again)),
        EventDetail::RequestWaiting { .. } => return Some(t!(timing.is_waiting)),
        EventDetail::RequestReady => return Some(t!(timing.can_run_now)),
        EventDetail::RequestSuperseded { .. } => return Some(t!(notifications.was_superseded)),
        EventDetail::ClaimRefused { .. } => return Some(t!(notifications.could_not_run)),
        EventDetail::RequestReviewed { verdict: Verdict::Reject, .. } => Some(StateName::Rejected),
        other => other.kind().resulting_state(),
    };
    state.map(StateName::phrase)
}
