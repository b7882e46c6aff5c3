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

/// Records the viewer's review. Submitting the same review again changes nothing and gives the same response.
///
/// - `reason` explains a rejection, and is required to request changes.
/// - `superseded_by` must be the newer request's number to approve a superseded request.
/// - `confirmed` names the reasons to confirm that the page showed.
/// - `on_behalf_of` is the member for whom a delegate decides.
/// - `once` is the idempotency key of a comment or a request for changes.
/// - `next` is the number of the request to show next, if it still needs the viewer's review.
/// - `list` is the query string of the inbox's list that the viewer came from. Without it, they stay on the request.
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
    #[server(default)] confirmed: String,
    #[server(default)] once: String,
    #[server(default)] next: Option<u64>,
    #[server(default)] list: String,
    #[server(default)] code: String,
    #[server(default)] passkey: String,
) -> Result<(), AppError> {
    use super::next::request_url_with_list;
    use super::reason::{parse_decision, refuse_hidden_reason, require_reason};
    use super::review_steps::{find_new_objection, redirect_after_review, request_changes, submit_review};
    use crate::session::{SecondFactorInput, caller, confirmed_caller, system};
    use governance::request::Verdict;
    use governance::wire::requests::ReviewBody;

    let own_page = request_url_with_list(request, &list);
    if verdict == ReviewChoice::Comment {
        refuse_hidden_reason(&reason)?;
        return super::comment::add_comment(request, &comment, &once, &own_page).await;
    }

    let system = system()?;
    let mut caller = caller().await?;
    if verdict == ReviewChoice::Changes {
        let reason = require_reason(&reason, &comment)?;
        return request_changes(&system, &caller, request, &reason, &once, &own_page).await;
    }

    let (verdict, comment) = parse_decision(verdict, &reason, comment)?;
    if verdict == Verdict::Approve {
        if let Some(objection) = find_new_objection(&system, &caller, request, &confirmed).await? {
            return Err(AppError::new(409, objection));
        }
        caller = confirmed_caller(SecondFactorInput { code: &code, passkey: &passkey }).await?;
    }

    let body = ReviewBody { superseded_by, on_behalf_of, ..ReviewBody::new(verdict, comment) };
    let reviewed = submit_review(&system, &caller, request, body).await?;
    redirect_after_review(&system, &caller, &reviewed, verdict, next, &list).await;
    Ok(())
}
