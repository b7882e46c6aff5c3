//! Approving, rejecting, and requesting changes.

use governance::ids::RequestId;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};

use crate::Refused;

/// What a reviewer chose.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ReviewChoice {
    Approve,
    Reject,
    /// Decides nothing: a comment that asks for changes.
    Changes,
    /// Neither: the form comes back as it was typed.
    Back,
}

/// Records the reader's review. Sent a second time it changes nothing and answers like the first. A rejection and a request
/// for changes need a `reason`. After a decision, the next request that needs the reader opens: the one with the number
/// `next`, or else the first. `list` is what the address says of the list beside the request. A delegate says with
/// `onBehalfOf` for whom they decide. A `code` or a `passkey` confirms an approval, where a policy requires that.
///
/// # Errors
/// 422 without a reason, 404 `request not found`, 403 `you are not an eligible approver for this request`,
/// 409 `already reviewed`; 409 for a request that is no longer pending, with who was faster and when, and for the
/// approval of a superseded one that does not name the newer one's number.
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
