//! Runs an approved request whose action Countersign runs itself.

use governance::ids::RequestId;
use leptos::prelude::*;

use crate::AppError;

/// Claims and runs a request that Countersign couldn't run on approval, because the target was frozen or a policy had
/// been added. Fails with 422 and the violations if something still blocks it.
#[server(endpoint = "requests/carry-out")]
pub async fn run_request_now(request: RequestId) -> Result<(), AppError> {
    use crate::form;
    use crate::session::{caller, system};
    use governance::wire::requests::ClaimBody;

    let (system, caller) = (system()?, caller().await?);
    let current = service::requests::show(&system, &caller, request).await?;
    service::requests::claim(
        &system,
        &caller,
        request,
        service::requests::ClaimCall::new(ClaimBody::new(current.payload.digest), None),
        None,
    )
    .await?;
    form::redirect_with_notice(&super::request_url(request), &t!(request_run.ran_notice, number = current.number));
    Ok(())
}
