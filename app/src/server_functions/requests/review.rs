//! Approves or rejects a request, or requests changes to it.

use governance::ids::RequestId;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};

use crate::Refused;

/// The button that a reviewer pressed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ReviewChoice {
    Approve,
    Reject,
    /// Requests changes with a comment, without a verdict.
    Changes,
    /// Returns to the form with its input intact, and submits nothing.
    Back,
}

/// Records the viewer's review, and redirects to the next request that needs one. Submitting the same review again
/// changes nothing and gives the same response.
///
/// - `reason` is required to reject or to request changes.
/// - `superseded_by` must be the newer request's number to approve a superseded request.
/// - `on_behalf_of` is the member for whom a delegate decides.
/// - `once` is the idempotency key of a request for changes.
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
    #[server(default)] once: String,
    #[server(default)] next: Option<u64>,
    #[server(default)] list: String,
    #[server(default)] code: String,
    #[server(default)] passkey: String,
) -> Result<(), Refused> {
    use super::next::{beside, needing};
    use super::overtaken::{Overtaken, overtaken};
    use super::reason::{decision, reason_of};
    use crate::components::requests::standing::Standing;
    use crate::form;
    use crate::session::{Given, caller, confirmed, system};
    use governance::StateName;
    use governance::request::Verdict;
    use governance::wire::requests::ReviewBody;
    use service::Idempotency;

    let (system, caller) = (system()?, caller().await?);
    if verdict == ReviewChoice::Changes {
        let reason = reason_of(&reason, &comment)?;
        let key = Idempotency::of_form(&once, &format!("changes to {request}"), &reason)?;
        let seen = service::requests::request_changes(&system, &caller, request, &reason, key.as_ref()).await?;
        let notice = t!(decision.changes_requested, number = seen.number);
        form::done(&beside(request, &list), &notice);
        return Ok(());
    }
    let (verdict, comment) = decision(verdict, &reason, comment)?;
    let caller = match verdict {
        Verdict::Approve => confirmed(Given { code: &code, passkey: &passkey }).await?,
        Verdict::Reject => caller,
    };
    let body = ReviewBody { superseded_by, on_behalf_of, ..ReviewBody::new(verdict, comment.clone()) };
    let seen = match service::requests::review(&system, &caller, request, body).await {
        Ok(seen) => seen,
        Err(error) => match overtaken(&system, &caller, (request, verdict, &comment), error).await {
            Overtaken::Recorded(seen) => *seen,
            Overtaken::Refused(refused) => return Err(refused),
        },
    };
    let mine = seen.reviews.iter().find(|review| review.by.id == caller.member.0);
    let whom = mine.and_then(|mine| mine.on_behalf_of.as_ref()).map(|of| t!(decision.on_behalf_of, name = of.name));
    let number = format!("{}{}", seen.number, whom.unwrap_or_default());
    let notice = match (verdict, seen.state) {
        (Verdict::Reject, _) => t!(decision.rejected, number),
        (Verdict::Approve, StateName::Pending) => {
            let left = Standing::of(&seen).map_or(1, |standing| standing.total - standing.done);
            t!(decision.approved_more_needed, number, count = left)
        }
        (Verdict::Approve, StateName::Succeeded) => {
            t!(decision.approved_and_run, number)
        }
        (Verdict::Approve, _) => t!(decision.approved_last, number),
    };
    match needing(&system, &caller, next).await {
        Some(next) => form::done_and_on(&beside(next, &list), &notice, super::page_of(request)),
        None => form::done(&beside(request, &list), &notice),
    }
    Ok(())
}
