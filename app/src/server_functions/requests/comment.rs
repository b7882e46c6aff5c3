//! Comments on a request without reviewing it.

use governance::ids::RequestId;
use leptos::prelude::*;

use crate::Refused;

/// Adds a comment to a request's timeline. `once` is the form's idempotency key.
#[server(endpoint = "requests/comment")]
pub async fn comment_on_request(
    request: RequestId,
    comment: String,
    #[server(default)] once: String,
) -> Result<(), Refused> {
    use crate::form;
    use crate::session::{caller, system};
    use service::Idempotency;

    let key = Idempotency::of_form(&once, &format!("comments on {request}"), &comment)?;
    service::requests::comment(&system()?, &caller().await?, request, &comment, key.as_ref()).await?;
    form::done(&super::page_of(request), t!(request.comment_added));
    Ok(())
}
