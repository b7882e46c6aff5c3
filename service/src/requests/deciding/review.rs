//! Submits and retracts reviews. Only people can review, not tokens.

use crate::requests::transition::apply_transition;
use crate::{Caller, Error, System};
use governance::Roster;
use governance::ids::{MemberId, RequestId};
use governance::policy::Approval;
use governance::request::{Request, ReviewInput};
use governance::wire::requests::{RequestView, ReviewBody, check_text};

/// Approves or rejects a request, in the caller's own name or as someone's delegate.
///
/// Fails with [`governance::Refusal::Superseded`] if an approval of a superseded request doesn't name the newer
/// request, and with [`governance::Refusal::StepUpRequired`] if a policy requires a second-factor confirmation.
#[operation]
pub async fn review(system: &System, caller: &Caller, id: RequestId, body: ReviewBody) -> Result<RequestView, Error> {
    caller.require_in_person(t!(errors.review_requests))?;
    let comment = check_text("comment", &body.comment)?;
    apply_transition(system, caller, id, |request, facts| {
        let reviewer = resolve_on_behalf_of(&request, caller.member, body.on_behalf_of.as_deref(), &facts.roster)?;
        let input = ReviewInput::new(reviewer, body.verdict)
            .with_comment(&comment)
            .despite_newer(body.superseded_by)
            .with_confirmation(caller.confirmed);
        Ok(request.review(input, facts, system.now())?)
    })
    .await
}

/// Determines on whose behalf the reviewer decides: the member named in `on_behalf_of`, or else the first member for
/// whom they can review.
fn resolve_on_behalf_of(
    request: &Request,
    reviewer: MemberId,
    on_behalf_of: Option<&str>,
    roster: &Roster,
) -> Result<Approval, Error> {
    let Some(on_behalf_of) = on_behalf_of.filter(|on_behalf_of| !on_behalf_of.trim().is_empty()) else {
        return Ok(request.review_options(reviewer, roster).first().copied().unwrap_or_else(|| reviewer.into()));
    };
    let invalid = |message: String| Error::field("onBehalfOf", message);
    let principal =
        roster.find_member(on_behalf_of).ok_or_else(|| invalid(roster.member_lookup_error(on_behalf_of)))?.id;
    if principal != reviewer && !roster.acts_for(reviewer).any(|id| id == principal) {
        return Err(invalid(t!(requests.not_a_delegate, name = roster.member_name(principal))));
    }
    Ok(Approval { of: principal, by: reviewer })
}

/// Retracts the caller's own approval while the request is pending. Fails with
/// [`governance::Refusal::NothingToRetract`] or [`governance::Refusal::Closed`].
#[operation]
pub async fn retract(system: &System, caller: &Caller, id: RequestId) -> Result<RequestView, Error> {
    caller.require_in_person(t!(errors.review_requests))?;
    apply_transition(system, caller, id, |request, _| Ok(request.retract(caller.member, system.now())?)).await
}
