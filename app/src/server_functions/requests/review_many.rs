//! Approves or rejects several requests at once.

use governance::ids::RequestId;
use leptos::prelude::*;

use super::ReviewChoice;
use crate::AppError;

/// Records the viewer's review on several requests of one payload or pipeline run. A refused review doesn't
/// affect the others, and the next page shows each result.
///
/// `reason` comes from the rejection dialog, and is put before `comment`. If this function fails, such as when a request
/// isn't found, no review was recorded.
#[server(endpoint = "requests/review-many")]
pub async fn review_requests(
    #[server(default)] requests: Vec<RequestId>,
    verdict: ReviewChoice,
    #[server(default)] comment: String,
    #[server(default)] reason: String,
    #[server(default)] confirmed: String,
    #[server(default)] code: String,
    #[server(default)] passkey: String,
) -> Result<(), AppError> {
    use super::reason::parse_decision;
    use super::review_conflict::{ReviewConflict, resolve_review_conflict};
    use super::review_steps::find_new_objection;
    use crate::form::{self, BulkReviewResults};
    use crate::session::{SecondFactorInput, caller, confirmed_caller, system};
    use governance::request::{MAX_BULK_REVIEW_REQUESTS, Verdict};
    use governance::wire::requests::ReviewBody;

    let system = system()?;
    let (verdict, comment) = parse_decision(verdict, &reason, comment)?;
    let caller = match verdict {
        Verdict::Approve => confirmed_caller(SecondFactorInput { code: &code, passkey: &passkey }).await?,
        Verdict::Reject => caller().await?,
    };
    let body = ReviewBody::new(verdict, comment);
    let mut reviewed =
        BulkReviewResults { verdict, comment: body.comment.clone(), recorded: Vec::new(), refused: Vec::new() };

    // A longer list is refused below.
    for id in requests.iter().filter(|_| verdict == Verdict::Approve && requests.len() <= MAX_BULK_REVIEW_REQUESTS) {
        reviewed
            .refused
            .extend(find_new_objection(&system, &caller, *id, &confirmed).await?.map(|objection| (*id, objection)));
    }
    let mut others = requests.clone();
    others.retain(|id| reviewed.refused.iter().all(|(refused, _)| refused != id));
    let results = match others.is_empty() && !requests.is_empty() {
        true => Vec::new(),
        false => service::requests::review_many(&system, &caller, &others, &body).await?,
    };

    for (request, result) in results {
        match result {
            Ok(_) => reviewed.recorded.push(request.id),
            Err(error) => {
                match resolve_review_conflict(&system, &caller, (request.id, verdict, &reviewed.comment), error).await {
                    ReviewConflict::AlreadyRecorded(_) => reviewed.recorded.push(request.id),
                    ReviewConflict::Failed(refused) => {
                        let reason_text = [vec![refused.message], refused.details].concat().join("; ");
                        reviewed.refused.push((request.id, reason_text));
                    }
                }
            }
        }
    }
    form::redirect_with_review_results(&super::bulk_review_url(&requests), reviewed);
    Ok(())
}
