//! Approves or rejects a request, or requests changes to it.

use governance::ids::RequestId;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};

use crate::AppError;

/// The button that a reviewer pressed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ReviewChoice {
    Approve,
    Reject,
    /// Requests changes with a comment, without a verdict.
    Changes,
    /// Adds the text as a comment, without a verdict.
    Comment,
    /// Returns to the form with its input intact, and submits nothing.
    Back,
}

/// Records the viewer's review, and redirects to the next request that needs one. Submitting the same review again
/// changes nothing and gives the same response.
///
/// - `reason` explains a rejection, and is required to request changes.
/// - `superseded_by` must be the newer request's number to approve a superseded request.
/// - `change_requests` is the number of requests for changes that the page showed.
/// - `on_behalf_of` is the member for whom a delegate decides.
/// - `once` is the idempotency key of a comment or a request for changes.
/// - `next` is the number of the request to show next, if it still needs the viewer's review.
/// - `list` is the query string of the list shown next to the request.
/// - `code` or `passkey` confirms an approval if a policy requires that.
#[server(endpoint = "requests/review")]
pub async fn review_request(
    request: RequestId,
    verdict: ReviewChoice,
    #[server(default)] comment: String,
    #[server(default)] reason: String,
    #[server(default)]
    #[server(rename = "supersededBy")]
    superseded_by: Option<u64>,
    #[server(default)]
    #[server(rename = "onBehalfOf")]
    on_behalf_of: Option<String>,
    #[server(default)]
    #[server(rename = "changeRequests")]
    change_requests: Option<usize>,
    #[server(default)] once: String,
    #[server(default)] next: Option<u64>,
    #[server(default)] list: String,
    #[server(default)] code: String,
    #[server(default)] passkey: String,
) -> Result<(), AppError> {
    use super::next::{next_to_review, request_url_with_list};
    use super::reason::{parse_decision, refuse_hidden_reason, require_reason};
    use super::review_conflict::{ReviewConflict, resolve_review_conflict};
    use crate::form;
    use crate::session::{SecondFactorInput, caller, confirmed_caller, system};
    use governance::StateName;
    use governance::request::Verdict;
    use governance::wire::requests::ReviewBody;
    use service::Idempotency;

    if verdict == ReviewChoice::Comment {
        refuse_hidden_reason(&reason)?;
        return super::comment::add_comment(request, &comment, &once, &request_url_with_list(request, &list)).await;
    }
    let (system, caller) = (system()?, caller().await?);
    if verdict == ReviewChoice::Changes {
        let reason = require_reason(&reason, &comment)?;
        let key = Idempotency::for_form(&once, &format!("changes to {request}"), &reason)?;
        let updated = service::requests::request_changes(&system, &caller, request, &reason, key.as_ref()).await?;
        let notice = t!(decision.changes_requested, number = updated.number);
        form::redirect_with_notice(&request_url_with_list(request, &list), &notice);
        return Ok(());
    }
    let (verdict, comment) = parse_decision(verdict, &reason, comment)?;
    if let (Verdict::Approve, Some(shown)) = (verdict, change_requests) {
        let discussions = service::requests::discussions(&system, &caller, &[request]).await?;
        if discussions.get(&request).is_some_and(|discussion| discussion.changes_requested_by.len() > shown) {
            return Err(AppError::new(409, t!(decision.changes_requested_meanwhile)));
        }
    }
    let caller = match verdict {
        Verdict::Approve => confirmed_caller(SecondFactorInput { code: &code, passkey: &passkey }).await?,
        Verdict::Reject => caller,
    };
    let body = ReviewBody { superseded_by, on_behalf_of, ..ReviewBody::new(verdict, comment.clone()) };
    let updated = match service::requests::review(&system, &caller, request, body).await {
        Ok(updated) => updated,
        Err(error) => match resolve_review_conflict(&system, &caller, (request, verdict, &comment), error).await {
            ReviewConflict::AlreadyRecorded(updated) => *updated,
            ReviewConflict::Failed(refused) => return Err(refused),
        },
    };
    let own_review = updated.reviews.iter().find(|review| review.by.id == caller.member.0);
    let delegator = own_review
        .and_then(|own_review| own_review.on_behalf_of.as_ref())
        .map(|of| t!(decision.on_behalf_of, name = of.name));
    let number = format!("{}{}", updated.number, delegator.unwrap_or_default());
    let notice = match (verdict, updated.state) {
        (Verdict::Reject, _) => t!(decision.rejected, number),
        (Verdict::Approve, StateName::Pending) => {
            let left = updated.finish.as_ref().map_or(1, |finish| finish.members.len());
            t!(decision.approved_more_needed, number, count = left)
        }
        (Verdict::Approve, StateName::Succeeded) => {
            t!(decision.approved_and_run, number)
        }
        (Verdict::Approve, _) => t!(decision.approved_last, number),
    };
    match next_to_review(&system, &caller, next).await {
        Some(next) => {
            form::redirect_with_linked_notice(&request_url_with_list(next, &list), &notice, super::request_url(request))
        }
        None => form::redirect_with_notice(&request_url_with_list(request, &list), &notice),
    }
    Ok(())
}
