//! Runs an approved request whose action Countersign runs itself.

use governance::ids::RequestId;
use leptos::prelude::*;

use crate::Refused;

/// Claims and runs a request that Countersign couldn't run on approval, because the target was frozen or a policy had
/// been added. Fails with 422 and the violations if something still blocks it.
#[server(endpoint = "requests/carry-out")]
pub async fn carry_out(request: RequestId) -> Result<(), Refused> {
    use crate::form;
    use crate::session::{caller, system};
    use governance::wire::requests::ClaimBody;

    let (system, caller) = (system()?, caller().await?);
    let seen = service::requests::show(&system, &caller, request).await?;
    service::requests::claim(&system, &caller, request, ClaimBody::of(seen.payload.digest), None).await?;
    form::done(&super::page_of(request), &t!(request_run.ran_notice, number = seen.number));
    Ok(())
}
