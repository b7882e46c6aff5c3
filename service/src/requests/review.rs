//! Submits and retracts reviews. Only people can review, not tokens.

use super::act::act;
use crate::{Caller, Error, System};
use governance::Roster;
use governance::ids::{MemberId, RequestId};
use governance::policy::Approval;
use governance::request::{Request, Verdict};
use governance::wire::requests::{RequestView, ReviewBody, check_text};

/// Approves or rejects a request, in the caller's own name or as someone's delegate.
///
/// Fails with [`governance::Refusal::Superseded`] if an approval of a superseded request doesn't name the newer
/// request, and with [`governance::Refusal::StepUpRequired`] if a policy requires a second-factor confirmation.
#[tracing::instrument(skip_all)]
pub async fn review(system: &System, caller: &Caller, id: RequestId, body: ReviewBody) -> Result<RequestView, Error> {
    caller.in_person(t!(errors.review_requests))?;
    let comment = check_text("comment", &body.comment)?;
    let (verdict, newer): (Verdict, Option<u64>) = (body.verdict, body.superseded_by);
    act(system, caller, id, |request, facts| {
        let name = name(&request, caller.member, body.on_behalf_of.as_deref(), &facts.roster)?;
        Ok(request.review_knowing(facts, name, verdict, &comment, newer, caller.confirmed, system.now())?)
    })
    .await
}

/// Determines on whose behalf the reviewer decides: the member named in `on_behalf_of`, or else the first member for
/// whom they can review.
fn name(request: &Request, by: MemberId, wanted: Option<&str>, roster: &Roster) -> Result<Approval, Error> {
    let Some(wanted) = wanted.filter(|wanted| !wanted.trim().is_empty()) else {
        return Ok(request.names(by, roster).first().copied().unwrap_or_else(|| by.into()));
    };
    let invalid = |says: String| Error::field("onBehalfOf", says);
    let of = roster.find_member(wanted).ok_or_else(|| invalid(roster.no_member(wanted)))?.id;
    if of != by && !roster.acts_for(by).any(|id| id == of) {
        return Err(invalid(t!(requests.not_a_delegate, name = roster.member_name(of))));
    }
    Ok(Approval { of, by })
}

/// Retracts the caller's own approval while the request is pending. Fails with
/// [`governance::Refusal::NothingToRetract`] or [`governance::Refusal::Closed`].
#[tracing::instrument(skip_all)]
pub async fn retract(system: &System, caller: &Caller, id: RequestId) -> Result<RequestView, Error> {
    caller.in_person(t!(errors.review_requests))?;
    act(system, caller, id, |request, _| Ok(request.retract(caller.member, system.now())?)).await
}
