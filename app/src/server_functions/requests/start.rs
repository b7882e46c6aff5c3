//! Starts a manual run of an approved request.

use governance::ids::RequestId;
use leptos::prelude::*;

use crate::Refused;

/// Claims an approved request for someone who runs it themselves. A repeated claim counts as success, so a double click
/// is harmless.
#[server(endpoint = "requests/start")]
pub async fn start_run(request: RequestId) -> Result<(), Refused> {
    use crate::form;
    use crate::session::{caller, system};
    use governance::Refusal;
    use governance::wire::requests::ClaimBody;
    use service::Error;

    let (system, caller) = (system()?, caller().await?);
    let seen = service::requests::show(&system, &caller, request).await?;
    match service::requests::claim(&system, &caller, request, ClaimBody::of(seen.payload.digest), None).await {
        Ok(_) | Err(Error::Refused(Refusal::AlreadyClaimed)) => {}
        Err(error) => return Err(error.into()),
    }
    form::done(&super::page_of(request), &t!(request_run.started_notice, number = seen.number));
    Ok(())
}
