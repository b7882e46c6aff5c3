//! The steps of a review on the request's page.

use governance::StateName;
use governance::ids::RequestId;
use governance::request::Verdict;
use governance::wire::requests::{RequestView, ReviewBody};
use service::{Caller, Idempotency, System, requests};

use super::next::{next_to_review, request_url_with_list};
use super::request_url;
use super::review_conflict::{ReviewConflict, resolve_review_conflict};
use crate::components::requests::confirmations::find_unconfirmed_reason;
use crate::{AppError, form};

/// `once` is the form's idempotency key.
pub(super) async fn request_changes(
    system: &System,
    caller: &Caller,
    request: RequestId,
    reason: &str,
    once: &str,
    back_to: &str,
) -> Result<(), AppError> {
    let key = Idempotency::for_form(once, &format!("changes to {request}"), &reason)?;
    let updated = requests::request_changes(system, caller, request, reason, key.as_ref()).await?;
    form::redirect_with_notice(back_to, &t!(decision.changes_requested, number = updated.number));
    Ok(())
}

/// Returns why an approval must wait, if a reason to confirm has come up since the page was loaded.
pub(super) async fn find_new_objection(
    system: &System,
    caller: &Caller,
    request: RequestId,
    confirmed: &str,
) -> Result<Option<String>, AppError> {
    let request = requests::show_with_context(system, caller, request).await?;
    // Otherwise the review's own refusal says more.
    Ok(find_unconfirmed_reason(&request, confirmed).filter(|_| request.can_approve.eligible))
}

/// A second click on the same button succeeds, too.
pub(super) async fn submit_review(
    system: &System,
    caller: &Caller,
    request: RequestId,
    body: ReviewBody,
) -> Result<RequestView, AppError> {
    let verdict = body.verdict;
    let comment = body.comment.clone();
    let error = match requests::review(system, caller, request, body).await {
        Ok(reviewed) => return Ok(reviewed),
        Err(error) => error,
    };

    match resolve_review_conflict(system, caller, (request, verdict, &comment), error).await {
        ReviewConflict::AlreadyRecorded(reviewed) => Ok(*reviewed),
        ReviewConflict::Failed(refused) => Err(refused),
    }
}

/// Goes to the next request that needs the caller's review, if they came from the inbox. Otherwise, stays.
pub(super) async fn redirect_after_review(
    system: &System,
    caller: &Caller,
    reviewed: &RequestView,
    verdict: Verdict,
    next: Option<u64>,
    list: &str,
) {
    let notice = describe_result(reviewed, verdict, caller);
    let next = if list.is_empty() { None } else { next_to_review(system, caller, next, list).await };
    match next {
        Some(next) => {
            form::redirect_with_linked_notice(&request_url_with_list(next, list), &notice, request_url(reviewed.id));
        }
        None => form::redirect_with_notice(&request_url_with_list(reviewed.id, list), &notice),
    }
}

fn describe_result(reviewed: &RequestView, verdict: Verdict, caller: &Caller) -> String {
    let own_review = reviewed.reviews.iter().find(|review| review.by.id == caller.member.0);
    let absent = own_review.and_then(|review| review.on_behalf_of.as_ref());
    let on_behalf_of = absent.map(|member| t!(decision.on_behalf_of, name = member.name)).unwrap_or_default();
    let number = format!("{}{on_behalf_of}", reviewed.number);

    match (verdict, reviewed.state) {
        (Verdict::Reject, _) => t!(decision.rejected, number),
        (Verdict::Approve, StateName::Pending) => {
            let left = reviewed.finish.as_ref().map_or(1, |finish| finish.members.len());
            t!(decision.approved_more_needed, number, count = left)
        }
        (Verdict::Approve, StateName::Succeeded) => t!(decision.approved_and_run, number),
        (Verdict::Approve, _) => t!(decision.approved_last, number),
    }
}
