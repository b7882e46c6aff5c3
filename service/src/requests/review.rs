//! Reviewing in person.

use super::act::act;
use crate::{Caller, Error, System};
use governance::Roster;
use governance::ids::{MemberId, RequestId};
use governance::policy::Approval;
use governance::request::{Request, Verdict};
use governance::wire::requests::{RequestView, ReviewBody, check_text};

/// Approves or rejects a request, in the caller's name or in that of somebody whose delegate they are.
///
/// # Errors
/// [`Error::Invalid`] with the field `onBehalfOf`; request not found, not an eligible approver, already reviewed, closed;
/// [`governance::Refusal::Superseded`] for an approval that does not name the newer request;
/// [`governance::Refusal::StepUpRequired`] for one that a policy requires to be confirmed. Tokens never review.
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

/// In whose name a member decides: in the one that they ask for, or in the first of those that they can.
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

/// Takes one's own approval back while the request is pending.
///
/// # Errors
/// [`governance::Refusal::NothingToRetract`], [`governance::Refusal::Closed`]. Tokens never review.
#[tracing::instrument(skip_all)]
pub async fn retract(system: &System, caller: &Caller, id: RequestId) -> Result<RequestView, Error> {
    caller.in_person(t!(errors.review_requests))?;
    act(system, caller, id, |request, _| Ok(request.retract(caller.member, system.now())?)).await
}
