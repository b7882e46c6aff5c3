//! Nudges a request's approvers.

use governance::ids::RequestId;
use leptos::prelude::*;

use crate::Refused;

/// Nudges the members who can still complete a stale request's approval. Fails with 429 soon after another nudge.
#[server(endpoint = "requests/nudge")]
pub async fn nudge_request(request: RequestId) -> Result<(), Refused> {
    use crate::form;
    use crate::session::{caller, system};

    let seen = service::requests::nudge(&system()?, &caller().await?, request).await?;
    let whom = seen.nudge.and_then(|nudge| nudge.whom).unwrap_or_default();
    form::done(&super::page_of(request), &t!(request.nudged, people = whom, number = seen.number));
    Ok(())
}
