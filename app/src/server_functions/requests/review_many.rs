//! Approves or rejects several requests at once.

use governance::ids::RequestId;
use leptos::prelude::*;

use super::ReviewChoice;
use crate::Refused;

/// Records the viewer's review on several requests that have the same action and payload. A refused review doesn't
/// affect the others, and the next page shows each result.
///
/// If this function fails, such as when a request isn't found, no review was recorded.
#[server(endpoint = "requests/review-many")]
pub async fn review_requests(
    #[server(default)] requests: Vec<RequestId>,
    verdict: ReviewChoice,
    #[server(default)] comment: String,
    #[server(default)] reason: String,
    #[server(default)] code: String,
    #[server(default)] passkey: String,
) -> Result<(), Refused> {
    use super::overtaken::{Overtaken, overtaken};
    use super::reason::decision;
    use crate::form::{self, Reviewed};
    use crate::session::{Given, caller, confirmed, system};
    use governance::request::Verdict;
    use governance::wire::requests::ReviewBody;

    let system = system()?;
    let (verdict, comment) = decision(verdict, &reason, comment)?;
    let caller = match verdict {
        Verdict::Approve => confirmed(Given { code: &code, passkey: &passkey }).await?,
        Verdict::Reject => caller().await?,
    };
    let body = ReviewBody::new(verdict, comment);
    let results = service::requests::review_many(&system, &caller, &requests, &body).await?;
    let mut reviewed = Reviewed { verdict, comment: body.comment, recorded: Vec::new(), refused: Vec::new() };
    for (which, result) in results {
        match result {
            Ok(_) => reviewed.recorded.push(which.id),
            Err(error) => match overtaken(&system, &caller, (which.id, verdict, &reviewed.comment), error).await {
                Overtaken::Recorded(_) => reviewed.recorded.push(which.id),
                Overtaken::Refused(refused) => {
                    let says = [vec![refused.message], refused.details].concat().join("; ");
                    reviewed.refused.push((which.id, says));
                }
            },
        }
    }
    form::done_with_results(&super::page_of_many(&requests), reviewed);
    Ok(())
}
