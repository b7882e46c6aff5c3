//! Nudges a request's approvers.

use governance::ids::RequestId;
use leptos::prelude::*;

use crate::AppError;

/// Nudges the members who can still complete a stale request's approval. Fails with 429 soon after another nudge.
#[server(endpoint = "requests/nudge")]
pub async fn nudge_request(request: RequestId) -> Result<(), AppError> {
    use crate::form;
    use crate::session::{caller, system};

    let updated = service::requests::nudge(&system()?, &caller().await?, request).await?;
    let recipients = updated.nudge.and_then(|nudge| nudge.whom).unwrap_or_default();
    form::redirect_with_notice(
        &super::request_url(request),
        &t!(request.nudged, people = recipients, number = updated.number),
    );
    Ok(())
}
