//! Explains a review that failed because the request was already decided, or the reviewer had already reviewed it.

use chrono::Utc;
use governance::event::EventKind;
use governance::ids::RequestId;
use governance::request::Verdict;
use governance::wire::events::EventView;
use governance::wire::requests::{RequestView, ReviewView};
use governance::{Refusal, StateName, Timestamp};
use service::{Caller, Error, System, requests};

use crate::Refused;
use crate::kit::relative;

/// The interpretation of a failed review.
pub(super) enum Overtaken {
    /// The same review is already recorded, such as after a double click. Counts as success.
    Recorded(Box<RequestView>),
    /// The review wasn't recorded, for the reason in the error.
    Refused(Refused),
}

/// Detects a repeated review, or rewrites `error` to say who decided first and when. Other errors pass through
/// unchanged.
pub(super) async fn overtaken(
    system: &System,
    caller: &Caller,
    sent: (RequestId, Verdict, &str),
    error: Error,
) -> Overtaken {
    let (request, verdict, comment) = sent;
    let late = matches!(
        error,
        Error::Refused(Refusal::AlreadyReviewed | Refusal::Closed(_) | Refusal::RequestNotFound | Refusal::NotEligible)
    );
    // A caller who can't view the request gets only the original error.
    let detail = if late { requests::detail(system, caller, request).await.ok() } else { None };
    let Some(detail) = detail else { return Overtaken::Refused(error.into()) };
    let seen = detail.request;
    let mine = seen.reviews.iter().find(|review| review.by.id == caller.member.0);
    if mine.is_some_and(|mine| mine.verdict == verdict && (comment.trim().is_empty() || mine.comment == comment.trim()))
    {
        return Overtaken::Recorded(Box::new(seen));
    }
    let Some(says) = says(&seen, mine, &detail.timeline, system.now()) else {
        return Overtaken::Refused(error.into());
    };
    let kept = if comment.trim().is_empty() { "" } else { t!(decision.comment_kept) };
    Overtaken::Refused(Refused { message: format!("{says}{kept}"), ..error.into() })
}

/// Returns a sentence such as "Bo rejected this request 2 minutes ago.", or `None` if there was no earlier decision.
fn says(seen: &RequestView, mine: Option<&ReviewView>, timeline: &[EventView], now: Timestamp) -> Option<String> {
    let ago = |at: Timestamp| relative(at.with_timezone(&Utc), now);
    if let Some(mine) = mine {
        let when = ago(mine.at);
        return Some(match mine.verdict {
            Verdict::Approve => t!(decision.already_approved, when),
            Verdict::Reject => t!(decision.already_rejected, when),
        });
    }
    let last = |kind: EventKind| timeline.iter().rev().find(|event| event.kind == Some(kind));
    let name = |event: &EventView| event.actor.as_ref().map_or("Countersign", |actor| &actor.name).to_owned();
    let by = |kind: EventKind| last(kind).map(|event| (name(event), ago(event.at)));
    match seen.state {
        StateName::Pending => None,
        StateName::Rejected => {
            by(EventKind::RequestReviewed).map(|(name, when)| t!(decision.late_rejected, name, when))
        }
        StateName::Cancelled => {
            by(EventKind::RequestCancelled).map(|(name, when)| t!(decision.late_cancelled, name, when))
        }
        StateName::Expired => Some(t!(decision.late_expired, when = ago(seen.since))),
        StateName::Approved | StateName::Executing | StateName::Succeeded | StateName::Failed => {
            by(EventKind::RequestReviewed).map(|(name, when)| t!(decision.late_approved, name, when))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use chrono::TimeDelta;
    use governance::Request;
    use governance::samples::{ANA, BO, facts, noon, request_input};
    use governance::wire::Ref;
    use governance::wire::requests::Viewer;
    use uuid::Uuid;

    fn event(kind: EventKind) -> EventView {
        EventView {
            id: Uuid::nil(),
            sequence: 1,
            at: noon(),
            actor: Some(Ref::new(BO.0, "Bo")),
            token: None,
            kind: Some(kind),
            subject: String::new(),
            request: None,
            session: None,
            resource: None,
            sentence: String::new(),
            text: None,
            prominent: false,
            detail: serde_json::Value::Null,
            hash: String::new(),
        }
    }

    fn seen(state: StateName) -> RequestView {
        let facts = facts();
        let request = Request::open(request_input(), &facts, noon()).unwrap().request;
        let viewer = Viewer { member: ANA, token: false };
        RequestView { state, ..RequestView::of(&request, None, &facts, viewer, "", noon()) }
    }

    #[test]
    fn who_was_faster_is_named_with_the_time() {
        let now = noon() + TimeDelta::minutes(2);
        let timeline = [event(EventKind::RequestReviewed), event(EventKind::RequestCancelled)];
        let says = |state| says(&seen(state), None, &timeline, now);
        assert_eq!(says(StateName::Rejected).unwrap(), "Bo rejected this request 2 minutes ago.");
        assert_eq!(says(StateName::Cancelled).unwrap(), "Bo cancelled this request 2 minutes ago.");
        assert_eq!(
            says(StateName::Executing).unwrap(),
            "Bo gave the last approval that this request needed 2 minutes ago."
        );
        assert_eq!(says(StateName::Pending), None);
    }

    #[test]
    fn who_reviewed_before_is_told_so() {
        let mine = ReviewView {
            by: Ref::new(ANA.0, "Ana"),
            on_behalf_of: None,
            verdict: Verdict::Approve,
            comment: String::new(),
            at: noon(),
            confirmed: None,
        };
        let told = says(&seen(StateName::Pending), Some(&mine), &[], noon() + TimeDelta::hours(1));
        assert_eq!(told.unwrap(), "You already approved this request, 1 hour ago.");
    }
}
