//! Starts a manual run of an approved request.

use governance::ids::RequestId;
use leptos::prelude::*;

use crate::AppError;

/// Claims an approved request for someone who runs it themselves. A repeated claim counts as success, so a double click
/// is harmless.
#[server(endpoint = "requests/start")]
pub async fn start_run(request: RequestId) -> Result<(), AppError> {
    use crate::form;
    use crate::session::{caller, system};
    use governance::Refusal;
    use governance::wire::requests::ClaimBody;
    use service::Error;

    let (system, caller) = (system()?, caller().await?);
    let current = service::requests::show(&system, &caller, request).await?;
    match service::requests::claim(
        &system,
        &caller,
        request,
        service::requests::ClaimCall::new(ClaimBody::new(current.payload.digest), None),
        None,
    )
    .await
    {
        Ok(_) | Err(Error::Refused(Refusal::AlreadyClaimed)) => {}
        Err(error) => return Err(error.into()),
    }
    form::redirect_with_notice(&super::request_url(request), &t!(request_run.started_notice, number = current.number));
    Ok(())
}
